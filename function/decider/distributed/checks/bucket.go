package checks

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/url"
	"path"
	"reflect"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// checkBucket lists it, as the sysdb does when it starts. The check writes nothing.
func (c *Checker) checkBucket(ctx context.Context, through dialer, target distributed.BucketTarget) answer {
	store := cmp.Or(target.Endpoint, "AWS in "+target.Region)
	listed, err := c.listBucket(ctx, through, target)
	found := bucketFinding(ctx, through, target, listed, err)
	return answer{
		found:      found.With(finding.Facts{"service": "Bucket " + target.Bucket + " at " + store}),
		sameBucket: found.Reason == finding.CheckPassed && c.isRecorded(ctx, through, target, listed),
	}
}

// isRecorded says whether the target is the recorded bucket at another endpoint: both have the same name, and the same objects at
// the same time. A replica has the same keys and times, but lacks the newest objects.
func (c *Checker) isRecorded(ctx context.Context, through dialer, target distributed.BucketTarget, listed *s3.ListObjectsV2Output) bool {
	endpoint, bucket := path.Split(target.Recorded)
	if bucket != target.Bucket || len(listed.Contents) == 0 {
		return false
	}
	target.Endpoint = endpoint
	recorded, err := c.listBucket(ctx, through, target)
	return err == nil && reflect.DeepEqual(listed.Contents, recorded.Contents) // The keys of Chroma have random parts.
}

func bucketFinding(ctx context.Context, through dialer, target distributed.BucketTarget, listed *s3.ListObjectsV2Output, err error) finding.Finding {
	switch {
	case err == nil && listed.Name != nil:
		return finding.New(finding.CheckPassed, nil)
	case notFound(err):
		if endpoint, err := url.Parse(target.Endpoint); err == nil && endpoint.Host != "" && through.found(ctx, endpoint.Hostname()) {
			return finding.New(finding.VirtualHostNotResolvable, finding.Facts{"host": target.Bucket + "." + endpoint.Hostname()})
		}
	}
	return finding.First(unsupportedStore(err), storeRefusal(target, err), connectionFailure(err), noConnection(err),
		failed(finding.Unreachable, "It does not answer like S3."))
}

func noConnection(err error) finding.Finding {
	if network, ok := errors.AsType[*net.OpError](err); ok && network.Op == "dial" {
		return failed(finding.Unreachable, "Nothing accepts the connection.")
	}
	return finding.Finding{}
}

func (c *Checker) listBucket(ctx context.Context, through dialer, target distributed.BucketTarget) (*s3.ListObjectsV2Output, error) {
	//nolint:wrapcheck // It is told apart by its type.
	return c.bucketClient(through, target).ListObjectsV2(ctx, &s3.ListObjectsV2Input{Bucket: &target.Bucket, MaxKeys: new(int32(20))})
}

// bucketClient uses no credentials and no proxy from the environment of this process. It follows no redirect: the other side
// would choose where it connects.
func (c *Checker) bucketClient(through dialer, target distributed.BucketTarget) *s3.Client {
	through.bucket = target.Bucket
	options := s3.Options{
		Region: target.Region, Credentials: credentials.NewStaticCredentialsProvider(target.AccessKeyID, target.SecretAccessKey, ""), Retryer: aws.NopRetryer{},
		HTTPClient: &http.Client{
			Transport: &http.Transport{
				DialContext:            through.DialContext,
				TLSClientConfig:        &tls.Config{RootCAs: c.bucketRoots(target.CA), MinVersion: tls.VersionTLS12},
				DisableKeepAlives:      true,
				DisableCompression:     true,
				MaxResponseHeaderBytes: maxAnswer,
			},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	if target.Endpoint != "" {
		options.BaseEndpoint = &target.Endpoint
	}
	return s3.New(options)
}

// bucketRoots adds a private authority to a copy of the public ones.
func (c *Checker) bucketRoots(private string) *x509.CertPool {
	if private == "" {
		return c.environment.Roots
	}
	system, _ := x509.SystemCertPool() // Without it, the private authority is enough.
	roots := cmp.Or(c.environment.Roots, system, x509.NewCertPool()).Clone()
	roots.AppendCertsFromPEM([]byte(private))
	return roots
}

// unsupportedStore comes first, because Google's refusal of the SDK's signature looks like that of a wrong key.
func unsupportedStore(err error) finding.Finding {
	refusal, refused := errors.AsType[smithy.APIError](err)
	answer, answered := errors.AsType[*smithyhttp.ResponseError](err)
	switch {
	case !refused || !answered:
	case refusal.ErrorCode() == "SignatureDoesNotMatch" && answer.Response.Header.Get("X-Guploader-Uploadid") != "":
		return failed(finding.StoreUnsupported, "Google Cloud Storage refuses the requests of Chroma's sysdb, also with the right key.")
	case answer.HTTPStatusCode() == http.StatusNotImplemented:
		return failed(finding.StoreUnsupported, "The store lacks ListObjectsV2.")
	}
	return finding.Finding{}
}

// storeRefusal by the store itself.
func storeRefusal(target distributed.BucketTarget, err error) finding.Finding {
	if refusal, refused := errors.AsType[smithy.APIError](err); refused {
		switch refusal.ErrorCode() {
		case "NoSuchBucket":
			return failed(finding.BucketNotFound, "")
		case "PermanentRedirect", "IllegalLocationConstraintException":
			return failed(finding.BucketNotFound, "It is not in region "+target.Region+".")
		case "AuthorizationHeaderMalformed":
			return failed(finding.AuthenticationFailed, "Its region may not be "+target.Region+".")
		case "RequestTimeTooSkewed":
			return failed(finding.AuthenticationFailed, "The clocks of the function and of the store differ.")
		case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken", "InvalidSecurity":
			return failed(finding.AuthenticationFailed, "The access key or the secret key is wrong.")
		case "AccessDenied", "AllAccessDisabled", "AccountProblem":
			return failed(finding.AccessDenied, "")
		}
	}
	var answer interface{ HTTPStatusCode() int }
	if !errors.As(err, &answer) {
		return finding.Finding{}
	}
	switch status := answer.HTTPStatusCode(); {
	case status == http.StatusUnauthorized:
		return failed(finding.AuthenticationFailed, "")
	case status == http.StatusForbidden:
		return failed(finding.AccessDenied, "")
	case status >= http.StatusMultipleChoices && status < http.StatusBadRequest:
		return failed(finding.Unreachable, "The endpoint redirects to another one. Use that one.")
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		return failed(finding.Unreachable, "The store reports an error of its own.")
	}
	return finding.Finding{}
}

package restic

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The variables are those of restic 0.20 that belong to no store.
func TestVariablesHideNoBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	c, repository := newClient(t)
	id, err := c.Backup(t.Context(), Files{Folder: filepath.Dir(fileWith(t, "records")), Names: []string{"file"}, Host: "apps/demo"})
	must(t, err)
	missing := filepath.Join(t.TempDir(), "missing", "file")
	each := func(value string, names ...string) (variables []string) {
		for _, name := range names {
			variables = append(variables, name+"="+value)
		}
		return variables
	}
	for name, variables := range map[string][]string{
		"Host": {"RESTIC_HOST=laptop"},
		"Files": {
			"RESTIC_REPOSITORY=", "RESTIC_REPOSITORY_FILE=" + fileWith(t, repository+"\n"), "RESTIC_PASSWORD=an0ther",
			"RESTIC_PASSWORD_FILE=" + fileWith(t, "correct-horse\n"),
		},
		"ForeignPaths": each(missing, "RESTIC_REPOSITORY_FILE", "RESTIC_PASSWORD_FILE", "RESTIC_PASSWORD_COMMAND"),
		"Folders":      each(os.DevNull, "RESTIC_CACHE_DIR", "TMPDIR", "TMP"),
		"KeyHint":      {"RESTIC_KEY_HINT=a"}, // Messages show no value of such a name, so they lose this letter.
		"Copy": each(missing, "RESTIC_FROM_REPOSITORY", "RESTIC_FROM_REPOSITORY_FILE", "RESTIC_FROM_PASSWORD",
			"RESTIC_FROM_PASSWORD_FILE", "RESTIC_FROM_PASSWORD_COMMAND", "RESTIC_FROM_KEY_HINT"),
		"OldCopy": each(missing, "RESTIC_REPOSITORY2", "RESTIC_REPOSITORY_FILE2", "RESTIC_PASSWORD2",
			"RESTIC_PASSWORD_FILE2", "RESTIC_PASSWORD_COMMAND2", "RESTIC_KEY_HINT2"),
		"Tuning":     {"RESTIC_COMPRESSION=max", "RESTIC_PACK_SIZE=64", "RESTIC_READ_CONCURRENCY=4", "RESTIC_PROGRESS_FPS=60"},
		"Comparison": each("true", "RESTIC_IGNORE_CTIME", "RESTIC_IGNORE_INODE"),
		"Features":   {"RESTIC_FEATURES=of-a-later-version"},
		"Debug":      {"DEBUG_LOG=" + missing, "DEBUG_FUNCS=*", "DEBUG_FILES=*", "RESTIC_DEBUG_STACKTRACE_SIGINT=1"},
	} {
		t.Run(name, func(t *testing.T) {
			setVariables(t, variables...)
			must(t, c.Create(t.Context(), "demo"))
			listed, err := c.run(t.Context(), "snapshots", "--no-lock")
			if err != nil || !strings.Contains(string(listed), id) {
				t.Errorf("want the snapshot %s, got %s, %v", id, listed, err)
			}
		})
	}
}

// restic's complaint about a wrong value shows that it has got the variable.
func TestSettingsReachRestic(t *testing.T) {
	skip.Below(t, level.Merge)
	c, _ := newClient(t)
	for _, name := range []string{"RESTIC_COMPRESSION", "RESTIC_PACK_SIZE", "RESTIC_READ_CONCURRENCY", "RESTIC_CACERT", "RESTIC_TLS_CLIENT_CERT"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "mistyped")
			if _, err := c.run(t.Context(), "backup", fileWith(t, "")); !strings.Contains(fmt.Sprint(err), "mistyped") {
				t.Errorf("want an error with the value, got %v", err)
			}
		})
	}
}

func TestVariablesReachStore(t *testing.T) {
	skip.Below(t, level.Merge)
	const cluster, ireland = "AWS_DEFAULT_REGION=us-west-2", "RESTIC_REPOSITORY=s3:http://s3.eu-west-1.amazonaws.com/backups"
	for name, tc := range map[string]struct {
		variables      []string
		regionOfSecret string
		// want in the first request.
		want string
	}{
		"RegionOfAddress": {variables: []string{cluster, ireland}, want: "eu-west-1.amazonaws.com/config"},
		"RegionOfSecret": {
			variables: []string{cluster, "RESTIC_REPOSITORY=s3:http://s3.example.test/backups"}, regionOfSecret: "eu-north-1\n", want: "/eu-north-1/s3/aws4_request",
		},
		"Session":   {variables: []string{ireland, "AWS_SESSION_TOKEN=t0ken"}, want: "Security-Token: t0ken"},
		"UserAgent": {variables: []string{ireland, "RESTIC_HTTP_USER_AGENT=search-team"}, want: "User-Agent: search-team"},
		"Role": {
			variables: []string{ireland, "RESTIC_AWS_ASSUME_ROLE_ARN=backups", "RESTIC_AWS_ASSUME_ROLE_STS_ENDPOINT=http://sts.example.test"}, want: "RoleArn=backups",
		},
		"REST": {variables: []string{"RESTIC_REPOSITORY=rest:http://rest.example.test/", "RESTIC_REST_USERNAME=a", "RESTIC_REST_PASSWORD=b"}, want: "Basic YTpi"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, stop := context.WithCancelCause(t.Context())
			defer stop(nil)
			serveAllHosts(t, func(response http.ResponseWriter, request *http.Request) {
				text, _ := httputil.DumpRequest(request, true)
				stop(errors.New(string(text)))
				response.WriteHeader(http.StatusForbidden)
			})
			setVariables(t, tc.variables...)
			c := Client{Program: program.Restic(t), Scratch: t.TempDir(), secret: t.TempDir()}
			must(t, os.WriteFile(filepath.Join(c.secret, regionVariable), []byte(tc.regionOfSecret), 0o600))
			_, err := c.run(ctx, "snapshots")
			if got := fmt.Sprint(context.Cause(ctx)); !strings.Contains(got, tc.want) {
				t.Errorf("want a request with %q, got %v after:\n%s", tc.want, err, got)
			}
		})
	}
}

func TestBucketRegion(t *testing.T) {
	for repository, region := range map[string]string{
		"s3:s3.eu-west-1.amazonaws.com/b":                             "eu-west-1",
		"s3://s3-eu-west-1.amazonaws.com/b":                           "eu-west-1",
		"s3:https://s3-fips.dualstack.us-gov-west-1.amazonaws.com/b":  "us-gov-west-1",
		"s3:https://s3.cn-north-1.amazonaws.com.cn:443/b":             "cn-north-1",
		"s3:https://bucket.vpce-1a.s3.eu-west-1.vpce.amazonaws.com/b": "eu-west-1",
		"s3:s3.amazonaws.com/b":                                       "cluster",
		"s3:s3-external-1.amazonaws.com/b":                            "cluster",
		"s3:https://minio.elb.eu-west-1.amazonaws.com/b":              "cluster",
		"s3:https://example.org/s3.eu-west-1.amazonaws.com":           "cluster",
	} {
		got := []string{bucketRegion("", repository, "cluster"), bucketRegion("secret", repository, "cluster"), bucketRegion("", repository, "")}
		if diff := cmp.Diff([]string{region, "secret", ""}, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", repository, diff)
		}
	}
}

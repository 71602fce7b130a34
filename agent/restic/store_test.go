package restic

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/util/cert"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newClient has a repository in a folder, with a weak key: restic needs half a second for a strong one.
func newClient(t *testing.T) (c Client, repository string) {
	t.Helper()
	c, repository = Client{Program: program.Restic(t), Scratch: t.TempDir(), secret: t.TempDir()}, t.TempDir()
	setVariables(t, "RESTIC_REPOSITORY="+repository, "RESTIC_PASSWORD=correct-horse")
	_, err := c.run(t.Context(), "init", "--insecure-kdf")
	must(t, err)
	return c, repository
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func setVariables(t *testing.T, variables ...string) {
	t.Helper()
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
}

func fileWith(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// serveAllHosts makes a handler the proxy of restic, so that no request leaves the machine. With TLS, the host must
// be azureHost.
func serveAllHosts(t *testing.T, handler http.HandlerFunc) {
	t.Helper()
	secure := httptest.NewUnstartedServer(handler)
	certificate, err := azureCertificate()
	must(t, err)
	pair, err := tls.X509KeyPair(certificate, certificate)
	must(t, err)
	secure.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	secure.StartTLS()
	t.Cleanup(secure.Close)
	proxy := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Method != http.MethodConnect {
			handler(response, request)
			return
		}
		back, dialErr := (&net.Dialer{}).DialContext(request.Context(), "tcp", secure.Listener.Addr().String())
		front, _, hijackErr := http.NewResponseController(response).Hijack()
		if err := errors.Join(dialErr, hijackErr); err != nil {
			t.Error(err)
			return
		}
		defer front.Close()
		defer back.Close()
		_, _ = io.WriteString(front, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(front, back) }()
		_, _ = io.Copy(back, front)
	}))
	t.Cleanup(proxy.Close)
	setVariables(t, "HTTP_PROXY="+proxy.URL, "HTTPS_PROXY="+proxy.URL, "NO_PROXY=", "no_proxy=",
		"RESTIC_CACERT="+fileWith(t, string(certificate)), "RESTIC_PASSWORD=correct-horse",
		"AWS_ACCESS_KEY_ID=ROOTCHROMA", "AWS_SECRET_ACCESS_KEY=s3cret")
}

const azureHost = "demo.blob.example.test"

// azureCertificate with its key.
var azureCertificate = sync.OnceValues(func() ([]byte, error) {
	certificate, key, err := cert.GenerateSelfSignedCertKey(azureHost, nil, nil)
	return append(certificate, key...), err
})

// The statuses and codes are those of Azurite 3.35.
func TestAzureErrorsKeepTheirCause(t *testing.T) {
	skip.Below(t, level.Merge)
	for code, status := range map[string]int{"ContainerNotFound": http.StatusNotFound, "AuthorizationFailure": http.StatusForbidden} {
		t.Run(code, func(t *testing.T) {
			serveAllHosts(t, func(response http.ResponseWriter, _ *http.Request) {
				response.Header().Set("X-Ms-Error-Code", code)
				response.WriteHeader(status)
			})
			setVariables(t, "RESTIC_REPOSITORY=azure:backups:/demo", "AZURE_ACCOUNT_NAME=demo", "AZURE_ACCOUNT_KEY=",
				"AZURE_ACCOUNT_SAS=sig=h1dden", "AZURE_ENDPOINT_SUFFIX=example.test")
			_, err := Client{Program: program.Restic(t), Scratch: t.TempDir()}.run(t.Context(), "snapshots")
			want := fmt.Sprintf("%s/backups/demo%%2Fconfig answered %s: %d", azureHost, code, status)
			if !strings.Contains(fmt.Sprint(err), want) || LacksBucket(err) != (status == http.StatusNotFound) {
				t.Errorf("want %q, got %v; lacks the bucket: %t", want, err, LacksBucket(err))
			}
		})
	}
}

func TestLostKeyOrConfigIsNamed(t *testing.T) {
	skip.Below(t, level.Merge)
	empty := func(path string) error { return os.Truncate(path, 0) }
	flip := func(path string) error {
		text, err := os.ReadFile(path)
		text[100] ^= 1
		return errors.Join(err, os.WriteFile(path, text, 0o600))
	}
	c, repository := newClient(t)
	for name, tc := range map[string]struct {
		file   string
		damage func(string) error
		want   string
	}{
		"NoConfig":      {"config", os.Remove, "has lost its file config"},
		"EmptyConfig":   {"config", empty, "is damaged"},
		"TornConfig":    {"config", func(path string) error { return os.Truncate(path, 10) }, "is damaged"},
		"FlippedConfig": {"config", flip, "is damaged"},
		"NoKey":         {"keys/*", os.Remove, "has lost its key"},
		"EmptyKey":      {"keys/*", empty, "is damaged"},
		"FlippedKey":    {"keys/*", flip, "is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			found, _ := filepath.Glob(filepath.Join(repository, tc.file))
			whole, err := os.ReadFile(found[0])
			must(t, errors.Join(err, os.Chmod(found[0], 0o600), tc.damage(found[0])))
			err = c.Create(t.Context(), "demo")
			if !DoesNotOpen(err) || IsBadFile(err) || !strings.Contains(err.Error(), tc.want) || !strings.Contains(err.Error(), "Bring back") {
				t.Errorf("want %q with the fix, got %v", tc.want, err)
			}
			must(t, os.WriteFile(found[0], whole, 0o600))
			must(t, c.Unlock(t.Context()))
		})
	}
}

func TestRefusedDeletion(t *testing.T) {
	const lock, snapshot = "Remove(<lock/40e8f2b82f>) ", "Remove(<snapshot/f856988c5d>) "
	const denied, again = "failed: Access Denied.\n", "returned error, retrying after 1.3s: "
	for problems, want := range map[string]deletion{
		lock + denied:                     {cause: "Access Denied.", ofLock: true},
		snapshot + denied:                 {cause: "Access Denied."},
		snapshot + denied + lock + denied: {cause: "Access Denied.", ofLock: true},
		lock + again + "not allowed\n":    {cause: "not allowed", ofLock: true},

		lock + again + "slow down\n" + lock + "operation successful after 1 retries\n": {},
		lock + again + "dial tcp: connection refused\n":                                {},
		"Save(<data/25e994d343>) " + denied + lock + denied:                            {},
	} {
		if diff := cmp.Diff(want, refusedDeletion([]byte(problems)), cmp.AllowUnexported(want)); diff != "" {
			t.Errorf("%s-want, +got:\n%s", problems, diff)
		}
	}
}

package releases

import (
	"encoding/base64"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withToken sends a token with each request.
type withToken string

func (token withToken) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set(v1alpha1.TokenHeader, string(token))
	return http.DefaultTransport.RoundTrip(request)
}

// mountSecret of a release in a new folder.
func mountSecret(t *testing.T, objects []*unstructured.Unstructured, name string) string {
	t.Helper()
	found := slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Secret" && o.GetName() == name })
	if found < 0 {
		t.Fatalf("the release has no Secret %s", name)
	}
	folder := t.TempDir()
	entries, _, err := unstructured.NestedStringMap(objects[found].Object, "data")
	must(t, err)
	for key, encoded := range entries {
		value, err := base64.StdEncoding.DecodeString(encoded)
		must(t, errors.Join(err, os.WriteFile(filepath.Join(folder, key), value, 0o600)))
	}
	return folder
}

// The plugin of the release has created the tokens in a real cluster. They must open what they did then, and no more.
func TestLimitedTokensKeepTheirLimits(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	type access struct{ Read, Write, OtherDatabase, OtherTenant int }
	cases := map[string]access{
		"tenant":   {http.StatusOK, http.StatusOK, http.StatusOK, http.StatusForbidden},
		"database": {http.StatusOK, http.StatusOK, http.StatusForbidden, http.StatusForbidden},
		"readonly": {http.StatusOK, http.StatusForbidden, http.StatusForbidden, http.StatusForbidden},
	}
	for _, release := range slices.DeleteFunc(recorded(t, fileData), func(release string) bool { return release == B }) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			objects, err := ReadObjects(filepath.Join("testdata", release))
			must(t, err)
			stored, then := dataOf(t, release)
			running, proxy := server.Start(t, server.Require(t, then.Version), repeatable(stored.volume())), server.FreeAddress(t)
			watching, err := agentOf(t, current(t), "").watch(t.Context(), stored.volume(), running.URL, "--proxy="+proxy,
				"--tokens="+mountSecret(t, objects, "shared-tokens"), "--limited-tokens="+mountSecret(t, objects, "shared-limited-tokens"))
			must(t, err)
			defer func() { must(t, watching.stop()) }()
			for name, want := range cases {
				token, err := os.ReadFile(filepath.Join(mountSecret(t, objects, name+"-chroma"), "CHROMA_TOKEN"))
				must(t, err)
				chroma := client.NewVia("http://"+proxy, &http.Client{Transport: withToken(token)})
				status := func(_ any, err error) int {
					if answer, refused := errors.AsType[*client.Error](err); refused {
						return answer.Status
					}
					must(t, err)
					return http.StatusOK
				}
				own := chroma.In(tenant, "archive")
				got := access{
					Read:          status(own.Count(t.Context(), then.Volume["archive/articles"].Definition.ID)),
					Write:         status(own.CreateCollection(t.Context(), client.Collection{Name: name})),
					OtherDatabase: status(chroma.Collections(t.Context())),
					OtherTenant:   status(chroma.In("other", "archive").Collections(t.Context())),
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("the answers to the client %s: -want, +got:\n%s", name, diff)
				}
			}
		})
	}
}

package watch

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

func TestNamesOfCollectionsNeedAToken(t *testing.T) {
	tokens, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, tokens, map[string]string{"app": token})
	mounted.Secret(t, limited, map[string]string{"shop": "{token: limited, tenant: acme}"})
	found := report.Volume{
		Records: 7, NotCompacted: "NAME", Compact: &report.CompactEstimate{Frees: 1, Folders: []string{"NAME"}},
		Largest: []report.Collection{{Tenant: "NAME", Database: "NAME", Name: "NAME"}},
		Prepared: &v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeIndexRebuilt, Collections: []string{"NAME"}, Message: "NAME", Compact: &v1alpha1.CompactResult{Message: "NAME"},
		},
	}
	for _, failure := range []error{nil, errors.New("NAME")} {
		w := sidecarWith(Watch{})
		w.tokens, w.volume = proxy.NewTokens(tokens, limited, "", nil), &described{read: func() (report.Volume, error) { return found, failure }}
		for _, test := range []struct {
			path, token string
			names       int
		}{{report.PathVolume, "", 0}, {report.PathVolume, "limited", 0}, {report.PathMetrics, "", 0}, {report.PathVolume, history.Token(token), 8}} {
			request, response := httptest.NewRequestWithContext(t.Context(), http.MethodGet, test.path, nil), httptest.NewRecorder()
			request.Header.Set(v1alpha1.TokenHeader, test.token)
			w.forPlugin().ServeHTTP(response, request)
			if failure != nil {
				test.names = min(test.names, 1)
			}
			hasTotals := strings.Contains(response.Body.String(), `"records":7`) || strings.Contains(response.Body.String(), "chroma_records 7")
			if strings.Count(response.Body.String(), "NAME") != test.names || hasTotals != (failure == nil) {
				t.Errorf("%s with %q: want %d names, got %s", test.path, test.token, test.names, response.Body)
			}
		}
	}
}

// TestDescribedVolume asks for a volume whose records take 2 seconds to count, once a second.
func TestDescribedVolume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reads := int64(0)
		volume := described{read: func() (report.Volume, error) {
			time.Sleep(2 * time.Second)
			reads++
			return report.Volume{Records: reads}, nil
		}}
		got := []int64{}
		for range 25 {
			found, err := volume.get()
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, found.Records)
			time.Sleep(time.Second)
		}
		want := []int64{1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the reads that were served: -want, +got:\n%s", diff)
		}
	})
}

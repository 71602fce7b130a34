package watch

import (
	"errors"
	"io"
	"net"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

func TestNamesAndWorkNeedAdmission(t *testing.T) {
	const forwarded, otherPod, mesh = "127.0.0.1:1", "192.0.2.1:1", "127.0.0.6:1"
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"NAME": token})
	mounted.Secret(t, limited, map[string]string{"shop": "{token: limited, tenant: acme}"})
	onlyWhole, both := proxy.NewTokens(whole, "", "", nil), proxy.NewTokens(whole, limited, "", nil)
	found := report.Volume{
		Records: 7, NotCompacted: "NAME", Compact: &report.CompactEstimate{Frees: 1, Folders: []string{"NAME"}},
		Largest:  []report.Collection{{Tenant: "NAME", Database: "NAME", Name: "NAME"}},
		Settings: &report.Settings{Outside: []compatibility.Setting{{Collection: "NAME"}}},
		Prepared: &v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeIndexRebuilt, Collections: []string{"NAME"}, Message: "NAME", Compact: &v1alpha1.CompactResult{Message: "NAME"},
		},
	}
	type outcome struct {
		Totals, Metrics                bool
		Names, NameInError, NamedToken int
		Check, History                 int
		Checks                         bool
	}
	admitted := outcome{Totals: true, Metrics: true, Names: 9, NameInError: 1, Check: http.StatusOK, History: http.StatusOK, Checks: true}
	withToken := admitted
	withToken.NamedToken = 1
	refused := func(status int) outcome { return outcome{Totals: true, Metrics: true, Check: status, History: status} }
	for name, tc := range map[string]struct {
		tokens              *proxy.Tokens
		from, token, prefix string
		want                outcome
	}{
		"Forwarded":             {from: forwarded, want: admitted},
		"ForwardedIPv6":         {from: "[::1]:1", want: admitted},
		"OtherPod":              {from: otherPod, want: refused(http.StatusForbidden)},
		"Mesh":                  {from: mesh, want: refused(http.StatusForbidden)},
		"PortForClients":        {from: otherPod, prefix: report.PrefixForClients, want: admitted},
		"NoToken":               {tokens: onlyWhole, from: otherPod, want: refused(http.StatusUnauthorized)},
		"ForwardedWithoutToken": {tokens: onlyWhole, from: forwarded, want: refused(http.StatusUnauthorized)},
		"LimitedToken":          {tokens: both, from: otherPod, token: "limited", want: refused(http.StatusUnauthorized)},
		"Token":                 {tokens: both, from: otherPod, token: token, want: withToken},
		"DerivedToken":          {tokens: onlyWhole, from: otherPod, token: history.Token(token), want: withToken},
		"PortForClientsWithTokens": {
			tokens: onlyWhole, from: otherPod, prefix: report.PrefixForClients, want: outcome{Check: http.StatusNotFound, History: http.StatusNotFound},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := sidecarWith(Watch{Folder: t.TempDir()})
			var fails atomic.Bool
			s.tokens, s.volume = tc.tokens, &described{read: func() (report.Volume, error) {
				if fails.Load() {
					return report.Volume{}, errors.New("NAME")
				}
				return found, nil
			}}
			if tc.tokens != nil {
				s.requests.Observe(proxy.Request{Client: "NAME"})
			}
			port := s.forPlugin()
			if tc.prefix != "" {
				port = s.withPluginRoutes(http.NotFoundHandler(), port)
			}
			listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
			must(t, err)
			go proxy.Server{}.Serve(t.Context(), listener, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
				request.RemoteAddr = tc.from
				port.ServeHTTP(response, request)
			}))
			send := func(method, path string) (int, string) {
				request, err := http.NewRequestWithContext(t.Context(), method, "http://"+listener.Addr().String()+tc.prefix+path, nil)
				must(t, err)
				request.Header.Set(v1alpha1.TokenHeader, tc.token)
				response, err := http.DefaultClient.Do(request)
				must(t, err)
				defer response.Body.Close()
				body, err := io.ReadAll(response.Body)
				must(t, err)
				return response.StatusCode, string(body)
			}
			fails.Store(true)
			_, failed := send(http.MethodGet, report.PathVolume)
			_, failedMetrics := send(http.MethodGet, report.PathMetrics)
			fails.Store(false)
			_, volume := send(http.MethodGet, report.PathVolume)
			_, metrics := send(http.MethodGet, report.PathMetrics)
			got := outcome{
				Totals: strings.Contains(volume, `"records":7`), Metrics: strings.Contains(metrics, "chroma_records 7"),
				Names: strings.Count(volume, "NAME"), NameInError: strings.Count(failed, "NAME"),
				NamedToken: max(strings.Count(metrics, "NAME"), strings.Count(failedMetrics, "NAME")),
			}
			got.History, _ = send(http.MethodGet, report.PathHistory+"?"+history.Query{Interval: time.Hour}.Encode())
			before, _ := state.Read(s.Folder)
			got.Check, _ = send(http.MethodPost, report.PathCheck)
			after, _ := state.Read(s.Folder)
			got.Checks = !reflect.DeepEqual(before, after)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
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

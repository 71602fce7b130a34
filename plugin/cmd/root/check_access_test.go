package root_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestCheckSendsToken(t *testing.T) {
	cases := map[string]struct {
		reason string
		tokens map[string]string
		fault  fixture.Fault
		want   string
	}{
		"Writer": {
			reason: "A token that can write is preferred.",
			tokens: map[string]string{"reader.a": "reads", "writer": "writes\n"}, want: "a collection was created, written to and deleted",
		},
		"Reader": {reason: "There is no other token.", tokens: map[string]string{"reader.a": "reads"}, want: "401"},
		"Empty":  {reason: "The Secret has no token.", want: "cannot find a token in Secret demo-tokens"},
		"Forbidden": {
			reason: "The user may not read the Secret.", tokens: map[string]string{"writer": "writes"}, fault: fixture.Forbid("/secrets/"), want: "cannot read a token",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			data := map[string]any{}
			for client, token := range tc.tokens {
				data[client] = base64.StdEncoding.EncodeToString([]byte(token))
			}
			secret := &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "demo-tokens", "namespace": "default"}, "data": data,
			}}
			api := fixture.Serve(t, append(fixture.Load(t, "access"), secret)...)
			api.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				switch {
				case tc.fault != nil && tc.fault(w, r):
				case !strings.Contains(r.URL.Path, "/services/"):
					return (&world{}).fault(w, r)
				case r.Header.Get("X-Chroma-Token") != "writes":
					w.WriteHeader(http.StatusUnauthorized)
				default:
					fmt.Fprint(w, `{"id": "c1"}`)
				}
				return true
			}
			got := fixture.Run(t, api, "", "check", "demo", "-n", "default")
			if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), tc.want) {
				t.Errorf("\n%s\nwant %q, got:\n%s", tc.reason, tc.want, got)
			}
		})
	}
}

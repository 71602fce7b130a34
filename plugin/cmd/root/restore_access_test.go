package root_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestRestoredChromaHasSameTokens(t *testing.T) {
	secret := func(name string) *chroma.SecretReference { return &chroma.SecretReference{Name: name} }
	whole := *secret("demo-tokens")
	inherited := &chroma.Access{TokensSecret: whole, LimitedTokensSecret: secret("demo-limited-tokens")}
	named := &chroma.Access{TokensSecret: whole, LimitedTokensSecret: secret("teams"), TLSSecret: secret("demo-tls")}
	taken := &chroma.Access{TokensSecret: *secret("demo-limited-tokens")}
	cases := map[string]struct {
		args           string
		original, want *chroma.Access
		note           string
	}{
		"Default":        {args: "latest --of demo", original: &chroma.Access{TokensSecret: whole}, want: inherited},
		"ToSecond":       {args: "--at 10m --of default/demo", original: &chroma.Access{TokensSecret: whole}, want: inherited},
		"Named":          {args: "latest --of demo", original: named, want: named, note: "past-rw.default.svc"},
		"DefaultIsTaken": {args: "latest --of demo", original: taken, want: taken},
		"Open":           {args: "latest --of demo"},
		"OtherNamespace": {args: "latest --of apps/demo", original: named, note: "open to everyone"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				if tc.original != nil {
					_ = unstructured.SetNestedMap(u.Object, *reconcile.Convert[map[string]any](tc.original), "spec", "access")
				}
			})
			got := fixture.Run(t, server, "", strings.Fields("restore --name past -n default "+tc.args)...)
			if got.Code != exit.Fine || !strings.Contains(got.Err, tc.note) {
				t.Fatalf("want a new Chroma and %q, got:\n%s", tc.note, got)
			}
			writes, past := server.Changes(), chroma.Chroma{}
			if err := json.Unmarshal([]byte(writes[len(writes)-1].Body), &past); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, past.Spec.Access); diff != "" {
				t.Errorf("spec.access: -want, +got:\n%s", diff)
			}
		})
	}
}

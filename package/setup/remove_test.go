package setup

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/cluster"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
)

func TestRemoveDeletesNoData(t *testing.T) {
	rendered, err := manifests.Render(manifests.Parameters{Version: "v1.2.3", Claims: true})
	if err != nil {
		t.Fatal(err)
	}
	const definition = "CustomResourceDefinition"
	cases := map[string]struct {
		reason string
		// user of the installation that exists.
		user schema.GroupVersionKind
		// listing is the answer about XChromas.
		listing *apierrors.StatusError
		// taken is a kind whose object now belongs to others.
		taken string
		// stay are the kinds that stay. Nil: all.
		stay  []string
		fails bool
	}{
		"Unused":   {reason: "Others may use MemberLists.", stay: []string{definition}},
		"NoClaims": {reason: "Without claims, there is no kind XChroma.", listing: apierrors.NewNotFound(schema.GroupResource{}, ""), stay: []string{definition}},
		"Taken":    {reason: "An object without our label is not ours.", taken: "NetworkPolicy", stay: []string{definition, "NetworkPolicy"}},
		"Chroma":   {reason: "A Chroma needs the function and the policies.", user: cluster.Chroma()},
		"XChroma":  {reason: "Kubernetes would delete it with the Configuration.", user: cluster.XChroma()},
		"Vald":     {reason: "The same function composes it.", user: cluster.ValdOperatorRelease()},
		"Unknown":  {reason: "An XChroma may exist.", listing: apierrors.NewServiceUnavailable("etcd is down"), fails: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			installation, err := New(nil, rendered, func(string) {})
			if err != nil {
				t.Fatal(err)
			}
			user := &unstructured.Unstructured{}
			user.SetGroupVersionKind(tc.user)
			objects := slices.Concat(installation.Before, installation.After)
			server := fakeapi.New(append(slices.Clone(objects), user)...)
			t.Cleanup(server.Close)
			if tc.taken != "" {
				server.Edit(tc.taken, manifests.Name, func(object *unstructured.Unstructured) { object.SetLabels(nil) })
			}
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				fails := tc.listing != nil && strings.HasSuffix(r.URL.Path, "/xchromas")
				if fails {
					fakeapi.Fail(w, tc.listing)
				}
				return fails
			}
			if installation.Client, err = cluster.New(&rest.Config{Host: server.URL}); err != nil {
				t.Fatal(err)
			}
			if err := installation.Remove(t.Context()); (err != nil) != tc.fails {
				t.Errorf("\n%s\nRemove(...): want an error: %t, got %v", tc.reason, tc.fails, err)
			}
			var all, got []string
			for _, object := range objects {
				all = append(all, object.GetKind())
				if server.Has(object.GetKind(), object.GetName()) {
					got = append(got, object.GetKind())
				}
			}
			if tc.stay != nil {
				all = tc.stay
			}
			if diff := cmp.Diff(all, got); diff != "" {
				t.Errorf("\n%s\nRemove(...): -want remaining kinds, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

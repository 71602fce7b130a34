package check

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestDescribeDenial(t *testing.T) {
	const (
		inCluster   = `User "jane" cannot list resource "nodes" in API group "" at the cluster scope`
		inNamespace = `User "jane" cannot get resource "pods/proxy" in API group "" in the namespace "shop"`
	)
	for name, tc := range map[string]struct{ format, cause, want string }{
		"Cluster": {"cannot list Node: %w", inCluster, "you lack the permission to list nodes"},
		"Group": {
			"%w", `User "jane" cannot list resource "storageclasses" in API group "storage.k8s.io" at the cluster scope`,
			"you lack the permission to list storageclasses.storage.k8s.io",
		},
		"Namespace": {"%w", inNamespace, "you lack the permission to get pods/proxy in namespace shop"},
		"Context":   {"cannot read a token: %w. Ask for one", inCluster, "cannot read a token: you lack the permission to list nodes. Ask for one"},
		"Policy":    {"cannot create Pod: %w", "exceeded quota", "cannot create Pod: things is forbidden: exceeded quota"},
		"MissingRole": {
			"%w", inCluster + `: RBAC: role "x" not found`, "things is forbidden: " + inCluster + `: RBAC: role "x" not found`,
		},
	} {
		err := fmt.Errorf(tc.format, apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "", errors.New(tc.cause)))
		if diff := cmp.Diff(tc.want, describeDenial(err)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package live

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// renameFormerRoles lets the Objects of the first release count as today's. The function in the cluster can be that release, which waits
// for no new Objects.
func renameFormerRoles(observed map[string]*unstructured.Unstructured) {
	for role, former := range map[string]string{chroma.RolePVC: chroma.FormerRolePVC, chroma.RoleLedger: chroma.FormerRoleLedger} {
		if observed[former] != nil && observed[role] == nil {
			observed[role] = observed[former]
			delete(observed, former)
		}
	}
}

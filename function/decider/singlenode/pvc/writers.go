package pvc

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// providerManager begins the field managers of provider-kubernetes. The name of the Object follows.
const providerManager = "provider-kubernetes/"

// Writers are the Objects that write the PVC, and what the field managers of the PVC show.
type Writers struct {
	// current are today's Objects, and former are those that they replace: see stored.go.
	current, former objectPair
	// namedRecord is the Object with the name of the record's Object. A deleted Chroma can have left it.
	namedRecord *unstructured.Unstructured
	// createdByOthers says that provider-kubernetes has not set the access modes. Only the creator of a PVC can.
	createdByOthers bool
	// sizedByOthers says that a user or another tool has set the size. They stay its managers while our manifest repeats
	// the size.
	sizedByOthers bool
	// strayOwner says that the manager of the former Object keeps this Chroma as an owner.
	strayOwner bool
}

// An objectPair writes the PVC and its version record. Each Object is nil while it does not exist.
type objectPair struct{ pvc, record *unstructured.Unstructured }

// ReadWriters finds the Objects among the composed resources of the Chroma with a name. The observed PVC, and the
// Object with the name of the record's Object, can be nil.
func ReadWriters(
	owner protocol.Owner, name string,
	composed map[string]*unstructured.Unstructured,
	observed, namedRecord *unstructured.Unstructured,
) Writers {
	w := Writers{
		current:     objectPair{pvc: composed[chroma.RolePVC], record: composed[chroma.RoleLedger]},
		former:      objectPair{pvc: composed[chroma.FormerRolePVC], record: composed[chroma.FormerRoleLedger]},
		namedRecord: namedRecord,
	}
	if observed == nil {
		return w
	}
	current, former := providerManager+chroma.PVCObjectName(name), providerManager+chroma.FormerPVCObjectName(name)
	w.sizedByOthers = slices.ContainsFunc(
		previous.Owners(observed, "spec", "resources", "requests", "storage"),
		func(o previous.Owner) bool { return o.Manager != current && o.Manager != former },
	)
	w.createdByOthers = slices.ContainsFunc(
		previous.Owners(observed, "spec", "accessModes"),
		func(o previous.Owner) bool { return !strings.HasPrefix(o.Manager, providerManager) },
	)
	w.strayOwner = owns(owner, observed) && slices.ContainsFunc(
		previous.Owners(observed, "metadata", "ownerReferences", `k:{"uid":`+strconv.Quote(string(owner.UID))+`}`),
		func(o previous.Owner) bool { return o.Manager == former },
	)
	return w
}

// active returns today's Objects, or the former ones that they have not replaced yet.
func (w Writers) active() objectPair {
	return objectPair{pvc: cmp.Or(w.current.pvc, w.former.pvc), record: cmp.Or(w.current.record, w.former.record)}
}

// SentPVC returns the PVC in the manifest of its Object, or nil without an Object.
func (w Writers) SentPVC() *unstructured.Unstructured {
	if object := w.active().pvc; object != nil {
		return protocol.Manifest(object)
	}
	return nil
}

// sendOwner says whether a manifest has a Chroma as an owner of the PVC.
func (w Writers) sendOwner(owner protocol.Owner) bool {
	return owns(owner, protocol.Manifest(w.current.pvc)) || owns(owner, protocol.Manifest(w.former.pvc))
}

// writtenUID is the UID of the PVC in the manifests of our Objects, other than some.
func (w Writers) writtenUID(others ...types.UID) types.UID {
	for _, object := range []*unstructured.Unstructured{w.active().pvc, w.active().record} {
		if uid := protocol.Manifest(object).GetUID(); uid != "" && !slices.Contains(others, uid) {
			return uid
		}
	}
	return ""
}

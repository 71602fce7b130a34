package lifecycle

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// A new id or another delivery can lead to the cluster in which the old Vald runs. A new Object would then overwrite its ValdRelease, and
// no rule would have seen the change. So an auxiliary Object first looks up the ValdRelease through the new ProviderConfig.

// A lookupState says what the function knows about the ValdRelease that a new Object would write.
type lookupState int

const (
	// lookupNotNeeded: the Object has written its ValdRelease, or no old Vald of this cluster name has other values.
	lookupNotNeeded lookupState = iota
	lookupPending
	lookupAnswered
)

// lookup returns the ValdRelease that the ProviderConfig of a wish leads to. It is nil if there is none, or no answer.
func (w world) lookup(of wish) (lookupState, *unstructured.Unstructured) {
	if !w.Settings.Vald.DeliverObjects || exists(w.observed[of.role]) || !w.differsFromPredecessor(of) {
		return lookupNotNeeded, nil
	}
	if len(validation.IsDNS1123Subdomain(of.delivery.ProviderConfig)) > 0 {
		return lookupNotNeeded, nil // No Object can have this name, and the build reports that.
	}
	observer := w.Observed[observerRole(lookupPrefix, of.delivery)]
	if release := installed(observer); release != nil && values.Of(release.Object) != nil {
		return lookupAnswered, release
	}
	if strings.Contains(protocol.ConditionOf(observer, "Synced").Message, notFoundByProvider) {
		return lookupAnswered, nil
	}
	return lookupPending, nil
}

// differsFromPredecessor says whether another delivery to the same cluster name has a ValdRelease with other values.
func (w world) differsFromPredecessor(of wish) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(w.observed)), func(resource *unstructured.Unstructured) bool {
		delivery := deliveryOf(resource)
		if delivery == of.delivery || delivery.Cluster != of.delivery.Cluster {
			return false
		}
		return !values.Of(installation{resource: resource}.release().Object).Equal(values.Of(of.release.Manifest))
	})
}

// lookupObject reads the ValdRelease of a wish.
func (w world) lookupObject(of wish) protocol.Object {
	manifest := &unstructured.Unstructured{}
	manifest.SetGroupVersionKind(valdv1.GroupVersion().WithKind(valdv1.KindValdRelease))
	manifest.SetName(of.release.Name)
	manifest.SetNamespace(w.vor.GetNamespace())
	return protocol.Object{
		Name: w.lookupName(of), Manifest: manifest.Object, Policies: []string{policyObserve}, Config: providerConfigOf(of.delivery),
	}
}

func (w world) lookupName(of wish) string {
	return fit(lookupPrefix+resourceName(w.vor.GetNamespace(), of.delivery), validation.DNS1123SubdomainMaxLength)
}

package lifecycle

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// A Vald can already run in the cluster of a new Object. The Object would overwrite its ValdRelease, and no rule would have seen the change.
// So auxiliary Objects first look up the ValdRelease and the PVC of the first agent.

// A lookupState says what the function knows about the cluster in which it would create a ValdRelease.
type lookupState int

const (
	// lookupNotNeeded: the ValdRelease is written, or Crossplane itself has answered.
	lookupNotNeeded lookupState = iota
	lookupPending
	lookupAnswered
)

// These are in the message of an observing Object that cannot read its target.
const (
	notFoundByProvider  = "external resource does not exist"
	forbiddenToProvider = "is forbidden"
)

// An answer is what an observing Object has found. The zero value is none yet.
type answer struct {
	// object is nil unless it was read.
	object            *unstructured.Unstructured
	absent, forbidden bool
}

func answerOf(observer *unstructured.Unstructured) answer {
	if found := installed(observer); found != nil && found.GetName() != "" {
		return answer{object: found}
	}
	trouble := protocol.ConditionOf(observer, "Synced").Message
	return answer{absent: strings.Contains(trouble, notFoundByProvider), forbidden: strings.Contains(trouble, forbiddenToProvider)}
}

// lookup returns the ValdRelease that the ProviderConfig of a wish leads to. It is nil if there is none, or no answer.
func (w world) lookup(of wish) (lookupState, *unstructured.Unstructured) {
	observed := w.observed[of.role]
	switch {
	case !w.Settings.Vald.DeliverObjects && observed == nil && !w.Required[askPVCs].Answered:
		return lookupPending, nil
	case !w.Settings.Vald.DeliverObjects, exists(observed), observed != nil && installed(observed).GetUID() != "":
		return lookupNotNeeded, nil
	case len(validation.IsDNS1123Subdomain(of.delivery.ProviderConfig)) > 0:
		return lookupNotNeeded, nil // No Object can have this name, and the build reports that.
	}
	release := answerOf(w.Observed[observerRole(lookupPrefix, of.delivery)])
	volume := answerOf(w.Observed[observerRole(volumePrefix, of.delivery)])
	switch {
	case release.object != nil && values.Of(release.object.Object) != nil:
		return lookupAnswered, release.object
	case release.absent && volume != answer{}:
		return lookupAnswered, nil
	}
	return lookupPending, nil
}

// remoteObject returns an auxiliary Object for the cluster of a wish.
func (w world) remoteObject(of wish, prefix string, manifest any, policies ...string) protocol.Object {
	return protocol.Object{Name: w.remoteName(of, prefix), Manifest: manifest, Policies: policies, Config: providerConfigOf(of.delivery)}
}

func (w world) remoteName(of wish, prefix string) string {
	return fit(prefix+resourceName(w.vor.GetNamespace(), of.delivery), validation.DNS1123SubdomainMaxLength)
}

// lookupObject reads the ValdRelease of a wish.
func (w world) lookupObject(of wish) protocol.Object {
	manifest := &unstructured.Unstructured{}
	manifest.SetGroupVersionKind(valdv1.GroupVersion().WithKind(valdv1.KindValdRelease))
	manifest.SetName(of.release.Name)
	manifest.SetNamespace(w.vor.GetNamespace())
	return w.remoteObject(of, lookupPrefix, manifest.Object, policyObserve)
}

// volumeObject reads the PVC of the first agent before a Vald is created. Later, it marks that PVC of a Vald with the safe defaults.
func (w world) volumeObject(of wish) (_ protocol.Object, wanted bool) {
	pvc := applycorev1.PersistentVolumeClaim(of.values().Agents().FirstPVC(), w.vor.GetNamespace())
	if of.lookup != lookupNotNeeded {
		return w.remoteObject(of, volumePrefix, pvc, policyObserve), true
	}
	mark, set := defaultsMark(of.defaults), of.change.StatefulSet
	// The StatefulSet creates the PVC before it counts the Pod.
	wanted = mark != nil && set != nil && set.Status.Replicas > 0 && of.change.Volume().Exists()
	return w.remoteObject(of, volumePrefix, pvc.WithAnnotations(mark), policyObserve, policyUpdate), wanted
}

// hasDiscovererRole says whether the cluster of a wish has the narrow role. Our installation brings it only to Crossplane's cluster.
func (w world) hasDiscovererRole(of wish) bool {
	switch {
	case usesNarrowRole(of):
		return true
	case w.Settings.Vald.DeliverObjects:
		return answerOf(w.Observed[observerRole(rolePrefix, of.delivery)]).object != nil
	}
	return !w.asksForRole(of) || !w.Required[askRole].Absent()
}

// asksForRole says whether a Vald in Crossplane's cluster is about to give up the chart's role. Without any role, it could not find its agents.
func (w world) asksForRole(of wish) bool {
	return !w.Settings.Vald.DeliverObjects && of.wantsNarrowRole && of.existing.release() != nil && !usesNarrowRole(of)
}

func usesNarrowRole(of wish) bool {
	release := of.existing.release()
	return release != nil && values.Of(release.Object).HasNarrowRole()
}

// roleObject creates the narrow role in another cluster. Without that permission, it still finds a role that an administrator has created.
func (w world) roleObject(of wish) protocol.Object {
	return w.remoteObject(of, rolePrefix, values.NarrowRole(), policyObserve, "Create")
}

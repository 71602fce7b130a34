package singlenode

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A sizePlan says which size the manifest of the PVC gets.
type sizePlan struct {
	send resource.Quantity
	// held back says why send is not the wanted size.
	held finding.Finding
	// retry of a size that the API server refused. Without attempts there is none.
	retry     chroma.Retry
	questions map[string]reconcile.Requirement
}

// planSize of the PVC. It can grow when it has a volume and its class allows it. The API server would refuse any other
// change, and with it the rest of the manifest.
func (a assessment) planSize() sizePlan {
	if a.pvc == nil {
		return sizePlan{}
	}
	have, want := a.pvc.Spec.Resources.Requests[corev1.ResourceStorage], *a.chroma.Spec.Storage.Size
	plan := sizePlan{send: have}
	hold := func(why finding.Reason) sizePlan {
		facts := finding.Facts{"size": have.String(), "wanted-size": want.String()}
		if neverBound(a.pvc) {
			facts["unbound-pvc"] = a.pvc.GetName()
		}
		plan.held = finding.New(why, facts)
		return plan
	}
	compared := want.Cmp(have)
	switch {
	case compared == 0, a.volume.state != volumeUsable, compared < 0 && a.writers.sizedByOthers:
		return plan
	case a.pvc.Status.Phase != corev1.ClaimBound:
		return hold(finding.StorageFixed)
	case compared < 0:
		return hold(finding.StorageNotShrunk)
	}
	class := ptr.Deref(a.pvc.Spec.StorageClassName, "")
	if class != "" {
		plan.questions = askForStorageClass(class)
		if !a.answers[askStorageClass].Answered {
			return plan
		}
	}
	if a.storageClass == nil || a.storageClass.GetName() != class ||
		!ptr.Deref(a.storageClass.AllowVolumeExpansion, false) {
		return hold(finding.StorageNotGrown)
	}
	retry, wait := a.retrySize(want.String())
	plan.retry = retry
	if wait {
		plan.held = finding.Finding{Reason: finding.PVCRefused, Detail: plan.retry.Message}
		return plan
	}
	plan.send = want
	return plan
}

// retrySize returns the retry of a refused size, and whether to wait before the next try. The provider reports the
// refusal on its Object while the manifest has the size.
func (a assessment) retrySize(want string) (chroma.Retry, bool) {
	retry := a.memory.refusals.size
	if retry.Refused != want {
		retry = chroma.Retry{}
	}
	if a.Now.Sub(retry.Last.Time) < protocol.Backoff(retry.Attempts) {
		return retry, true
	}
	if object := a.Observed[chroma.RolePVC]; object != nil && protocol.Trouble(object) != "" {
		sent, _, _ := unstructured.NestedString(protocol.Manifest(object).Object, "spec", "resources", "requests", "storage")
		if sent == want {
			return chroma.Retry{
				Refused: want, Message: protocol.Trouble(object), Attempts: retry.Attempts + 1,
				Last: metav1.NewTime(a.Now.UTC().Truncate(time.Second)),
			}, true
		}
	}
	return retry, false
}

package singlenode

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
)

// roleSize of the retry for a size that the API server refused.
const roleSize = "pvc-size"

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
func (k known) planSize() sizePlan {
	if k.pvc == nil {
		return sizePlan{}
	}
	have, want := k.pvc.Spec.Resources.Requests[corev1.ResourceStorage], *k.chroma.Spec.Storage.Size
	plan := sizePlan{send: have}
	hold := func(why finding.Reason) sizePlan {
		facts := finding.Facts{"size": have.String(), "wanted-size": want.String()}
		if neverBound(k.pvc) {
			facts["unbound-pvc"] = k.pvc.GetName()
		}
		plan.held = finding.New(why, facts)
		return plan
	}
	compared := want.Cmp(have)
	switch {
	case compared == 0 || k.volume.state != volumeUsable:
		return plan
	case k.pvc.Status.Phase != corev1.ClaimBound:
		return hold(finding.StorageFixed)
	case compared < 0:
		return hold(finding.StorageNotShrunk)
	}
	class := ptr.Deref(k.pvc.Spec.StorageClassName, "")
	if class != "" {
		plan.questions = askForStorageClass(class)
		if !k.answers[askStorageClass].Answered {
			return plan
		}
	}
	if k.storageClass == nil || k.storageClass.GetName() != class || !ptr.Deref(k.storageClass.AllowVolumeExpansion, false) {
		return hold(finding.StorageNotGrown)
	}
	var wait bool
	if plan.retry, wait = k.retrySize(want.String()); wait {
		plan.held = finding.Finding{Reason: finding.PVCRefused, Detail: plan.retry.Message}
		return plan
	}
	plan.send = want
	return plan
}

// retrySize returns the retry of a refused size, and whether to wait before the next try. The provider reports the refusal
// on its Object while the manifest has the size.
func (k known) retrySize(want string) (chroma.Retry, bool) {
	var retry chroma.Retry
	if i := slices.IndexFunc(k.Retries, func(r chroma.Retry) bool { return r.Role == roleSize && r.Refused == want }); i >= 0 {
		retry = k.Retries[i]
	}
	if k.Now.Sub(retry.Last.Time) < protocol.Backoff(retry.Attempts) {
		return retry, true
	}
	if object := k.Observed[chroma.RolePVC]; object != nil && protocol.Trouble(object) != "" {
		sent, _, _ := unstructured.NestedString(protocol.Manifest(object).Object, "spec", "resources", "requests", "storage")
		if sent == want {
			return chroma.Retry{
				Role: roleSize, Refused: want, Message: protocol.Trouble(object), Attempts: retry.Attempts + 1,
				Last: metav1.NewTime(k.Now.UTC().Truncate(time.Second)),
			}, true
		}
	}
	return retry, false
}

package singlenode

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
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
	// held back says why send is not the desired size.
	held finding.Finding
	// retry of a size that the API server refused. Without attempts there is none.
	retry     chroma.Retry
	questions map[string]reconcile.Requirement
}

// planSize of the PVC. It can grow when it has a volume and its class allows it. The API server would refuse any other
// change, and with it the rest of the manifest.
func (v volume) planSize(found *storagev1.StorageClass, answered bool, retry chroma.Retry, now time.Time) sizePlan {
	if v.pvc == nil {
		return sizePlan{}
	}
	have, desired := v.pvc.Spec.Resources.Requests[corev1.ResourceStorage], v.desired.Size
	plan := sizePlan{send: have}
	hold := func(why finding.Reason) sizePlan {
		facts := finding.Facts{"size": have.String(), "wanted-size": desired.String()}
		if neverBound(v.pvc) {
			facts["unbound-pvc"] = v.pvc.GetName()
		}
		plan.held = finding.New(why, facts)
		return plan
	}
	compared := desired.Cmp(have)
	switch {
	case compared == 0, v.state != volumeUsable, compared < 0 && v.writers.sizedByOthers:
		return plan
	case v.pvc.Status.Phase != corev1.ClaimBound:
		return hold(finding.StorageFixed)
	case compared < 0:
		return hold(finding.StorageNotShrunk)
	}
	class := ptr.Deref(v.pvc.Spec.StorageClassName, "")
	if class != "" {
		plan.questions = askForStorageClass(class)
		if !answered {
			return plan
		}
	}
	if found == nil || found.GetName() != class ||
		!ptr.Deref(found.AllowVolumeExpansion, false) {
		return hold(finding.StorageNotGrown)
	}
	retry, wait := v.retrySize(desired.String(), retry, now)
	plan.retry = retry
	if wait {
		plan.held = finding.Finding{Reason: finding.PVCRefused, Detail: plan.retry.Message}
		return plan
	}
	plan.send = desired
	return plan
}

// retrySize returns the retry of a refused size, and whether to wait before the next try. The provider reports the
// refusal on its Object while the manifest has the size.
func (v volume) retrySize(desired string, retry chroma.Retry, now time.Time) (chroma.Retry, bool) {
	if retry.Refused != desired {
		retry = chroma.Retry{}
	}
	if now.Sub(retry.Last.Time) < protocol.Backoff(retry.Attempts) {
		return retry, true
	}
	if object := v.writers.current; protocol.Trouble(object) != "" {
		sent, _, _ := unstructured.NestedString(protocol.Manifest(object).Object, "spec", "resources", "requests", "storage")
		if sent == desired {
			return chroma.Retry{
				Refused: desired, Message: protocol.Trouble(object), Attempts: retry.Attempts + 1,
				Last: metav1.NewTime(now.UTC().Truncate(time.Second)),
			}, true
		}
	}
	return retry, false
}

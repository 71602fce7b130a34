package pvc

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A SizePlan says which size the manifest of the PVC gets.
type SizePlan struct {
	Send resource.Quantity
	// Held says why Send is not the desired size.
	Held finding.Finding
	// Retry is that of a size that the API server refused. Without attempts there is none.
	Retry chroma.Retry
	// NeedsClass names the StorageClass that the plan depends on. The caller must ask Crossplane for it.
	NeedsClass string
}

// PlanSize of the PVC. It can grow when it has a volume and its class allows it, and its request can go back to any size above its
// capacity. The API server would refuse any other change, and with it the rest of the manifest.
func (v Volume) PlanSize(found *storagev1.StorageClass, answered bool, retry chroma.Retry, now time.Time) SizePlan {
	if v.in.Observed == nil {
		return SizePlan{}
	}
	have, desired := v.in.Observed.Spec.Resources.Requests[corev1.ResourceStorage], v.in.Desired.Size
	plan := SizePlan{Send: have}
	hold := func(why finding.Reason) SizePlan {
		facts := finding.Facts{"size": have.String(), "wanted-size": desired.String()}
		facts.Set(finding.UnboundPVC, NeverBound(v.in.Observed))
		plan.Held = finding.New(why, facts)
		return plan
	}
	compared, capacity := desired.Cmp(have), v.in.Observed.Status.Capacity.Storage()
	switch {
	case compared == 0, v.State != Usable, compared < 0 && v.in.Writers.sizedByOthers:
		return plan
	case v.in.Observed.Status.Phase != corev1.ClaimBound:
		return hold(finding.StorageFixed)
	case compared < 0 && (capacity.IsZero() || desired.Cmp(*capacity) <= 0):
		if capacity.Sign() > 0 && capacity.Cmp(have) < 0 { // The advice must not keep a size that the volume never got.
			have = *growth.Quantity(min(have.Value(), growth.Above(capacity.Value())))
		}
		return hold(finding.StorageNotShrunk)
	}
	class := ptr.Deref(v.in.Observed.Spec.StorageClassName, "")
	plan.NeedsClass = class
	if class != "" && !answered {
		return plan
	}
	if found == nil || found.GetName() != class || !ptr.Deref(found.AllowVolumeExpansion, false) {
		return hold(finding.StorageNotGrown)
	}
	retry, wait := v.retrySize(desired.String(), retry, now)
	plan.Retry = retry
	if wait {
		plan.Held = finding.Finding{Reason: finding.PVCRefused, Detail: plan.Retry.Message}
		return plan
	}
	plan.Send = desired
	return plan
}

// retrySize returns the retry of a refused size, and whether to wait before the next try. The provider reports the
// refusal on its Object while the manifest has the size.
func (v Volume) retrySize(desired string, retry chroma.Retry, now time.Time) (chroma.Retry, bool) {
	if retry.Refused != desired {
		retry = chroma.Retry{}
	}
	if now.Sub(retry.Last.Time) < protocol.Backoff(retry.Attempts) {
		return retry, true
	}
	if object := v.in.Writers.current.pvc; protocol.Trouble(object) != "" {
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

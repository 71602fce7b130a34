package live

import (
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// Fault says why the agent refuses all writes. None: it refuses none. The answer to ReadVolume counts more than the
// status, which a Pod without the container report never updates.
func (v *View) Fault() finding.Finding {
	if v.Chroma == nil {
		return finding.Finding{}
	}
	var fault chroma.Fault
	switch {
	case v.Volume != nil && v.Volume.Prepared != nil:
		fault = v.Volume.Prepared.Fault
	case v.Chroma.Status.Volume != nil:
		fault = v.Chroma.Status.Volume.Fault
	}
	if fault == "" {
		return finding.Finding{}
	}
	return finding.OfFault(fault).Adding(finding.AfterFault(fault)).With(singlenode.Facts(v.Chroma))
}

// WithFault returns the conditions with a fault that the function has not reported, and says whether there is one. A
// failed DataIntact stays, because it has the fault or something worse.
func (v *View) WithFault(conditions []v1.Condition) ([]v1.Condition, bool) {
	fault, data := v.Fault(), Find(conditions, string(finding.DataIntact))
	if fault.None() || finding.DataIntact.Fails(data.Status, finding.Reason(data.Reason)) {
		return conditions, false
	}
	isData := func(c v1.Condition) bool { return c.Type == string(finding.DataIntact) }
	return append(slices.DeleteFunc(slices.Clone(conditions), isData), v1.Condition{
		Type: string(finding.DataIntact), Status: "False", Reason: string(fault.Reason), Message: fault.Message(),
		Finding: fault,
	}), true
}

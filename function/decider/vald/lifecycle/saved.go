package lifecycle

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/decider/vald/health"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

// vectorsSaved reports what a crash of an agent would lose.
func (w world) vectorsSaved(wishes []wish) []reconcile.Condition {
	if w.isDisposable() {
		return w.optional(finding.VectorsSaved, metav1.ConditionUnknown, finding.New(finding.DataDisposable, nil))
	}
	if slices.ContainsFunc(wishes, func(of wish) bool { return of.lookup == lookupPending }) {
		return nil // The defaults of a Vald are not known before its lookup.
	}
	var warnings []finding.Finding
	for _, wish := range wishes {
		for _, found := range saveWarnings(wish, w.Now) {
			if !found.None() && !slices.ContainsFunc(warnings, func(other finding.Finding) bool { return other.Reason == found.Reason }) {
				warnings = append(warnings, found)
			}
		}
	}
	if len(warnings) > 0 {
		return w.optional(finding.VectorsSaved, metav1.ConditionFalse, finding.Join(warnings))
	}
	first := wishes[0].values()
	facts := finding.Facts{"indexing": first.Indexing().String(), "saves": first.Saves().String()}
	return w.optional(finding.VectorsSaved, metav1.ConditionTrue, finding.New(finding.SavedRegularly, facts))
}

func saveWarnings(of wish, now time.Time) []finding.Finding {
	if !of.volume().Exists() || !of.values().Volume().Exists() {
		return []finding.Finding{finding.New(finding.OnlyInMemory, nil)}
	}
	return []finding.Finding{outdatedPVCs(of), unrecordedPVCs(of, now), finding.First(missingTimer(of.values()), failingManager(of)), smallVolume(of)}
}

func outdatedPVCs(of wish) finding.Finding {
	pvcs := of.change.OutdatedPVCs()
	if len(pvcs) == 0 {
		return finding.Finding{}
	}
	return finding.New(finding.PVCHasOtherIndex, finding.Facts{"changes": finding.Few(pvcs), "agents": of.values().Agents().Name})
}

// failingManager warns if only the index manager would save, and none of its Pods starts.
func failingManager(of wish) finding.Finding {
	manager := values.Workload{Name: of.values().Text("manager.index.name", "vald-manager-index")}
	pod := health.FirstFailing(of.existing.pods, manager)
	if pod == nil || pod.Labels[values.LabelApp] != manager.Name || health.Count(of.existing.pods, manager).Ready > 0 {
		return finding.Finding{}
	}
	found := missingTimer(of.values().With("manager.index.enabled", false))
	found.Detail = "The index manager does not start."
	return found
}

func missingTimer(v values.Values) finding.Finding {
	switch {
	case v.Saves().Never():
		return finding.New(finding.NeverSaved, finding.Facts{"step": "save"})
	case v.Indexing().Never():
		return finding.New(finding.NeverSaved, finding.Facts{"step": "index and save the last vectors"})
	}
	return finding.Finding{}
}

// unrecordedPVCs warns of PVCs without a record. A PVC that the running Vald has just created gets a moment for its record.
func unrecordedPVCs(of wish, now time.Time) finding.Finding {
	var names []string
	for _, pvc := range of.change.PVCs {
		isNew := pvc.Status.Phase == corev1.ClaimPending || of.change.Uses(pvc) && now.Sub(pvc.CreationTimestamp.Time) < 2*time.Minute
		if pvc.Record == nil && of.change.WouldUse(pvc) && !isNew {
			names = append(names, pvc.Name)
		}
	}
	if len(names) == 0 {
		return finding.Finding{}
	}
	dimension := strconv.FormatInt(of.values().Index().Dimension, 10)
	return finding.New(finding.IndexNotRecorded, finding.Facts{"pvcs": finding.Few(names), "dimension": dimension})
}

// smallVolume warns of a volume that cannot hold two saves of an index that fills the agent's memory request.
func smallVolume(of wish) finding.Finding {
	memory, err := quantity.Parse(of.release.Size().Memory)
	size, failed := quantity.Parse(of.volume().Size)
	if err != nil || failed != nil {
		return finding.Finding{}
	}
	// Users can enlarge the PVCs, but not the template of the StatefulSet.
	var sizes []resource.Quantity
	for _, pvc := range of.change.PVCs {
		if capacity := pvc.Status.Capacity.Storage(); of.change.WouldUse(pvc) && !capacity.IsZero() {
			sizes = append(sizes, *capacity)
		}
	}
	if len(sizes) > 0 {
		size = slices.MinFunc(sizes, func(a, b resource.Quantity) int { return a.Cmp(b) })
	}
	if size.Value()/2 >= memory.Value() {
		return finding.Finding{}
	}
	const halfGibibyte = 1 << 29
	return finding.New(finding.VolumeTooSmall, finding.Facts{
		"memory": memory.String(), "size": size.String(), "needed": fmt.Sprintf("%dGi", memory.Value()/halfGibibyte+1), "agents": of.values().Agents().Name,
	})
}

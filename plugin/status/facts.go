package status

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// FindingOf a condition, with the facts that the object's status has. The function is not asked about a distributed Chroma,
// so that its conditions have no findings: the plugin then builds one from the reason.
func FindingOf(v *live.View, condition v1.Condition) finding.Finding {
	if condition.Reason == string(finding.VolumeNotMounted) {
		return unmountedFinding(v)
	}
	found := condition.Finding
	if found.None() {
		// Only the function knows the composed resource that the message names.
		found = finding.New(finding.Reason(condition.Reason), nil).On("composed resource", "")
		switch {
		case found.Reason == finding.DatabaseDamaged && v.Chroma != nil:
			found = singlenode.DamageFinding(v.Chroma, live.BackupsOf(v.Object).Complete, "")
		case !v.Distributed() || v.Chroma.Spec.Distributed == nil:
		case found.Reason == finding.MigrationRunning, found.Reason == finding.MigrationFailed:
			found = found.On(chart.KindJob, chart.MigrationPrefix+versionOf(v.Chroma).Commit)
		}
	}
	facts := factsOf(v)
	if !slices.Contains(finding.Lookup(found.Reason).Conditions, finding.GatewayReady) {
		delete(facts, "service") // In other reasons, it is Postgres or the bucket.
	}
	return found.With(facts)
}

// factsOf an object that fixes need.
func factsOf(v *live.View) finding.Facts {
	facts := finding.Facts{
		"kind": v.Object.GetKind(), "name": v.Name(), "namespace": v.Namespace(), "target": v.Name(),
		"release": cmp.Or(live.PluginRelease(), "VERSION"), "claims": strconv.FormatBool(v.IsClaim()),
	}
	if held := pausedOne(v); held != nil {
		facts["paused"] = strings.ToLower(held.GetKind()) + "/" + held.GetName()
	} else if xr := v.Reported(); live.ConditionOf(xr, string(finding.Synced)).Reason == "ReconcilePaused" {
		facts["resumed"], facts["now"] = strings.ToLower(xr.GetKind())+"/"+xr.GetName(), v.Now.UTC().Format(time.RFC3339)
	}
	if v.Machinery.Step != nil {
		facts["function"] = v.Machinery.Step.Function.Name
	}
	if spec := live.BackupsOf(v.Object).Spec; spec != nil {
		facts.Set(finding.HasRepository, true)
		facts["cronjob"] = chroma.BackupName(v.Name())
		facts["repository-secret"], facts["backup-account"] = spec.RepositorySecret.Name, string(spec.ServiceAccountName)
	}
	if last := live.BackupsOf(v.Object).Complete; last != nil && last.Loss != nil {
		maps.Copy(facts, finding.OfLoss(last).Facts)
	}
	if last := v.Restore(); last.Runs() && last.Phase == chroma.RestoreFilling {
		facts["restore-pod"] = chroma.PodName(v.Name())
	} else if last != nil {
		facts["restore-pod"] = last.Pod
	}
	switch {
	case v.Chroma == nil:
		facts["target"], facts["cronjob"] = "vor/"+v.Name(), valdv1.BackupName(v.Name())
	case v.Distributed():
		facts["current"] = v.Chroma.Status.Version
		facts["gateway"], facts["service"] = chroma.GatewayName(v.Name()), chart.FrontendWorkload
	default:
		facts["pod"], facts["pvc"], facts["node"] = chroma.PodName(v.Name()), chroma.PVCName(v.Name()), v.Chroma.Status.Node
		facts["gateway"], facts["service"] = chroma.GatewayName(v.Name()), chroma.ServiceName(v.Name())
		facts["incident"] = v.Chroma.Status.DataVersionUnknownIncident
		facts["running"] = v.Chroma.Status.Image
		// Only a backup of files needs the log.
		last := v.Chroma.Status.IncompleteBackup
		facts.Set(finding.RestartCompletesLog, last == nil || last.Method != chroma.BackupThroughAPI)
		mayBeBound := v.PVCError != nil || live.Text(v.PVC, "spec", "volumeName") != ""
		facts.Set(finding.ReplaceablePVC, v.Chroma.Spec.Backup != nil && mayBeBound)
		facts.Set(finding.FoundPVC, v.PVC != nil)
		facts.Set(finding.MissingPVC, v.PVC == nil && v.PVCError == nil)
	}
	return facts
}

// Paused returns the finding about a paused object, or none.
func Paused(v *live.View) finding.Finding {
	if pausedOne(v) == nil {
		return finding.Finding{}
	}
	return finding.New(finding.Paused, factsOf(v))
}

// Stalled says why Crossplane does not reconcile an object. Empty: it does.
func Stalled(v *live.View) string {
	if pausedOne(v) == nil && machineryTrouble(v.Machinery) == "" &&
		live.ConditionOf(v.Reported(), string(finding.Synced)).Status != statusFalse {
		return ""
	}
	return Of(v).Headline
}

// pausedOne is the object that Crossplane is paused for: the composite, or the claim in front of it.
func pausedOne(v *live.View) *unstructured.Unstructured {
	for _, object := range []*unstructured.Unstructured{v.XR, v.Object} {
		if object != nil && object.GetAnnotations()[annotationPaused] == "true" {
			return object
		}
	}
	return nil
}

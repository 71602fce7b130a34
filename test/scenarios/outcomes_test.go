package scenarios

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// What a sequence can come to. Each has to come in a long run.
const (
	startChecked    = "outcome: start of a server checked"
	createdAnew     = "outcome: Chroma created and ready"
	createdAgain    = "outcome: Chroma created again on its PVC and ready"
	backAgain       = "outcome: server back with the same image"
	upgraded        = "outcome: upgrade finished"
	downgraded      = "outcome: downgrade finished"
	productChanged  = "outcome: product change finished"
	imageRefused    = "outcome: image refused"
	pvcAdopted      = "outcome: PVC adopted"
	pvcAccepted     = "outcome: PVC accepted"
	pvcWasLost      = "outcome: PVC lost"
	pvcTerminating  = "outcome: PVC terminating"
	pvcGrown        = "outcome: PVC grown"
	orphanTaken     = "outcome: orphan taken over"
	incidentRaised  = "outcome: incident raised"
	incidentEnded   = "outcome: incident ended"
	writeRefused    = "outcome: refused write reported"
	nameConflict    = "outcome: name conflict reported"
	predecessor     = "outcome: predecessor awaited"
	nodeAwaited     = "outcome: lost node awaited"
	newerRecord     = "outcome: record of a newer function left alone"
	rivalConflict   = "outcome: second Chroma of the name reports the conflict"
	rivalReady      = "outcome: second Chroma of the name ready where the first is gone"
	endedInConflict = "reconciliation: conflict"
	endedInCrash    = "reconciliation: crashed"
	endedInFailure  = "reconciliation: failed"
)

// answered is the outcome that the agent reported a state of the volume.
func answered(state chroma.VolumeState) string { return "agent: " + string(state) }

// outcomes without those that need several rare events, like a refusal by the agent.
func outcomes() []string {
	return []string{
		answered(chroma.VolumeEmpty), answered(chroma.VolumeIntact), answered(chroma.VolumeIndexRebuilt), answered(chroma.VolumeIndexDamaged),
		answered(chroma.VolumeIndexNotBuilt), answered(chroma.VolumeLogIncomplete), answered(chroma.VolumeNotChecked),
		startChecked, createdAnew, createdAgain, backAgain, upgraded, downgraded, productChanged, imageRefused, pvcAdopted, pvcAccepted, pvcWasLost, pvcTerminating,
		pvcGrown, orphanTaken, incidentRaised, incidentEnded, writeRefused, nameConflict, predecessor, nodeAwaited, newerRecord, rivalConflict, rivalReady,
		gatewaySwitched, endedInConflict, endedInCrash, endedInFailure,
	}
}

// outcomeOf is the outcome that a reason tells of.
func outcomeOf(because finding.Reason) string {
	switch because {
	case finding.Downgrade, finding.DowngradeChangesFormat, finding.ProductChange, finding.ProductChangeNotKnown, finding.UpgradeNotKnown:
		return imageRefused
	case finding.PodRefused, finding.ConfigRefused, finding.ServiceRefused, finding.PVCRefused:
		return writeRefused
	case finding.PVCLost:
		return pvcWasLost
	case finding.PVCTerminating:
		return pvcTerminating
	case finding.NameConflict:
		return nameConflict
	case finding.WaitingForPredecessor:
		return predecessor
	case finding.NodeLost:
		return nodeAwaited
	case finding.VersionRecordNewer:
		return newerRecord
	}
	return ""
}

// server that was ready last on a PVC.
type server struct {
	xr      types.UID
	image   string
	version compatibility.Version
	product chroma.Product
}

// outcome counts what came of it.
func (r *run) outcome(c store.Change) {
	if c.Before == nil || c.After == nil {
		return
	}
	if c.Actor == simulator.ActorCrossplane && metav1.GetControllerOf(c.Before) == nil && metav1.GetControllerOf(c.After) != nil {
		r.counts[orphanTaken]++
	}
	switch c.Key.GVK {
	case kindPVC:
		before, after := decode[corev1.PersistentVolumeClaim](r.t, c.Before), decode[corev1.PersistentVolumeClaim](r.t, c.After)
		if grown := after.Spec.Resources.Requests.Storage(); grown.Cmp(*before.Spec.Resources.Requests.Storage()) > 0 {
			r.counts[pvcGrown]++
		}
	case kindChroma, kindXChroma:
		if xr := r.xr("demo"); xr != nil && xr.GetUID() == c.After.GetUID() {
			r.statusOutcome(c)
			return
		}
		if ready := conditionChanged(c, finding.ServerReady); c.Key.GVK == kindXChroma && ready == finding.NameConflict {
			r.counts[rivalConflict]++
		} else if c.Key.GVK == kindXChroma && ready == finding.PodReady {
			r.counts[rivalReady]++
		}
	}
}

// conditionChanged to this reason, empty when it did not.
func conditionChanged(c store.Change, kind finding.ConditionType) finding.Reason {
	_, before, _ := simulator.Condition(c.Before, string(kind))
	_, after, _ := simulator.Condition(c.After, string(kind))
	if before == after {
		return ""
	}
	return finding.Reason(after)
}

func (r *run) statusOutcome(c store.Change) {
	var reasons []finding.Reason
	for _, kind := range []finding.ConditionType{finding.ServerReady, finding.UpgradeBlocked} {
		if because := conditionChanged(c, kind); because != "" {
			r.counts[string(kind)+" "+string(because)]++
			reasons = append(reasons, because)
		}
	}
	for _, because := range reasons {
		if outcome := outcomeOf(because); outcome != "" {
			r.counts[outcome]++
		}
	}
	before, after := decode[chroma.Chroma](r.t, c.Before), decode[chroma.Chroma](r.t, c.After)
	if slices.Contains(reasons, finding.PodReady) {
		r.ready(after)
	}
	if before.Status.PVCUID == "" && after.Status.PVCUID != "" && r.Volume(types.UID(after.Status.PVCUID)) != nil {
		r.counts[pvcAdopted]++
	}
	if !before.Status.DataVersionUnknown && after.Status.DataVersionUnknown {
		r.counts[incidentRaised]++
	}
	if after.Status.AcceptedPVC != before.Status.AcceptedPVC && after.Status.AcceptedPVC != "" {
		r.counts[pvcAccepted]++
	}
	if before.Status.DataVersionUnknown && !after.Status.DataVersionUnknown && before.Status.PVCUID == after.Status.PVCUID {
		r.counts[incidentEnded]++
	}
}

// ready is called when the server got ready.
func (r *run) ready(of *chroma.Chroma) {
	now := server{xr: of.GetUID(), image: cmp.Or(r.running("demo"), of.Status.Image)} // The status follows the condition.
	now.version, now.product = versionOf(now.image)
	last, known := r.served[types.UID(of.Status.PVCUID)]
	r.served[types.UID(of.Status.PVCUID)] = now
	switch {
	case !known:
		r.counts[createdAnew]++
	case last.xr != now.xr:
		r.counts[createdAgain]++
	}
	switch {
	case !known:
	case last.image == now.image:
		r.counts[backAgain]++
	case last.version.IsZero() || now.version.IsZero():
	case last.product != now.product:
		r.counts[productChanged]++
	case now.version.NewerThan(last.version):
		r.counts[upgraded]++
	case last.version.NewerThan(now.version):
		r.counts[downgraded]++
	}
}

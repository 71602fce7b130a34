package singlenode

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
)

// Facts that every finding about a Chroma has.
func Facts(of *chroma.Chroma) finding.Facts {
	facts := finding.Facts{
		"kind": chroma.Kind, "name": of.GetName(), "namespace": of.GetNamespace(),
		"pod": chroma.PodName(of.GetName()), "pvc": chroma.PVCName(of.GetName()), "node": of.Status.Node,
	}
	// An image to go back to.
	if running := cmp.Or(of.Status.Image, of.Status.RecoveryImage); running != of.Spec.Image {
		facts["running"] = running
	}
	return facts
}

// conditions for what was found about the server, about the changes that the spec asks for, and about the data.
func (w world) conditions(server, upgrade, data finding.Finding) []reconcile.Condition {
	facts := Facts(w.chroma)
	out := []reconcile.Condition{
		protocol.Condition(finding.ServerReady, protocol.Status(server.Reason == finding.PodReady), server.With(facts)),
		protocol.Condition(finding.UpgradeBlocked, protocol.Status(upgrade.Level() == finding.Problem), upgrade.With(facts)),
	}
	if data.None() {
		return out // The condition is unchanged.
	}
	return append(out, protocol.Condition(finding.DataIntact, intact(data.Reason), data.With(facts)))
}

func intact(reason finding.Reason) metav1.ConditionStatus {
	switch reason {
	case finding.Intact, finding.IndexRebuilt:
		return metav1.ConditionTrue
	case finding.IndexNotBuilt, finding.IndexDamaged, finding.DatabaseDamaged, finding.DataMissing, finding.LogIncomplete:
		return metav1.ConditionFalse
	}
	return metav1.ConditionUnknown
}

// previousConditions as they are in the status.
func (w world) previousConditions() []reconcile.Condition {
	var out []reconcile.Condition
	for _, kind := range []finding.ConditionType{finding.ServerReady, finding.UpgradeBlocked} {
		if c := w.Condition(kind); c.Type != "" {
			out = append(out, reconcile.Condition{Type: kind, Status: c.Status, Reason: finding.Reason(c.Reason), Message: c.Message})
		}
	}
	return out
}

// serverFinding says whether the server is ready. Name conflicts and refused writes come before the state of the Pod: without the Service,
// clients cannot reach the Pod.
func (k known) serverFinding(pod podPlan, retries []chroma.Retry) finding.Finding {
	if object := k.inTheWay(protocol.HeldByAnother); object != nil {
		return about(finding.New(finding.NameConflict, nil), object)
	}
	for _, write := range []struct {
		role string
		why  finding.Reason
	}{
		{chroma.RoleConfig, finding.ConfigRefused}, {chroma.RoleService, finding.ServiceRefused},
		{chroma.RoleNetworkPolicy, finding.NetworkPolicyRefused},
		{chroma.RolePVC, finding.PVCRefused}, {chroma.RoleLedger, finding.PVCRefused},
	} {
		if slices.ContainsFunc(retries, func(r chroma.Retry) bool { return r.Role == write.role }) {
			refusal, _ := k.Refusal(write.role)
			return refusal.Finding(write.why, k.Owner)
		}
	}
	return pod.server
}

// upgradeFinding says which change of the spec is held back: of the image first, then of the Pod, then of the PVC.
func (k known) upgradeFinding(pod podPlan, size sizePlan) finding.Finding {
	found := k.wanted.finding
	switch rewritten := !k.edit.rewritten.None(); {
	case k.record.Newer():
		return finding.New(finding.VersionRecordNewer, nil)
	case k.volume.state == volumeLost, k.volume.state == volumeDeleting:
		return k.volumeFinding()
	case k.refused.Attempts > 0 && !k.record.Unknown:
		return k.refusedFinding()
	case rewritten && !k.record.Unknown && found.Reason == finding.Downgrade && !k.outdated():
		return k.edit.rewritten // The webhook causes the downgrade: allowing it would change nothing.
	case k.record.Unknown, !k.wanted.allowed():
		switch volume := reportOf(k.pod); {
		case k.edit.seen != nil && k.record.IsOpen(k.edit.seen.Incident(k.record.PVCUID)):
			found.Detail = k.edit.cause
		case k.record.Unknown && refused(k.pod) && volume.LastProduct != "" && volume.LastProduct != k.record.Last:
			found.Detail = fmt.Sprintf("The agent found that %s %s opened the volume last, not %s.", compatibility.Title(volume.LastProduct),
				volume.Versions[volume.LastProduct], k.record.Versions[k.record.Last].Title())
		}
		found.Detail = strings.TrimSpace(found.Detail + " " + k.record.ignored)
		return found
	case !pod.blocked.None():
		return pod.blocked
	case rewritten:
		return k.edit.rewritten
	case !size.held.None():
		return size.held
	case found.Reason == finding.VersionAllowed:
		found = finding.New(finding.NotBlocked, nil)
	}
	if unneeded := k.wanted.verdict.Unneeded; len(unneeded) > 0 {
		found = found.With(finding.Facts{"unneeded": unneeded[0].Key})
	}
	return found
}

package singlenode

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// start a Pod where there is none.
func (k known) start() podPlan {
	plan := podPlan{updateConfig: true, ttl: ttlSoon}
	next := k.next()
	switch {
	case k.record.Newer():
		plan.updateConfig, plan.ttl = false, ttlSettled
		plan.server = finding.New(finding.VersionRecordNewer, nil)
		return plan
	case k.volume.state != volumeUsable:
		plan.updateConfig = k.volume.state == volumeAbsent || k.volume.state == volumeTaken
		plan.server, plan.ttl = k.volumeFinding(), k.volumeTTL()
		return plan
	case k.record.Unknown && !k.asks, !next.allowed():
		plan.server, plan.ttl = k.wanted.finding, ttlSettled
		return plan
	case !k.invalidPod.None():
		plan.server, plan.blocked, plan.ttl = k.invalidPod, k.invalidPod, ttlSettled
		return plan
	}
	plan.next = &next
	if plan.server = k.pending(next); !plan.server.None() {
		if plan.server.Reason == finding.PodRefused {
			plan.ttl = ttlSettled // The next try comes earlier, if it is due earlier.
		}
		return plan
	}
	return k.create(plan)
}

// pending says what has to be observed before a Pod is created.
func (k known) pending(next candidate) finding.Finding {
	object := k.Observed[chroma.RolePVC]
	refusal, _ := k.Refusal(chroma.RolePod)
	switch {
	case object == nil, protocol.Manifest(object).GetUID() != k.volume.pinned:
		return finding.New(finding.PVCPending, nil)
	case !k.record.covers(next), k.before == nil && strings.HasPrefix(k.chroma.Status.DataBefore, podSent):
		// Before another Pod is created, the status must lose an earlier record that no longer counts.
		return k.recording(next)
	case !k.hasConfig():
		return finding.New(finding.ConfigPending, nil)
	case refusal.Wait > 0:
		return k.podRefused()
	case k.Obstacle(chroma.RolePod) != protocol.None, !k.answers[chroma.RolePod].Absent():
		return finding.New(finding.Observing, nil)
	}
	return finding.Finding{}
}

// create the Pod, once no other Pod mounts the PVC and the node of the last Pod is healthy or gone.
func (k known) create(plan podPlan) podPlan {
	plan.questions = k.askForAgent()
	if k.refusalLosesProof() {
		maps.Copy(plan.questions, k.askForRules())
	}
	plan.questions[askNeighbours] = reconcile.Requirement{APIVersion: "v1", Kind: "Pod", Namespace: k.chroma.GetNamespace()}
	if node := k.chroma.Status.Node; node != "" {
		plan.questions[askNode] = askForNode(node)
		plan.server = k.lostNode(node)
	}
	if plan.server.None() && !k.answered(plan.questions) {
		plan.server = finding.New(finding.Observing, nil)
	}
	if plan.server.None() {
		plan.server = finding.First(k.rival(), k.withoutAccess())
	}
	if !plan.server.None() {
		if plan.server.Level() == finding.Problem {
			plan.ttl = ttlLater
		}
		return plan
	}
	plan.agent, plan.withoutAgent = k.planAgent(*plan.next)
	switch without := plan.agent.Image == ""; {
	case without && k.restores():
		plan.server, plan.ttl = finding.Finding{Reason: finding.RestoreNeedsAgent, Detail: plan.withoutAgent.Message}, ttlLater
		return plan
	case without && k.asks:
		plan.blocked = k.judge(plan.next.image, k.record).finding
		plan.server, plan.ttl = plan.blocked, ttlSettled
		return plan
	case k.waitsForQuota(plan):
		plan.server, plan.ttl = finding.Finding{Reason: finding.Observing, Detail: "A ResourceQuota may still count the old Pod."}, ttlStopped
		return plan
	}
	plan.policy, plan.server = protocol.Apply, finding.New(finding.PodStarting, nil)
	if _, refused := k.Refusal(chroma.RolePod); refused {
		plan.server = k.podRefused() // Until the write succeeds.
	}
	return plan
}

// rival is another Pod that mounts the PVC and has not ended.
func (k known) rival() finding.Finding {
	pvc := chroma.PVCName(k.chroma.GetName())
	var rivals []string
	for _, pod := range k.neighbours {
		mounts := slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc
		})
		if mounts && !ended(&pod) {
			rivals = append(rivals, pod.GetName())
		}
	}
	if len(rivals) == 0 {
		return finding.Finding{}
	}
	return finding.New(finding.PVCInUse, nil).On("Pod", slices.Min(rivals))
}

// lostNode does not respond, so the last server may still run there. The wait ends when the node is Ready or deleted, or has the taint
// out-of-service. An administrator sets this taint when the node is shut down.
func (k known) lostNode(name string) finding.Finding {
	switch {
	case !k.answers[askNode].Answered, k.node != nil && k.node.GetName() != name:
		return finding.New(finding.Observing, nil)
	case k.node == nil,
		slices.ContainsFunc(k.node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }),
		slices.ContainsFunc(k.node.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		}):
		return finding.Finding{}
	}
	return finding.New(finding.NodeLost, finding.Facts{"node": name})
}

// recording says which version is being recorded, and what the provider reports if it cannot write.
func (k known) recording(next candidate) finding.Finding {
	found := finding.New(finding.VersionRecordPending, finding.Facts{"version": next.release.Version.Title()})
	if object := k.Observed[chroma.RoleLedger]; object != nil {
		found.Detail = protocol.Trouble(object)
	}
	return found
}

func (k known) podRefused() finding.Finding {
	refusal, _ := k.Refusal(chroma.RolePod)
	return refusal.Finding(finding.PodRefused, k.Owner)
}

// hasConfig says whether the ConfigMap has the wanted content.
func (k known) hasConfig() bool {
	object := k.Observed[chroma.RoleConfig]
	if object == nil {
		return false
	}
	data, _ := object.Object["data"].(map[string]any)
	return data[objects.ConfigKey] == k.config
}

// configMap of the server. A container that restarts reads it: while a Pod stays, it has the content that the server was
// started with, even if a user changes the spec or the ConfigMap.
func (k known) configMap(pod podPlan) protocol.Resource {
	out, content := protocol.Resource{Role: chroma.RoleConfig, Ready: true}, k.config
	if k.record.Newer() || k.pod == nil && !pod.updateConfig {
		return out
	}
	if !pod.updateConfig {
		started := k.pod.GetAnnotations()[chroma.AnnotationConfig]
		if started == "" && k.Observed[chroma.RoleConfig] != nil {
			return out // An older version of the function created the Pod, and did not note the content.
		}
		content = cmp.Or(started, k.config)
	}
	out.Policy, out.Manifest = protocol.Apply, objects.ConfigMap(k.chroma.GetName(), k.chroma.GetNamespace(), content)
	return out
}

// serviceResource for clients.
func (k known) serviceResource() protocol.Resource {
	out := protocol.Resource{Role: chroma.RoleService, Ready: true}
	if !k.record.Newer() {
		out.Policy, out.Manifest = protocol.Apply, objects.Service(k.chroma.GetName(), k.chroma.GetNamespace(), k.chroma.Spec.Service, k.service)
	}
	return out
}

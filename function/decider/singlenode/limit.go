package singlenode

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// nextLimit returns another memory limit, or 0 with the obstacle of a larger one. It adds the questions that it depends on.
func (d decision) nextLimit(in growth.Input, questions map[string]reconcile.Requirement) (int64, string) {
	least, most := in.Wanted()
	m := in.Memory
	if most == 0 && (m.Limit() <= m.Spec || d.hasLivePod() || d.hibernates()) {
		return 0, ""
	}
	maps.Copy(questions, d.askForAgent())
	maps.Copy(questions, admission.Questions(d.chroma.GetNamespace()))
	if most > 0 {
		questions[reconcile.AskNodeSizes] = reconcile.Requirement{APIVersion: "v1", Kind: "Node"}
	}
	switch canStart := d.versions.Desired.Allowed() && !d.versions.Record.Unknown && d.invalidPod.None(); {
	case !d.answered(questions):
		return 0, ""
	case !canStart:
		return 0, "The condition UpgradeBlocked says why."
	case most == 0:
		return d.limitTakenBack(m), ""
	}
	rules := d.rulesBesideBackups(m.Limit())
	obstacle := func(limit int64) string { return cmp.Or(d.refusalOfLimit(rules, limit), d.nodesTooSmall(limit)) }
	return growth.Largest(least, most, func(limit int64) bool { return obstacle(limit) == "" }), obstacle(most)
}

// limitTakenBack returns a smaller limit if the namespace no longer allows the next Pod to have the present one. Otherwise it returns 0.
func (d decision) limitTakenBack(m growth.Memory) int64 {
	actual, _ := d.Refusal(chroma.RolePod)
	predicted := d.rules.Judge(d.templateWith(m.Limit()), d.pod.object())
	// A quota counts the old Pod for some more seconds, so only the API server's second refusal proves that the limit is the cause.
	if predicted.Message == "" || predicted.Kind == "ResourceQuota" && actual.Attempts < refusalsOfSpec {
		return 0
	}
	rules := d.rulesBesideBackups(m.Spec)
	return growth.Largest(m.Spec, m.Limit(), func(limit int64) bool { return d.refusalOfLimit(rules, limit) == "" })
}

// rulesBesideBackups keeps room in the quotas for the Pods of the backups, if they have room beside a server with this limit.
func (d decision) rulesBesideBackups(limit int64) admission.Rules {
	if rules := d.rules.WithPods(d.podsOfBackups(d.templateWith(limit))...); d.refusalOfLimit(rules, limit) == "" {
		return rules
	}
	return d.rules
}

// templateWith a limit. More memory must not cost the Pod its agent, or a part of it.
func (d decision) templateWith(limit int64) corev1.PodTemplateSpec {
	spec := *d.blueprint.spec
	spec.Resources = growth.WithLimit(d.resourcesOfSpec, limit)
	d.blueprint.spec = &spec
	plan := podPlan{next: &d.versions.Desired}
	switch {
	case d.pod == nil && !d.settings.Agent.Disabled:
		plan.agent = d.agent()
	case d.pod != nil && d.pod.hasAgent():
		plan.agent = d.agent()
		plan.agent.Image = objects.AgentOf(d.pod.Pod).Image // The plugin does not know the next one.
		if report := protocol.Container(d.pod.Spec, objects.Report); report.Name != "" {
			plan.agent.Resources, plan.agent.report = protocol.Container(d.pod.Spec, objects.Watch).Resources, &report.Resources
		}
	}
	return d.podTemplate(plan)
}

func (d decision) refusalOfLimit(rules admission.Rules, limit int64) string {
	if refusal := rules.Judge(d.templateWith(limit), d.pod.object()); refusal.Message != "" {
		return refusal.Kind + " " + refusal.Name + " refuses it: " + refusal.Message
	}
	return ""
}

// nodesTooSmall says that even an empty Node lacks the memory. The function cannot see the Pods of other namespaces,
// so only a try shows whether a large enough Node has room.
func (d decision) nodesTooSmall(limit int64) string {
	request := cmp.Or(growth.WithLimit(d.resourcesOfSpec, limit).Requests.Memory().Value(), limit)
	all, _ := reconcile.DecodeAll[corev1.Node](d.answers[reconcile.AskNodeSizes].Objects) // In doubt, the scheduler decides.
	mayFit := func(node corev1.Node) bool {
		memory := node.Status.Allocatable.Memory().Value()
		return memory == 0 || memory/10*9 >= request // Each Node also runs Pods of the system.
	}
	if len(all) > 0 && !slices.ContainsFunc(all, mayFit) {
		return "No Node has room for " + growth.Quantity(request).String() + " of memory."
	}
	return ""
}

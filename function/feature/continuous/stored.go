package continuous

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// This file is about the Deployment that an earlier release has created, and about the reports of its Pod.

// keepsStoredTemplate says whether the Deployment is from before withDisposableFolder, and keeps its agent. It gets
// the newer settings with the next agent, because an upgrade of the function restarts no Pod.
func (b Backup) keepsStoredTemplate(ofJobs corev1.PodTemplateSpec) bool {
	if b.deployment == nil {
		return false
	}
	observed := b.deployment.Spec.Template
	hasAgent := func(c corev1.Container) bool { return c.Image == ofJobs.Spec.Containers[0].Image }
	volumes := strings.Split(observed.Annotations[annotationDisposable], ",")
	return !slices.Contains(volumes, workload.VolumeTmp) && slices.ContainsFunc(observed.Spec.Containers, hasAgent)
}

// asStored removes the settings that such a Deployment lacks.
func asStored(template *corev1.PodTemplateSpec, command *arguments.Backup) {
	command.Restored = ""
	isOrigin := func(v corev1.EnvVar) bool { return v.Name == arguments.VariableOrigin }
	template.Spec.Containers[0].Env = slices.DeleteFunc(template.Spec.Containers[0].Env, isOrigin)
}

// withoutHarmfulAdvice shortens a warning of the agent of 7fd5bb64. It goes on with a command that deletes all backups of the other
// Chroma, which is production in a drill.
func withoutHarmfulAdvice(events report.ContinuousEvents) report.ContinuousEvents {
	events.Warning, _, _ = strings.Cut(events.Warning, ". If it was a trial: ")
	return events
}

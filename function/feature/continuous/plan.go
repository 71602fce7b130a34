package continuous

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// plan returns what becomes of the Deployment, and why it does not get the desired Pod.
func (b Backup) plan(in feature.Input, server Server) (protocol.Resource, finding.Finding) {
	kept := protocol.Resource{Role: chroma.RoleContinuous, Ready: true}
	podLabels := labels.Merge(b.Full.Spec.PodMetadata.OrEmpty().LabelSet(), b.podLabels())
	switch {
	case server.Spec.Hibernate && !server.Restoring && b.lastStep(in, server).needsPod:
		return kept, finding.Finding{}
	case server.Spec.Hibernate, server.Restoring:
		return scaledDown(in), finding.Finding{}
	case server.Restore.Runs(): // Other arguments would restart the Pod that must save the last writes of the old volume.
		return kept, finding.Finding{}
	case workload.Avoids(server.Spec.Affinity, b.Full.Namespace, podLabels):
		return scaledDown(in), refused("spec.affinity.podAntiAffinity also selects this Pod, which could keep the " +
			"server from its node: add app.kubernetes.io/component: server to its labelSelector")
	case !server.ServesSteps && workload.ReplicaFailure(b.deployment) != "":
		return scaledDown(in), finding.Finding{} // Its Pod would take the server's part of a quota.
	case b.interval() < time.Second, b.interval() > chroma.LongestContinuousInterval:
		return kept, refused("spec.backup.continuous.interval must be a duration from 1s to 10m, like 10s")
	case !server.ServesSteps, !reconcile.Answered(admission.Questions(b.Full.Namespace), in.Names),
		!b.isScaledUp() && (!server.isReady() || !b.Full.Obstacle(in, server.Server).None()):
		return kept, finding.Finding{}
	}
	template := b.Template(server.Server, server.Rules)
	if !server.isReady() { // A quota may not count its new Pod yet.
		template = b.withObservedResources(template)
	}
	refusal := b.judgeResources(template, server)
	if !refusal.None() && !b.isScaledUp() {
		return kept, refusal
	}
	if !refusal.None() { // The rest must still follow the server: each backup names its image.
		template = b.withObservedResources(template)
	}
	return protocol.Applied(chroma.RoleContinuous, b.desiredDeployment(template)), refusal
}

// scaledDown keeps the Deployment without a Pod. Its deletion would wait for a Pod on a lost Node.
func scaledDown(in feature.Input) protocol.Resource {
	kept := protocol.Resource{Role: chroma.RoleContinuous, Ready: true}
	if observed := in.Observed[kept.Role]; observed != nil && observed.GetDeletionTimestamp() == nil {
		if intent, err := previous.Intent(observed); err == nil { // The protocol reports the error.
			kept.Kept = runtime.DeepCopyJSON(intent)
			_ = unstructured.SetNestedField(kept.Kept, int64(0), "spec", "replicas") // The spec is a map.
		}
	}
	return kept
}

// judgeResources of a first or a resized Pod. The Pod never ends, so it must leave room for the scheduled backups.
func (b Backup) judgeResources(template corev1.PodTemplateSpec, server Server) finding.Finding {
	if b.isScaledUp() && equality.Semantic.DeepEqual(template, b.withObservedResources(template)) {
		return finding.Finding{}
	}
	own := template.Spec.Containers[0].Resources
	resources := chroma.Resources{Requests: own.Requests, Limits: own.Limits}
	if invalid := admission.ValidateResources(resources, field.NewPath("resources")); len(invalid) > 0 {
		return refused(invalid.ToAggregate().Error())
	}
	refusal := server.Rules.WithPods(b.Full.Template(server.Server)).Judge(template, b.activePod())
	if refusal.Kind == "ResourceQuota" {
		refusal.Message += ". A quota needs room for this Pod and a scheduled backup. Both have spec.backup.resources."
	}
	return refused(refusal.Message)
}

func (b Backup) withObservedResources(template corev1.PodTemplateSpec) corev1.PodTemplateSpec {
	template.Spec.Containers = slices.Clone(template.Spec.Containers)
	for i, desired := range template.Spec.Containers {
		for _, observed := range b.deployment.Spec.Template.Spec.Containers {
			if observed.Name == desired.Name {
				template.Spec.Containers[i].Resources = observed.Resources
			}
		}
	}
	return template
}

// refused is None without a cause.
func refused(cause string) finding.Finding {
	if cause == "" {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.ContinuousRefused, Detail: cause}
}

package continuous

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	applyappsv1 "k8s.io/client-go/applyconfigurations/apps/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// lostNodeSeconds replaces Kubernetes' five minutes. It is harmless if the old Pod still runs.
const lostNodeSeconds int64 = 30

func (b Backup) podLabels() map[string]string {
	return labels.Merge(backup.Labels(b.Full.Name), b.selector())
}

// desiredDeployment does not use the strategy Recreate, which would wait for a Pod on a lost Node.
func (b Backup) desiredDeployment(template corev1.PodTemplateSpec) *applyappsv1.DeploymentApplyConfiguration {
	rollout := applyappsv1.RollingUpdateDeployment().
		WithMaxSurge(intstr.FromInt32(0)).WithMaxUnavailable(intstr.FromInt32(1))
	return applyappsv1.Deployment(b.name(), b.Full.Namespace).
		WithLabels(workload.Labels(b.Full.Name)).
		WithSpec(applyappsv1.DeploymentSpec().
			WithReplicas(1).
			WithRevisionHistoryLimit(0).
			WithSelector(applymetav1.LabelSelector().WithMatchLabels(b.selector())).
			WithStrategy(applyappsv1.DeploymentStrategy().
				WithType(appsv1.RollingUpdateDeploymentStrategyType).WithRollingUpdate(rollout)).
			WithTemplate(reconcile.Convert[applycorev1.PodTemplateSpecApplyConfiguration](template)))
}

// Template is that of a scheduled backup, with other commands.
func (b Backup) Template(server backup.Server, rules admission.Rules) corev1.PodTemplateSpec {
	template := b.Full.Template(server)
	template.Labels = labels.Merge(template.Labels, b.podLabels())
	command := b.Full.Command(server)
	if b.keepsStoredTemplate(template) {
		asStored(&template, &command)
	} else {
		template.Annotations = withDisposableFolder(template.Annotations)
	}
	pod := &template.Spec
	pod.RestartPolicy = corev1.RestartPolicyAlways
	pod.Tolerations = append(pod.Tolerations, workload.LeavingLostNodes(lostNodeSeconds, pod.Tolerations)...)

	steps := pod.Containers[0]
	steps.Name = chroma.ContainerContinuous
	steps.Args = arguments.Write(&arguments.Continuous{Backup: command, Interval: new(b.interval())})
	steps.ReadinessProbe = &corev1.Probe{PeriodSeconds: 5, TimeoutSeconds: 5, FailureThreshold: 2}
	steps.ReadinessProbe.HTTPGet = &corev1.HTTPGetAction{Path: report.PathCurrent, Port: intstr.FromInt32(report.Port)}
	pod.Containers = []corev1.Container{steps, {
		Name: chroma.ContainerAnnounce, Image: steps.Image, Command: steps.Command, SecurityContext: steps.SecurityContext,
		Args:         arguments.Write(&arguments.Announce{Folder: workload.JobFolder}),
		VolumeMounts: []corev1.VolumeMount{{Name: workload.VolumeTmp, MountPath: workload.JobFolder}},
		Resources:    b.Agent.ReportResources,
	}}
	// If a LimitRange refuses so small a container, it still allows one like the agent beside the server.
	if (admission.Rules{Limits: rules.Limits}).Judge(template, nil).Message != "" {
		pod.Containers[1].Resources = b.Agent.Resources
	}
	return template
}

const annotationDisposable = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"

// withDisposableFolder lets the cluster autoscaler remove the Node in spite of the Pod's emptyDir. The Pod of a Job
// lacks the annotation, so that its backup can end first.
func withDisposableFolder(annotations map[string]string) map[string]string {
	volumes := workload.VolumeTmp
	if ofUser := annotations[annotationDisposable]; ofUser != "" {
		volumes += "," + ofUser
	}
	return labels.Merge(annotations, map[string]string{annotationDisposable: volumes})
}

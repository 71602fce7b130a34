// Package profile has what the profile Production changes in the objects of Chroma's chart.
package profile

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// DefaultMaxRequests is the default of spec.distributed.frontend.maxConcurrentRequests.
const DefaultMaxRequests = 256

// Production has the settings that one component gets.
type Production struct {
	// Collector is the URL to which the component exports traces and metrics. Empty: it exports nothing.
	Collector string `json:",omitempty"`
	// MaxRequests is the limit of a frontend for one collection. Zero: DefaultMaxRequests.
	MaxRequests int32 `json:",omitempty"`
	// Security is not part of the user's hash, because an administrator sets it.
	Security settings.Security `json:"-"`
	// Disk is the request for ephemeral-storage in bytes. The user's hash has it among the resources.
	Disk int64 `json:"-"`
}

const (
	mebibyte  = 1 << 20
	cachePath = "/cache/"
)

// Apply changes a Pod whose first container is that of Chroma.
func (p Production) Apply(pod *applycorev1.PodSpecApplyConfiguration, memory resource.Quantity) {
	container := &pod.Containers[0]
	pod.WithSecurityContext(workload.PodSecurity(p.Security))
	// We have not seen which files the official images write, so their file system stays writable.
	container.WithSecurityContext(workload.ContainerSecurity().WithReadOnlyRootFilesystem(false))
	p.setEnvironment(container)

	pod.Volumes = slices.DeleteFunc(pod.Volumes, func(v applycorev1.VolumeApplyConfiguration) bool {
		return v.HostPath != nil
	})
	container.VolumeMounts = slices.DeleteFunc(container.VolumeMounts,
		func(m applycorev1.VolumeMountApplyConfiguration) bool { return *m.MountPath == cachePath })
	folder := applycorev1.EmptyDirVolumeSource()
	if !memory.IsZero() {
		// Beside the cache on disk, the folder has the files of the indexes that are being loaded.
		folder.WithSizeLimit(*resource.NewQuantity(2*p.diskCache(memory)*mebibyte, resource.BinarySI))
	}
	pod.WithVolumes(applycorev1.Volume().WithName(cacheVolume).WithEmptyDir(folder))
	container.WithVolumeMounts(applycorev1.VolumeMount().WithName(cacheVolume).WithMountPath(cachePath))
}

func (p Production) setEnvironment(container *applycorev1.ContainerApplyConfiguration) {
	set := func(name, value string) { container.WithEnv(applycorev1.EnvVar().WithName(name).WithValue(value)) }
	const sysdbCollector = "OPTL_TRACING_ENDPOINT" // Chroma spells it so.
	named := func(name string) func(applycorev1.EnvVarApplyConfiguration) bool {
		return func(variable applycorev1.EnvVarApplyConfiguration) bool { return *variable.Name == name }
	}
	isGo := slices.ContainsFunc(container.Env, named(sysdbCollector))
	container.Env = slices.DeleteFunc(container.Env, named(sysdbCollector))
	container.Env = slices.DeleteFunc(container.Env, named("_RJEM_MALLOC_CONF")) // It turns on a profiler.
	set("HOME", cachePath)
	set("NO_COLOR", "1")
	switch {
	case isGo:
		// Without an exporter, the sysdb crashes when it becomes the leader.
		set(sysdbCollector, hostOf(cmp.Or(p.Collector, nowhere)))
	case p.Collector != "":
		set("RUST_LOG", "info")
	default:
		// The workers cannot run without an exporter. Theirs leads nowhere, and must not log that.
		set("RUST_LOG", "info,opentelemetry=off")
		set("OTEL_TRACES_SAMPLER", "always_off")
	}
}

// Limits returns the default limits of a component without that of the CPU. A tenth of a core would slow down each
// request.
func Limits(chart corev1.ResourceList) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: chart[corev1.ResourceMemory]}
}

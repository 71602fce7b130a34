package profile

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

const (
	// LeastDisk is the smallest ephemeral-storage of a query service. Its cache needs several files of 64 MiB.
	LeastDisk = 1024 * mebibyte
	// cachePercent of the ephemeral-storage is for the cache. The rest is for logs, and indexes that are being loaded.
	cachePercent = 80
	cacheVolume  = "cache"
)

// DiskRequest returns the ephemeral-storage of a query service. No other component has a cache on disk.
func DiskRequest(requests, limits corev1.ResourceList) resource.Quantity {
	for _, list := range []corev1.ResourceList{requests, limits} {
		if own, set := list[corev1.ResourceEphemeralStorage]; set {
			return own
		}
	}
	return *resource.NewQuantity(Production{}.diskCache(*limits.Memory())*100/cachePercent*mebibyte, resource.BinarySI)
}

// diskCache returns the size of a query service's cache on disk, in MiB.
func (p Production) diskCache(memory resource.Quantity) int64 {
	if p.Disk > 0 {
		return p.Disk / mebibyte * cachePercent / 100
	}
	return max(2*memory.Value()/mebibyte, 1024)
}

// Annotations of each Pod. Without them, the emptyDir keeps the cluster autoscaler from removing the Node.
func Annotations() map[string]string {
	return map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": cacheVolume}
}

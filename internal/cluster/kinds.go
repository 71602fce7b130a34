package cluster

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
)

func kind(group, version, name string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: group, Version: version, Kind: name}
}

// Chroma is what users write: a composite, or the claim of an XChroma.
func Chroma() schema.GroupVersionKind { return chroma.GroupVersionKind() }

// XChroma is the composite behind a claim.
func XChroma() schema.GroupVersionKind { return chroma.GroupVersion().WithKind(chroma.KindXChroma) }

// ValdOperatorRelease of Vald.
func ValdOperatorRelease() schema.GroupVersionKind { return vald.GroupVersionKind() }

// ValdRelease is what the Vald Helm Operator installs.
func ValdRelease() schema.GroupVersionKind { return vald.GroupVersion().WithKind(vald.KindValdRelease) }

// Pod of Kubernetes.
func Pod() schema.GroupVersionKind { return kind("", "v1", "Pod") }

// PersistentVolumeClaim of Kubernetes.
func PersistentVolumeClaim() schema.GroupVersionKind { return kind("", "v1", "PersistentVolumeClaim") }

// PersistentVolume kind.
func PersistentVolume() schema.GroupVersionKind { return kind("", "v1", "PersistentVolume") }

// ConfigMap of Kubernetes.
func ConfigMap() schema.GroupVersionKind { return kind("", "v1", "ConfigMap") }

// Secret of Kubernetes.
func Secret() schema.GroupVersionKind { return kind("", "v1", "Secret") }

// ServiceAccount of Kubernetes.
func ServiceAccount() schema.GroupVersionKind { return kind("", "v1", "ServiceAccount") }

// Node of Kubernetes.
func Node() schema.GroupVersionKind { return kind("", "v1", "Node") }

// Event of Kubernetes.
func Event() schema.GroupVersionKind { return kind("", "v1", "Event") }

// StorageClass of Kubernetes.
func StorageClass() schema.GroupVersionKind { return kind("storage.k8s.io", "v1", "StorageClass") }

// PriorityClass of Kubernetes.
func PriorityClass() schema.GroupVersionKind {
	return kind("scheduling.k8s.io", "v1", "PriorityClass")
}

// Job of Kubernetes.
func Job() schema.GroupVersionKind { return kind("batch", "v1", "Job") }

// CronJob of Kubernetes.
func CronJob() schema.GroupVersionKind { return kind("batch", "v1", "CronJob") }

// EndpointSlice of Kubernetes.
func EndpointSlice() schema.GroupVersionKind { return kind("discovery.k8s.io", "v1", "EndpointSlice") }

// Object of provider-kubernetes.
func Object() schema.GroupVersionKind {
	return kind("kubernetes.m.crossplane.io", "v1alpha1", "Object")
}

// CustomResourceDefinition of Kubernetes.
func CustomResourceDefinition() schema.GroupVersionKind {
	return kind("apiextensions.k8s.io", "v1", "CustomResourceDefinition")
}

// CompositeResourceDefinition of Crossplane. Version 2 also serves the definitions with claims, and without a warning.
func CompositeResourceDefinition() schema.GroupVersionKind {
	return kind("apiextensions.crossplane.io", "v2", "CompositeResourceDefinition")
}

// Composition of Crossplane.
func Composition() schema.GroupVersionKind {
	return kind("apiextensions.crossplane.io", "v1", "Composition")
}

// CompositionRevision is the version of a Composition that a composite uses.
func CompositionRevision() schema.GroupVersionKind {
	return kind("apiextensions.crossplane.io", "v1", "CompositionRevision")
}

// Function of Crossplane.
func Function() schema.GroupVersionKind { return kind("pkg.crossplane.io", "v1", "Function") }

// FunctionRevision of Crossplane.
func FunctionRevision() schema.GroupVersionKind {
	return kind("pkg.crossplane.io", "v1", "FunctionRevision")
}

// DeploymentRuntimeConfig has the environment and the flags of a Function.
func DeploymentRuntimeConfig() schema.GroupVersionKind {
	return kind("pkg.crossplane.io", "v1beta1", "DeploymentRuntimeConfig")
}

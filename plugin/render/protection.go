package render

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render/nodeloss"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// exposed warns of a Service that can be reached from outside the cluster, if clients need no token.
func exposed(object manifest.Object) []manifest.Problem {
	kind := corev1.ServiceType(store.Text(object.Unstructured, "spec", "service", "type"))
	if kind != corev1.ServiceTypeLoadBalancer && kind != corev1.ServiceTypeNodePort || store.At[any](object.Unstructured, "spec", "access") != nil {
		return nil
	}
	return []manifest.Problem{{Field: "spec.service.type", Warning: true, Message: "everyone who reaches this " + string(kind) +
		" can read and delete the data. Set spec.access.tokensSecret, or use the type ClusterIP."}}
}

// emptyProtections warns of a key without a value. The API server drops it, so the Chroma lacks what its author has asked for.
func emptyProtections(object manifest.Object) (problems []manifest.Problem) {
	for _, field := range []string{"access", "backup", "gateway", "backup.continuous", "backup.restoreOnCreate"} {
		path := strings.Split("spec."+field, ".")
		if value, written, _ := unstructured.NestedFieldNoCopy(object.Object, path...); written && value == nil {
			problems = append(problems, manifest.Problem{
				Field: "spec." + field, Warning: true,
				Message: "a key without a value has no effect. Add its value, or {} for the defaults of gateway and continuous.",
			})
		}
	}
	return problems
}

// unprotected warns of a distributed Chroma without a profile. It also warns of an image whose data the agent may not understand, and
// again if the file relies on backups.
func (s *scene) unprotected(object manifest.Object) []v1.Finding {
	spec := func(field string) string { return store.Text(object.Unstructured, "spec", field) }
	with, err := s.settings(object)
	switch {
	case isDistributed(object) && store.Text(object.Unstructured, "spec", "distributed", "profile") == "":
		risk := finding.New(finding.DeveloperSettings, nil)
		risk.Detail = "Set spec.distributed.profile: Production."
		return []v1.Finding{findingFor(object, v1.LevelWarning, risk)}
	case isDistributed(object):
		return dependsOnOneNode(object)
	case err != nil, object.GetKind() == vald.Kind:
		return nil
	}
	release, _ := image.Resolve(cmp.Or(spec("image"), with.Images.Default), chroma.Product(spec("product")), with.Images.Allowed) // The function objects to it.
	risk := release.Version.Unprotected()
	if risk.None() {
		return nil
	}
	warnings := []v1.Finding{findingFor(object, v1.LevelWarning, risk)}
	if backup, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "backup"); backup != nil {
		warnings = append(warnings, findingFor(object, v1.LevelWarning, finding.New(finding.BackupsAtRisk, risk.Facts)))
	}
	return warnings
}

func dependsOnOneNode(object manifest.Object) (warnings []v1.Finding) {
	var typed chroma.Chroma
	if reconcile.Decode(object.Unstructured, &typed) != nil {
		return nil // The function objects to it.
	}
	for _, risk := range nodeloss.Findings(typed.Spec) {
		warnings = append(warnings, findingFor(object, v1.LevelWarning, risk))
	}
	return warnings
}

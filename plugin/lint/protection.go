package lint

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/lint/nodeloss"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// exposed warns of a Service that can be reached from outside the cluster, if neither tokens nor allowFrom protect it.
func exposed(of subject) []manifest.Problem {
	kind := corev1.ServiceType(untyped.Text(of.Unstructured, "spec", "service", "type"))
	access := as[chroma.Access](untyped.At[map[string]any](of.Unstructured, "spec", "access"))
	isRestricted := len(access.AllowFrom) > 0 && !slices.ContainsFunc(access.AllowFrom, func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.IPBlock != nil && strings.HasSuffix(peer.IPBlock.CIDR, "/0")
	})
	if kind != corev1.ServiceTypeLoadBalancer && kind != corev1.ServiceTypeNodePort || access.RequiresTokens() || isRestricted {
		return nil
	}
	return []manifest.Problem{{Field: "spec.service.type", Warning: true, Message: "everyone who reaches this " + string(kind) +
		" can read and delete the data. Set spec.access.clients, or use the type ClusterIP."}}
}

// emptyProtections warns of a key without a value. The API server drops it, so the Chroma lacks what its author has asked for.
func emptyProtections(of subject) (problems []manifest.Problem) {
	for _, field := range []string{"access", "backup", "gateway", "backup.continuous"} {
		path := strings.Split("spec."+field, ".")
		if value, written, _ := unstructured.NestedFieldNoCopy(of.Unstructured.Object, path...); written && value == nil {
			problems = append(problems, manifest.Problem{
				Field: "spec." + field, Warning: true,
				Message: "a key without a value has no effect. Add its value, or {} for the defaults of gateway and continuous.",
			})
		}
	}
	return problems
}

// keptForever warns of scheduled backups that nothing deletes. A Chroma and a Vald have the same spec.backup.
func keptForever(of subject) []manifest.Problem {
	backup := untyped.At[map[string]any](of.Unstructured, "spec", "backup")
	if backup == nil || as[chroma.BackupKeep](untyped.At[map[string]any](of.Unstructured, "spec", "backup", "keep")) != (chroma.BackupKeep{}) {
		return nil
	}
	return []manifest.Problem{{
		Field: "spec.backup", Warning: true,
		Message: "no backup is ever deleted, so the repository grows without a limit. Set spec.backup.keep, like {last: 3, daily: 7, weekly: 4, monthly: 6}.",
	}}
}

// fragileComponents warns of each setting that ties a distributed Chroma to a single Node.
func fragileComponents(of subject) (problems []manifest.Problem) {
	var typed chroma.Chroma
	if !isDistributed(of.Object) || reconcile.Decode(of.Unstructured, &typed) != nil {
		return nil
	}
	if untyped.Text(of.Unstructured, "spec", "distributed", "profile") == string(chroma.ProfileChart) {
		return nil
	}
	for _, risk := range nodeloss.Findings(typed.Spec) {
		problems = append(problems, warn(risk)...)
	}
	return problems
}

// unprotectedImage warns of an image whose data the agent may not understand, and again if the file relies on backups.
func unprotectedImage(of subject) []manifest.Problem {
	spec := func(field string) string { return untyped.Text(of.Unstructured, "spec", field) }
	with, err := of.cluster.Settings(of.Object)
	if err != nil || isDistributed(of.Object) || of.GetKind() == vald.Kind {
		return nil
	}
	release, _ := image.Resolve(cmp.Or(spec("image"), with.Images.Default), chroma.Product(spec("product")), with.Images.Allowed) // The function objects to it.
	risk := release.Version.Unprotected()
	if risk.None() || untyped.At[any](of.Unstructured, "spec", "backup") == nil {
		return warn(risk)
	}
	return append(warn(risk), warn(finding.New(finding.BackupsAtRisk, risk.Facts))...)
}

package chart_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func production(t *testing.T, version chart.Version, collector string) []chart.Object {
	t.Helper()
	large := &v1alpha1.Resources{
		Requests: corev1.ResourceList{"cpu": resource.MustParse("4")}, Limits: corev1.ResourceList{"memory": resource.MustParse("16Gi")},
	}
	values, wrong := chart.Derive("demo", "1234", v1alpha1.Distributed{
		Profile: v1alpha1.ProfileProduction, Postgres: v1alpha1.Postgres{Host: "postgres"},
		QueryService: &v1alpha1.Component{Resources: large}, Frontend: &v1alpha1.Frontend{MaxConcurrentRequests: 500},
	}, version)
	if !wrong.None() {
		t.Fatal(wrong.Text())
	}
	values.Production.Collector = collector
	return version.Objects(values)
}

func TestProfileLeavesNoSettingOfDevelopers(t *testing.T) {
	for _, version := range known() {
		for _, object := range production(t, version, "") {
			text := string(*reconcile.Convert[json.RawMessage](object.Manifest))
			for _, unwanted := range []string{"${", "hostPath", "otel-collector", "premium_tenant", "tilt", `"trace`, "prof:true", "~/tmp"} {
				if strings.Contains(text, unwanted) {
					t.Errorf("%s %s has %s", version.Commit, object.Role, unwanted)
				}
			}
			if object.UserHash == "" {
				continue
			}
			pod := reconcile.Convert[appsv1.StatefulSet](object.Manifest).Spec.Template.Spec
			if _, limited := pod.Containers[0].Resources.Limits["cpu"]; limited || !*pod.SecurityContext.RunAsNonRoot {
				t.Errorf("%s %s has a CPU limit, or may run as root", version.Commit, object.Role)
			}
		}
	}
}

func TestProfileSettings(t *testing.T) {
	const collector = "http://collector.monitoring:4317"
	files := map[string]map[string]any{}
	for _, object := range production(t, known()[0], collector) {
		if object.Kind == chart.KindConfigMap {
			text := reconcile.Convert[corev1.ConfigMap](object.Manifest).Data["config.yaml"]
			files[object.Component] = *reconcile.Convert[map[string]any](json.RawMessage(text))
		}
	}
	const blocks = "query_service.blockfile_provider.arrow.block_manager_config.block_cache_config.disk."
	for _, tc := range []struct{ component, path, want string }{
		{chart.QueryService, blocks + "mem", "4096"},
		{chart.QueryService, blocks + "disk", "32768"},
		{chart.QueryService, "query_service.hnsw_provider.hnsw_cache_config.memory.capacity", "4096"},
		{chart.QueryService, "query_service.otel_endpoint", `"` + collector + `"`},
		{chart.CompactionService, "compaction_service.hnsw_provider.hnsw_cache_config.memory.capacity", "230"},
		{chart.CompactionService, "compaction_service.memberlist_provider.custom_resource.kube_namespace", `"1234"`},
		{chart.GarbageCollector, "garbage_collector.enable_log_gc_for_tenant_threshold", "\"\U0010FFFF\""},
		{chart.GarbageCollector, "garbage_collector.filter_min_versions_if_alive", "3"},
		{chart.LogService, "log_service.max_encoding_message_size", "4294967295"},
		{chart.QueryService, "query_service.log.grpc.max_decoding_message_size", "4294967295"},
		{chart.CompactionService, "compaction_service.log.grpc.max_decoding_message_size", "4294967295"},
		{chart.FnConsumer, "fn_consumer_service.log.grpc.max_decoding_message_size", "4294967295"},
		{chart.Frontend, "circuit_breaker.requests", "2000"},
		{chart.Frontend, "scorecard", `[{"patterns":["op:read","collection:*"],"score":500},{"patterns":["op:write","collection:*"],"score":500}]`},
	} {
		value, _, _ := unstructured.NestedFieldNoCopy(files[tc.component], strings.Split(tc.path, ".")...)
		if diff := cmp.Diff(tc.want, string(*reconcile.Convert[json.RawMessage](value))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", tc.path, diff)
		}
	}
}

func TestProfileSpreadsReplicas(t *testing.T) {
	for _, version := range known() {
		for _, object := range production(t, version, "") {
			if object.Rendering == "" {
				continue
			}
			spec := reconcile.Convert[appsv1.StatefulSet](object.Manifest).Spec
			var got []any
			for _, constraint := range spec.Template.Spec.TopologySpreadConstraints {
				got = append(got, constraint.TopologyKey, constraint.LabelSelector)
			}
			for _, term := range spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
				got = append(got, term.PodAffinityTerm.TopologyKey, term.PodAffinityTerm.LabelSelector)
			}
			want := []any{corev1.LabelHostname, spec.Selector, corev1.LabelTopologyZone, spec.Selector}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s %s: -want, +got:\n%s", version.Commit, object.Role, diff)
			}
		}
	}
}

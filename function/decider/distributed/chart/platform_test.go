package chart_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Each case says which objects have a text.
func TestFieldsReachTheirPods(t *testing.T) {
	const (
		job     = "sysdb-migration-93652ec "
		rust    = "rust-log-service work-queue-service query-service compaction-service garbage-collector fn-consumer"
		all     = job + "sysdb " + rust + " rust-frontend-service"
		disk    = "distributed: {queryService: {resources: {requests: {ephemeral-storage: 10Gi}}}}"
		keyless = "distributed: {objectStorage: {s3: {endpoint: 'https://s3'}}}"
		rules   = "distributed: {sysdb: {affinity: {nodeAffinity: {}, podAffinity: {}}}}"
	)
	for name, tc := range map[string]struct{ spec, text, want string }{
		"PostgresCA":     {"distributed: {postgres: {caSecret: {name: a}}}", "PGSSLROOTCERT", job + "sysdb"},
		"StoreCA":        {"distributed: {objectStorage: {s3: {caSecret: {name: a}}}}", "SSL_CERT_FILE", "sysdb " + rust},
		"NoKeys":         {keyless, "ACCESS_KEY", ""},
		"Endpoint":       {keyless, "AWS_ENDPOINT_URL_S3", rust},
		"Checksums":      {keyless, "when_required", rust},
		"ChecksumsOfAWS": {"{}", "when_required", ""},
		"AwaitsQueue":    {"{}", "/dev/tcp/work-queue-service.vectors/", "compaction-service fn-consumer"},
		"Account":        {"serviceAccountName: a", `"serviceAccountName":"a"`, "sysdb " + rust},
		"PullSecrets":    {"imagePullSecrets: [{name: a}, {name: a}]", `"imagePullSecrets":[{"name":"a"}]`, all},
		"Label":          {"podMetadata: {labels: {a: b}}", `"a":"b"`, all},
		"OurLabel":       {"podMetadata: {labels: {app: b}}", `"app":"b"`, ""},
		"Annotation":     {"podMetadata: {annotations: {a: b}}", `"a":"b"`, all},
		"WorkQueue":      {"distributed: {workQueue: {nodeSelector: {a: b}}}", `"a":"b"`, "work-queue-service"},
		"NodeRules":      {rules, "nodeAffinity", job + "sysdb"},
		"PodRules":       {rules, `"podAffinity"`, "sysdb"},
		"DefaultDisk":    {"{}", `"ephemeral-storage":"2560Mi"`, "query-service"},
		"OwnDisk":        {disk, `\"disk\": 8192,`, "query-service-config"},
		"DiskLimit":      {strings.Replace(disk, "requests", "limits", 1), `\"disk\": 8192,`, "query-service-config"},
		"Autoscaler":     {"{}", "safe-to-evict-local-volumes", all},
		"Eviction":       {"{}", "unreachable", "sysdb fn-consumer rust-frontend-service"},
		"OwnEviction":    {"distributed: {frontend: {tolerations: [{operator: Exists}]}}", "unreachable", "sysdb fn-consumer"},
	} {
		t.Run(name, func(t *testing.T) {
			spec := v1alpha1.ChromaSpec{Distributed: &v1alpha1.Distributed{
				Profile: v1alpha1.ProfileProduction, Postgres: v1alpha1.Postgres{Host: "postgres"},
			}}
			err := yaml.UnmarshalStrict([]byte(tc.spec), &spec)
			values, wrong := chart.Derive("demo", "vectors", *spec.Distributed, known()[0])
			if err != nil || !wrong.None() {
				t.Fatal(err, wrong.Text())
			}
			values.Identity = chart.IdentityOf(spec)
			var got []string
			for _, object := range known()[0].Objects(values) {
				if strings.Contains(string(*reconcile.Convert[json.RawMessage](object.Manifest)), tc.text) {
					got = append(got, object.Name)
				}
			}
			if diff := cmp.Diff(slices.Collect(strings.FieldsSeq(tc.want)), got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

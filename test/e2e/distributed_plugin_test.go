//go:build e2e && linux

package e2e

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestPluginDistributed operates a distributed Chroma with the plugin only, from its creation to its deletion.
func TestPluginDistributed(t *testing.T) {
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	s.standIns()
	version := distributed.Versions()[0]
	s.apply(s.distributedManifest(version.Commit))

	t.Log("Without a bucket")
	s.waitCondition("demo", "ObjectStorageReady", "False", "BucketNotFound")
	s.says(s.chromaCommand(unhealthy, "status", "demo"), "WaitingForChecks", "BucketNotFound", "kubectl chroma check demo -n "+s.namespace)
	s.says(s.chromaCommand(unhealthy, "check", "demo"), "BucketNotFound", bucket)
	s.makeBucket()
	s.says(s.chromaCommand(fine, "status", "demo", "-w", "--timeout", "4m"), "demo  Ready", version.Commit)
	s.waitMembers(map[string]int32{chart.LogService: 1, chart.QueryService: 2, chart.CompactionService: 2, chart.GarbageCollector: 1})

	t.Log("Looking")
	s.says(s.chromaCommand(fine, "status", "-A"), s.namespace, version.Commit, "Ready")
	s.matches(s.chromaCommand(fine, "status", "demo", "--verbose"), `Mode +distributed`, `Running +`+version.Commit, `sysdb +sysdb +1/1`,
		`log +logService +1/1 +1 in the MemberList`, `workers +queryService +2/2 +2 in the MemberList`, `frontend +frontend +1/1`)
	s.says(s.chromaCommand(fine, "explain", "demo"), "ComponentsReady", "CheckPassed")
	s.matches(s.chromaCommand(fine, "check", "demo", "--write=false"), `passed +PostgresReady`, `passed +ObjectStorageReady`)
	s.says(s.chromaCommand(fine, "status", "demo"), "http://rust-frontend-service."+s.namespace+".svc:8000")
	logs := s.kubectl("logs", "-l", chart.LabelApp+"=sysdb", "--tail=-1")
	s.says(logs, "query-service-memberlist has 2 members", "--password=")
	if strings.Contains(logs, postgresPassword) {
		t.Errorf("the sysdb logs its flags, and they have the password:\n%s", logs)
	}
	if strings.Contains(logs, "NOT_SERVING") {
		t.Errorf("the log of the sysdb contains the log of the work queue:\n%s", logs)
	}
	s.says(s.chromaCommand(misused, "upgrade", "check", "demo", "--image", image("1.5.9")), "spec.distributed.version")
	s.forward("demo", "/api/v2/healthcheck", "{}")

	t.Log("Restarting a component")
	before := s.podUID("query-service-0")
	s.kubectl("rollout", "restart", "statefulset/query-service")
	s.kubectl("rollout", "status", "statefulset/query-service", "--timeout=3m")
	for _, name := range []string{"query-service-0", "query-service-1"} {
		if pod := read[corev1.Pod](s, kindPod, name); pod == nil || pod.UID == before || !podReady(pod) {
			t.Errorf("%s was not restarted, or is not ready: %v", name, pod)
		}
	}

	t.Log("A report")
	archive := filepath.Join(t.TempDir(), "report.zip")
	s.chromaCommand(fine, "report", "demo", "-f", archive)
	s.checkReport(archive, "chroma-demo", "statefulset-query-service", "deployment-sysdb", "memberlist-query-service-memberlist", "pod-query-service-0")

	t.Log("Deleting")
	s.says(s.chromaCommand(refused, "delete", "demo", "--delete-data", "--yes"), "never deleted")
	s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes")
	if s.chroma("demo") != nil {
		t.Error("the Chroma still exists")
	}
	if lists := strings.TrimSpace(s.kubectl("get", "memberlists.chroma.cluster", "-o", "name")); lists != "" {
		t.Errorf("want no MemberLists, got %s", lists)
	}
	s.wait("workloads gone", 2*time.Minute, func() (string, bool) {
		seen := s.kubectl("get", "deployments,statefulsets,jobs,pods", "-o", "name")
		return seen, strings.TrimSpace(seen) == ""
	})
	if revisions, err := s.query("sysdb", "SELECT version FROM atlas_schema_revisions.atlas_schema_revisions"); err != nil || len(revisions) == 0 {
		t.Errorf("the database was changed: %v: %v", revisions, err)
	}
}

// TestPluginVersions upgrades a distributed Chroma to the next version, and goes back.
func TestPluginVersions(t *testing.T) {
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	s.standIns()
	s.makeBucket()
	first, second := distributed.Versions()[0].Commit, distributed.Versions()[1].Commit
	s.apply(s.distributedManifest(first))
	s.says(s.chromaCommand(fine, "status", "demo", "-w", "--timeout", "4m"), "demo  Ready", first)

	// The Chroma is still Ready with the first version. status must wait for the second version.
	s.apply(s.distributedManifest(second))
	s.says(s.chromaCommand(fine, "status", "demo", "-w", "--verbose", "--timeout", "6m"), second+" runs", "fnConsumer")

	s.apply(s.distributedManifest(first))
	s.waitCondition("demo", "UpgradeBlocked", "True", "Downgrade")
	s.says(s.chromaCommand(refused, "status", "demo", "-w", "--timeout", "1m"), second+" runs", "blocked: Downgrade")
	s.says(s.chromaCommand(fine, "status", "demo"), "kubectl chroma allow downgrade demo -n "+s.namespace)
	s.chromaCommand(fine, "allow", "downgrade", "demo", "--yes")
	s.says(s.chromaCommand(fine, "status", "demo", "-w", "--timeout", "6m"), first+" runs")
	s.waitTiers(first, time.Minute)
	// Delete the Chroma before its namespace: provider-kubernetes cannot delete an Object in a namespace that is being deleted.
	s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes")
	s.wait("Objects gone", time.Minute, func() (string, bool) {
		seen := s.kubectl("get", "objects.kubernetes.m.crossplane.io", "-o", "name")
		return seen, strings.TrimSpace(seen) == ""
	})
}

// standIns pushes the images of the test components, starts Postgres and the S3 server, and creates the Secrets. The bucket does not exist yet.
func (s *scene) standIns() {
	s.Helper()
	if s.node == nil {
		skip.CannotRunf(s, "the test components, Postgres and the S3 server need the node of the tests")
	}
	s.startPostgres()
	s.startStore()
	s.pushComponents()
	s.secret("postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	s.secret("bucket", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
}

// matches fails if the output does not match one of the patterns.
func (s *scene) matches(output string, patterns ...string) {
	s.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(output) {
			s.Errorf("the output does not match %q:\n%s", pattern, output)
		}
	}
}

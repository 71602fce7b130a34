package distributed_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/model"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const job = "job-sysdb-migration-52ce844"

// url of the database that the Job migrates.
func url(c *cluster) string {
	if !c.has(job) {
		return ""
	}
	containers, _, _ := unstructured.NestedSlice(c.Resource(job).Object, "spec", "template", "spec", "containers")
	args := containers[0].(map[string]any)["args"].([]any)
	return args[len(args)-1].(string)
}

func TestCompletedJobIsKept(t *testing.T) {
	skip.Below(t, level.Merge)
	postgres := func(field string, value any) func(*cluster) {
		return func(c *cluster) { c.spec()["postgres"].(map[string]any)[field] = value }
	}
	cases := map[string]struct {
		reason string
		change func(*cluster)
		anew   bool
	}{
		"SSLMode": {"a completed Job of the same version, host, port and database is frozen: its template cannot change", postgres("sslMode", "require"), false},
		"Secret":  {"as is one whose Secret has another name", postgres("credentialsSecret", map[string]any{"name": "s3"}), false},
		"Registry": {"or whose image comes from elsewhere", func(c *cluster) {
			c.allow("*")
			c.spec()["imageRegistry"] = "mirror.example.com/chroma"
		}, false},
		"Placement": {"the sysdb may move to other nodes", func(c *cluster) {
			c.spec()["sysdb"] = map[string]any{"nodeSelector": map[string]any{"pool": "system"}}
		}, false},
		"Host":     {"another host is another database, which is not migrated", postgres("host", "other"), true},
		"Port":     {"another port as well", postgres("port", 6432), true},
		"Database": {"another database as well", postgres("database", "other"), true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			before, sysdb := url(c), c.Resource(workloadRole(chart.SysDB)).GetGeneration()
			tc.change(c)
			if tc.anew {
				c.allowDataChange()
			}
			c.pass()
			if gone := !c.has(job); gone != tc.anew {
				t.Fatalf("\n%s\nthe Job is deleted: want %t, got %t", tc.reason, tc.anew, gone)
			}
			if !tc.anew {
				if got := url(c); got != before {
					t.Errorf("\n%s\nthe Job migrates %s instead of %s", tc.reason, got, before)
				}
				return
			}
			c.pass()
			if got := url(c); got == before || got == "" {
				t.Errorf("\n%s\nthe Job is made again, got %q", tc.reason, got)
			}
			if got := c.Resource(workloadRole(chart.SysDB)).GetGeneration(); got != sysdb {
				t.Errorf("\n%s\nthe sysdb waits for the migration", tc.reason)
			}
			if c.status().Phase != v1alpha1.PhaseMigrating {
				t.Errorf("\n%s\nphase: got %s", tc.reason, c.status().Phase)
			}
			c.settle()
			c.pass()
			if diff := cmp.Diff([]string{"52ce844"}, c.status().VersionHistory); diff != "" {
				t.Errorf("\n%s\nthe history is that of the new database: -want, +got:\n%s", tc.reason, diff)
			}
			if got := c.Resource(workloadRole(chart.SysDB)).GetGeneration(); got == sysdb {
				t.Errorf("\n%s\nthe sysdb follows the migration", tc.reason)
			}
		})
	}
}

func TestOutdatedJobIsReplaced(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.held[job] = true
	for range 4 { // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	if !c.has(job) {
		t.Fatal("no Job")
	}
	deleted := c.Resource(job)
	c.spec()["postgres"].(map[string]any)["sslMode"] = "require"
	c.pass()
	if c.has(job) {
		t.Fatal("a Job that differs is deleted: its template cannot change")
	}
	deleted.SetFinalizers([]string{"foregroundDeletion"})
	c.Put(deleted)
	c.pass()
	if c.has(job) {
		t.Error("a Job that still goes would be found where the new one is applied")
	}
	delete(c.Objects, model.Key(deleted))
	c.pass()
	if !strings.HasSuffix(url(c), "sslmode=require") {
		t.Errorf("the new Job has the new settings, got %q", url(c))
	}
}

// TestMigrationRunsWhereSysdbRuns: nothing starts before the migration, so it must tolerate the same nodes.
func TestMigrationRunsWhereSysdbRuns(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.held[job] = true // Every node is tainted, and its Pod waits.
	for range 4 {      // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	placement := map[string]any{
		"nodeSelector": map[string]any{"pool": "system"},
		"tolerations":  []any{map[string]any{"key": "dedicated", "operator": "Exists"}},
	}
	c.spec()["sysdb"] = placement
	c.pass() // It deletes the Job, whose template cannot change.
	c.pass()
	if !c.has(job) {
		t.Fatal("no Job")
	}
	pod, _, _ := unstructured.NestedMap(c.Resource(job).Object, "spec", "template", "spec")
	if diff := cmp.Diff(placement, map[string]any{"nodeSelector": pod["nodeSelector"], "tolerations": pod["tolerations"]}); diff != "" {
		t.Errorf("the Job has the placement of the sysdb: -want, +got:\n%s", diff)
	}
}

func TestFailedJobIsReportedAndKept(t *testing.T) {
	c := newCluster(t, "52ce844")
	for range 4 { // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	c.Resource(job).Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Failed", "status": "True"}}}
	pod := c.pod("sysdb-migration-52ce844-abcde", map[string]string{"batch.kubernetes.io/job-name": "sysdb-migration-52ce844"}, false)
	_ = unstructured.SetNestedSlice(pod.Object, []any{map[string]any{
		"name": "migration", "state": map[string]any{"terminated": map[string]any{"exitCode": int64(1), "message": "connection refused"}},
	}}, "status", "containerStatuses")
	c.pass()
	got := c.condition(finding.ServerReady)
	if got.Reason != finding.MigrationFailed || c.status().Phase != v1alpha1.PhaseFailed ||
		!strings.Contains(got.Message, "connection refused") || !strings.Contains(got.Message, "kubectl delete job/sysdb-migration-52ce844 -n vectors") {
		t.Errorf("a failed Job is reported with its Pod's last words and the way on, got phase %s, %+v", c.status().Phase, got)
	}
	if !c.has(job) || c.has(workloadRole(chart.SysDB)) {
		t.Errorf("it stays for a user to look at, and nothing follows it")
	}
}

func TestDowngradeNeedsPermission(t *testing.T) {
	good := finding.Finding{Reason: finding.CheckPassed}
	cases := map[string]struct {
		reason  string
		version string
		history []any
		of      string
		revised string
		allow   string
		want    finding.Reason
	}{
		"Fresh": {reason: "an empty database has no revision", version: "93652ec", want: finding.NotBlocked},
		"Own":   {reason: "a revision that the version knows", version: "93652ec", revised: "20260619150000", want: finding.NotBlocked},
		"Newer": {
			reason:  "without a history the database is asked, and has a revision that this version does not know",
			version: "93652ec", revised: "20270101000000", want: finding.PostgresNewer,
		},
		"NewerOrOwn": {
			reason: "upstream has this revision, and nobody knows whether 52ce844 has it", version: "52ce844", revised: "20260910120000", want: finding.NotBlocked,
		},
		"NewerAllowed": {reason: "a user knows better", version: "93652ec", revised: "20270101000000", allow: "true", want: finding.DowngradeAllowed},
		"Upgrade":      {reason: "a version after the last", version: "52ce844", history: []any{"93652ec"}, want: finding.NotBlocked},
		"Same": {
			reason:  "the last version itself, whatever the database says",
			version: "93652ec", history: []any{"93652ec"}, revised: "20270101000000", want: finding.NotBlocked,
		},
		"Downgrade": {reason: "going back to one before the last", version: "93652ec", history: []any{"93652ec", "52ce844"}, want: finding.Downgrade},
		"Older":     {reason: "an older version that never ran here", version: "93652ec", history: []any{"52ce844"}, want: finding.Downgrade},
		"AfterUnknown": {
			reason:  "a version that this function does not know is newer than all it knows",
			version: "52ce844", history: []any{"52ce844", "fffffff"}, want: finding.Downgrade,
		},
		"Unknown": {
			reason:  "one that this function does not know may be newer, as long as the database does not say",
			version: "52ce844", history: []any{"fffffff"}, want: finding.Downgrade,
		},
		"UnknownNewer": {
			reason:  "it is newer: a function that was rolled back must not start an older Chroma on its data",
			version: "52ce844", history: []any{"fffffff"}, revised: "20270101000000", want: finding.PostgresNewer,
		},
		"UnknownOlder": {
			reason: "it is older: a later function has dropped it", version: "52ce844", history: []any{"fffffff"}, revised: "20250101000000", want: finding.NotBlocked,
		},
		"Allowed": {reason: "the annotation allows it", version: "93652ec", history: []any{"93652ec", "52ce844"}, allow: "true", want: finding.DowngradeAllowed},
		"OnlyTrueCounts": {
			reason: "only the exact value true counts", version: "93652ec", history: []any{"93652ec", "52ce844"}, allow: "yes", want: finding.Downgrade,
		},
		"OtherDatabase": {
			reason: "the data is in another database", version: "93652ec", history: []any{"52ce844"}, of: "elsewhere:5432/sysdb", want: finding.DataChange,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, tc.version)
			c.XR.Object["status"] = map[string]any{"versionHistory": tc.history}
			if tc.of != "" {
				c.XR.Object["status"].(map[string]any)["migratedDatabase"] = tc.of
			}
			if tc.allow != "" {
				c.XR.Object["metadata"].(map[string]any)["annotations"] = map[string]any{v1alpha1.AnnotationAllowDowngrade: tc.allow}
			}
			c.checks = distributed.Checks{Postgres: good, ObjectStorage: good, Revision: tc.revised}
			c.pass()
			got := c.condition(finding.UpgradeBlocked)
			if got.Reason != tc.want {
				t.Errorf("\n%s\nUpgradeBlocked: want %s, got %s: %s", tc.reason, tc.want, got.Reason, got.Message)
			}
			refused := tc.want != finding.NotBlocked && tc.want != finding.DowngradeAllowed
			if (got.Status == metav1.ConditionTrue) != refused || (len(c.Resources()) == 0) != refused {
				t.Errorf("\n%s\nUpgradeBlocked is %s, and %d objects are composed", tc.reason, got.Status, len(c.Resources()))
			}
		})
	}
}

// Even when a user deletes the completed Job.
func TestDatabaseIsMigratedOnce(t *testing.T) {
	c := running(t, "52ce844")
	delete(c.Objects, c.Refs[job])
	generations := generationsOf(c)
	for range 3 {
		c.pass()
	}
	if diff := cmp.Diff(generations, generationsOf(c)); diff != "" || !c.Last.Ready || c.status().Phase != v1alpha1.PhaseReady {
		t.Errorf("the system stays ready, got phase %s: -before, +after:\n%s", c.status().Phase, diff)
	}
	if diff := cmp.Diff([]string{"52ce844"}, c.status().VersionHistory); diff != "" {
		t.Errorf("versionHistory: -want, +got:\n%s", diff)
	}
	c.spec()["queryService"] = map[string]any{"replicas": 3}
	for range 6 {
		c.pass()
		c.settle()
	}
	if got := c.replicas(workloadRole(chart.QueryService)); got != 3 || c.has(job) {
		t.Errorf("and follows its spec without another Job, got %d replicas, a Job: %t", got, c.has(job))
	}
	c.checks.Revision = ""
	c.pass()
	c.pass()
	if !c.has(job) {
		t.Error("a database that was emptied since is migrated again")
	}
	c.checks.Revision = revised
	c.spec()["postgres"].(map[string]any)["database"] = "other"
	c.allowDataChange()
	c.pass()
	c.pass()
	if !c.has(job) || c.status().Phase != v1alpha1.PhaseMigrating {
		t.Errorf("another database is migrated, got phase %s, %v", c.status().Phase, c.condition(finding.ServerReady))
	}
}

// It counts, even when the spec goes back meanwhile.
func TestRunningMigrationIsNotStopped(t *testing.T) {
	begun := func(t *testing.T) *cluster {
		c := running(t, "93652ec")
		c.spec()["version"] = "52ce844"
		c.held[job] = true
		for range 4 { // The added MemberList and Roles, their RoleBindings, and the Job.
			c.pass()
			c.settle()
		}
		if !c.has(job) {
			t.Fatal("no Job")
		}
		c.spec()["version"] = "93652ec"
		return c
	}
	refused := func(t *testing.T, c *cluster) {
		t.Helper()
		c.settle()
		c.pass()
		if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.Downgrade || !c.Last.Ready {
			t.Errorf("a later version has migrated the database: ready %t, %+v", c.Last.Ready, got)
		}
		if diff := cmp.Diff([]string{"93652ec", "52ce844"}, c.status().VersionHistory); diff != "" {
			t.Errorf("versionHistory: -want, +got:\n%s", diff)
		}
	}
	t.Run("Running", func(t *testing.T) {
		c := begun(t)
		for range 3 {
			c.pass()
			if !c.has(job) {
				t.Fatal("a Job that runs is deleted")
			}
		}
		if got := c.condition(finding.ServerReady); !c.Last.Ready || !fixes(got, "kubectl delete job sysdb-migration-52ce844 -n vectors") {
			t.Errorf("the system is ready, and the Job is told, got %+v", got)
		}
		c.held[job] = false
		refused(t, c)
	})
	t.Run("CompletedMeanwhile", func(t *testing.T) {
		c := begun(t)
		c.held[job] = false
		refused(t, c)
	})
	t.Run("CompletedMeanwhileElsewhere", func(t *testing.T) {
		c := begun(t)
		c.held[job] = false
		c.settle()
		c.spec()["postgres"].(map[string]any)["database"] = "other"
		c.allowDataChange()
		c.pass()
		if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.NotBlocked {
			t.Errorf("another database has its own history, got %+v", got)
		}
	})
	t.Run("Failed", func(t *testing.T) {
		c := begun(t)
		c.Resource(job).Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Failed", "status": "True"}}}
		c.pass()
		if c.has(job) {
			t.Error("a Job of another version that failed is not needed")
		}
		if diff := cmp.Diff([]string{"93652ec"}, c.status().VersionHistory); diff != "" {
			t.Errorf("versionHistory: -want, +got:\n%s", diff)
		}
	})
}

// The older version has never run on this database, so its Job completes after that of the newer version.
func TestDowngradeKeepsOrderOfVersions(t *testing.T) {
	c := running(t, "52ce844")
	for _, step := range []struct {
		version, allow string
		want           finding.Reason
	}{
		{version: "93652ec", allow: "true", want: finding.DowngradeAllowed},
		{version: "52ce844", want: finding.NotBlocked},
		{version: "93652ec", want: finding.Downgrade},
	} {
		c.spec()["version"] = step.version
		c.annotate(v1alpha1.AnnotationAllowDowngrade, step.allow)
		for range 5 {
			c.pass()
			c.settle()
		}
		if got := c.condition(finding.UpgradeBlocked).Reason; got != step.want {
			t.Errorf("%s: UpgradeBlocked: want %s, got %s", step.version, step.want, got)
		}
	}
}

package distributed_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestDataIsIdentifiedByContent(t *testing.T) {
	postgres := func(c *cluster) map[string]any { return c.spec()["postgres"].(map[string]any) }
	store := func(c *cluster) map[string]any {
		return c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any)
	}
	cases := map[string]struct {
		reason string
		// recorded identity of the database. Empty: an earlier release of the function recorded only the address.
		recorded string
		change   func(*cluster)
		want     finding.Reason
		command  string
	}{
		"Unchanged": {reason: "the first reconciliation after an update of the function", change: func(*cluster) {}, want: finding.NotBlocked},
		"OtherName": {
			reason: "Postgres reports the same database", recorded: "7/sysdb", change: func(c *cluster) { postgres(c)["host"] = "alias" }, want: finding.NotBlocked,
		},
		"OtherServer": {
			reason: "Postgres reports another one", recorded: "7/sysdb", change: func(c *cluster) { postgres(c)["host"], c.checks.Database = "other", "8/sysdb" },
			want: finding.DataChange, command: "--from postgres:5432/sysdb --to other:5432/sysdb",
		},
		"Replaced": {
			reason:   "another server has the address now",
			recorded: "7/sysdb", change: func(c *cluster) { c.checks.Database = "8/sysdb" }, want: finding.DataChange, command: "--from 7/sysdb --to 8/sysdb",
		},
		"NotReported": {
			reason: "only the addresses can be compared",
			change: func(c *cluster) { postgres(c)["host"] = "alias" }, want: finding.DataChange, command: "--from postgres:5432/sysdb --to alias:5432/sysdb",
		},
		"NotChecked": {reason: "the check shows whether only the address is new", recorded: "7/sysdb", change: func(c *cluster) {
			postgres(c)["host"], c.checks.Postgres, c.checks.Database = "alias", finding.Finding{}, ""
		}, want: finding.WaitingForChecks},
		"Failing": {
			reason:   "a check that fails later blocks nothing",
			recorded: "7/sysdb", change: func(c *cluster) { c.checks.Postgres, c.checks.Database = finding.New(finding.Timeout, nil), "" }, want: finding.NotBlocked,
		},
		"BucketOtherName": {
			reason: "the endpoint has the same objects",
			change: func(c *cluster) { store(c)["endpoint"], c.checks.SameBucket = "http://alias:9000", true }, want: finding.NotBlocked,
		},
		"BucketSlash": {
			reason: "a slash at the end means nothing", change: func(c *cluster) { store(c)["endpoint"] = "http://10.0.0.1:9000/" }, want: finding.NotBlocked,
		},
		"BucketOther": {
			reason: "another bucket", change: func(c *cluster) { store(c)["bucket"] = "other" }, want: finding.DataChange,
			command: "--from http://10.0.0.1:9000/chroma-storage --to http://10.0.0.1:9000/other",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			c.checks.Database = "7/sysdb"
			c.XR.Object["status"].(map[string]any)["databaseIdentity"] = tc.recorded
			before := generationsOf(c)
			tc.change(c)
			c.pass()
			got := c.condition(finding.UpgradeBlocked)
			if got.Reason != tc.want || !strings.HasSuffix(got.Message, tc.command) {
				t.Errorf("\n%s\nUpgradeBlocked: want %s %s, got %s: %s", tc.reason, tc.want, tc.command, got.Reason, got.Message)
			}
			annotation := strings.NewReplacer("--from ", "", " --to ", " -> ").Replace(tc.command)
			if diff := cmp.Diff(annotation, c.status().RefusedDataChange); diff != "" {
				t.Errorf("\n%s\nrefusedDataChange: -want, +got:\n%s", tc.reason, diff)
			}
			if tc.want == finding.NotBlocked {
				return
			}
			for range 5 {
				c.pass()
			}
			if diff := cmp.Diff(before, generationsOf(c)); diff != "" || !c.Last.Ready {
				t.Errorf("\n%s\nthe system runs on: ready %t, -before, +after:\n%s", tc.reason, c.Last.Ready, diff)
			}
		})
	}
}

// The server of the database was replaced, and the user confirms it: the new one is migrated too.
func TestReplacedDatabaseIsMigrated(t *testing.T) {
	c := running(t, "52ce844")
	c.checks.Database = "7/sysdb"
	c.pass()
	c.checks.Database, c.checks.Revision = "8/sysdb", ""
	c.allowDataChange()
	if c.pass(); c.has(job) {
		t.Fatal("the Job of the old database is replaced")
	}
	c.pass()
	c.settle()
	c.pass()
	if got := c.status().DatabaseIdentity; !c.has(job) || got != "8/sysdb" {
		t.Errorf("another Job migrates the new one, got a record of %s, a Job: %t", got, c.has(job))
	}
}

// While the check of Postgres has no answer, another server can have the address.
func TestMigrationWaitsForIdentity(t *testing.T) {
	c := running(t, "93652ec")
	c.checks.Database = "7/sysdb"
	c.pass()
	recorded := c.checks
	c.spec()["version"], c.checks.Database = "52ce844", "8/sysdb"
	c.pass()
	c.checks.Postgres, c.checks.Database, c.checks.Revision = finding.New(finding.Timeout, nil), "", ""
	for range 5 {
		c.pass()
	}
	if got := c.condition(finding.UpgradeBlocked).Reason; c.has(job) || got != finding.WaitingForChecks {
		t.Fatalf("no Job migrates a database that was refused, got %s, a Job: %t", got, c.has(job))
	}
	c.checks = recorded
	for range 5 {
		c.pass()
	}
	if !c.has(job) {
		t.Error("a Job migrates the recorded database")
	}
}

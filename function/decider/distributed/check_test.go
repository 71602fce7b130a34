package distributed_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestChecksPrecedeCreation(t *testing.T) {
	good := finding.Finding{Reason: finding.CheckPassed}
	bad := finding.Finding{Reason: finding.Unreachable, Detail: "nothing answers"}
	cases := map[string]struct {
		reason   string
		change   func(*cluster)
		checks   distributed.Checks
		postgres finding.Reason
		bucket   finding.Reason
		creates  bool
	}{
		"Good": {
			reason: "both work",
			checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.CheckPassed, bucket: finding.CheckPassed, creates: true,
		},
		"Pending": {
			reason: "the answer of a slow check comes with the next reconciliation",
			checks: distributed.Checks{Postgres: good}, postgres: finding.CheckPassed, bucket: finding.CheckPending,
		},
		"PostgresFails": {
			reason: "nothing is created before Postgres can be used",
			checks: distributed.Checks{Postgres: bad, ObjectStorage: good}, postgres: finding.Unreachable, bucket: finding.CheckPassed,
		},
		"BucketFails": {
			reason: "nor before the bucket can be used",
			checks: distributed.Checks{Postgres: good, ObjectStorage: bad}, postgres: finding.CheckPassed, bucket: finding.Unreachable,
		},
		"Disabled": {reason: "rendering in CI checks nothing", change: func(c *cluster) { c.Settings.Checks.Disabled = true },
			postgres: finding.CheckDisabled, bucket: finding.CheckDisabled, creates: true},
		"NoSecret": {reason: "the Secret of another namespace does not count", change: func(c *cluster) { delete(c.Objects, "Secret/pg") },
			checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.SecretNotFound, bucket: finding.CheckPassed},
		"NoKey": {reason: "both keys are needed", change: func(c *cluster) { c.secret("s3", map[string]string{"accessKeyId": "a"}) },
			checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.CheckPassed, bucket: finding.KeyMissing},
		"EmptyKey": {reason: "an empty key is none", change: func(c *cluster) { c.secret("s3", map[string]string{"accessKeyId": "", "secretAccessKey": "b"}) },
			checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.CheckPassed, bucket: finding.KeyMissing},
		"InvalidWhileDisabled": {reason: "checking the characters needs no connection", change: func(c *cluster) {
			c.Settings.Checks.Disabled = true
			c.secret("pg", map[string]string{"username": "a", "password": "b@elsewhere/"})
		}, postgres: finding.InvalidCredentials, bucket: finding.CheckDisabled},
		"URL": {reason: "the migration's URL has the password unescaped",
			change: func(c *cluster) { c.secret("pg", map[string]string{"username": "a", "password": "b$(reboot)"}) },
			checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.InvalidCredentials, bucket: finding.CheckPassed},
		"LineEnd": {reason: "a key with the line end of a file signs nothing", change: func(c *cluster) {
			c.secret("s3", map[string]string{"accessKeyId": "a", "secretAccessKey": "b\n"})
		}, checks: distributed.Checks{Postgres: good, ObjectStorage: good}, postgres: finding.CheckPassed, bucket: finding.InvalidCredentials},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "52ce844")
			c.checks = tc.checks
			if tc.change != nil {
				tc.change(c)
			}
			for range 3 {
				c.pass()
			}
			if got := c.condition(finding.PostgresReady); got.Reason != tc.postgres {
				t.Errorf("\n%s\nPostgresReady: want %s, got %+v", tc.reason, tc.postgres, got)
			}
			if got := c.condition(finding.ObjectStorageReady); got.Reason != tc.bucket {
				t.Errorf("\n%s\nObjectStorageReady: want %s, got %+v", tc.reason, tc.bucket, got)
			}
			if (len(c.Resources()) > 0) != tc.creates {
				t.Errorf("\n%s\ncomposed: %v", tc.reason, roles(c))
			}
		})
	}
}

func TestFailedCheckKeepsRunningSystem(t *testing.T) {
	c := running(t, "52ce844")
	bad := finding.Finding{Reason: finding.Timeout, Detail: "no answer"}
	c.checks = distributed.Checks{Postgres: bad, ObjectStorage: bad}
	c.spec()["frontend"] = map[string]any{"replicas": 3}
	c.pass() // The PodDisruptionBudget comes first.
	c.pass()
	if got := len(c.Resources()); got != objectsOfNewest+1 {
		t.Errorf("the system runs on, got %d objects", got)
	}
	if got := c.replicas("deployment-rust-frontend-service"); got != 3 {
		t.Errorf("and follows its spec, got %d replicas", got)
	}
	if got := c.condition(finding.ServerReady); c.Last.Ready || got.Reason != finding.PostgresUnavailable {
		t.Errorf("requests fail without Postgres, got ready %t and %+v", c.Last.Ready, got)
	}
	if got := c.condition(finding.PostgresReady); got.Status != metav1.ConditionFalse || got.Reason != finding.Timeout {
		t.Errorf("it is told, got %+v", got)
	}
}

func TestSecretsInNamespaceOfChroma(t *testing.T) {
	c := newCluster(t, "52ce844")
	answer, err := distributed.Decide(c.Request(nil), c.checks)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]reconcile.Requirement{}
	for question, requirement := range answer.Requirements {
		if requirement.Kind == "Secret" {
			got[question] = requirement
		}
	}
	want := map[string]reconcile.Requirement{
		"secret-postgres":       {APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "pg"},
		"secret-object-storage": {APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "s3"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestAskGivesTargetsWithCredentials(t *testing.T) {
	c := newCluster(t, "52ce844")
	if _, ok := distributed.Ask(c.Request(nil)); ok {
		t.Error("without the Secrets there is nothing to ask")
	}
	first, err := distributed.Decide(c.Request(nil), distributed.Checks{})
	if err != nil {
		t.Fatal(err)
	}
	got, _ := distributed.Ask(c.Request(first.Requirements))
	want := distributed.Targets{
		Postgres: &distributed.PostgresTarget{Host: "postgres", Port: 5432, Database: "sysdb", SSLMode: "disable", Username: "chroma", Password: "s3cret"},
		ObjectStorage: &distributed.BucketTarget{
			Endpoint: "http://10.0.0.1:9000", Bucket: "chroma-storage", Region: "us-east-1", AccessKeyID: "AKIA", SecretAccessKey: "a/b+c",
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the targets are asked the way Chroma asks: -want, +got:\n%s", diff)
	}
	c.Settings.Checks.Disabled = true
	if _, ok := distributed.Ask(c.Request(first.Requirements)); ok {
		t.Error("disabled checks ask nothing")
	}
}

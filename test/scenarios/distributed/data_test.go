package distributed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// sysdb template, whose command has the database and the bucket.
func (s *system) sysdb() map[string]any {
	template, _, _ := unstructured.NestedMap(object(s.Get(store.Kind("apps/v1", "Deployment"), namespace, "sysdb")), "spec", "template")
	return template
}

func TestOtherDataNeedsConfirmation(t *testing.T) {
	skip.Below(t, level.All)
	set := func(s *system, field string, value any) { s.spec["postgres"].(map[string]any)[field] = value }
	cases := map[string]struct {
		change  func(*system)
		command string
	}{
		"Database": {
			change:  func(s *system) { set(s, "database", "other") },
			command: "--from postgres:5432/sysdb --to postgres:5432/other",
		},
		"Bucket": {
			change: func(s *system) {
				s.spec["objectStorage"].(map[string]any)["s3"].(map[string]any)["bucket"] = "other"
			},
			command: "--from http://10.0.0.1:9000/chroma-storage --to http://10.0.0.1:9000/other",
		},
		"Both": {
			change: func(s *system) {
				set(s, "database", "other")
				s.spec["objectStorage"].(map[string]any)["s3"].(map[string]any)["endpoint"] = "http://[fd00::5]:9000"
			},
			command: "--from postgres:5432/sysdb,http://10.0.0.1:9000/chroma-storage --to 'postgres:5432/other,http://[fd00::5]:9000/chroma-storage'",
		},
	}
	for of, tc := range cases {
		t.Run(of, func(t *testing.T) {
			s := start(t)
			s.create(newer)
			before := s.sysdb()
			tc.change(s)
			s.apply(name)
			s.Advance(5 * time.Minute)
			if _, because, message := s.condition("UpgradeBlocked"); because != finding.DataChange ||
				!strings.HasSuffix(message, "allow data-change demo -n default "+tc.command) {
				s.oracle.t.Fatalf("the command names the old and the new one, got %s %s", because, message)
			}
			if diff := cmp.Diff(before, s.sysdb()); diff != "" || !s.is(newer) {
				s.oracle.t.Fatalf("the system keeps its data: -before, +after:\n%s", diff)
			}
			s.obey()
			s.rest(newer)
			if cmp.Equal(before, s.sysdb()) {
				s.oracle.t.Fatalf("the confirmed change takes effect")
			}
		})
	}
}

// The same Postgres has another name, and a version that migrated it stays in the history.
func TestDowngradeUnderOtherAddress(t *testing.T) {
	skip.Below(t, level.Merge)
	s := start(t)
	s.create(newer)
	s.spec["postgres"].(map[string]any)["host"] = "db.example.com"
	s.spec["version"] = older
	s.apply(name)
	s.Advance(2 * time.Minute)
	if _, because, message := s.condition("UpgradeBlocked"); because != finding.Downgrade {
		s.oracle.t.Fatalf("the database is the same, got %s %s", because, message)
	}
	s.spec["version"] = newer
	s.apply(name)
	s.Advance(2 * time.Minute)
	if _, because, message := s.condition("UpgradeBlocked"); because != finding.NotBlocked || !s.is(newer) {
		s.oracle.t.Fatalf("another address alone needs no confirmation, got %s %s", because, message)
	}
	if got, _, _ := unstructured.NestedString(s.chroma().Object, "status", "migratedDatabase"); got != "db.example.com:5432/sysdb" {
		t.Errorf("migratedDatabase: got %s", got)
	}
}

// A major upgrade of Postgres gives the server another identity. The same address can also lead to an empty server.
func TestOtherServerAtSameAddress(t *testing.T) {
	skip.Below(t, level.Merge)
	s := start(t)
	s.create(newer)
	s.checks.Database = "2/sysdb"
	s.Advance(5 * time.Minute)
	if _, because, message := s.condition("UpgradeBlocked"); because != finding.DataChange || !strings.HasSuffix(message, "--from 1/sysdb --to 2/sysdb") {
		s.oracle.t.Fatalf("the command names both servers, got %s %s", because, message)
	}
	if status, because, message := s.condition("ServerReady"); status != "True" || !s.is(newer) {
		s.oracle.t.Fatalf("the system keeps running, got %s %s", because, message)
	}
	s.obey()
	s.Advance(10 * time.Minute)
	if _, because, message := s.condition("UpgradeBlocked"); because != finding.NotBlocked || !s.is(newer) {
		s.oracle.t.Fatalf("the confirmed server is used, got %s %s", because, message)
	}
	if got := s.Get(kindJob(), namespace, "sysdb-migration-"+newer).GetAnnotations()[chart.AnnotationDatabase]; got != "2/sysdb" {
		t.Errorf("the Job migrates the other server: got %s", got)
	}
	if got, _, _ := unstructured.NestedString(s.chroma().Object, "status", "databaseIdentity"); got != "2/sysdb" {
		t.Errorf("databaseIdentity: got %s", got)
	}
}

// Earlier releases of the function recorded only the address.
func TestRecordedAddressIsEnough(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.create(newer)
	before := s.chroma().DeepCopy()
	unstructured.RemoveNestedField(before.Object, "status", "databaseIdentity")
	unstructured.RemoveNestedField(before.Object, "status", "bucket")
	_, err := s.Store().Update(before, store.Options{Actor: simulator.ActorUser, Manager: simulator.ManagerEdit, Subresource: "status"})
	s.must(err)
	s.rest(newer)
	if _, because, message := s.condition("UpgradeBlocked"); because != finding.NotBlocked {
		t.Errorf("an update of the function blocks nothing, got %s %s", because, message)
	}
	for field, want := range map[string]string{"databaseIdentity": "1/sysdb", "bucket": "http://10.0.0.1:9000/chroma-storage"} {
		if got, _, _ := unstructured.NestedString(s.chroma().Object, "status", field); got != want {
			t.Errorf("%s: want %s, got %s", field, want, got)
		}
	}
}

//go:build e2e && linux

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

// repairAll causes the failures that last until a restart: a garbage collector that missed Postgres, a work queue that started without its
// storage, and a sysdb that lost its lease. The function must restart each component once. Indexing must resume by itself.
func (s *scene) repairAll(commit string, stopPostgres, stopStore func()) {
	s.Helper()
	stopPostgres()
	s.wait("a garbage collector that has stopped", time.Minute, func() (string, bool) {
		output, err := s.tryKubectl("logs", "garbage-collector-0")
		return output, err == nil && strings.Contains(output, "Failed to get collections to gc")
	})
	s.runPostgres()
	const id = "11111111-2222-3333-4444-555555555555"
	if _, err := s.query("sysdb", `INSERT INTO databases VALUES ('d', 'default_tenant', 'default_database');
		INSERT INTO collections (id, database_id, num_versions, oldest_version_ts) VALUES ('`+id+`', 'd', 20, '2020-01-01')`); err != nil {
		s.Fatal(err)
	}
	s.kubectl("exec", "deployment/sysdb", "--", "/component", "lose-lease")
	stopStore()
	queue := s.podUID("work-queue-service-0")
	s.kubectl("delete", "pod", "work-queue-service-0", "query-service-0", "--wait=false")
	s.wait("a work queue that cannot serve", time.Minute, func() (string, bool) {
		output, err := s.tryKubectl("logs", "work-queue-service-0")
		return output, err == nil && s.podUID("work-queue-service-0") != queue && strings.Contains(output, "NOT_SERVING")
	})
	sick := s.podUID("work-queue-service-0")
	s.wait("a stalled collection in the status", 2*time.Minute, func() (string, bool) {
		found := s.chroma("demo").Status.StalledCollections
		return fmt.Sprint(found), len(found) == 1 && found[0].ID == id
	})
	s.startStore()
	began := time.Now()
	reasons := map[string]string{chart.WorkQueue: "WorkQueueRestarted", chart.SysDB: "SysdbLeaderLost", chart.GarbageCollector: "GarbageCollectorRestarted"}
	var restarted map[string]chroma.Repair
	s.wait("all restarted", 6*time.Minute, func() (string, bool) {
		now := s.chroma("demo").Status
		restarted = now.Repairs
		var seen []string
		for _, name := range []string{chart.WorkQueue, chart.SysDB, chart.GarbageCollector} {
			seen = append(seen, fmt.Sprintf("%s: unready since %v, restarted %v", name, now.Repairs[name].UnreadySince, now.Repairs[name].Restarted))
		}
		return strings.Join(seen, "; "), !slices.ContainsFunc(slices.Collect(maps.Keys(reasons)), func(name string) bool {
			return now.Repairs[name].Restarted == nil
		})
	})
	if took := time.Since(began); took < 170*time.Second {
		s.Errorf("restarted after %.0f s: want at least 180 s", took.Seconds())
	}
	for name, why := range reasons {
		if got := restarted[name].Reason; got != why {
			s.Errorf("%s was restarted for reason %q, want %s", name, got, why)
		}
	}
	s.wait("another work queue", 2*time.Minute, func() (string, bool) {
		now := s.podUID("work-queue-service-0")
		return string(now), now != "" && now != sick
	})
	s.waitRuns(commit, 3*time.Minute, func() {})
	s.waitCondition("demo", "Indexing", "True", "IndexingWorks")
	s.waitCondition("demo", "GarbageCollected", "True", "GarbageCollectionWorks")
	s.waitMembers(map[string]int32{chart.LogService: 1, chart.QueryService: 2, chart.CompactionService: 2, chart.GarbageCollector: 1, chart.FnConsumer: 1})
}

func (s *scene) podUID(name string) types.UID {
	s.Helper()
	if pod := read[corev1.Pod](s, kindPod, name); pod != nil {
		return pod.UID
	}
	return ""
}

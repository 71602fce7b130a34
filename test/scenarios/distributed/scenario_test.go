package distributed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// start a system. A failed test prints its story.
func start(t *testing.T) *system {
	t.Helper()
	var s *system
	s = newSystem(fatal{TB: t, of: func() string {
		if s == nil {
			return ""
		}
		return s.story()
	}}, 1, mistake{})
	s.brief = !level.Includes(level.All) // The random sequences do.
	return s
}

func imageOf(repository, version string) string {
	return "docker.io/chromadb/" + repository + ":" + version
}

func TestUpgradeAndDowngrade(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.create(older)
	if !s.is(older) {
		s.oracle.t.Fatalf("the system gets ready within two minutes")
	}
	s.rest(newer)
	history, _, _ := unstructured.NestedStringSlice(s.chroma().Object, "status", "versionHistory")
	if diff := cmp.Diff([]string{older, newer}, history); diff != "" {
		t.Errorf("versionHistory: -want, +got:\n%s", diff)
	}
	s.rest(older) // It has no objects of the later version.
}

// Even while the function is down. The next Chroma takes the lists over.
func TestDeletionLeavesOnlyMemberLists(t *testing.T) {
	skip.Below(t, level.Merge)
	s := start(t)
	s.create(newer)
	s.SetFunctionDown(true)
	s.delete(name)
	s.Advance(3 * time.Minute)
	for _, of := range s.Objects() {
		switch of.GetKind() {
		case "Object", "Deployment", "StatefulSet", "Job", "Pod", "Service", "Role", "RoleBinding", "ConfigMap", "ServiceAccount":
			t.Errorf("%s %s is still there", of.GetKind(), of.GetName())
		}
	}
	s.SetFunctionDown(false)
	s.create(newer)
	s.rest(newer)
}

func TestTwoChromasWithOneNamespace(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.apply(name)
	s.apply(rival)
	s.Advance(3 * time.Minute)
	reasonOf := func(called string) string {
		_, because, _ := simulator.Condition(s.Get(kindChroma(), namespace, called), "ServerReady")
		return because
	}
	winner, loser := name, rival
	if reasonOf(rival) == string(finding.ComponentsReady) {
		winner, loser = rival, name
	}
	if got := reasonOf(winner) + " " + reasonOf(loser); got != "ComponentsReady DistributedNamespaceTaken" {
		s.oracle.t.Fatalf("one has the namespace, the other says so, got %s", got)
	}
	s.delete(winner)
	s.Advance(5 * time.Minute)
	if got := reasonOf(loser); got != string(finding.ComponentsReady) {
		s.oracle.t.Fatalf("the other has it then, got %s", got)
	}
}

func TestFailedMigrationKeepsRunningVersion(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.create(older)
	s.SetImageFault(imageOf("sysdb-migration", newer), simulator.ImageFault{Exits: true, ExitCode: 1})
	s.spec["version"] = newer
	s.apply(name)
	s.Advance(12 * time.Minute) // Kubernetes starts the Job seven times.
	if _, because, message := s.condition("ServerReady"); because != finding.MigrationFailed || !command.MatchString(message) {
		s.oracle.t.Fatalf("it is reported with the way on, got %s %s", because, message)
	}
	for _, component := range distributed.Versions()[0].Components {
		if got := tag(object(s.Get(store.Kind("apps/v1", component.Kind), namespace, component.Workload))); got != older {
			t.Errorf("%s runs on in the older version, got %s", component.Workload, got)
		}
	}
	s.rest(newer)
}

func TestWorkQueueWithoutStorageIsRestarted(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.storage = false
	s.create(newer)
	s.storage = true
	s.Advance(6 * time.Minute)
	if !s.is(newer) || s.oracle.restarts[chart.WorkQueue] != 1 {
		s.oracle.t.Fatalf("it is restarted once, and gets ready, got %d restarts", s.oracle.restarts[chart.WorkQueue])
	}
	if status, because, _ := s.condition("Repaired"); status != "True" || because != finding.WorkQueueRestarted {
		t.Errorf("Repaired: got %s %s", status, because)
	}
	s.rest(newer)
}

// kubectl debug --copy-to --keep-labels creates a Pod without an owner, which no StatefulSet deletes.
func TestCopyOfWorkQueueAllowsRestart(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.storage = false
	s.create(newer)
	original := s.Get(kindPod(), namespace, "work-queue-service-0")
	debug := store.Key{GVK: kindPod(), Namespace: namespace, Name: "debug"}.Object(map[string]any{"spec": original.Object["spec"]})
	debug.SetLabels(original.GetLabels())
	s.must(s.Apply(debug))
	s.storage = true
	s.Advance(6 * time.Minute)
	if !s.is(newer) || s.oracle.restarts[chart.WorkQueue] != 1 {
		s.oracle.t.Fatalf("it is restarted once, and gets ready, got %d restarts", s.oracle.restarts[chart.WorkQueue])
	}
	if s.Get(kindPod(), namespace, "debug") == nil {
		t.Error("the copy is the user's, and stays")
	}
}

func TestOneRestartPerStorageFailure(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.storage = false
	s.create(newer)
	if !s.Until(60_000, func() bool { return s.oracle.restarts[chart.WorkQueue] == 1 }) {
		s.oracle.t.Fatalf("it is restarted")
	}
	s.Advance(time.Minute) // With a Pod that does not serve either.
	s.checks.ObjectStorage = finding.Finding{Reason: finding.Unreachable, Detail: "It does not answer."}
	s.Advance(time.Minute)
	s.fix()
	s.Advance(6 * time.Minute)
	if !s.is(newer) || s.oracle.restarts[chart.WorkQueue] != 2 {
		s.oracle.t.Fatalf("it is restarted again, and gets ready, got %d restarts", s.oracle.restarts[chart.WorkQueue])
	}
	s.rest(newer)
}

func TestUselessRestartIsNotRepeated(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.SetImageFault(imageOf("work-queue-service", newer), simulator.ImageFault{NeverReady: true})
	s.create(newer)
	s.Advance(15 * time.Minute)
	if got := s.oracle.restarts[chart.WorkQueue]; got != 1 {
		s.oracle.t.Fatalf("once per incident, got %d restarts", got)
	}
	if _, because, message := s.condition("ServerReady"); because != finding.RolloutStuck ||
		!strings.HasSuffix(message, "kubectl delete pod work-queue-service-0 -n default") {
		s.oracle.t.Fatalf("then a user is told what to type, got %s %s", because, message)
	}
	s.rest(newer)
}

func TestSysdbWithoutLeaseIsRestarted(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.create(newer)
	s.LoseLeader(namespace)
	s.spec["queryService"] = map[string]any{"replicas": 3}
	s.apply(name)
	s.Advance(6 * time.Minute)
	if got := s.oracle.restarts[chart.SysDB]; got != 1 || !s.complete(newer) {
		s.oracle.t.Fatalf("the sysdb is restarted once and lists all, got %d restarts", got)
	}
	if status, because, _ := s.condition("Repaired"); status != "True" || because != finding.SysdbLeaderLost {
		t.Errorf("Repaired: got %s %s", status, because)
	}
	s.rest(newer)
}

func TestUpdateWaitsForMemberList(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.updateWithoutLeader()
	s.Advance(time.Minute)
	for _, of := range []string{"query-service", "compaction-service", "garbage-collector"} {
		if got := tag(object(s.Get(store.Kind("apps/v1", "StatefulSet"), namespace, of))); got != older {
			t.Errorf("%s waits for a log that is found, got %s", of, got)
		}
	}
	status, _, message := s.condition("ServerReady")
	if status != "False" || !strings.Contains(message, "MemberList rust-log-service-memberlist lacks a ready Pod") {
		t.Errorf("ServerReady: got %s %s", status, message)
	}
	s.Advance(5 * time.Minute)
	if got := s.oracle.restarts[chart.SysDB]; got != 1 || !s.is(newer) || !s.complete(newer) {
		s.oracle.t.Fatalf("the repair ends the wait, got %d restarts", got)
	}
	s.rest(newer)
}

func TestSecondLostLeaseNamesCommand(t *testing.T) {
	skip.Below(t, level.All)
	s := start(t)
	s.updateWithoutLeader()
	for range 2000 { // Before the new Pod is ready.
		s.Advance(100 * time.Millisecond)
		s.LoseLeader(namespace)
	}
	s.Advance(4 * time.Minute)
	if _, _, message := s.condition("ServerReady"); !strings.HasSuffix(message, "kubectl rollout restart deployment/sysdb -n default") {
		s.oracle.t.Fatalf("it has the command, got %s", message)
	}
	s.obey()
	s.Advance(3 * time.Minute)
	if !s.is(newer) || !s.complete(newer) {
		s.oracle.t.Fatalf("the command helps")
	}
	s.rest(newer)
}

// updateWithoutLeader updates a system whose sysdb loses its lease as soon as it is updated.
func (s *system) updateWithoutLeader() {
	s.create(older)
	s.spec["version"] = newer
	s.apply(name)
	updated := func() bool {
		pods := s.ready("sysdb")
		return len(pods) == 1 && tag(map[string]any{"spec": map[string]any{"template": pods[0].Object}}) == newer
	}
	if !s.Until(60_000, updated) {
		s.oracle.t.Fatalf("the sysdb is updated")
	}
	s.LoseLeader(namespace)
}

func TestCommandFixesStuckRollout(t *testing.T) {
	skip.Below(t, level.All)
	for workload, repository := range map[string]string{
		"rust-log-service": "rust-log-service", "query-service": "query-service",
		"compaction-service": "compactor-service", "garbage-collector": "garbage-collector-service",
	} {
		t.Run(workload, func(t *testing.T) {
			s := start(t)
			s.SetImageFault(imageOf(repository, older), simulator.ImageFault{Exits: true, ExitCode: 132})
			s.create(older)
			if _, because, message := s.condition("ServerReady"); because != finding.IllegalInstruction {
				s.oracle.t.Fatalf("exit code 132 is explained, got %s %s", because, message)
			}
			s.spec["version"] = newer
			s.apply(name)
			s.Advance(3 * time.Minute)
			_, because, message := s.condition("ServerReady")
			if because != finding.RolloutStuck || !strings.HasSuffix(message, "kubectl delete pod "+workload+"-0 -n default") {
				s.oracle.t.Fatalf("it names the Pod and the command, got %s %s", because, message)
			}
			before := s.writes
			if s.Advance(4 * time.Minute); s.chroma() == nil || message != conditionMessage(s) {
				t.Errorf("the message is constant:\n%s\n%s", message, conditionMessage(s))
			}
			if s.writes > before+20 {
				t.Errorf("a stuck system is not written to in every reconciliation, got %d writes", s.writes-before)
			}
			s.obey()
			s.Advance(3 * time.Minute)
			if !s.is(newer) {
				s.oracle.t.Fatalf("the command helps")
			}
		})
	}
}

func conditionMessage(s *system) string {
	_, _, message := s.condition("ServerReady")
	return message
}

func TestFailedCheckKeepsRunningSystem(t *testing.T) {
	skip.Below(t, level.Merge)
	s := start(t)
	s.create(newer)
	bad := finding.Finding{Reason: finding.Timeout, Detail: "no answer"}
	s.checks = distributed.Checks{Postgres: bad, ObjectStorage: bad}
	s.spec["frontend"] = map[string]any{"replicas": 2}
	s.apply(name)
	s.Advance(10 * time.Minute)
	if got := len(s.ready("rust-frontend-service")); got != 2 {
		s.oracle.t.Fatalf("the system runs with 2 frontends, got %d", got)
	}
	if status, because, _ := s.condition("ServerReady"); status != "False" || because != finding.PostgresUnavailable {
		t.Errorf("ServerReady: got %s %s", status, because)
	}
	if status, because, _ := s.condition("PostgresReady"); status != "False" || because != finding.Timeout {
		t.Errorf("PostgresReady: got %s %s", status, because)
	}
}

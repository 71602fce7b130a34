package backups_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const overlay = "spec.vectorEngine.vald.overlay.spec."

func (w *world) expectAgents(when string, want int) {
	w.t.Helper()
	if got := w.command(); strings.Count(got, "--vald-agent=") != want {
		w.t.Errorf("%s: want %d agents, got %s", when, want, got)
	}
}

func TestValdBackupReadsAgentsThatExist(t *testing.T) {
	w := newWorld(t, vald, withAgent)
	w.set(overlay+"agent.minReplicas", "1")
	w.expect(finding.UpgradeBlocked, "True FewerAgents", "set spec.backup", "kubectl chroma allow change vor/demo")
	w.set("spec.backup", scheduled)
	w.expect(finding.UpgradeBlocked, "True FewerAgents", "kubectl chroma backup create vor/demo -n default --wait")
	w.expectAgents("while fewer agents are held", 2)

	w.set("spec.vectorEngine.vald.agent.ngt.dimension", "4") // No backup restores into it.
	w.expect(finding.UpgradeBlocked, "True IndexSettingsChange", "kubectl chroma allow change vor/demo")
	w.set("spec.vectorEngine.vald.agent.ngt.dimension", "3")

	w.set(overlay+"agent.minReplicas", "3")
	w.expectAgents("with more agents", 3)

	w.must(w.Edit(store.Kind("apps/v1", "StatefulSet"), namespace, "vald-agent", "autoscaler", func(set *unstructured.Unstructured) {
		w.must(unstructured.SetNestedField(set.Object, int64(5), "spec", "replicas"))
	}))
	w.wait()
	w.expectAgents("after an autoscaler", 5)

	w.set("spec.infrastructure", "[]")
	w.expectAgents("while the spec cannot be built", 5)
}

func TestValdBackupFollowsSwitch(t *testing.T) {
	w := newWorld(t, vald, withAgent)
	w.set("spec.backup", scheduled)
	w.set("spec", strings.NewReplacer("name: a, id: a", "name: '0', id: b", "minReplicas: 2", "minReplicas: 3, name: next").Replace(vald.spec))
	w.expect(finding.SwitchPending, "True SwitchUnconfirmed")
	w.expectAgents("before the confirmation", 2)
	w.set("metadata.annotations", valdv1.AnnotationSwitchImmediately+": 'true'")
	w.expectAgents("after the switch", 3)
}

func TestValdWithoutAgentsSuspendsBackups(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, vald, withAgent)
	w.set("spec.backup", scheduled)
	w.set("metadata.annotations", valdv1.AnnotationDisposableData+": 'true'")
	for _, agents := range []string{"0", "2"} {
		w.set(overlay+"agent.minReplicas", agents)
		w.expect(finding.BackupReady, "Unknown BackupPending")
		if suspended := ptr.Deref(w.job().Spec.Suspend, false); suspended != (agents == "0") {
			t.Errorf("with %s agents, suspend is %t", agents, suspended)
		}
	}
}

func TestValdPoliciesAdmitBackups(t *testing.T) {
	w := newWorld(t, vald, withAgent)
	w.set(overlay+"defaults.networkPolicy.enabled", "true")
	kind := valdv1.GroupVersion().WithKind(valdv1.KindValdRelease)
	if !values.Of(w.Get(kind, namespace, "default-a").Object).Admits(name) {
		t.Error("without spec.backup, the NetworkPolicies admit no restore")
	}
	w.set(overlay+"agent.minReplicas", "1")
	w.must(w.Edit(kind, namespace, "default-a", "older-function", func(release *unstructured.Unstructured) {
		unstructured.RemoveNestedField(release.Object, "spec", "defaults", "networkPolicy", "custom")
	}))
	w.set("spec.backup", scheduled)
	w.expect(finding.BackupReady, "False BackupCannotReachVald", "revert the held change")

	w.set(overlay+"agent.minReplicas", "2")
	w.expect(finding.UpgradeBlocked, "False NotBlocked")
	w.expect(finding.BackupReady, "Unknown BackupPending")
	release := w.Get(kind, namespace, "default-a")
	if !values.Of(release.Object).Admits(w.pod().Labels[valdv1.LabelOperatorRelease]) {
		t.Errorf("the NetworkPolicies do not admit the labels %v", w.pod().Labels)
	}
}

func TestValdAdoptsOrphanedCronJob(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, vald, withAgent)
	w.set("spec.backup", scheduled)
	before := w.job().UID
	w.must(w.Delete(w.kind, namespace, name, metav1.DeletePropagationOrphan))
	w.wait()
	w.set("spec.backup", scheduled)
	if job := w.job(); job.UID != before || !metav1.IsControlledBy(job, w.composite()) {
		t.Fatalf("the CronJob was not adopted: %+v", job.ObjectMeta)
	}
	w.must(w.Delete(w.kind, namespace, name, metav1.DeletePropagationBackground))
	w.wait()
	if w.job() != nil {
		t.Error("the CronJob outlives its ValdOperatorRelease")
	}
}

func TestValdBackupLearnsOfRestarts(t *testing.T) {
	skip.Below(t, level.All)
	w := createWith(t, vald, scheduled, &repository{latest: "aaaa", lacksData: true})
	expect := func(when string, want map[string]int64) {
		t.Helper()
		w.wait()
		told, err := arguments.Parse[arguments.Export](w.pod().Spec.Containers[0].Args)
		w.must(err)
		got := map[string]int64{}
		for agent, restart := range told.ValdRestarts {
			got[agent] = restart.Restored
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", when, diff)
		}
	}
	expect("after the restore", nil)
	if got := w.restore("message"); got != "Wrote aaaa." {
		t.Errorf("want the text of the result, got %s", got)
	}
	w.set(overlay+"agent.minReplicas", "3")
	faults.Of(w.Cluster).CrashPod(namespace, "vald-agent-1", 137, false)
	expect("after a new agent and a crash", map[string]int64{"vald-agent-1": 390})
	w.backUp("Succeeded", `{"snapshot": "bbbb", "time": "NOW"}`)
	expect("after a backup", map[string]int64{"vald-agent-1": 0})
	w.backUp("Succeeded", `{"snapshot": "cccc", "time": "NOW", "confirmedLoss": "aaaa"}`)
	w.backUp("Succeeded", `{"snapshot": "dddd", "time": "NOW"}`)
	faults.Of(w.Cluster).CrashPod(namespace, "vald-agent-2", 137, false)
	expect("after a confirmation and another crash", map[string]int64{"vald-agent-2": 0})
	w.must(faults.Of(w.Cluster).Annotate(w.kind, namespace, name, valdv1.AnnotationLossHandled, w.Now().Format(time.RFC3339)))
	expect("after the annotation", nil)
}

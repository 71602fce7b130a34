package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func withContinuous(c *chroma.Chroma) {
	withBackup(c)
	c.Spec.Backup.Continuous = &chroma.ContinuousBackup{}
}

func newContinuous(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, func(c *simulator.Config) { c.Nodes = []string{"node-1", "node-2"} })
	w.addSecret("demo-backup")
	w.settleWith(image158, withContinuous)
	return w
}

func (w *world) continuous() *appsv1.Deployment {
	return decode[appsv1.Deployment](w.t, w.Get(kindDeployment, namespace, "demo-continuous"))
}

// wantContinuous expects the replicas, the condition, and some arguments.
func (w *world) wantContinuous(want string, arguments ...string) {
	w.t.Helper()
	replicas, command := "none", ""
	if d := w.continuous(); d != nil {
		replicas, command = fmt.Sprint(*d.Spec.Replicas), fmt.Sprint(d.Spec.Template.Spec.Containers[0].Args)
	}
	if diff := cmp.Diff(want, replicas+" "+w.condition("demo", finding.ContinuousBackupReady)); diff != "" {
		w.t.Errorf("replicas and condition: -want, +got:\n%s", diff)
	}
	for _, argument := range arguments {
		if !strings.Contains(command, argument) {
			w.t.Errorf("want the argument %s, got %s", argument, command)
		}
	}
}

// setContinuousPod creates the Pod "steps" with a status that stays. The simulator creates no Pods of Deployments.
func (w *world) setContinuousPod(status string) {
	w.t.Helper()
	w.SetStuck(kindPod, namespace, "steps", true)
	template, fields := w.continuous().Spec.Template, map[string]any{}
	template.Spec.NodeName = "node-2"
	w.must(yaml.Unmarshal([]byte(strings.ReplaceAll(status, "NOW", w.Now().UTC().Format(time.RFC3339))), &fields))
	pod := store.Key{GVK: kindPod, Namespace: namespace, Name: "steps"}.Object(map[string]any{
		"spec": *reconcile.Convert[map[string]any](template.Spec), "status": fields,
	})
	pod.SetLabels(template.Labels)
	w.apply(pod)
	w.settle()
}

func announced(ready bool, events string) string {
	return fmt.Sprintf(`containerStatuses:
- {name: announce, lastState: {terminated: {finishedAt: NOW, message: '%s'}}}
- {name: continuous, ready: %t, state: {running: {}}}`, events, ready)
}

func TestContinuousBackupFollowsServer(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newContinuous(t)
	w.wantContinuous("1 True ContinuousCurrent", "--interval=10s", image158)
	server := w.pod("demo").UID
	// The next steps keep the interval: an API server refuses an apply that takes the last field out of an object.
	often := func(c *chroma.Chroma) {
		c.Spec.Backup.Continuous.Interval = &metav1.Duration{Duration: 2 * time.Second}
	}
	w.settleWith(image158, withContinuous, often)
	w.wantContinuous("1 True ContinuousCurrent", "--interval=2s")
	if limits := w.agentLimits(); w.pod("demo").UID != server || limits[0] != "watch 1 256Mi" {
		t.Errorf("want the same server, and an agent with 1 CPU, got %v", limits)
	}
	w.settleWith(image158, withContinuous, often, func(c *chroma.Chroma) { c.Spec.Hibernate = true })
	w.wantContinuous("0 Unknown ContinuousPaused")
	w.settleWith(image159, withContinuous, often)
	w.wantContinuous("1 True ContinuousCurrent", image159)
	w.settleWith(image159, withBackup)
	w.wantContinuous("none Unknown ContinuousDisabled")
	w.settleWith(image158, withContinuous) // The refused downgrade keeps a Pod that serves no steps.
	w.wantContinuous("none False ContinuousNeedsServer")
	w.settleWith(image159, withContinuous)

	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.setContinuousPod(announced(false, `{"problem":"no such host"}`))
	w.wantContinuous("1 False ContinuousNeedsServer")
	w.says(finding.ContinuousBackupReady, "The PVC with the data", "kubectl chroma status demo")
}

func TestHibernationAwaitsLastStep(t *testing.T) {
	skip.Below(t, level.All)
	w := newContinuous(t)
	hibernate := func() (server string) {
		w.settleWith(image158, withContinuous)
		w.setContinuousPod(announced(true, `{"lastStep":{"podUID":"earlier","saved":true}}`))
		server = string(w.pod("demo").UID)
		w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { withContinuous(c); c.Spec.Hibernate = true }))
		w.Advance(time.Minute)
		w.wantContinuous("1 Unknown ContinuousPaused")
		return server
	}
	announce := func(server, fields string) {
		w.setContinuousPod(announced(false, fmt.Sprintf(`{"lastStep":{"podUID":%q,%s}}`, server, fields)))
	}
	loseReport := func() { w.setContinuousPod(announced(false, "{}")) }

	server := hibernate()
	announce(server, `"until":"2026-01-01T00:00:07Z","cause":"connection refused"`)
	w.Advance(10 * time.Minute)
	w.wantContinuous("1 False ContinuousUnsaved")
	w.says(finding.ContinuousBackupReady, "Writes after 2026-01-01T00:00:07Z", "connection refused", "chroma wake demo")
	announce(server, `"saved":true`)
	loseReport()
	w.wantContinuous("0 True ContinuousPaused")

	hibernate()
	w.Advance(6 * time.Minute)
	w.wantContinuous("0 Unknown ContinuousPaused")
	w.says(finding.ContinuousBackupReady, "No last step is confirmed")

	announce(hibernate(), `"cause":"connection refused"`)
	loseReport()
	w.wantContinuous("0 False ContinuousUnsaved")
}

func TestContinuousBackupNamesCause(t *testing.T) {
	skip.Below(t, level.All)
	const failed = "False ContinuousPodFailed"
	ended := func(how string) string {
		return "containerStatuses: [{name: continuous, lastState: {terminated: {finishedAt: NOW, " + how + "}}}]"
	}
	w := newContinuous(t)
	w.Advance(10 * time.Minute) // Crossplane's circuit breaker closes.
	for _, step := range []struct{ status, want, text string }{
		{`conditions: [{type: PodScheduled, status: "False", message: Insufficient cpu}]`, failed, "Insufficient cpu"},
		{announced(false, ""), "Unknown ContinuousStarting", "starting"},
		{announced(true, `{"problem":"ended","warning":"cannot prune"}`), "True ContinuousCurrent", "cannot prune"},
		{announced(false, "{}"), "False ContinuousDelayed", "full backup"},
		{announced(false, `{"problem":"wrong password"}`), "False ContinuousDelayed", "wrong password. To read the log"},
		{ended("exitCode: 137, reason: OOMKilled"), failed, "spec.backup.resources.limits.memory"},
		{ended("exitCode: 80"), failed, "too old"},
		{ended("exitCode: 0"), "Unknown ContinuousStarting", "starting"},
	} {
		w.setContinuousPod(step.status)
		w.wantContinuous("1 " + step.want)
		w.says(finding.ContinuousBackupReady, step.text)
		w.want("demo", "Ready", metav1.ConditionTrue, "Available")
		before := w.Store().Version()
		if w.Advance(time.Minute); w.Store().Version() != before {
			t.Errorf("%s causes writes while nothing changes", step.want)
		}
	}
}

// While the container announce restarts, the Deployment shows no change of the other container.
func TestUnreadyContinuousPodIsPolled(t *testing.T) {
	skip.Below(t, level.All)
	w := newContinuous(t)
	w.Advance(10 * time.Minute)
	w.SetStuck(kindDeployment, namespace, "demo-continuous", true)
	unready := w.Get(kindDeployment, namespace, "demo-continuous").DeepCopy()
	delete(untyped.At[map[string]any](unready, "status"), "readyReplicas")
	_, err := w.Store().Update(unready, store.Options{Manager: "kube-controller-manager", Subresource: "status"})
	w.must(err)
	w.setContinuousPod(announced(true, "{}"))
	w.wantContinuous("1 True ContinuousCurrent")
	if got := w.reconciliations[len(w.reconciliations)-1].TTL; got > 10*time.Second {
		t.Errorf("want the next reconciliation within 10s, got %s", got)
	}
}

func TestEvictedContinuousPodIsNoAttempt(t *testing.T) {
	skip.Below(t, level.All)
	w := newContinuous(t)
	w.setContinuousPod("{phase: Failed, message: The node was low on ephemeral-storage.}")
	w.says(finding.ContinuousBackupReady, "ephemeral-storage")
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupPending)
}

func TestContinuousBackupReportsFullBackups(t *testing.T) {
	skip.Below(t, level.All)
	w := newContinuous(t)
	w.setContinuousPod(announced(false, `{"backup":{"snapshot":"aaaa","time":"NOW","incomplete":["notes"]}}`))
	w.want("demo", finding.BackupReady, metav1.ConditionFalse, finding.BackupIncomplete)
	w.setContinuousPod(announced(true, `{"backup":{"snapshot":"bbbb","time":"NOW"}}`))
	w.want("demo", finding.BackupReady, metav1.ConditionTrue, finding.BackupSucceeded)

	w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
	w.settle()
	w.settleWith(image158, withContinuous)
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupPending)
	w.wantContinuous("1 Unknown ContinuousStarting")
}

func TestRestoreWaitsForContinuousPod(t *testing.T) {
	skip.Below(t, level.All)
	w := newContinuous(t)
	w.SetNodeLost("node-2", true)
	w.setContinuousPod(announced(true, "{}"))
	w.wantContinuous("1 False ContinuousPodFailed")
	w.says(finding.ContinuousBackupReady, "Node node-2 is not ready")
	w.annotate("demo", chroma.AnnotationRestore, fmt.Sprintf(
		`{"id":%q,"of":"demo","snapshot":"latest","repositorySecret":"demo-backup"}`, w.chroma("demo").Status.NextRestoreID))
	w.Advance(20 * time.Second)
	w.wantContinuous("0 Unknown ContinuousPaused")
	w.must(w.Delete(kindPod, namespace, "steps", metav1.DeletePropagationBackground))
	w.Advance(20 * time.Second)
	w.says(finding.DataRestored, "The backups must stop first.")
	w.Advance(30 * time.Second)
	if w.Get(kindPod, namespace, "steps") == nil || w.chroma("demo").Status.Restore.Pod == "" {
		t.Errorf("want a restore despite the Pod on the lost Node, got %s", w.message(finding.DataRestored))
	}
}

func TestContinuousBackupNeedsSecretAndAgent(t *testing.T) {
	w := newWorld(t, nil)
	w.settleWith(image159, withContinuous)
	w.says(finding.ContinuousBackupReady, "Secret demo-backup")
	w.setAgent("Disabled")
	w.addSecret("demo-backup")
	w.settle()
	w.wantContinuous("none False ContinuousBlocked")
	w.says(finding.ContinuousBackupReady, "without the agent")
}

func TestContinuousBackupLeavesRoom(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.addSecret("demo-backup")
	w.apply(memoryQuota("3Gi"))
	w.settleWith(image158, withContinuous, withMemory("1Gi"))
	w.wantContinuous("none False ContinuousRefused")
	w.says(finding.ContinuousBackupReady, "exceeded quota", "spec.backup.resources")
	small := func(c *chroma.Chroma) { c.Spec.Backup.Resources = memoryOf("512Mi") }
	w.settleWith(image158, withContinuous, withMemory("1Gi"), small)
	w.wantContinuous("1 True ContinuousCurrent")

	w.settleWith(image159, withContinuous, withMemory("1Gi"))
	w.wantContinuous("1 False ContinuousRefused", image159)
	if got := w.continuous().Spec.Template.Spec.Containers[0].Resources.Limits.Memory().String(); got != "512Mi" {
		t.Errorf("want the limit that fits, got %s", got)
	}

	w.settleWith(image159, withContinuous, withMemory("1Gi"), small, func(c *chroma.Chroma) {
		c.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
				TopologyKey:   corev1.LabelHostname,
				LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/name": "chroma"}},
			}},
		}}
	})
	w.wantContinuous("0 False ContinuousRefused")
	w.want("demo", "Ready", metav1.ConditionTrue, "Available")
}

func TestContinuousPodFitsNodesAndLimits(t *testing.T) {
	skip.Below(t, level.All)
	w, limits := newContinuous(t), memoryRange("")
	least := map[string]any{"type": "Container", "min": map[string]any{"memory": "64Mi"}}
	limits.Object["spec"] = map[string]any{"limits": []any{least}}
	w.apply(limits)
	want := []corev1.Toleration{
		{Key: corev1.TaintNodeNotReady, Operator: "Exists"},
		{Key: corev1.TaintNodeUnreachable, Operator: "Exists", Effect: "NoExecute", TolerationSeconds: new(int64(30))},
	}
	w.settleWith(image158, withContinuous, withMemory("1Gi"), func(c *chroma.Chroma) { c.Spec.Tolerations = want[:1] })
	w.wantContinuous("1 True ContinuousCurrent")
	if diff := cmp.Diff(want, w.continuous().Spec.Template.Spec.Tolerations); diff != "" {
		t.Errorf("tolerations: -want, +got:\n%s", diff)
	}
}

package lifecycle

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/model"
)

func TestUnreadyPodHasCause(t *testing.T) {
	const (
		pending = `{conditions: [{type: PodScheduled, status: "False", message: "Insufficient cpu."}]}`
		node    = `{apiVersion: v1, kind: Node, metadata: {name: a, labels: {type: agent}}}`
		class   = `{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: standard}}`
		noNode  = "No Node has the labels that Pod vald-agent-0 needs: type=agent."
		noClass = "The agents need StorageClass standard, which does not exist."
		failing = "A Pod of Vald does not start. "
	)
	for name, tc := range map[string]struct {
		status  string
		objects []string
		want    string
	}{
		"Starting": {"{}", nil, "An agent is not ready in cluster green-a."},
		"NoNode":   {pending, []string{class}, noNode},
		"NoClass":  {pending, []string{node}, noClass},
		"Neither":  {pending, nil, noNode + " Also: " + noClass},
		"NoDefaultClass": {
			pending, []string{node, class, `{apiVersion: v1, kind: PersistentVolumeClaim, status: {phase: Pending},
  metadata: {name: vald-agent-pvc-vald-agent-0, namespace: search-prod, labels: {app: vald-agent}}}`},
			"The agents need a default StorageClass, which does not exist.",
		},
		"NodeFull": {pending, []string{node, class}, failing + "No node can run Pod vald-agent-0. Insufficient cpu."},
		"Crash": {
			`{containerStatuses: [{name: a, lastState: {terminated: {exitCode: 2}}}]}`, nil, failing + "The server in Pod vald-agent-0 keeps exiting with code 2.",
		},
		"InitImage": {
			`{initContainerStatuses: [{image: busybox, state: {waiting: {reason: ErrImagePull}}}]}`, nil, failing + "The node cannot pull the image busybox.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume.StorageClass = "standard" })(c)
			c.run(t)
			c.clusters.frozen = true
			c.set(onlySet, "status.readyReplicas", int64(11))
			c.put(`{apiVersion: v1, kind: Pod, spec: {nodeSelector: {type: agent}}, status: ` + tc.status + `, metadata: {name: vald-agent-0,
  namespace: search-prod, labels: {app: vald-agent, app.kubernetes.io/name: vald, app.kubernetes.io/instance: search-prod-green-a}}}`)
			for _, text := range tc.objects {
				c.put(text)
			}
			answer := c.run(t)
			if diff := cmp.Diff(tc.want, model.Condition(answer, finding.ServerReady).Finding.Text()); diff != "" || answer.Ready || short(answer) != atRest {
				t.Errorf("want a complete Vald that is not ready, got %s, ready: %t. -want, +got:\n%s", short(answer), answer.Ready, diff)
			}
		})
	}
}

func TestLostNodeIsNamed(t *testing.T) {
	for app, want := range map[string]string{"vald-agent": "False/NodeLost", "vald-manager-index": "True/NodeLost"} {
		c := oneCluster(true)
		if answer := c.run(t); answer.TTL > 10*time.Second {
			t.Errorf("a lost Node would show only after %s", answer.TTL)
		}
		c.clusters.frozen = true
		c.put(`{apiVersion: v1, kind: Node, metadata: {name: a}, status: {conditions: [{type: Ready, status: Unknown}]}}`)
		c.put(`{apiVersion: v1, kind: Pod, spec: {nodeName: a}, metadata: {name: ` + app + `-0, namespace: search-prod,
  labels: {app: ` + app + `, app.kubernetes.io/name: vald, app.kubernetes.io/instance: search-prod-green-a}}}`)
		got := model.Condition(c.run(t), finding.ServerReady)
		if fmt.Sprintf("%s/%s", got.Status, got.Reason) != want || !strings.Contains(got.Message, "kubectl taint node a ") {
			t.Errorf("%s: want %s with its command, got %+v", app, want, got)
		}
	}
}

func TestOtherClusterIsObserved(t *testing.T) {
	for name, tc := range map[string]struct {
		unready      bool
		observeError string
		want         string
	}{
		"Serving":     {false, "", "True/ValdServing, ready: true"},
		"Down":        {true, "", "False/ValdNotReady, ready: false"},
		"OnlyGet":     {true, `observe failed: cannot get desired state: statefulsets.apps "vald-agent" is forbidden`, "False/ValdNotReady, ready: false"},
		"Forbidden":   {true, `observe failed: cannot get object: statefulsets.apps "vald-agent" is forbidden`, "Unknown/ValdNotObservable, ready: true"},
		"Missing":     {false, "observe failed: external resource does not exist", "False/ValdNotReady, ready: false"},
		"Unreachable": {false, "connect failed", "Unknown/ValdNotObserved, ready: false"},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.Settings.Vald.DeliverObjects, c.clusters.observeError, c.clusters.unready["search-prod-green-a"] = true, tc.observeError, tc.unready
			answer := c.run(t)
			got := model.Condition(answer, finding.ServerReady)
			if diff := cmp.Diff(tc.want, fmt.Sprintf("%s/%s, ready: %t", got.Status, got.Reason, answer.Ready)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// TestOnlyReadyValdReplacesOldOne: a user deactivates the old cluster after Completed is True, but before a new agent runs.
func TestOnlyReadyValdReplacesOldOne(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects, c.clusters.unready["search-prod-blue-b"] = true, true
	wantReason(t, c.run(t), finding.ValdCompleted, finding.Succeeded)
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Active = false })
	wantReason(t, c.run(t), finding.SwitchPending, finding.SuccessorNotDeployed)
	clear(c.clusters.unready)
	answer := c.run(t)
	wantReason(t, answer, finding.SwitchPending, finding.SwitchUnconfirmed)
	c.annotate(valdv1.AnnotationConfirmSwitch, idIn(model.Condition(answer, finding.SwitchPending).Message))
	wantReason(t, c.run(t), finding.SwitchPending, finding.SwitchComplete)
	if len(c.Objects) != 8 {
		t.Errorf("want four Objects for each new cluster, got %v", c.Refs)
	}
}

func TestFailedReleaseHasCause(t *testing.T) {
	for name, tc := range map[string]struct {
		volumes       bool
		message, want string
	}{
		"VolumesOn": {true, "upgrade failed; rollback required", "kubectl delete statefulset search-prod-green-a-vald-agent -n search-prod"},
		"Unknown":   {false, "upgrade failed; rollback required", "kubectl edit valdoperatorrelease my-vor -n search-prod"},
		"NewKind": {
			false, "cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion vald.vdaas.org/v1",
			"kubectl edit valdoperatorrelease my-vor -n search-prod",
		},
		"Leftover": {
			false, `ClusterRole "a" in namespace "" exists and cannot be imported: key "meta.helm.sh/release-name" must equal "b": current value is "old"`,
			"kubectl delete clusterrole,clusterrolebinding,priorityclass -l app.kubernetes.io/name=vald,app.kubernetes.io/instance=old",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(false)
			c.run(t)
			c.clusters.frozen = true
			c.annotate(valdv1.AnnotationDisposableData, "true")
			withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume.Enabled = tc.volumes })(c)
			c.set(onlyRelease, "status.conditions", []any{map[string]any{"type": "ReleaseFailed", "status": "True", "message": tc.message}})
			if diff := cmp.Diff(tc.want, model.Condition(c.run(t), finding.ValdCompleted).Finding.Fixes()[0].Line()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestCrashWhileAgentsAreAdded(t *testing.T) {
	for name, tc := range map[string]struct {
		app, pod string
		ready    bool
		saved    finding.Reason
	}{
		"OldAgent": {"vald-agent", "vald-agent-0", false, finding.SavedRegularly},
		"NewAgent": {"vald-agent", "vald-agent-13", true, finding.SavedRegularly},
		"Manager":  {"vald-manager-index", "vald-manager-index-a", true, finding.NeverSaved},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.run(t)
			c.clusters.frozen = true
			c.set(onlySet, "spec.replicas", int64(14))
			c.put(`{apiVersion: v1, kind: Pod, status: {containerStatuses: [{lastState: {terminated: {exitCode: 2}}}]}, metadata: {name: ` + tc.pod + `,
  namespace: search-prod, labels: {app: ` + tc.app + `, app.kubernetes.io/name: vald, app.kubernetes.io/instance: search-prod-green-a}}}`)
			answer := c.run(t)
			wantReason(t, answer, finding.VectorsSaved, tc.saved)
			if answer.Ready != tc.ready {
				t.Errorf("want ready: %t, got %t", tc.ready, answer.Ready)
			}
		})
	}
}

func TestStuckUpdateInOtherClusterEndsReady(t *testing.T) {
	c := oneCluster(true)
	c.Settings.Vald.DeliverObjects = true
	c.run(t)
	began, got := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), []bool{}
	for _, after := range []time.Duration{0, agentPatience, agentPatience + time.Minute, time.Hour} {
		c.Now = began.Add(after)
		c.set("Object/agents-search-prod-green-a.id-green-a", "status.atProvider.manifest.status",
			map[string]any{"readyReplicas": int64(11), "updatedReplicas": int64(1), "updateRevision": "next"})
		got = append(got, c.pass(t).Ready)
	}
	if diff := cmp.Diff([]bool{true, true, false, false}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

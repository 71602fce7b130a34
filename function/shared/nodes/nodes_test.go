package nodes

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func TestFinding(t *testing.T) {
	const (
		silent  = `status: {conditions: [{type: Ready, status: Unknown}]}`
		ready   = `status: {conditions: [{type: Ready, status: "True"}]}`
		unready = `status: {conditions: [{type: Ready, status: "False"}]}`
		tainted = silent + `, spec: {taints: [{key: node.kubernetes.io/out-of-service}]}`
	)
	evicted := func(owner string) string {
		return `metadata: {deletionTimestamp: "2026-01-01T00:00:00Z", ownerReferences: [{controller: true, kind: ` +
			owner + `}]}`
	}
	type outcome struct {
		State State
		Named string
	}
	for name, tc := range map[string]struct {
		pod, node string
		want      outcome
	}{
		"ReadyPod":           {ready, silent, outcome{Unanswered, ""}},
		"EndedPod":           {`status: {phase: Succeeded}`, silent, outcome{Unanswered, ""}},
		"Unscheduled":        {`spec: {nodeName: ""}`, silent, outcome{Unanswered, ""}},
		"FailingProbe":       {unready, ready, outcome{Ready, ""}},
		"SilentNode":         {unready, silent, outcome{Lost, "a"}},
		"BrokenRuntime":      {unready, unready, outcome{Lost, "a"}},
		"PodNeverStarted":    {`status: {phase: Pending}`, silent, outcome{Lost, "a"}},
		"Tainted":            {unready, tainted, outcome{ShutDown, ""}},
		"Deleted":            {unready, "", outcome{ShutDown, ""}},
		"EvictedStatefulSet": {evicted("StatefulSet"), silent, outcome{Lost, "a"}},
		"EvictedReplicaSet":  {evicted("ReplicaSet"), silent, outcome{Unanswered, ""}},
		"EvictedJob":         {evicted("Job"), silent, outcome{Unanswered, ""}},
	} {
		pod, node := corev1.Pod{Spec: corev1.PodSpec{NodeName: "a"}}, &unstructured.Unstructured{}
		for into, text := range map[any]string{&pod: tc.pod, &node.Object: "metadata: {name: a}, " + tc.node} {
			if err := yaml.Unmarshal([]byte("{"+text+"}"), into); err != nil {
				t.Fatal(err)
			}
		}
		answers := map[string]reconcile.Found{}
		for question := range Questions(pod) {
			found := reconcile.Found{Answered: true}
			if tc.node != "" {
				found.Objects = append(found.Objects, node)
			}
			answers[question] = found
		}
		got := outcome{StateOf(&pod, answers), Finding(answers, pod).Facts["node"]}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

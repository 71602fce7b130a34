package health

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestCauseAdvisesOnSpread(t *testing.T) {
	const (
		spread   = "1 node(s) didn't match pod topology spread constraints"
		tainted  = "1 node(s) had untolerated taint(s)"
		cordoned = "1 node(s) were unschedulable"

		nodes, events = "kubectl get nodes", "kubectl describe pod vald-agent-0 -n apps"
	)
	for name, tc := range map[string]struct {
		scheduler string
		want      []string
	}{
		"LostNode":     {spread + ", " + tainted, []string{nodes, events}},
		"DrainedNode":  {spread + ", " + cordoned, []string{nodes, events}},
		"OtherOrder":   {tainted + ", " + spread, []string{nodes, events}},
		"OnlyTaint":    {tainted, []string{events}},
		"FullNode":     {"1 Insufficient memory, " + spread, []string{events}},
		"MissingLabel": {spread + " (missing required label), " + tainted, []string{events}},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable,
			Message: "0/2 nodes are available: " + tc.scheduler + ".",
		}}}}
		pod.Name = "vald-agent-0"
		var got []string
		for _, fix := range Cause(pod, Missing{}).With(map[string]string{"namespace": "apps"}).Fixes() {
			got = append(got, strings.Join(fix.Command, " "))
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package singlenode

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestStrandedVolumeInWordsOfEachScheduler(t *testing.T) {
	const (
		preemption = " preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
		taint      = " 1 node(s) had untolerated taint {node.kubernetes.io/out-of-service: nodeshutdown}"
	)
	for name, tc := range map[string]struct {
		reasons string
		want    bool
	}{
		"DeletedNodeIn1.30.0":  {" 3 node is filtered out by the prefilter result." + preemption, true},
		"DeletedNodeIn1.30.3":  {preemption, true},
		"WithoutPreemption":    {"", true},
		"OutOfServiceIn1.30.3": {taint + "." + preemption, true},
		"OutOfServiceIn1.32":   {taint + ", 2 node(s) had volume node affinity conflict." + preemption, true},
		"DeletedNodeIn1.33":    {" 3 node(s) didn't match PersistentVolume's node affinity." + preemption, true},
		"FullNodes":            {taint + ", 2 Insufficient cpu, 2 Insufficient memory." + preemption, false},
		"EachNodeHasOneReason": {taint + ", 2 node(s) were unschedulable.", false},
		"UnboundPVC":           {" pod has unbound immediate PersistentVolumeClaims." + preemption, false},
	} {
		server := finding.Finding{Reason: finding.Unschedulable, Detail: "0/3 nodes are available:" + tc.reasons}
		if diff := cmp.Diff(tc.want, isStranded(&corev1.PersistentVolumeClaim{}, server)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

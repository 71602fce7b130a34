package workload

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
)

func TestSpreadKeepsRulesOfUser(t *testing.T) {
	for _, want := range []applycorev1.AffinityApplyConfiguration{
		{PodAffinity: applycorev1.PodAffinity()}, {PodAntiAffinity: applycorev1.PodAntiAffinity()},
	} {
		pod := applycorev1.PodSpec().WithAffinity(new(want))
		SpreadOverZones(pod, map[string]string{"app": "sysdb"})
		if diff := cmp.Diff(want, *pod.Affinity); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

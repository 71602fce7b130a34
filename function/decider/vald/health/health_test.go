package health

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestJudge(t *testing.T) {
	type verdict struct {
		State  State
		Reason finding.Reason
		Served int64
	}
	one, crash, down := Pods{Wanted: 2, Ready: 1}, finding.New(finding.ValdPodFailing, nil), verdict{Down, finding.ValdNotReady, 0}
	for name, tc := range map[string]struct {
		seen Observation
		want verdict
	}{
		"Serving":          {Observation{Agents: Pods{4, 4, false}, Gateways: one}, verdict{Serving, finding.ValdServing, 4}},
		"Starting":         {Observation{Agents: Pods{4, 3, false}, Gateways: one}, down},
		"NoGateway":        {Observation{Agents: Pods{4, 4, false}, Gateways: Pods{Wanted: 2}, Served: 4}, down},
		"GatewayDisabled":  {Observation{Agents: Pods{4, 4, false}}, verdict{Serving, finding.ValdServing, 4}},
		"NoAgents":         {Observation{Gateways: one}, verdict{Down, finding.NoAgents, 0}},
		"AgentLost":        {Observation{Agents: Pods{4, 3, false}, Gateways: one, Served: 4}, down},
		"RollingUpdate":    {Observation{Agents: Pods{4, 3, true}, Gateways: one, Served: 4}, verdict{Updating, finding.ValdUpdating, 4}},
		"RollingNeverUp":   {Observation{Agents: Pods{4, 3, true}, Gateways: one}, down},
		"RollingTwoDown":   {Observation{Agents: Pods{4, 2, true}, Gateways: one, Served: 4}, down},
		"RollingOnlyAgent": {Observation{Agents: Pods{1, 0, true}, Gateways: one, Served: 1}, down},
		"MoreAgents":       {Observation{Agents: Pods{8, 4, false}, Gateways: one, Served: 4}, verdict{Updating, finding.ValdUpdating, 4}},
		"ManagerCrashes":   {Observation{Agents: Pods{4, 4, false}, Gateways: one, Failure: crash}, verdict{Serving, finding.ValdPodFailing, 4}},
		"RollingCrashes": {
			Observation{Agents: Pods{4, 3, true}, Gateways: one, Served: 4, Failure: crash, AgentFails: true}, verdict{Down, finding.ValdPodFailing, 0},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := Judge(tc.seen)
			if diff := cmp.Diff(tc.want, verdict{got.State, got.Finding.Reason, got.Served}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

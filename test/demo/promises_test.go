package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// TestPromises shows promises of docs/concepts/guarantees.md with the real function, agent and server. Each case begins with a ready Chroma with records.
func TestPromises(t *testing.T) {
	t.Parallel()
	const older = "1.4.1"
	server.Require(t, version)
	agent := buildAgent(t)
	once, twice := []string{version}, []string{version, version}
	for name, tc := range map[string]struct {
		change    func(*node)
		condition string
		want      outcome
	}{
		"FailedAgentStopsNoServer": {
			change: func(n *node) {
				n.kill()
				state := filepath.Join(n.volume(n.pvc()), "function-chroma.json")
				n.must(os.Remove(state))
				n.must(os.Mkdir(state, 0o750)) // The agent can neither read nor replace a folder.
				n.deletePod()
			},
			condition: string(finding.DataIntact),
			want:      outcome{Started: twice, Reason: string(finding.NotChecked), Open: true},
		},
		"CrashedAgentStopsNoServer": {
			change: func(n *node) {
				n.Simulation.Agent = func(types.UID, []string) (int32, string) { return 2, "" }
				n.deletePod()
			},
			condition: string(finding.DataIntact),
			want:      outcome{Started: twice, Reason: string(finding.LeftInWAL), Open: true, WithoutAgent: true},
		},
		"OlderVersionDoesNotStart": {
			change: func(n *node) {
				n.applyChroma(older, "")
				n.deletePod()
			},
			condition: string(finding.UpgradeBlocked),
			want:      outcome{Started: twice, Reason: string(finding.DowngradeChangesFormat), Open: true},
		},
		"RefusedChangeKeepsServer": {
			change:    func(n *node) { n.applyChroma(older, "") },
			condition: string(finding.UpgradeBlocked),
			want:      outcome{Started: once, Reason: string(finding.DowngradeChangesFormat), Open: true},
		},
		"PVCOutlivesChroma": {
			change: func(n *node) {
				n.must(n.Delete(chroma.GroupVersionKind(), "default", "demo", metav1.DeletePropagationBackground))
				n.must(n.Run())
				if n.running != "" {
					n.t.Fatal("the server of the deleted Chroma still runs")
				}
				n.applyChroma(version, "")
			},
			condition: string(finding.ServerReady),
			want:      outcome{Started: twice, Reason: string(finding.PodReady), Open: true},
		},
		"AccessClosesNewServer": {
			change: func(n *node) {
				n.applyManifest("{apiVersion: v1, kind: Secret, metadata: {name: tokens, namespace: default}}")
				n.applyChroma(version, "access: {tokensSecret: {name: tokens}}")
			},
			condition: string(finding.ServerReady),
			want:      outcome{Started: twice, Reason: string(finding.PodReady), Open: false},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNode(t, agent)
			n.applyChroma(version, "")
			tc.want.PVC, tc.want.Records = n.pvc(), n.write()
			tc.change(n)
			if diff := cmp.Diff(tc.want, n.outcome(tc.condition)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

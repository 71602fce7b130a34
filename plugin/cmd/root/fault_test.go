package root_test

import (
	"strings"
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestCommandsShowUnreportedFault as in a Pod without the container report: only the agent's answer has the fault.
func TestCommandsShowUnreportedFault(t *testing.T) {
	for fault, want := range map[chroma.Fault][]string{
		chroma.FaultDiskFull:      {"WritesRefused", "The disk is full.", "Make room on the disk"},
		chroma.FaultQuotaExceeded: {"WritesRefused", "Raise the quota"},
		chroma.FaultDiskError:     {"WritesRefused", "kernel log"},
		chroma.FaultWriteLock:     {"ServerStalled", "write lock", "restarts by itself"},
		chroma.FaultNoAnswer:      {"ServerStalled", "no longer answers"},
	} {
		for _, command := range []string{"status", "explain", "check"} {
			t.Run(string(fault)+"/"+command, func(t *testing.T) {
				server := fixture.Serve(t, fixture.Load(t, "ready")...)
				server.AddAgent("demo-1")
				prepared := &chroma.VolumeStatus{State: chroma.VolumeIntact, Fault: fault}
				server.Agent = &report.Volume{Size: 10 << 30, Collections: 1, LogKept: true, Prepared: prepared}
				got := fixture.Run(t, server, "", command, "demo", "-n", "default")
				text := strings.Join(strings.Fields(got.Out), " ")
				for _, part := range want {
					if !strings.Contains(text, part) {
						t.Errorf("want %q, got:\n%s", part, got)
					}
				}
				if command == "check" && got.Code != exit.Unhealthy {
					t.Errorf("want a failure, got:\n%s", got)
				}
				if command == "status" && (strings.Contains(text, "demo Ready") || strings.Contains(text, "intact")) {
					t.Errorf("want neither Ready nor intact, got:\n%s", got)
				}
			})
		}
	}
}

package backup

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestManyAgentsFitTerminationMessage(t *testing.T) {
	agents, out := map[string]int64{}, &strings.Builder{}
	for i := range 500 {
		agents[fmt.Sprint("vald-agent-", i)] = 10_000_000
	}
	status := v1alpha1.BackupStatus{Agents: &agents, Loss: &v1alpha1.BackupLoss{}, Message: strings.Repeat("x", 1000)}
	if err := reportBackup(termination.Log{TerminationLog: filepath.Join(t.TempDir(), "log")}, out, &status, nil); err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(out.String(), "vald-agent-"); out.Len() > 3072 || got < 60 {
		t.Errorf("want at least 60 agents in 3 KB, got %d in %d bytes", got, out.Len())
	}
}

package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A fragileVald is a stand-in with two agents that can lose their indexes, and a repository.
type fragileVald struct {
	*testing.T

	agents    [2]atomic.Pointer[standin.Agent]
	folders   [2]string
	addresses []string
	gateway   string
	variables []string
	// restarts are the flags of a backup after reportRestart.
	restarts []string
}

func newFragileVald(t *testing.T) *fragileVald {
	t.Helper()
	v := &fragileVald{T: t, variables: []string{"RESTIC_REPOSITORY=" + t.TempDir(), "RESTIC_PASSWORD=" + password}}
	serve := func(answer standin.Answer) string {
		listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
		must(t, err)
		go standin.Serve(t.Context(), listener, answer)
		return listener.Addr().String()
	}
	for i := range v.agents {
		v.startEmpty(i)
		v.addresses = append(v.addresses, serve(func(ctx context.Context, method string, request []byte) ([][]byte, error) {
			return v.agents[i].Load().Answer(ctx, method, request)
		}))
	}
	discover := func(context.Context) ([]string, error) { return v.addresses, nil }
	v.gateway = "--vald-gateway=" + serve(standin.Gateway{Replicas: 1, Discover: discover}.Answer)
	return v
}

func (v *fragileVald) startEmpty(agent int) {
	v.folders[agent] = v.TempDir()
	v.crash(agent)
}

// crash starts an agent from its last save.
func (v *fragileVald) crash(agent int) {
	config := standin.Config{Dimension: 2, DistanceType: "l2", ObjectType: "float", IndexPath: v.folders[agent]}
	started, err := standin.NewAgent(fmt.Sprint("agent-", agent), config)
	must(v.T, err)
	v.agents[agent].Store(started)
}

// reportRestart to the next Jobs, as the function does.
func (v *fragileVald) reportRestart(agent string, restored int64) {
	restarts, err := json.Marshal(map[string]arguments.ValdRestart{agent: {Time: time.Now(), Restored: restored}})
	must(v.T, err)
	v.restarts = []string{"--vald-restarts=" + string(restarts)}
}

func (v *fragileVald) insert(agent int, name string, count int) {
	vald, err := valdclient.New(v.addresses[agent])
	must(v.T, err)
	defer vald.Close()
	for i := range count {
		_, err := vald.Insert(v.Context(), valdclient.Vector{ID: fmt.Sprint(name, i), Values: []float32{float32(count), float32(i)}})
		must(v.T, err)
	}
	must(v.T, vald.CreateIndex(v.Context()))
}

func (v *fragileVald) backUp(more ...string) (status v1alpha1.BackupStatus) {
	v.Helper()
	command := []string{"export", v.gateway, "--folder=" + v.TempDir(), "--uid=first", "--namespace=apps", "--name=demo", "--keep=last=1"}
	message, succeeded := run(v.T, v.variables, slices.Concat(command, v.restarts, more)...)
	if json.Unmarshal([]byte(message), &status) != nil || !succeeded {
		v.Fatalf("want a backup, got %s", message)
	}
	return status
}

func (v *fragileVald) restoreLatest(mode string) (message string, succeeded bool) {
	v.Helper()
	return run(v.T, v.variables, "import", v.gateway, "--folder="+v.TempDir(), "--of=demo", "--into=apps/demo", mode)
}

func TestNewVectorsHideNoLostIndex(t *testing.T) {
	skip.Below(t, level.All)
	v := newFragileVald(t)
	v.insert(0, "kept", 420)
	v.insert(1, "lost", 454)
	good := v.backUp()
	endSecond()
	v.startEmpty(1)
	v.reportRestart("agent-1", 0)
	for _, count := range []int{600, 60} {
		v.insert(1, fmt.Sprint(count, "-"), count)
		got := v.backUp()
		wantLoss(t, got, good, "The backup is suspect")
		if got.Loss.Agent != "agent-1" {
			t.Errorf("want the agent in the loss, got %+v", got.Loss)
		}
	}
	wantBackups(t, v.variables, 874, 1080)

	other := newFragileVald(t)
	other.variables, other.restarts = v.variables, v.restarts
	other.insert(0, "kept", 1)
	if message, succeeded := other.restoreLatest("--overwrite"); succeeded || !strings.Contains(message, "does not overwrite") {
		t.Errorf("want no overwrite from a suspect backup, got %s", message)
	}
	if got := v.backUp(arguments.ConfirmLoss(good.Snapshot[:8])); got.Loss != nil || got.Message != "" {
		t.Errorf("want no warning after the confirmation, got %+v", got)
	}
	if message, _ := other.restoreLatest("--overwrite"); !strings.Contains(message, "Records overwritten: 1.") {
		t.Errorf("want an overwrite after the confirmation, got %s", message)
	}
}

func TestRestoreIsBaselineOfVald(t *testing.T) {
	skip.Below(t, level.All)
	v := newFragileVald(t)
	v.insert(0, "saved", 20)
	good := v.backUp()
	v.startEmpty(0)
	message, _ := v.restoreLatest("--only-missing")
	var result report.Restore
	must(t, json.Unmarshal([]byte(message), &result))
	if diff := cmp.Diff(map[string]int64{"agent-0": 0, "agent-1": 20}, result.Agents); diff != "" {
		t.Fatalf("the agents after the restore: -want, +got:\n%s", diff)
	}
	restored := "--restored=" + good.Snapshot + "@" + time.Now().Format(time.RFC3339)

	v.startEmpty(1)
	v.reportRestart("agent-1", 20)
	v.insert(1, "new", 30)
	wantLoss(t, v.backUp("--uid=second", restored), good, "agent-1 lost")
	annotate := regexp.MustCompile(`kubectl annotate valdoperatorrelease other --overwrite vald.vdaas.org/loss-handled=\S+Z -n apps\n`)
	condition := finding.New(finding.BackupSucceeded, finding.Facts{"name": "other", "namespace": "apps"})
	condition.Detail = v.backUp("--uid=third", "--name=vald:other").Message
	if got := condition.Message(); !annotate.MatchString(got) {
		t.Errorf("without an earlier backup of that name, want a suspect backup whose command ends a line, got %q", got)
	}

	v.startEmpty(1)
	if message, succeeded := v.restoreLatest("--only-missing"); !succeeded || !strings.Contains(message, "written: 30.") {
		t.Errorf("want the vectors of the suspect backup, got %s", message)
	}
}

func TestCrashLosesNoBackedUpVector(t *testing.T) {
	skip.Below(t, level.Merge)
	v := newFragileVald(t)
	v.insert(0, "first", 36)
	v.insert(1, "second", 20)
	v.backUp()
	v.crash(0)
	v.crash(1)
	v.reportRestart("agent-1", 0)
	if got := v.backUp(); got.Records != 56 || got.Message != "" {
		t.Errorf("want all 56 vectors without a warning, got %+v", got)
	}
}

func TestRestoreKeepsAlarmOfLostIndexes(t *testing.T) {
	skip.Below(t, level.Merge)
	v := newFragileVald(t)
	v.insert(0, "first", 40)
	v.insert(1, "second", 40)
	good := v.backUp()
	endSecond()
	v.startEmpty(0)
	v.startEmpty(1)
	restarts, err := json.Marshal(map[string]arguments.ValdRestart{"agent-0": {Time: time.Now()}, "agent-1": {Time: time.Now()}})
	must(t, err)
	v.restarts = []string{"--vald-restarts=" + string(restarts)}
	v.insert(0, "new", 3)
	if got := v.backUp(); !strings.HasPrefix(got.Message, "The backup "+good.Snapshot[:8]) {
		t.Errorf("want a message that begins with the larger backup, got %q", got.Message)
	}

	next := newFragileVald(t)
	next.variables = v.variables
	message, _ := next.restoreLatest("--only-missing")
	alarm := report.ReadRestore(message).Alarm
	if alarm == nil {
		t.Fatalf("want an alarm, got %s", message)
	}
	wantLoss(t, *alarm, good, "agent-0, agent-1 lost")
}

package root_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestStatusShowsDelayOfSteps(t *testing.T) {
	until := fixture.Now().Add(time.Hour) // The clock of the user is behind.
	for name, tc := range map[string]struct {
		agent       *report.Continuous
		fault       fixture.Fault
		want, delay string
	}{
		"Current":     {&report.Continuous{Until: until, DelaySeconds: 3.2}, nil, "Backed up until 4s ago", "3.2"},
		"NoDelay":     {&report.Continuous{Until: until}, nil, "Backed up until 0s ago", "0"},
		"Delayed":     {&report.Continuous{Until: until, DelaySeconds: 900}, nil, "Backed up until 15m ago", "900"},
		"Unconfirmed": {&report.Continuous{DelaySeconds: 4}, nil, "No step yet. The agent started 4s ago", ""},
		"OlderPod":    {nil, nil, "Not running", ""},
		"NoAnswer":    {nil, fixture.Break("/proxy/"), "Unknown", ""},
	} {
		server, _ := continuously(t, "backup")
		server.AddAgent("demo-1")
		server.Agent, server.Fault = &report.Volume{Continuous: tc.agent}, tc.fault
		if got := fixture.Run(t, server, "", "status", "demo"); !strings.Contains(got.Out, "Continuous   "+tc.want) {
			t.Errorf("%s: want %q, got:\n%s", name, tc.want, got)
		}
		_, rest, _ := strings.Cut(fixture.Run(t, server, "", "status", "demo", "-o", "json").Out, `"delaySeconds": `)
		if got, _, _ := strings.Cut(rest, ","); got != tc.delay {
			t.Errorf("%s: want the delay %q in JSON, got %q", name, tc.delay, got)
		}
	}
}

// TestStatusCallsNoFullBackupTheLast, because its steps can have many more records.
func TestStatusCallsNoFullBackupTheLast(t *testing.T) {
	server, _ := continuously(t, "backup")
	if got := fixture.Run(t, server, "", "status", "demo"); !strings.Contains(got.Out, "Full backup") || strings.Contains(got.Out, "Last backup") {
		t.Errorf("want the line Full backup instead of Last backup, got:\n%s", got)
	}
}

func TestLintRefusesImpossibleSteps(t *testing.T) {
	for _, tc := range []struct{ example, value, want string }{
		{"team", "{interval: 0s}", "from 1s to 10m"},
		{"team", "{interval: 11m}", "from 1s to 10m"},
		{"team", "{interval: soon}", "from 1s to 10m"},
		{"team", "{interval: 10}", "spec.backup.continuous.interval"},
		{"team", "true", "spec.backup.continuous"},
		{"distributed-sized", "{}", "single-node"},
		{"vald-single", "{}", "single-node"},
	} {
		example, err := os.ReadFile("../../../examples/" + tc.example + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		edit := strings.NewReplacer("continuous: {}", "", "    schedule:", "    continuous: "+tc.value+"\n    schedule:")
		got := fixture.Run(t, nil, edit.Replace(string(example)), "lint", "-f", "-")
		if got.Code == exit.Fine || !strings.Contains(got.Out, tc.want) {
			t.Errorf("%s with %s: want an error with %q, got %s", tc.example, tc.value, tc.want, got)
		}
	}
}

func TestOnlyConfirmedLastStepIsClaimed(t *testing.T) {
	const deletion = "delete demo --delete-data"
	for _, tc := range []struct{ hibernate, status, reason, command, want string }{
		{"false", "True", "ContinuousCurrent", "hibernate demo", "status says whether"},
		{"false", "True", "ContinuousCurrent", deletion, "cannot confirm it"},
		{"false", "True", "ContinuousPaused", deletion, "cannot confirm it"},
		{"true", "True", "ContinuousCurrent", deletion, "may be only on the volume"},
		{"true", "Unknown", "ContinuousPaused", deletion, "may be only on the volume"},
		{"true", "False", "ContinuousUnsaved", deletion, "may be only on the volume"},
		{"true", "True", "ContinuousPaused", deletion, "backup has saved all writes"},
		{"true", "True", "ContinuousPaused", "status demo", "Continuous   The last step has saved all writes"},
	} {
		server, _ := continuously(t, "backup")
		set("Chroma", "demo", fmt.Sprintf(`{spec: {hibernate: %s}, status: {conditions: [{type: ContinuousBackupReady, status: %q, reason: %s}]}}`,
			tc.hibernate, tc.status, tc.reason))(server)
		if got := fixture.Run(t, server, "", strings.Fields(tc.command)...); !strings.Contains(got.Out+got.Err, tc.want) {
			t.Errorf("%+v: got:\n%s", tc, got)
		}
	}
}

func TestHibernatedStatusBlamesNoAgent(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "hibernated")...)
	set("Chroma", "demo", `{spec: {backup: {schedule: "0 3 * * *", repositorySecret: {name: store}, continuous: {}}}}`)(server)
	got := fixture.Run(t, server, "", "status", "demo")
	if !strings.Contains(got.Out, "Continuous   It is not confirmed that the last step has saved all writes") {
		t.Errorf("want the state of the last step, got:\n%s", got)
	}
}

func TestStatusShowsWarningsOfWorkingBackups(t *testing.T) {
	const current = `{conditions: [{type: ContinuousBackupReady, status: "True", reason: ContinuousCurrent, message: "New writes are backed up continuously`
	for status, want := range map[string]bool{
		current + `."}]}`: false,
		current + `: the store refuses deletions."}]}`:     true,
		`{backup: {message: the store refuses deletions}}`: true,
	} {
		server, _ := continuously(t, "backup")
		set("Chroma", "demo", `{status: `+status+`}`)(server)
		got := fixture.Run(t, server, "", "status", "demo").Out
		if strings.Contains(got, "refuses deletions") != want || !want && strings.Contains(got, "ContinuousCurrent") {
			t.Errorf("%s: want a warning: %t, got:\n%s", status, want, got)
		}
	}
}

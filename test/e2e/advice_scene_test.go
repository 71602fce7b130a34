//go:build e2e && linux

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// A patient is a Chroma or a Vald with records and a backup. It is healthy before and after each row of advice.
type patient struct {
	*disaster

	// One of single and vald is nil.
	single *chromaVictim
	vald   *valdVictim
	// ward outlives the rows, so it owns the processes and the global objects.
	ward *scene
	// home is the user's folder.
	home string
	// withoutAgent is a Composition, once a row has needed it.
	withoutAgent string
}

func admit(d *disaster) *patient {
	p := &patient{disaster: d, ward: new(*d.scene), home: d.TempDir()}
	p.single, _ = d.victim.(*chromaVictim)
	p.vald, _ = d.victim.(*valdVictim)
	d.applyFiles()
	d.waitReason("Ready", "Available")
	d.writeData()
	d.backUp("BackupSucceeded")
	return p
}

// singlePatient does not restore by itself, so it needs its user.
func singlePatient(t *testing.T, port string) *patient {
	t.Helper()
	c := newSingleNodeVictim(t, port, 12, map[string]any{"backup": manualBackup()})
	c.setInFile("spec.backup.schedule", dailyLater)
	c.setInFile("spec.crossplane.compositionRef.name", compositionOfChromas)
	return admit(c.disaster)
}

func hostPathPatient(t *testing.T, port string) *patient {
	t.Helper()
	c := newSingleNodeVictim(t, port, 0, map[string]any{"backup": manualBackup()})
	c.setInFile("spec.backup.schedule", dailyLater)
	c.setInFile("spec.crossplane.compositionRef.name", compositionOfChromas)
	for _, name := range []string{c.unique + "-a", c.unique + "-b"} {
		c.makeHostPath(name, c.namespace, name)
	}
	return admit(c.disaster)
}

func valdPatient(t *testing.T, port string) *patient {
	t.Helper()
	return admit(newValdDisaster(t, port, 1))
}

func patientInMemory(t *testing.T, port string) *patient {
	t.Helper()
	d := newValdDisaster(t, port, 1)
	last := len(d.files) - 1
	d.files[last] = values.Values(d.files[last]).With("spec.vectorEngine."+atVolumes, false).
		With("metadata.annotations", map[string]any{valdv1.AnnotationDisposableData: "true"})
	p := admit(d)
	// The stand-in indexes only when it saves.
	p.vald.eachAgent(func(ctx context.Context, agent *valdclient.Client) error { return agent.CreateIndex(ctx) })
	return p
}

// treat runs one row.
func (p *patient) treat(t *testing.T, row advice) {
	t.Helper()
	p.T = t
	defer func() { p.T = p.ward.T }()
	if p.single != nil {
		p.single.addRecords() // No backup has them, so a command that is more destructive than needed loses them.
	}
	row.provoke(p)
	status := p.waitStatus(fmt.Sprint(row.reasons), func(status string) bool {
		isStarting := strings.HasSuffix(firstCommand(status), " -w") // A change of the row can restart the server.
		return !isStarting && !slices.ContainsFunc(row.reasons, func(why finding.Reason) bool { return !p.shows(status, why) })
	})
	command := firstCommand(status)
	if command == "" && row.outside == "" {
		t.Fatalf("status prints no command:\n%s", status)
	}
	t.Logf("$ kubectl chroma status\n%s", status)
	if row.correct != nil {
		row.correct(p)
	}
	if command != "" {
		p.typeAtTerminal(command, row.edit)
	}
	if row.afterwards != nil {
		row.afterwards(p)
	}
	p.waitHealthy()
	p.hasData()
}

// commandInText leaves out the shortened lines of events.
var commandInText = regexp.MustCompile(`(?m)(?:^ +|: )(kubectl [^…\n]*)$`)

func firstCommand(status string) string {
	if found := commandInText.FindStringSubmatch(status); found != nil {
		return found[1]
	}
	return ""
}

// shows says whether the status has a reason in a condition, or has the message of a reason without conditions.
func (*patient) shows(status string, why finding.Reason) bool {
	if entry := finding.Lookup(why); len(entry.Conditions) == 0 {
		return strings.Contains(strings.Join(strings.Fields(status), " "), strings.TrimSuffix(entry.Message, "."))
	}
	return regexp.MustCompile(`=\w+ ` + string(why) + `\b`).MatchString(status)
}

// waitStatus returns the output of status once it is current, and as wanted.
func (p *patient) waitStatus(what string, wanted func(status string) bool) (status string) {
	p.Helper()
	program, err := p.pluginProgram(p.Context())
	p.must(err)
	p.waitOr(func(err error) { p.Fatalf("%v\n%s", err, status) }, what, restorePatience, eachSecond(func() (string, bool) {
		time.Sleep(2 * time.Second)                                                         // Each call runs the function.
		status, _ = p.run(p.Context(), nil, program, "status", p.target, "-n", p.namespace) // Its code is 0 for many problems.
		isBehind := strings.Contains(status, "check whether Crossplane runs") || strings.Contains(status, "after the next reconciliation")
		return fmt.Sprint(p.problems(), " ", firstCommand(status)), !isBehind && wanted(status)
	}))
	return status
}

// problems are the reasons in the conditions that are not good. A new Chroma need not have a backup.
func (p *patient) problems() (reasons []finding.Reason) {
	for _, condition := range p.state().Conditions {
		entry := finding.Lookup(finding.Reason(condition.Reason))
		if len(entry.Conditions) > 0 && entry.Level != finding.Good && entry.Reason != finding.BackupPending {
			reasons = append(reasons, entry.Reason)
		}
	}
	return reasons
}

func (p *patient) waitHealthy() {
	p.Helper()
	p.waitStatus("no problem", func(status string) bool {
		state, hasAdvice := p.state(), strings.Contains(status, "\nNext step") || strings.Contains(status, "\nWarnings")
		return !hasAdvice && state.isReady() && !state.Restore.AwaitsBackup() && len(p.problems()) == 0
	})
}

// typeAtTerminal runs a line, and answers each question with y. An editor applies a script of sed.
func (p *patient) typeAtTerminal(line, edit string) {
	p.Helper()
	program, err := p.pluginProgram(p.Context())
	p.must(err)
	p.must(os.WriteFile(filepath.Join(p.home, "edit.sed"), []byte(edit), 0o600))
	ctx, cancel := context.WithTimeout(p.Context(), restorePatience)
	defer cancel()
	cmd := p.command(ctx, "bash", "-ec", `cd "$1"
PATH=$2:$PATH TERM=dumb SHELL=/bin/sh KUBE_EDITOR="sed -i -f edit.sed" exec script -qec "$3" /dev/null`,
		"bash", p.home, filepath.Dir(program), line)
	user := &agreeingUser{}
	user.keyboard, err = cmd.StdinPipe()
	p.must(err)
	cmd.Stdout, cmd.Stderr = user, user
	err = cmd.Run()
	p.Logf("$ %s\n%s", line, user.screen)
	p.must(err)
}

type agreeingUser struct {
	keyboard io.Writer
	screen   []byte
}

func (u *agreeingUser) Write(text []byte) (_ int, err error) {
	u.screen = append(u.screen, text...)
	if bytes.HasSuffix(u.screen, []byte("[y/N] ")) {
		_, err = io.WriteString(u.keyboard, "y\n")
	}
	return len(text), err
}

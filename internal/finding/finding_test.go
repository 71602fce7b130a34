package finding

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMessageEndsWithFirstFix(t *testing.T) {
	demo := Facts{"kind": "Chroma", "name": "demo", "namespace": "apps", "pod": "demo-1"}
	cases := map[string]struct {
		finding Finding
		want    string
	}{
		"None":     {Finding{}, ""},
		"Good":     {New(PodReady, demo), "Pod demo-1 is ready."},
		"Waiting":  {New(PodStarting, demo), "Pod demo-1 is starting."},
		"Problem":  {New(DefinitionOlder, demo), Lookup(DefinitionOlder).Message + " " + Lookup(DefinitionOlder).Fixes[0].Purpose},
		"Detail":   {Finding{Reason: PodReady, Facts: demo, Detail: "  all probes pass "}, "Pod demo-1 is ready: all probes pass."},
		"Sentence": {Finding{Reason: PodReady, Facts: demo, Detail: "All probes pass."}, "Pod demo-1 is ready. All probes pass."},
		"Command":  {Finding{Detail: "To do it: kubectl get pods -n apps"}, "To do it: kubectl get pods -n apps"},
		"CommandAndFix": {
			Finding{Reason: DefinitionOlder, Detail: "Run: kubectl get pods -n apps"},
			Lookup(DefinitionOlder).Message + " Run: kubectl get pods -n apps\n" + Lookup(DefinitionOlder).Fixes[0].Purpose,
		},
		"CommandAndOther": {
			Join([]Finding{{Detail: "Run: kubectl get pods -n apps"}, New(PodReady, demo)}),
			"Run: kubectl get pods -n apps\nAlso: Pod demo-1 is ready.",
		},
		"AfterCommand": {Finding{Detail: "Run:\nkubectl get pods\nThen wait"}, "Run:\nkubectl get pods\nThen wait."},
		"Unknown":      {Finding{Reason: "Unheard", Detail: "No entry!"}, "No entry!"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.finding.Message(); got != tc.want {
				t.Errorf("want %q\ngot  %q", tc.want, got)
			}
		})
	}
}

func TestFillReplacesPlaceholders(t *testing.T) {
	f := New(PodReady, Facts{"kind": "Chroma", "name": "demo", "size": "<odd>", "empty": ""})
	cases := map[string]struct {
		finding  Finding
		text     string
		want     string
		complete bool
	}{
		"Plain":     {f, "a > b", "a > b", true},
		"Fact":      {f, "<size> and <name>", "<odd> and demo", true},
		"Missing":   {f, "on <node>.", "on <node>.", false},
		"Empty":     {f, "<empty>", "<empty>", false},
		"Composite": {f, "<object>, <type/name>", "Chroma demo, chroma/demo", true},
		"Object":    {f.On("Pod", "demo-1"), "<object>, <type/name>, <name>", "Pod demo-1, pod/demo-1, demo", true},
		"NoObject":  {New(PodReady, nil), "<object>", "<object>", false},
		"Unclosed":  {f, "<name", "<name", true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got, complete := tc.finding.fill(tc.text); got != tc.want || complete != tc.complete {
				t.Errorf("want %q, %t\ngot  %q, %t", tc.want, tc.complete, got, complete)
			}
		})
	}
}

func TestWithKeepsEarlierFacts(t *testing.T) {
	before := Facts{"name": "demo"}
	got := New(PodReady, before).With(Facts{"name": "other", "namespace": "apps"})
	if diff := cmp.Diff(Facts{"name": "demo", "namespace": "apps"}, got.Facts); diff != "" {
		t.Error(diff)
	}
	if len(before) != 1 {
		t.Errorf("With changed the facts that it was given: %v", before)
	}
}

func TestFixNeedsAllFacts(t *testing.T) {
	fixes := []Fix{
		do("To delete <pod>", "kubectl delete pod <pod> -n <namespace>"),
		do("To delete it", "kubectl delete pod <pod>"),
		do("To see the namespace", "kubectl get ns <namespace>"),
		advise("Or wait."),
		advise("Restore.").when(HasBackup),
		advise("Start again.").unless(CanRetry),
	}
	got := Finding{Facts: Facts{"namespace": "apps"}}.In(CanRetry).fixes(fixes)
	want := []Fix{{Purpose: "To see the namespace", Command: []string{"kubectl", "get", "ns", "apps"}}, advise("Or wait.")}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestLineQuotesArgumentsForAShell(t *testing.T) {
	fix := do("To pause", "kubectl annotate <type/name>", "note=it's off", "", "a=$(b)", "IMAGE", "--overwrite")
	if want, got := `To pause: kubectl annotate '<type/name>' 'note=it'\''s off' '' 'a=$(b)' IMAGE --overwrite`, fix.String(); got != want {
		t.Errorf("\nwant %s\ngot  %s", want, got)
	}
}

// The agents that stay can have outdated replicas, for which a plain restore is refused.
func TestRestoreAfterFewerAgentsOverwrites(t *testing.T) {
	var got []string
	for _, fix := range New(FewerAgents, Facts{"name": "demo", "namespace": "apps"}).In(BackupFits).Fixes()[:2] {
		got = append(got, fix.Line())
	}
	want := []string{
		"kubectl chroma backup create vor/demo -n apps --wait",
		"kubectl chroma restore latest --into vor/demo -n apps --overwrite",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the commands: -want, +got:\n%s", diff)
	}
}

func TestAppendKeepsCommandCopyable(t *testing.T) {
	for text, want := range map[string]string{
		"":                                     "Next.",
		"It failed.":                           "It failed. Next.",
		"Run: kubectl get pods -n apps":        "Run: kubectl get pods -n apps\nNext.",
		"Run: kubectl patch pod a -p '{}'":     "Run: kubectl patch pod a -p '{}'\nNext.",
		"It said: kubectl cannot read a file.": "It said: kubectl cannot read a file. Next.",
	} {
		if diff := cmp.Diff(want, Append(text, "Next.")); diff != "" {
			t.Errorf("%q: -want, +got:\n%s", text, diff)
		}
	}
}

func TestRiskOmitsRefusal(t *testing.T) {
	facts := Facts{"data": "Chroma 1.5.9", "version": "1.5.0", "pod": "demo-1"}
	for why, want := range map[Reason]string{
		Downgrade: "This data was opened by Chroma 1.5.9, newer than 1.5.0.",
		PodReady:  "Pod demo-1 is ready.",
	} {
		if diff := cmp.Diff(want, New(why, facts).Risk()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", why, diff)
		}
	}
}

func TestMessageForFileHasNoCommand(t *testing.T) {
	facts := Facts{"name": "demo", "namespace": "apps", "data": "B", "version": "A", "running": "b", "image": "a"}
	for why, want := range map[Reason]string{
		InvalidSpec:         "To correct it, edit the file.",
		Downgrade:           `To allow it, set the annotation chroma.chromadotnet.org/allow-downgrade in the file: use "true".`,
		VersionNotSupported: "To keep the running version, set spec.image to b.",
		OnlyInMemory: "To keep the vectors, set spec.vectorEngine.vald.agent.persistentVolume.enabled to true, " +
			"and do not turn volumes off in the overlay. For a running Vald, that is a held change.",
		BackupFailed: "Correct the cause.",
	} {
		found := New(why, facts)
		if diff := cmp.Diff(found.Text()+" "+want, found.MessageForFile()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", why, diff)
		}
	}
}

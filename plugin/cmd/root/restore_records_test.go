package root_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const (
	vor = "ValdOperatorRelease"

	apiBackup  = `{"snapshot":"aaaa1111bbbb","time":"2026-01-01T00:30:00Z","size":4000000000,"collections":1,"records":5000,"method":"API"}`
	apiPartial = `{"snapshot":"cccc2222dddd","time":"2026-01-01T00:45:00Z","size":1000,"collections":1,` +
		`"records":10,"method":"API","incomplete":["the agent vald-agent-1"]}`
)

// backedUp gives an object spec.backup with an identity, its CronJob, and a last backup through the API.
func backedUp(kind, cronJob string) func(*fixture.Server) {
	return inTurn(
		set(kind, "demo",
			`{spec: {backup: {schedule: "@daily", repositorySecret: {name: store}, serviceAccountName: saver, podMetadata: {labels: {identity: "yes"}}}},`+
				` status: {backup: `+apiBackup+`}}`),
		with(fmt.Sprintf(`{apiVersion: batch/v1, kind: CronJob, metadata: {namespace: default, name: %s}, spec: {jobTemplate: {spec: {template: {`+
			`metadata: {labels: {vald.vdaas.org/operator-release: demo, identity: "yes"}}, spec: {containers: [{name: backup, args: [export]}]}}}}}}`, cronJob)),
	)
}

// installed gives the revision of the function an image.
var installed = set("FunctionRevision", "function-chroma-abc", `{status: {resolvedImage: "example.org/function-chroma:v1"}}`)

func TestBackupThroughAPI(t *testing.T) {
	distributed, vald := backedUp("Chroma", "demo-backup"), backedUp(vor, "demo-vald-backup")
	partial := inTurn(vald, set(vor, "demo", `{status: {incompleteBackup: `+apiPartial+`}}`))
	of := func(reason, state string, before func(*fixture.Server), args, want string, code exit.Code, writes int, end *ending) jobCase {
		return jobCase{fixture.Change{Reason: reason, State: state, Before: before, Args: strings.Fields(args), Want: want, Code: code, Writes: writes}, end}
	}
	cases := map[string]jobCase{
		"Distributed": of("It has a CronJob too.", "distributed-ready", distributed, "backup create demo --wait",
			"has 5,000 records in 1 collection", exit.Fine, 1, &ending{message: apiBackup}),
		"Vald": of("Vald has no collections.", "vald-completed", vald, "backup create vor/demo --wait",
			"has 5,000 vectors, 3.7 GiB", exit.Fine, 1, &ending{message: apiBackup}),
		"Incomplete": of("An agent is no collection.", "vald-completed", vald, "backup create vor/demo --wait",
			"lacks all or part of the agent vald-agent-1. To see how to fix this: kubectl chroma explain -n default vor/demo",
			exit.Unhealthy, 1, &ending{code: 1, message: apiPartial}),
		"NoCronJob": of("The condition says why.", "vald-completed",
			set(vor, "demo",
				`{spec: {backup: {schedule: "@daily"}}, status: {conditions: [{type: BackupReady, status: "False", message: "It needs the delivery Local."}]}}`),
			"backup create vor/demo", "It needs the delivery Local.", exit.Refused, 0, nil),
		"Snapshots": of("The Job asks for the host of the Vald, and is no backup.", "vald-completed", vald, "backup list vor/demo", "API", exit.Fine, 1,
			&ending{message: "2", log: "[" + apiBackup + "," + apiPartial + "]"}),
		"Last": of("The list has both kinds.", "vald-completed", partial, "backup list -A", "vor/demo", exit.Fine, 0, nil),
		"JSON": of("Programs get the kind and the method.", "vald-completed", partial, "backup list -o json", `"of": "ValdOperatorRelease"`, exit.Fine, 0, nil),
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestStatusShowsBackups(t *testing.T) {
	for kind, state := range map[string]string{"Chroma": "distributed-ready", vor: "vald-completed"} {
		server := fixture.Serve(t, fixture.Load(t, state)...)
		inTurn(backedUp(kind, "any"), set(kind, "demo", `{status: {incompleteBackup: `+apiPartial+`}}`))(server)
		got := fixture.Run(t, server, "", "status", fixture.Argument(state), "-n", "default")
		for _, want := range []string{"@daily", "aaaa1111  30m ago  5,000 records", "cccc2222  15m ago  not complete: the agent vald-agent-1"} {
			if !strings.Contains(got.Out, want) {
				t.Errorf("%s: want %q, got:\n%s", kind, want, got)
			}
		}
	}
}

func TestRestoreRecords(t *testing.T) {
	distributed, vald := inTurn(installed, backedUp("Chroma", "demo-backup")), inTurn(installed, backedUp(vor, "demo-vald-backup"))
	protected := inTurn(distributed, set("Chroma", "demo", `{spec: {access: {tokensSecret: {name: tokens}, tlsSecret: {name: tls}}}}`))
	unknownFormat := inTurn(installed, set("Chroma", "demo", `{status: {backup: `+apiBackup+`}}`))
	silent := func(s *fixture.Server) {
		s.Vald.Fault = func(context.Context, string, string) error { return errors.New("broken") }
	}
	of := func(reason, state string, before func(*fixture.Server), args, want string, code exit.Code, writes int, end *ending) jobCase {
		return jobCase{
			fixture.Change{Reason: reason, State: state, Before: before, Args: strings.Fields("restore " + args), Want: want, Code: code, Writes: writes}, end,
		}
	}
	cases := map[string]jobCase{
		"Identity": of("The request has the identity of the backups.", "distributed-ready", protected,
			"latest --into demo --dry-run server", "saver", exit.Fine, 0, nil),
		"NoIdentity": of("The target's identity is for another repository.", "distributed-ready",
			inTurn(distributed, with(`{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, `+
				`metadata: {namespace: default, name: old}, spec: {backup: {resources: {limits: {memory: 3Gi}}}}}`)),
			"latest --of old --into demo --dry-run client", "serviceAccountName: default", exit.Fine, 0, nil),
		"OriginalGone": of("The Secret has the default name.", "tokens", nil,
			"aaaa --of apps/big --into demo --service-account saver --dry-run client", "big-backup", exit.Fine, 0, nil),
		"OtherVald": of("A name in --of is that of a Vald.", "vald-completed", vald,
			"latest --of apps/old --into vor/demo --secret other --dry-run client", "apps/vald:old", exit.Fine, 0, nil),
		"OtherIndex": of("The next start would lose the restored vectors.", "vald-saved", inTurn(vald, loadsOtherIndex),
			"latest --into vor/demo", "could lose the vectors at its next start", exit.Refused, 0, nil),
		"UnknownIndex": of("A restore needs no answer from the Pods.", "vald-saved", inTurn(vald, loadsOtherIndex, silent),
			"latest --into vor/demo --dry-run client", "is unknown: cannot ask vald-agent-0", exit.Fine, 0, nil),
		"ChoiceOfFiles": of("A volume is restored whole.", "tokens", nil,
			"latest --name other --collection a", "collection", exit.Usage, 0, nil),
		"BothWays": of("The flags contradict each other.", "tokens", nil,
			"latest --into demo --overwrite --only-missing", "only-missing", exit.Usage, 0, nil),
		"CancelOne": of("There is only one restore.", "tokens", nil,
			"latest --cancel --into demo", "no snapshot", exit.Usage, 0, nil),
		"NoSecretName": of("The function would ignore the request.", "tokens", nil,
			"latest --into demo --secret A=b", "take the name", exit.Usage, 0, nil),
		"Paused": of("The request would wait.", "paused", nil,
			"latest --into demo", "crossplane.io/paused", exit.Refused, 0, nil),
		"Hibernated": of("The server must run.", "hibernated", nil, "latest --into demo", "kubectl chroma wake", exit.Refused, 0, nil),
		"Remote": of("No Pod reaches another cluster.", "vald-completed",
			set(vor, "demo", `{status: {clusters: [{name: blue, created: true, providerConfig: blue}]}}`),
			"latest --into vor/demo", "delivery Local", exit.Refused, 0, nil),
		"VectorsIntoChroma": of("The kinds differ.", "ready", nil, "latest --of vor/demo --into demo", "--into vor/NAME", exit.Usage, 0, nil),
		"NoSnapshot":        of("A name is no ID.", "ready", nil, "demo --into demo", "neither latest nor", exit.Usage, 0, nil),
		"AsAndInto":         of("There is one target.", "ready", nil, "latest --into demo --name copy", "--into and --name", exit.Usage, 0, nil),
		"AtInto":            of("Later writes need a choice.", "ready", nil, "--at 10m --into demo", "add --only-missing", exit.Usage, 0, nil),
		"AtIntoOverwrite": of("The question names all that is lost.", "backup", nil, "--at 10m --into demo --overwrite --yes=false",
			"those records and that metadata are lost", exit.Usage, 0, nil),

		"AsSingleNode": of("The new Chroma has the tokens, and room for the records.", "distributed-ready", protected,
			"latest --of demo --name copy --dry-run server", "server dry run", exit.Fine, 0, nil),
		"AtDistributed": of("Records have no history.", "distributed-ready", distributed,
			"--at 10m --of demo --name copy", "cannot restore to a second", exit.Refused, 0, nil),
		"UnknownFormat": of("The command waits without --wait.", "backup", unknownFormat,
			"latest --of demo --name copy --timeout 500ms", "timed out", exit.TimedOut, 1, nil),
		"AtUnknownFormat": of("A new backup would have no history either.", "backup", unknownFormat, "--at 10m --of demo --name copy",
			"cannot restore to a second", exit.Refused, 1, &ending{message: "1", log: "[" + apiBackup + "]"}),
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

// The function is not asked about a distributed Chroma, so the plugin must know the names in the fixes.
func TestExplainNamesObjectsOfBackups(t *testing.T) {
	for reason, want := range map[string]string{
		"BackupFailed":       "-l chroma.chromadotnet.org/chroma=demo,app.kubernetes.io/component=backup",
		"BackupIncomplete":   "kubectl chroma backup create demo -n default",
		"BackupSuspended":    "kubectl patch cronjob demo-backup",
		"BackupNeedsSecret":  "kubectl create secret generic store",
		"BackupNeedsAccount": "kubectl create serviceaccount saver",
	} {
		server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
		inTurn(backedUp("Chroma", "demo-backup"), set("Chroma", "demo", `{status: {conditions: [{type: BackupReady, status: "False", reason: `+reason+`}]}}`))(server)
		if got := fixture.Run(t, server, "", "explain", "demo", "-n", "default"); !strings.Contains(got.Out, want) || strings.Contains(got.Out, "chroma restart") {
			t.Errorf("%s: want %q and no fix for a single node, got:\n%s", reason, want, got)
		}
	}
}

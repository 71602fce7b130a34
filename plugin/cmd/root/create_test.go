package root_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const team = "--tokens --tls-secret team-tls --backup-secret team-backup --gateway"

func TestCreatedManifestPassesLint(t *testing.T) {
	for name, flags := range map[string]string{
		"Plain": "", "Team": team + " --schedule @daily --image 1.5.0 -n apps", "Sized": "--size 50Gi --memory 8Gi",
		"Collections": "--vectors 750 --dimension 384 --collections 150",
		"Tiny":        "--vectors 1 --dimension 2", "Million": "--vectors 1000000 --dimension 768 --document-bytes 4000",
	} {
		t.Run(name, func(t *testing.T) {
			args := strings.Fields("create team " + flags)
			got := fixture.Run(t, nil, "", args...)
			fixture.Golden(t, t.Name()+".txt", got.String())
			if linted := fixture.Run(t, nil, got.Out, "lint", "-f", "-"); linted.Code != exit.Fine || !strings.Contains(linted.Shown, "No problems found") {
				t.Errorf("want no findings, got:\n%s", linted)
			}
		})
	}
}

func TestCreateRefusesFlags(t *testing.T) {
	for args, want := range map[string]string{
		"Team": "cannot be the name", "1st": "cannot be the name", strings.Repeat("a", 61): "cannot be the name",
		"a --size 10": "--size", "a --memory 2m": "--memory", "a --memory much": "--memory", "a --image u:SECRET@@x": "--image",
		"a --tls-secret tls": "needs --tokens", "a --tokens --tls-secret=": "is empty", "a --backup-secret KEY=SECRET": "not the name of a Secret",
		"a --schedule @daily": "needs --backup-secret", "a --backup-secret b --schedule nightly": "--schedule", "a --backup-secret b --schedule TZ=UTC": "--schedule",
		"a --vectors 5": "dimension", "a --vectors 0 --dimension 2": "--vectors is 0", "a --vectors 5 --dimension -1": "--dimension is -1",
		"a --collections 5": "needs --vectors", "a --vectors 5 --dimension 2 --collections 0": "--collections is 0",
		"a --document-bytes 5": "needs --vectors", "a --dry-run client": "needs --apply",
	} {
		got := fixture.Run(t, nil, "", strings.Fields("create "+args)...)
		if got.Code != exit.Usage || got.Out != "" || !strings.Contains(got.Err, want) || strings.Contains(got.Err, "SECRET") {
			t.Errorf("create %s: want a usage error with %q, got:\n%s", args, want, got)
		}
	}
}

func TestCreateApplies(t *testing.T) {
	args := func(text string) []string { return strings.Fields("create --apply " + text) }
	for name, tc := range map[string]fixture.Change{
		"Team":                 {Reason: "The next commands create the Secrets.", State: "ready", Args: args("team " + team), Want: "token create -n default team CLIENT", Writes: 1},
		"Exists":               {Reason: "An existing Chroma is never changed.", State: "ready", Args: args("demo"), Code: exit.Refused, Want: "is unchanged"},
		"Retained":             {Reason: "The new Chroma would open old data.", State: "retained", Args: args("demo"), Want: "PVC demo-1 exists", Code: exit.Usage},
		"RetainedAndConfirmed": {Reason: "The user wants the old data.", State: "retained", Args: args("demo --yes"), Writes: 1},
		"TooSmall":             {Reason: "A flag wins over the estimate.", State: "ready", Args: args("big --vectors 1000000 --dimension 768 --memory 1Gi"), Want: "about 5Gi", Writes: 1},
		"DryRun":               {Reason: "A dry run writes nothing.", State: "ready", Args: args("team --dry-run server"), Want: "server dry run"},
		"NoKind":               {Reason: "Nothing is installed.", State: "ready", Args: args("team"), Fault: without("chromadotnet.org/v1alpha1"), Code: exit.Unhealthy, Want: "kubectl chroma check"},
	} {
		t.Run(name, tc.Test)
	}
}

func TestCreateWarnsOfOlderDefinition(t *testing.T) {
	for field, want := range map[string]string{
		"restoreOnCreate": "this Chroma restores no backup", "continuous": "only scheduled backups",
	} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		server.Fault = func(http.ResponseWriter, *http.Request) bool {
			if server.Has("Chroma", "team") { // The API server prunes an unknown field.
				set("Chroma", "team", `{spec: {backup: {`+field+`: null}}}`)(server)
			}
			return false
		}
		got := fixture.Run(t, server, "", strings.Fields("create team --apply --backup-secret store")...)
		if got.Code != exit.Fine || !strings.Contains(got.Err, want) {
			t.Errorf("want a Chroma and a warning about %s, got:\n%s", field, got)
		}
	}
}

package root_test

import (
	"maps"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestAllow(t *testing.T) {
	skip.Below(t, level.Merge)
	args := func(more ...string) []string { return append([]string{"allow"}, more...) }
	cases := map[string]fixture.Change{
		"Downgrade": {
			Reason: "The command writes only the needed annotation.", State: "blocked-downgrade", Args: args("downgrade", "demo", "--yes"),
			Writes: 1,
		},
		"FormatDowngrade": {
			Reason: "An older data format needs both annotations.", State: "blocked-format", Args: args("format-downgrade", "demo", "--yes"),
			Writes: 1,
		},
		"ProductChange": {
			Reason: "The change from VecturaDB to Chroma has its own annotation.", State: "blocked-product-change", Args: args("product-change", "demo", "--yes"),
			Writes: 1,
		},
		"WrongCommand": {
			Reason: "The permission for a downgrade within the data format does not allow an older format.",
			State:  "blocked-format", Args: args("downgrade", "demo", "--yes"), Code: exit.Refused,
		},
		"NotNeeded": {Reason: "An image that is already allowed needs no permission.", State: "ready", Args: args("downgrade", "demo", "--yes")},
		"NoWay": {
			Reason: "No annotation allows a repository that is not on the list.",
			State:  "blocked-not-allowed", Args: args("downgrade", "demo", "--yes"), Code: exit.Refused,
		},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: "blocked-downgrade", Args: args("downgrade", "demo"), Code: exit.Usage},
		"Claim": {
			Reason: "The annotation is on the claim. Crossplane copies it.", State: "claim-backed-blocked", Args: args("downgrade", "demo", "--yes"),
			Writes: 1,
		},
		"CompositeUnread": {
			Reason: "The XChroma has the current version record, and cannot be read.",
			State:  "claim-backed-blocked", Args: args("downgrade", "demo", "--yes"), Fault: fixture.Forbid("/xchromas"),
			Code: exit.Error,
		},
		"NoRecord": {Reason: "A Chroma without data needs no permission.", State: "no-status", Args: args("downgrade", "demo", "--yes")},
		"RecordOnlyOnPVC": {
			Reason: "The status was lost. The function still reads the record on the PVC, and the plugin follows it.", State: "blocked-downgrade",
			Args: args("downgrade", "demo", "--yes"), Writes: 1, Before: func(s *fixture.Server) {
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) { delete(u.Object, "status") })
			},
		},
		"Unwritten": {
			Reason: "The API server refuses the change.", State: "blocked-downgrade", Args: args("downgrade", "demo", "--yes"),
			Fault: fixture.Writing(fixture.Forbid("/")), Code: exit.Error, Want: `cannot patch resource "chromas"`,
		},
		"Client": {Reason: "A client-side dry run prints the change.", State: "blocked-format", Args: args("format-downgrade", "demo", "--dry-run", "client")},
		"Server": {
			Reason: "The API server checks a server-side dry run.", State: "blocked-format", Args: args("format-downgrade", "demo", "--dry-run", "server"),
		},
		"RevokeNone": {Reason: "There is no annotation to remove.", State: "ready", Args: args("downgrade", "demo", "--revoke")},
		"Ahead": {
			Reason: "An image can be allowed before it is in the spec.",
			State:  "ready", Args: args("downgrade", "demo", "--image", "docker.io/chromadb/chroma:1.5.7", "--yes"), Writes: 1,
		},
	}
	maps.Copy(cases, map[string]fixture.Change{
		"VersionRevoke": {
			Reason: "The permission for a version can be removed.",
			State:  "distributed-downgrade", Before: allowed, Args: args("downgrade", "demo", "--revoke"), Writes: 1,
		},
		"VersionClient": {Reason: "A client-side dry run prints the change.", State: "distributed-downgrade", Args: args("downgrade", "demo", "--dry-run", "client")},
		"Version": {
			Reason: "The downgrade of a distributed Chroma can be allowed.", State: "distributed-downgrade", Args: args("downgrade", "demo", "--yes"), Writes: 1,
		},
		"VersionNotOlder": {Reason: "A version that is not older needs no permission.", State: "distributed-ready", Args: args("downgrade", "demo", "--yes")},
		"VersionUnknown": {
			Reason: "An unsupported version cannot be allowed.", State: "distributed-unknown-version", Args: args("downgrade", "demo", "--yes"), Code: exit.Refused,
		},
		"Data": {
			Reason: "Another database can be allowed.", State: "distributed-data", Writes: 1,
			Args: args("data-change", "demo", "--from", "postgres:5432/sysdb", "--to", "other:5432/sysdb", "--yes"),
		},
		"DataOther": {
			Reason: "The command allows only the change that the function has refused.", State: "distributed-data", Code: exit.Refused,
			Args: args("data-change", "demo", "--from", "postgres:5432/sysdb", "--to", "typo:5432/sysdb", "--yes"),
		},
		"DataNotNeeded": {
			Reason: "The database in the spec has the data.", State: "distributed-ready", Args: args("data-change", "demo", "--from", "a", "--to", "b", "--yes"),
		},
		"VersionFormat": {
			Reason: "A database has no data format.", State: "distributed-downgrade", Args: args("format-downgrade", "demo", "--yes"), Code: exit.Usage,
		},
	})
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestAllowUntestedUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	args := func(more ...string) []string { return append([]string{"allow", "untested-upgrade", "demo"}, more...) }
	const blocked, preview = "blocked-upgrade-not-known", "ghcr.io/vecturadb/vecturadb:1.0.0-preview.10"
	backup := args("--image", preview, "--backup", "--yes")
	annotated := func(s *fixture.Server) {
		s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{"chroma.chromadotnet.org/allow-untested-upgrade": "1.0.0-preview.4"})
		})
	}
	cases := map[string]fixture.Change{
		"Spec":     {Reason: "The annotation names the version in the spec.", State: blocked, Args: args("--yes"), Want: "take a snapshot", Writes: 1},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: blocked, Args: args(), Code: exit.Usage},
		"Ahead": {
			Reason: "The user learns how to back up.",
			State:  "backup", Args: args("--image", preview, "--yes"), Want: "kubectl chroma backup create -n default demo", Writes: 1,
		},
		"Backup": {Reason: "The annotation follows the backup.", State: "backup", Args: backup, Before: says(result), Fault: backupJobOf("Complete"), Writes: 2},
		"BackupFails": {
			Reason: "Without the backup, nothing is allowed.",
			State:  "backup", Args: backup, Before: says("wrong password"), Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "was not allowed", Writes: 1,
		},
		"Downgrade":   {Reason: "A downgrade has its own command.", State: "blocked-downgrade", Args: args("--yes"), Code: exit.Refused, Want: "allow downgrade"},
		"WayBack":     {Reason: "Nothing allows an untested change to Chroma.", State: "blocked-product-change-not-known", Args: args("--yes"), Code: exit.Refused},
		"Distributed": {Reason: "A distributed Chroma has no image.", State: "distributed-ready", Args: args("--yes"), Code: exit.Usage},
		"Revoke":      {Reason: "The permission can be removed.", State: blocked, Before: annotated, Args: args("--revoke"), Writes: 1},
		"UnknownFormat": {
			Reason: "The agent backs up the data of a later preview through the API.", State: "blocked-sparse-writes",
			Args: args("--image", preview, "--yes"), Want: "Back up first", Writes: 1,
		},
		"WithoutWAL": {
			Reason: "A backup that must fail does not start.", State: blocked, Args: backup, Code: exit.Refused, Want: "snapshot",
			Before: set("Chroma", "demo", `{status: {volume: {withoutWAL: true}}}`),
		},
		"Apply": {
			Reason: "A refused upgrade names the command.",
			State:  "ready", Args: []string{"upgrade", "apply", "demo", "--image", preview, "--check-registry=false", "--yes"},
			Code: exit.Refused, Want: "kubectl chroma allow untested-upgrade demo -n default --image " + preview,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

// allowed is a downgrade, as this command has allowed it.
func allowed(s *fixture.Server) {
	s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"chroma.chromadotnet.org/allow-downgrade": "true"})
	})
}

func TestRevoke(t *testing.T) {
	both := func(s *fixture.Server) {
		s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{"chroma.chromadotnet.org/allow-downgrade": "true", "chroma.chromadotnet.org/allow-format-downgrade": "1.4.1"})
		})
	}
	args := func(more ...string) []string {
		return append([]string{"allow", "format-downgrade", "demo", "--revoke"}, more...)
	}
	cases := map[string]fixture.Change{
		"Both": {Reason: "Both annotations are removed, and the effect is printed.", State: "blocked-format", Before: both, Args: args(), Writes: 1},
		"One":  {Reason: "Only existing annotations are removed.", State: "blocked-format", Before: allowed, Args: args(), Writes: 1},
		"Client": {
			Reason: "A client-side dry run prints which annotations would be removed.", State: "blocked-format", Before: both, Args: args("--dry-run", "client"),
		},
		"Server": {Reason: "The API server checks a server-side dry run.", State: "blocked-format", Before: both, Args: args("--dry-run", "server")},
		"Runs": {
			Reason: "An older version that already runs continues.", State: "allowed-downgrade", Args: []string{"allow", "downgrade", "demo", "--revoke"}, Writes: 1,
		},
		"Claim": {
			Reason: "The annotations of the claim are removed.",
			State:  "claim-backed-blocked", Before: allowed, Args: []string{"allow", "downgrade", "demo", "--revoke"}, Writes: 1,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

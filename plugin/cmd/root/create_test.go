package root_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

const team = "--tokens --tls-secret team-tls --backup-secret team-backup --gateway"

const distributedStores = "--mode distributed --postgres postgres.databases --bucket vectors"

// Each example says in a comment what its compactors are for.
func TestExamplesHaveTheSizesOfCreate(t *testing.T) {
	for _, file := range []string{"distributed.yaml", "distributed-sized.yaml", "distributed-small/installation.yaml"} {
		text, err := os.ReadFile("../../../examples/" + file)
		data := regexp.MustCompile(`create gives ([\d,]+) vectors with (\d+) dimensions`).FindStringSubmatch(string(text))
		if data == nil {
			t.Fatalf("%s names no data: %v", file, err)
		}
		flags := " --vectors " + strings.ReplaceAll(data[1], ",", "") + " --dimension " + data[2]
		created := fixture.Run(t, nil, "", strings.Fields("create a "+distributedStores+flags)...).Out
		limit := regexp.MustCompile(`(?s)compactionService:.*?limits:.*?memory: (\w+)`)
		if want, got := limit.FindStringSubmatch(created)[1], limit.FindStringSubmatch(string(text))[1]; want != got {
			t.Errorf("%s: want %s for the compactors, got %s", file, want, got)
		}
	}
}

func TestCreatedManifestPassesLint(t *testing.T) {
	for name, flags := range map[string]string{
		"Plain": "", "Team": team + " --schedule @daily --image 1.5.0 -n apps", "Sized": "--size 50Gi --memory 8Gi",
		"Ceilings": "--max-size 1Ti --max-memory 3Gi", "Fixed": "--max-size none --max-memory none",
		"Distributed": distributedStores + " --vectors 100000 --dimension 384",
		"DistributedTeam": team + " --mode distributed --postgres postgres://db:6432/chroma?sslmode=verify-full --bucket vectors " +
			"--s3-endpoint http://10.0.0.7:7070 --s3-region garage --vectors 1000000 --dimension 768 --collections 100 --image 93652ec",
		"Huge":        "--vectors 500000000 --dimension 1536",
		"Collections": "--vectors 750 --dimension 384 --collections 150",
		"Tiny":        "--vectors 1 --dimension 2", "Million": "--vectors 1000000 --dimension 768 --document-bytes 4000",
	} {
		t.Run(name, func(t *testing.T) {
			args := strings.Fields("create team " + flags)
			got := fixture.Run(t, nil, "", args...)
			golden.Compare(t, t.Name()+".txt", got.String())
			if linted := fixture.Run(t, nil, got.Out, "lint", "-f", "-"); linted.Code != exit.Fine || !strings.Contains(linted.Shown, "No problems found") {
				t.Errorf("want no findings, got:\n%s", linted)
			}
		})
	}
}

func TestCreateRefusesFlags(t *testing.T) {
	for args, want := range map[string]string{
		"Team": "NAME: ", "1st": "begin with a letter", strings.Repeat("a", 61): "at most 60", "a -n A_B": "--namespace",
		"a --image example.com/a:latest": "exact version", "a --image 0.6.3": "only Chroma 1.x", "a --size 0": "--size",
		"a --memory much": "--memory", "a --image u:SECRET@@x": "--image",
		"a --size 10": "--size: 10 means 10 bytes", "a --memory 512m": "like 512Mi", "a --max-size 100": "like 100Gi", "a --max-memory 8": "like 8Gi",
		"a --vectors 1M": `--vectors is "1M": write a whole number with digits only, like 1000000`, "a --vectors 1e6": "like 1000000",
		"a --dimension 1.5k": "like 768", "a --dimension 768": "needs both",
		"a --max-size much": "--max-size", "a --max-memory 0": "--max-memory",
		"a --tokens --tls-secret=": "is empty", "a --backup-secret KEY=SECRET": "not the name of a Secret",
		"a --schedule @daily": "needs --backup-secret", "a --backup-secret b --schedule nightly": "--schedule", "a --backup-secret b --schedule TZ=UTC": "--schedule",
		"a --vectors 5": "like --vectors 1000000 --dimension 768", "a --vectors 0 --dimension 2": "--vectors is 0",
		"a --vectors 5 --dimension -1": "--dimension is -1",
		"a --collections 5":            "needs --vectors", "a --vectors 5 --dimension 2 --collections 0": "--collections is 0",
		"a --mode big": "single-node or distributed", "a --bucket b": "needs --mode distributed", "a --mode distributed": "needs --postgres and --bucket",
		"a " + distributedStores + " --size 1Gi": "needs --mode single-node", "a " + distributedStores + " --image 1.5.9": "--image",
		"a " + distributedStores + " --postgres u:SECRET@db": "belong in a Secret", "a " + distributedStores + " --postgres db?password=SECRET": "belong in a Secret",
		"a " + distributedStores + " --postgres db:x": "neither a host", "a " + distributedStores + " --postgres db?sslmode=often": "--postgres",
		"a " + distributedStores + " --bucket a/b": "--bucket", "a " + distributedStores + " --s3-endpoint http://u:SECRET@s3": "belong in a Secret",
		"a " + distributedStores + " --s3-endpoint https://storage.googleapis.com": "does not support",
		"a " + distributedStores + " --postgres db?channel_binding=require":        "keep only sslmode",
		"a --document-bytes 5": "needs --vectors", "a --dry-run server": "needs --apply",
	} {
		got := fixture.Run(t, nil, "", strings.Fields("create "+args)...)
		if got.Code != exit.Usage || got.Out != "" || !strings.Contains(got.Err, want) || strings.Contains(got.Err, "SECRET") {
			t.Errorf("create %s: want a usage error with %q, got:\n%s", args, want, got)
		}
	}
}

// A lint of the same manifest, with the value written into it, gives the same verdict. Only an amount that is too small differs.
func TestCreateAcceptsWhatLintAccepts(t *testing.T) {
	const mirror = "registry.example.com/chroma:1.5.9"
	folder := fileTree{
		"none.yaml":   "",
		"mirror.yaml": "images: {allowed: [registry.example.com/*], products: {registry.example.com/chroma: chroma}}",
	}.write(t)
	usual := map[string]string{
		"--image": "docker.io/chromadb/chroma:1.5.8", "--size": "11Gi", "--memory": "3Gi", "--schedule": "1 2 * * *",
	}
	flags := []string{"create", "a", "--backup-secret=b"}
	for flag, value := range usual {
		flags = append(flags, flag, value)
	}
	manifest, verdicts := fixture.Run(t, nil, "", flags...).Out, map[bool]int{}
	for flag, values := range map[string][]string{
		"--image":    {mirror, "chromadb/chroma:latest", "chromadb/chroma:0.6.3", "chromadb/chroma:9.9.9"},
		"--size":     {"100Mi", "0", "1e30", "many"},
		"--memory":   {"64Mi", "-1Gi"},
		"--schedule": {"@daily", "@every 1h", "61 * * * *", "TZ=UTC 0 3 * * *"},
	} {
		for _, value := range values {
			for _, input := range []string{"none.yaml", "mirror.yaml"} {
				input = "--input=" + filepath.Join(folder, input)
				created := fixture.Run(t, nil, "", slices.Concat(flags, []string{flag, value, input})...)
				linted := fixture.Run(t, nil, strings.ReplaceAll(manifest, usual[flag], strconv.Quote(value)), "lint", "-", input)
				if verdicts[linted.Code == exit.Fine]++; (created.Code == exit.Fine) != (linted.Code == exit.Fine) ||
					strings.Contains(created.Err, "warning") != strings.Contains(linted.Out, "warning") {
					t.Errorf("%s %s %s: want the same verdict, got:\n%s\n%s", flag, value, input, created, linted)
				}
			}
		}
	}
	if verdicts[true] == 0 || verdicts[false] == 0 {
		t.Errorf("want both verdicts, got %v", verdicts)
	}
	got := fixture.Run(t, nil, "", "create", "a", "--image", mirror)
	if got.Code != exit.Fine || !strings.Contains(got.Err, "--input") {
		t.Errorf("an unknown installation can allow a mirror: want a manifest and a warning, got:\n%s", got)
	}
}

func TestCreateApplies(t *testing.T) {
	args := func(text string) []string { return strings.Fields("create --apply " + text) }
	for name, tc := range map[string]fixture.Change{
		"Team": {
			Reason: "The next commands create the Secrets.", State: "ready", Args: args("team " + team), Want: "token create -n default team CLIENT", Writes: 1,
		},
		"Exists":               {Reason: "An existing Chroma is never changed.", State: "ready", Args: args("demo"), Code: exit.Refused, Want: "is unchanged"},
		"Retained":             {Reason: "The new Chroma would open old data.", State: "retained", Args: args("demo"), Want: "PVC demo-1 exists", Code: exit.Usage},
		"RetainedAndConfirmed": {Reason: "The user wants the old data.", State: "retained", Args: args("demo --yes"), Writes: 1},
		"TooSmall": {
			Reason: "A flag wins over the estimate.", State: "ready", Args: args("big --vectors 1000000 --dimension 768 --memory 1Gi"), Want: "about 5Gi", Writes: 1,
		},
		"Distributed": {
			Reason: "The next commands create the Secrets.", State: "ready", Args: args("big " + distributedStores), Want: "generic big-storage", Writes: 1,
		},
		"DryRun": {Reason: "A dry run writes nothing.", State: "ready", Args: args("team --dry-run server"), Want: "server dry run"},
		"NoKind": {
			Reason: "Nothing is installed.",
			State:  "ready", Args: args("team"), Fault: without("chromadotnet.org/v1alpha1"), Code: exit.Unhealthy, Want: "kubectl chroma check",
		},
	} {
		t.Run(name, tc.Test)
	}
}

package arguments

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

func versionOf(t *testing.T, written string) (parsed compatibility.Version) {
	t.Helper()
	if err := parsed.UnmarshalText([]byte(written)); err != nil {
		t.Fatal(err)
	}
	return parsed
}

// The texts are those of the last release. With another text, the function would not recognize the arguments of a running Pod.
func TestWrittenAsReleased(t *testing.T) {
	old, preview := versionOf(t, "chroma=1.4.1"), versionOf(t, "vecturadb=1.0.0-preview.2")
	cases := map[string]struct {
		command Command
		want    string
	}{
		"Prepare": {&Prepare{Folder: "/data", Version: old, KeepLog: true}, "prepare --folder=/data --pvc= --version=chroma=1.4.1"},
		"PrepareWithAll": {
			&Prepare{
				Folder: "/data", PVC: "u", Version: old, Known: []compatibility.Version{old, preview}, Last: preview, Unknown: true,
				Annotation: map[string]string{
					v1alpha1.AnnotationAllowDowngrade: "a=b", v1alpha1.AnnotationAllowProductChange: "c", v1alpha1.AnnotationAllowFormatDowngrade: "", "other": "d",
				},
			},
			"prepare --folder=/data --pvc=u --version=chroma=1.4.1 --keep-log=false --known=chroma=1.4.1 " +
				"--known=vecturadb=1.0.0-preview.2 --last=vecturadb=1.0.0-preview.2 --unknown " +
				"--annotation=" + v1alpha1.AnnotationAllowProductChange + "=c --annotation=" + v1alpha1.AnnotationAllowDowngrade + "=a=b",
		},
		"Watch":  {&Watch{Folder: "/data"}, "watch --folder=/data"},
		"Proxy":  {&Watch{Folder: "/data", Server: "s", Tokens: "t", Certificate: "c"}, "watch --folder=/data --server=s --tokens=t --certificate=c"},
		"Report": {&Report{}, "report"},
		"Backup": {
			&Backup{Agent: "a", Folder: "/tmp", UID: "u", Namespace: "apps", Name: "demo", Image: "i", Keep: map[string]int{"last": 1, "daily": 7, "weekly": 0}},
			"backup --agent=a --folder=/tmp --uid=u --namespace=apps --name=demo --product= --image=i --keep=daily=7 --keep=last=1",
		},
		"Restore": {&Restore{Folder: "/data", Of: "demo"}, "restore --folder=/data --of=demo"},
		"RestoreWithAll": {
			&Restore{Folder: "/data", Of: "demo", Snapshot: "s", Before: new(time.Date(2026, 1, 2, 3, 4, 5, 6, time.FixedZone("", 3600)))},
			"restore --folder=/data --of=demo --snapshot=s --before=2026-01-02T02:04:05Z",
		},
		"Gateway": {
			&Gateway{Server: "https://demo-server.apps.svc:8000", HoldTimeout: new(time.Minute), Tokens: "/tokens", LimitedTokens: "/limited", Certificate: "/tls"},
			"gateway --server=https://demo-server.apps.svc:8000 --hold-timeout=1m0s --tokens=/tokens --limited-tokens=/limited --certificate=/tls",
		},
		"Export": {
			&Export{Chroma: Chroma{Server: "s", Tokens: "t"}, Postgres: "p", Vald: Vald{Gateway: "g", Agents: []string{"b", "a"}}},
			"export --server=s --tokens=t --vald-gateway=g --vald-agent=b --vald-agent=a --postgres=p --folder= --uid= --namespace= --name=",
		},
		"Import": {
			&Import{Chroma: Chroma{Server: "s"}, Choice: Choice{Tenants: []string{""}, ToTenant: "t"}, Folder: "f", Of: "o"},
			"import --server=s --tenant= --to-tenant=t --folder=f --of=o",
		},
		"Copy": {
			&Copy{Source: Chroma{Server: "a"}, Target: Chroma{Certificate: "c"}, OnlyMissing: true, DryRun: true},
			"copy --source-server=a --target-certificate=c --only-missing --dry-run",
		},
		"NoHistory": {&Watch{Folder: "/data", History: new(time.Duration(0))}, "watch --folder=/data --history=0s"},
		"Snapshots": {&Snapshots{Of: "apps/demo"}, "snapshots --of=apps/demo"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(strings.Fields(tc.want), Write(tc.command)); diff != "" {
				t.Errorf("Write(): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestParseReadsOtherReleases(t *testing.T) {
	cases := map[string]struct {
		written string
		want    Prepare
		wrong   bool
	}{
		"NewerFlag":  {written: "prepare --newer=1 --folder=/data --folders", want: Prepare{Folder: "/data", KeepLog: true}},
		"NewerValue": {written: "prepare --version=other=1 --known=chroma=x --keep-log=false --unknown", want: Prepare{Unknown: true}, wrong: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := Parse[Prepare](strings.Fields(tc.written))
			if diff := cmp.Diff(tc.want, got); diff != "" || (err != nil) != tc.wrong {
				t.Errorf("Parse(): error %v, -want, +got:\n%s", err, diff)
			}
		})
	}
}

// roundTrip wants a command back from Parse and from the agent's Flags.
func roundTrip[T any, C interface {
	*T
	Command
}](t *testing.T, want T) {
	t.Helper()
	written := Write(C(&want))
	parsed, err := Parse[T, C](written)
	if diff := cmp.Diff(want, parsed, cmpopts.EquateEmpty()); diff != "" || err != nil {
		t.Fatalf("Parse(%q): error %v, -want, +got:\n%s", written, err, diff)
	}
	var ofAgent T
	flags := Flags(&ofAgent)
	err = errors.Join(flags.Parse(written[1:]), Check(flags))
	if diff := cmp.Diff(want, ofAgent, cmpopts.EquateEmpty()); diff != "" || err != nil {
		t.Fatalf("Flags().Parse(%q): error %v, -want, +got:\n%s", written, err, diff)
	}
}

func TestRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	word := func() string {
		part := func() string {
			return pick("a", "=", ",", ";", " ", "--unknown", "-", `\`, `"`, "\n", "ü", "${x}", "true")
		}
		return part() + part() + part()
	}
	maybe := func() string { return pick("", word()) }
	anyVersion := func() compatibility.Version {
		return versionOf(t, pick("chroma=1.4.1", "chroma=1.5.9", "chroma=20.0.0", "vecturadb=1.0.0-preview.2"))
	}
	for range 300 {
		prepare := Prepare{
			Folder: word(), PVC: maybe(), Version: anyVersion(), KeepLog: random.IntN(2) == 0, Last: versionOf(t, pick("", "chroma=1.0.0")),
			Unknown: random.IntN(2) == 0, Annotation: map[string]string{},
		}
		backup := Backup{Agent: word(), Folder: word(), UID: word(), Namespace: word(), Name: word(), Product: maybe(), Image: maybe(), Keep: map[string]int{}}
		for range random.IntN(4) {
			prepare.Known = append(prepare.Known, anyVersion())
			prepare.Annotation[pick(compatibility.Allowances()...)] = word()
			backup.Keep[pick("last", "daily", "weekly", "monthly")] = 1 + random.IntN(1000)
		}
		restore := Restore{Folder: word(), Of: word(), Snapshot: word(), ID: maybe()}
		if random.IntN(2) == 0 {
			restore.Before = new(time.Unix(random.Int64N(1<<32), 0))
		}
		roundTrip(t, prepare)
		roundTrip(t, backup)
		roundTrip(t, restore)
		roundTrip(t, Watch{Folder: word(), Address: word(), Backups: word(), Server: word(), Tokens: maybe(), Certificate: maybe()})
		roundTrip(t, Snapshots{Of: word()})
		roundTrip(t, Tenants{Postgres: word()})
		chroma, vald := Chroma{maybe(), maybe(), maybe()}, Vald{maybe(), []string{word(), word()}}
		choice := Choice{Tenants: []string{word()}, ToCollection: maybe(), RenameKeys: []string{word()}}
		roundTrip(t, Export{Chroma: chroma, Vald: vald, Postgres: maybe(), Keep: backup.Keep})
		roundTrip(t, Export{ValdRestarts: map[string]ValdRestart{word(): {Time: time.Unix(random.Int64N(1<<32), 0), Restored: 1}}})
		roundTrip(t, Import{Chroma: chroma, Vald: vald, Choice: choice, Snapshot: word(), Before: restore.Before})
		roundTrip(t, Copy{Source: chroma, Target: Chroma{Server: word()}, Choice: choice, Compactors: Compactors{1, 1 << 40}})
		roundTrip(t, Copy{SourceVald: Vald{Gateway: word()}, TargetVald: Vald{Agents: []string{word(), word()}}})
		roundTrip(t, Gateway{Server: word(), HoldTimeout: new(time.Duration(random.Int64())), Distributed: true})
		roundTrip(t, Proxy{Server: word(), LimitedTokens: maybe()})
	}
}

package root_test

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

// backupJobOf that the API server reports, with the condition of its end.
func backupJobOf(condition string) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodGet || !strings.Contains(r.URL.Path, "/jobs/") {
			return false
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{
			"apiVersion": "batch/v1", "kind": "Job", "metadata": map[string]any{"name": "now"},
			"status": map[string]any{"conditions": []any{map[string]any{"type": condition, "status": "True"}}},
		})
		return true
	}
}

// says adds the Pod of each Job with its termination message.
func says(message string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		for _, job := range []string{"demo-backup-1767229200", "demo-backup-ls-" + strconv.FormatInt(fixture.Now().Unix(), 36)} {
			s.Add(&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Pod",
				"metadata": map[string]any{"namespace": "default", "name": job + "-x", "labels": map[string]any{"batch.kubernetes.io/job-name": job}},
				"status": map[string]any{"containerStatuses": []any{map[string]any{
					"name": "backup", "state": map[string]any{"terminated": map[string]any{"message": message}},
				}}},
			}})
		}
	}
}

// saysBesideSidecar adds such Pods with the sidecar of a service mesh, which keeps them running.
func saysBesideSidecar(code int64, message string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		says(message)(s)
		s.Edit("Pod", "demo-backup-1767229200-x", func(pod *unstructured.Unstructured) {
			pod.Object["status"] = map[string]any{"phase": "Running", "containerStatuses": []any{
				map[string]any{"name": "backup", "state": map[string]any{"terminated": map[string]any{"exitCode": code, "message": message}}},
				map[string]any{"name": "mesh-proxy", "state": map[string]any{"running": map[string]any{}}},
			}}
		})
	}
}

const result = `{"snapshot":"1a2b3c4d5e6f","time":"2026-01-01T01:00:05Z","size":120000000,` +
	`"image":"docker.io/chromadb/chroma:1.5.9","collections":3,"records":5000}`

const (
	incompleteResult = `{"snapshot":"5e6f7a8b9c0d","time":"2026-01-01T02:00:05Z","size":120000000,` +
		`"image":"docker.io/chromadb/chroma:1.5.9","collections":3,"records":5000,"incomplete":["books","notes"]}`
	damagedResult = `{"snapshot":"1a2b3c4d5e6f","time":"2026-01-01T01:00:05Z","size":120000000,"repositoryDamage":"restic check: repository contains errors"}`
)

func TestBackup(t *testing.T) {
	create := func(more ...string) []string { return append([]string{"backup", "create", "demo"}, more...) }
	upgrade := []string{"upgrade", "apply", "demo", "--image", "1.5.10", "--check-registry=false", "--backup", "--yes"}
	cases := map[string]fixture.Change{
		"Create": {Reason: "The CronJob has all that a backup needs.", State: "backup", Args: create(), Writes: 1},
		"Client": {Reason: "A client-side dry run writes nothing.", State: "backup", Args: create("--wait", "--dry-run", "client"), Want: "would be created"},
		"Server": {Reason: "The API server checks a server-side dry run.", State: "backup", Args: create("--wait", "--dry-run", "server")},
		"Waits": {
			Reason: "The Pod reports the result.",
			State:  "backup", Args: create("--wait"), Before: says(result), Fault: backupJobOf("Complete"), Want: "The backup 1a2b3c4d has 5,000 records", Writes: 1,
		},
		"Sidecar": {
			Reason: "The Job does not end.", State: "backup", Args: create("--wait"), Before: saysBesideSidecar(0, result),
			Fault: backupJobOf("Running"), Want: "The backup 1a2b3c4d has 5,000 records", Writes: 1,
		},
		"FailsBesideSidecar": {
			Reason: "No other attempt follows.", State: "backup", Args: create("--wait"), Before: saysBesideSidecar(1, "wrong password"),
			Fault: backupJobOf("Running"), Code: exit.Unhealthy, Want: "wrong password", Writes: 1,
		},
		"Fails": {
			Reason: "The Pod says why.", State: "backup", Args: create("--wait"), Before: says("wrong password"),
			Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "wrong password", Writes: 1,
		},
		"Incomplete": {
			Reason: "The Job fails, but has saved the other collections.", State: "backup", Args: create("--wait"), Before: says(incompleteResult),
			Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "lacks vectors of books, notes", Writes: 1,
		},
		"Damaged": {
			Reason: "The new backup is good.",
			State:  "backup", Args: create("--wait"), Before: says(damagedResult), Fault: backupJobOf("Complete"), Want: "Older backups may not restore", Writes: 1,
		},
		"NoUpgradeAfterIncomplete": {
			Reason: "Without a complete backup, the image stays.", State: "backup", Args: upgrade, Before: says(incompleteResult),
			Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "the image was not changed", Writes: 1,
		},
		"NoSpec": {Reason: "Without spec.backup there is no repository.", State: "ready", Args: create(), Code: exit.Refused, Want: "spec.backup"},
		"Hibernated": {
			Reason: "The backup would wait for the server, and fail.", State: "hibernated", Args: create(), Code: exit.Refused, Want: "kubectl chroma wake",
		},
		"Distributed": {Reason: "It needs a repository too.", State: "distributed-ready", Args: create(), Code: exit.Refused, Want: "spec.backup"},
		"Upgrade": {
			Reason: "The image changes after the backup.", State: "backup", Args: upgrade, Before: says(result), Fault: backupJobOf("Complete"), Writes: 2,
		},
		"NoUpgrade": {
			Reason: "Without a backup, the image stays.", State: "backup", Args: upgrade, Before: says("wrong password"),
			Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "the image was not changed", Writes: 1,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestRestore(t *testing.T) {
	restore := func(more ...string) []string { return append([]string{"restore", "latest"}, more...) }
	cases := map[string]fixture.Change{
		"Copy": {
			Reason: "The new Chroma has the settings of the first, but no backups.", State: "backup", Args: restore("--of", "demo", "--name", "copy"), Writes: 1,
		},
		"Service": {Reason: "The copy must not get the requests of the original's clients.",
			State: "backup", Args: restore("--of", "demo", "--name", "copy"), Writes: 1, Before: func(s *fixture.Server) {
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedStringMap(u.Object, map[string]string{"external-dns.alpha.kubernetes.io/hostname": "chroma.example.org"},
						"spec", "service", "annotations")
				})
			}},
		"Identity": {Reason: "The restore reaches the repository as the backups do.",
			State: "backup", Args: restore("--of", "demo", "--name", "copy"), Writes: 1, Before: func(s *fixture.Server) {
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "backup", "spec", "backup", "serviceAccountName")
					_ = unstructured.SetNestedField(u.Object, "true", "spec", "backup", "podMetadata", "labels", "azure.workload.identity/use")
				})
			}},
		"Account": {
			Reason: "No Chroma is left to name it.", State: "ready", Args: restore("--of", "apps/demo", "--name", "copy", "--service-account", "backup"), Writes: 1,
		},
		"Lost": {
			Reason: "The Chroma of the backup was in a namespace that is lost.",
			State:  "ready", Args: restore("--of", "apps/demo", "--name", "copy", "--size", "20Gi"), Writes: 1,
		},
		"Version": {Reason: "A version alone keeps the repository.", State: "backup", Args: restore("--of", "demo", "--name", "copy", "--image", "1.4.1"), Writes: 1,
			Before: setField("Chroma", "demo", "registry.example.com/chroma:1.5.9", "spec", "image")},
		"OtherProduct": {Reason: "The product of the original is not that of another repository.", State: "backup", Writes: 1,
			Args:   restore("--of", "demo", "--name", "copy", "--image", "registry.example.com/chroma:1.4.1"),
			Before: setField("Chroma", "demo", "vecturadb", "spec", "product")},
		"LostVersion": {
			Reason: "No Chroma is left to name a repository.", State: "ready", Args: restore("--of", "apps/demo", "--name", "copy", "--image", "1.4.1"), Writes: 1,
		},
		"EmptyImage": {
			Reason: "An unset variable must not restore with the new image.",
			State:  "backup", Args: restore("--of", "demo", "--name", "copy", "--image", ""), Code: exit.Usage, Want: "--image",
		},
		"Exists": {
			Reason: "A backup is never restored over data.", State: "backup", Args: restore("--name", "demo"), Code: exit.Refused, Want: "choose another name",
		},
		"PVCExists": {
			Reason: "The volume of a deleted Chroma has data too.",
			State:  "retained", Args: restore("--name", "demo"), Code: exit.Refused, Want: "PersistentVolumeClaim demo-1 exists",
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestHibernate(t *testing.T) {
	cases := map[string]fixture.Change{
		"Stop":        {Reason: "Only the server stops.", State: "ready", Args: []string{"hibernate", "demo", "--yes"}, Writes: 1},
		"NotAsked":    {Reason: "Without a terminal, --yes is required.", State: "ready", Args: []string{"hibernate", "demo"}, Code: exit.Usage},
		"Stopped":     {Reason: "There is nothing to change.", State: "hibernated", Args: []string{"hibernate", "demo"}, Want: "already"},
		"Wake":        {Reason: "A start needs no confirmation.", State: "hibernated", Args: []string{"wake", "demo"}, Writes: 1},
		"Distributed": {Reason: "Only a single server can hibernate.", State: "distributed-ready", Args: []string{"hibernate", "demo"}, Code: exit.Usage},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestBackupList(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "backup")...)
	golden.Compare(t, "backup/list/pending.txt", fixture.Run(t, server, "", "backup", "list", "-n", "default").String())
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedMap(u.Object, map[string]any{
			"snapshot": "1a2b3c4d5e6f", "time": "2026-01-01T00:30:00Z", "size": int64(120000000), "image": "docker.io/chromadb/chroma:1.5.9",
			"collections": int64(3), "records": int64(5000), "coversFrom": "2025-12-30T00:30:00Z", "coversTo": "2026-01-01T00:29:59Z",
		}, "status", "backup")
	})
	golden.Compare(t, "backup/list/succeeded.txt", fixture.Run(t, server, "", "backup", "list", "-A").String())
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedMap(u.Object, map[string]any{
			"snapshot": "5e6f7a8b9c0d", "time": "2026-01-01T00:45:00Z", "size": int64(120000000), "image": "docker.io/chromadb/chroma:1.5.9",
			"collections": int64(3), "records": int64(5000), "incomplete": []any{"notes"},
		}, "status", "incompleteBackup")
	})
	golden.Compare(t, "backup/list/incomplete.txt", fixture.Run(t, server, "", "backup", "list", "-A").String())
	golden.Compare(t, "backup/list/json.txt", fixture.Run(t, server, "", "backup", "list", "-A", "-o", "json").String())
}

func TestBackupListFitsScreen(t *testing.T) {
	const (
		common = `"time":"2026-01-01T00:30:00Z","size":912345678901,"image":"ghcr.io/vecturadb/vecturadb:1.0.0-preview.10","collections":12345,"records":123456789`
		full   = `{"snapshot":"1a2b3c4d5e6f",` + common + `,"provenAt":"2026-01-01T00:31:00Z","coversFrom":"2025-12-30T00:30:00Z","coversTo":"2026-01-01T00:29:59Z"}`
		steps  = `{"snapshot":"57e950000000","continues":"1a2b3c4d5e6f",` + common + `}`
	)
	partial := `{"snapshot":"5e6f7a8b9c0d",` + common + `,"incomplete":[` + strings.Repeat(`"a-collection-with-a-long-name",`, 5) + `"notes"]}`
	server := serveJob(t, "3", "["+full+","+steps+","+partial+"]")
	set("Chroma", "demo", `{status: {backup: `+full+`, incompleteBackup: `+partial+`}}`)(server)
	for _, object := range fixture.Load(t, "backup") {
		if object.GetKind() == "Chroma" {
			object.SetName(strings.Repeat("n", 40))
			object.SetNamespace(strings.Repeat("s", 40))
			server.Add(object)
		}
	}
	for _, args := range []string{"-A", "demo -n default"} {
		got := fixture.Run(t, server, "", strings.Fields("backup list "+args)...)
		golden.Compare(t, "backup/list/wide-"+strings.Trim(strings.Fields(args)[0], "-")+".txt", got.Out)
		for line := range strings.SplitSeq(got.Out, "\n") {
			if len(line) > 120 || got.Code != exit.Fine {
				t.Errorf("backup list %s: want at most 120 columns, got %q and exit code %d", args, line, got.Code)
			}
		}
	}
}

// logged answers a request for a log, and the one for the Job as job does.
func logged(text string) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, "/log") {
			return backupJobOf("Complete")(w, r)
		}
		_, _ = w.Write([]byte(text))
		return true
	}
}

func TestSnapshots(t *testing.T) {
	const docker = `{"snapshot":"9f8e7d6c5b4a","time":"2025-12-31T01:00:05Z","size":120000000}`
	cases := map[string]fixture.Change{
		"Several": {
			Reason: "A user made the first one with restic.",
			State:  "backup", Before: says("[]"), Fault: logged("[" + docker + "," + result + "]"), Want: "5,000 records", Writes: 1,
		},
		"Incomplete": {
			Reason: "The list names the collections.",
			State:  "backup", Before: says("[]"), Fault: logged("[" + incompleteResult + "]"), Want: "incomplete, lacks vectors of books, notes", Writes: 1,
		},
		"Times": {
			Reason: "Newer backups say which times they cover.",
			State:  "backup", Before: says("[]"), Fault: logged("[" + result + "," + covering("00:10:00", "00:30:00") + "]"),
			Want: "00:10:00Z to 2026-01-01T00:30:00Z", Writes: 1,
		},
		"JSON": {
			Reason: "Programs get the whole ID.", State: "backup", Args: []string{"-o", "json"}, Before: says("[]"),
			Fault: logged("[" + covering("00:10:00", "00:30:00") + "]"), Want: `"coversTo": "2026-01-01T00:30:00Z"`, Writes: 1,
		},
		"None": {Reason: "The first backup follows.", State: "backup", Before: says("[]"), Fault: logged("[]"), Want: "no backups", Writes: 1},
		"Fails": {
			Reason: "The Pod says why.",
			State:  "backup", Before: says("wrong password"), Fault: backupJobOf("Failed"), Code: exit.Unhealthy, Want: "wrong password", Writes: 1,
		},
		"Distributed": {Reason: "It needs a repository too.", State: "distributed-ready", Code: exit.Refused, Want: "spec.backup"},
	}
	for name, tc := range cases {
		tc.Args = append([]string{"backup", "list", "demo"}, tc.Args...)
		t.Run(name, tc.Test)
	}
}

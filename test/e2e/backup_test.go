//go:build e2e && linux

package e2e

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const backupPassword = "Rest1c.s3cret~41d"

// TestBackup saves the data during a drain and an upgrade, and restores it with the commands of docs/guides/restore.md: after the namespace was lost,
// under another name, and without Kubernetes.
func TestBackup(t *testing.T) {
	s := newSceneIn(t, "apps", 3)
	if s.node == nil {
		skip.CannotRunf(t, "the store for the backups runs on the node")
	}
	s.startStore()
	folder := s.createBackupSecret()
	shell := func(commands string) {
		t.Helper()
		if err := s.shell("cd " + folder + "\n" + commands); err != nil {
			t.Fatal(err)
		}
	}
	protected := func(version string) map[string]any {
		return manifest("demo", version, func(spec map[string]any) {
			spec["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
		})
	}
	s.apply(protected("1.5.0"))
	s.waitReady("demo", "1.5.0")
	s.write("demo")
	s.add("demo", records, 1500)
	s.waitCondition("demo", "BackupReady", "Unknown", "BackupPending")

	succeeds := func(job string) {
		t.Helper()
		s.wait("backup", 2*patience, func() (string, bool) {
			status := s.kubectl("get", "job", job, "-o", "jsonpath={.status}")
			return status, strings.Contains(status, `"succeeded":1`)
		})
	}
	s.kubectl("create", "job", "--from=cronjob/demo-backup", "drained") // As users without the plugin do.
	s.waitState("Pod of the backup", patience, func() (string, bool) {
		phase := s.kubectl("get", "pods", "-l", "job-name=drained", "-o", "jsonpath={.items[*].status.phase}")
		return phase, phase == "Running"
	})
	node := strings.TrimSpace(s.kubectl("get", "nodes", "-o", "name"))
	s.kubectl("drain", node, "--pod-selector=chroma.chromadotnet.org/chroma=demo", "--force", "--delete-emptydir-data", "--timeout=1m")
	s.kubectl("uncordon", node)
	succeeds("drained")
	s.kubectl("create", "job", "--from=cronjob/demo-backup", "upgraded")
	s.apply(protected("1.5.9"))
	succeeds("upgraded")
	s.waitReady("demo", "1.5.9")
	if message := s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded"); !strings.Contains(message, "1,500 records in 1 collection") {
		t.Errorf("want the contents of the backup, got %q", message)
	}
	if list := s.chromaCommand(0, "backup", "list", "demo"); strings.Count(list, "1,500 records in 1 collection") != 2 {
		t.Errorf("want both backups, got:\n%s", list)
	}
	written := 1600
	s.add("demo", 1500, written)
	s.kubectl("create", "job", "--from=cronjob/demo-backup", "written")
	s.wait("backup during constant writes", 2*patience, func() (string, bool) {
		s.add("demo", written, written+100)
		written += 100
		return "", s.kubectl("get", "job", "written", "-o", "jsonpath={.status.succeeded}") == "1"
	})
	saved := 0
	s.wait("backup in the status", patience, func() (string, bool) {
		saved = int(s.chroma("demo").Status.Backup.Records)
		return strconv.Itoa(saved), saved >= 1600
	})
	t.Logf("the backup has %d of %d records", saved, written)
	public := s.kubectl("logs", "job/upgraded") + s.kubectl("get", "events,cronjobs,jobs,pods,chromas", "-o", "yaml")
	for _, credential := range []string{backupPassword, storeSecret} {
		if strings.Contains(public, credential) {
			t.Errorf("%s is in a log, an event or an object other than the Secret", credential)
		}
	}

	s.kubectl("delete", "namespace", s.namespace, "--timeout=3m")
	finds := func(name string) { // Without its original, a restored Chroma gets a token of its own.
		t.Helper()
		token := s.kubectl("get", "secret", name+"-client-app", "-o", "go-template={{.data.CHROMA_TOKEN | base64decode}}")
		s.searches(name, s.serverVia(name, withToken{s.http.Transport, token}), saved)
	}
	began, restore := time.Now(), s.documented("restore.md", "Restore as a new Chroma")
	if commands := strings.Count(restore[1], "\n"); commands != 3 {
		t.Errorf("want three commands after the namespace was lost, got %d", commands)
	}
	shell(restore[1])
	finds("demo")
	t.Logf("the restored data could be searched after %s", time.Since(began).Round(time.Second))
	if got := s.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion: want 1.5.9, got %q", got)
	}
	shell(strings.Replace(restore[0], "1a2b3c4d", "latest", 1))

	plain, run, _ := strings.Cut(s.documented("restore.md", "Restore without Kubernetes")[0], "chroma run --path ")
	shell(plain)
	running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: filepath.Join(folder, strings.TrimSpace(run))})
	s.searches("chroma run", client.New(running.URL), saved)
	finds("demo-copy")

	s.chromaCommand(0, "hibernate", "demo", "--yes", "--wait", "--timeout", "2m")
	if pod := s.pod("demo"); pod != nil {
		t.Errorf("Pod %s runs while the Chroma hibernates", pod.Name)
	}
	s.chromaCommand(0, "wake", "demo", "--wait", "--timeout", "2m")
	finds("demo")
}

// createBackupSecret from a file backup.env, as docs/guides/backup.md says, and return the folder of the file. The repository is in the S3 server.
func (s *scene) createBackupSecret() (folder string) {
	s.Helper()
	folder = s.TempDir()
	variables := "RESTIC_REPOSITORY=s3:" + storeEndpoint + "/backups/" + s.namespace + "\nRESTIC_PASSWORD=" + backupPassword +
		"\nAWS_ACCESS_KEY_ID=" + storeKey + "\nAWS_SECRET_ACCESS_KEY=" + storeSecret + "\n"
	if err := os.WriteFile(filepath.Join(folder, "backup.env"), []byte(variables), 0o600); err != nil {
		s.Fatal(err)
	}
	if err := s.shell("cd " + folder + "\n" + s.documented("backup.md", "Back up on a schedule")[1]); err != nil {
		s.Fatal(err)
	}
	return folder
}

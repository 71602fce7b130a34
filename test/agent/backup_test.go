package agent

import (
	"crypto/tls"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestBackupHasEveryAcknowledgedWrite(t *testing.T) {
	withEachProduct(t, level.All, backupHasEveryWrite)
}

func backupHasEveryWrite(t *testing.T, version string) {
	f := startVersion(t, version, 1500)
	secret := f.store.secret("demo", password)
	acknowledged, stop := f.write(1500)
	before := int(acknowledged.Load())
	status := f.mustBackup(t, secret)
	during := int(acknowledged.Load()) - before
	t.Logf("%d records were written during the backup; the slowest write took %v", during, stop())
	if during == 0 || status.Records < int64(before) {
		t.Errorf("want at least %d records and writes during the backup, got %+v", before, status)
	}

	restored := t.TempDir()
	for _, want := range []string{"Restored the backup " + status.Snapshot[:8], "The volume has data"} {
		if message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=apps/demo"); !succeeded || !strings.HasPrefix(message, want) {
			t.Fatalf("want %q, got %q", want, message)
		}
	}
	if status, code := prepare(t, restored, "1.1.1"); status.State != v1alpha1.VolumeRefused || code != 1 {
		t.Errorf("an older version on the restored volume: want a refusal, got %+v", status)
	}
	if status, _ := prepare(t, restored, version); status.State != v1alpha1.VolumeIndexRebuilt || status.LastVersion != version {
		t.Errorf("the restored volume: got %+v", status)
	}
	f.wantRecords(t, restored, before)

	// Without our software: restic restore latest --target=plain, and chroma run.
	plain := filepath.Join(t.TempDir(), "plain")
	f.environment(secret)
	if err := (repository.Flags{Restic: restic(t)}.Open(t.TempDir())).Restore(t.Context(), catalog.Latest, plain, func(report.Progress) {}); err != nil {
		t.Fatal(err)
	}
	if server.IsVecturaDB(version) { // It builds a missing index only if the index has no position.
		database, err := sql.Open("sqlite", filepath.Join(plain, "chroma.sqlite3"))
		must(t, err)
		_, err = database.ExecContext(t.Context(), `DELETE FROM max_seq_id WHERE segment_id IN (SELECT id FROM segments WHERE scope = 'VECTOR')`)
		must(t, err, database.Close())
	}
	f.wantRecords(t, plain, before)
}

func TestRetentionKeepsOtherChromas(t *testing.T) {
	skip.Below(t, level.Merge)
	f := start(t, 0)
	secret := f.store.secret("demo", password)
	other := f.mustBackup(t, secret, "--uid=other")
	for range 2 {
		f.mustBackup(t, secret)
	}
	add(t, f.chroma, f.collection, 0, 100)
	last := f.mustBackup(t, secret)
	f.environment(secret)
	stored, err := repository.Flags{Restic: restic(t)}.Open(t.TempDir()).List(t.Context())
	all := stored.Backups("apps/demo")
	if err != nil {
		t.Fatal(err)
	}
	if len(all) != 3 || all[0].ID != other.Snapshot || all[2].ID != last.Snapshot {
		t.Fatalf("want the snapshot of the other Chroma and the last two of this one, got %+v", all)
	}
	want := catalog.Contents{Image: "docker.io/chromadb/chroma:1.5.9", Product: "chroma", Format: "C", Collections: 1, Records: 100}
	want.Receipt = receipt.Parse(last.Receipt)
	want.Copied, last.OwnerUID, last.ProvenAt, last.Receipt = all[2].Time, "demo", nil, ""
	if diff := cmp.Diff(want, all[2].Contents, cmpopts.IgnoreFields(want, "History", "Set")); diff != "" {
		t.Errorf("the contents of the snapshot: -want, +got:\n%s", diff)
	}

	message, _ := run(t, secret, "snapshots", "--of=apps/demo")
	var listed []v1alpha1.BackupStatus
	if err := json.Unmarshal([]byte(message), &listed); err != nil || len(listed) != 3 {
		t.Fatalf("want a list of the snapshots, got %s", message)
	}
	// restic adds the size of the version record. The time is that of the agent beside the server.
	if diff := cmp.Diff(last, listed[2], cmpopts.IgnoreFields(last, "Time")); diff != "" || listed[2].Time.Before(&last.Time) {
		t.Errorf("the list: -want, +got:\n%s\n%+v", diff, listed[2])
	}
}

// TestOnlyBackupsReadData: neither a client without the password, nor a man in the middle.
func TestOnlyBackupsReadData(t *testing.T) {
	f := start(t, 0)
	if response, err := http.Get(f.agent + report.PathExport); err != nil || response.StatusCode != http.StatusNotFound { //nolint:noctx,bodyclose // A test.
		t.Errorf("without TLS: want no data, got %v, %v", response, err)
	}
	secret, stolen := f.store.secret("demo", password), ""
	send := func(header string) (code int, agent string) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+f.backups+report.PathExport, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", header)
		client := http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.ProtoMajor != 1 {
			t.Errorf("want HTTP/1.1, got %s", response.Proto)
		}
		return response.StatusCode, response.Header.Get("Authentication-Info")
	}
	// The man in the middle passes the token on, and answers with data of his own.
	middle := httptest.NewTLSServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		stolen = request.Header.Get("Authorization")
		_, agent := send(stolen)
		response.Header().Set("Authentication-Info", agent)
		_, _ = response.Write([]byte("other data"))
	}))
	defer middle.Close()
	message, succeeded := run(t, secret, append(f.arguments(t), "--agent="+middle.URL, "--patience=0s")...)
	if want := "another program answers"; succeeded || !strings.Contains(message, want) {
		t.Errorf("want %q, got %q", want, message)
	}
	if stolen == "" {
		t.Error("the backup sent no token to the man in the middle")
	}
	for _, header := range []string{"", password, stolen} {
		if code, agent := send(header); code != http.StatusUnauthorized || agent != "" {
			t.Errorf("the header %q: want no data, got %d and %q", header, code, agent)
		}
	}
	f.knows("") // The Secret has no password.
	t.Setenv("RESTIC_PASSWORD", "")
	response, err := backupport.Client{URL: "https://" + f.backups}.Request(t.Context(), http.MethodGet, report.PathExport)
	must(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusUnauthorized {
		t.Errorf("without a password: want no data, got %s", response.Status)
	}
}

// TestDataOfStoppedServerIsRestored from any installation, with restic alone on that side. Chroma has deleted most of the log there.
func TestDataOfStoppedServerIsRestored(t *testing.T) {
	skip.Below(t, level.All)
	f, folder := start(t, 0), t.TempDir()
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	f.chroma = client.New(running.URL)
	collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	if err != nil {
		t.Fatal(err)
	}
	f.collection = collection.ID
	for first := 0; first < 2500; first += 500 {
		add(t, f.chroma, f.collection, first, 500)
	}
	server.StopClean(t, running)

	secret := f.store.secret("docker", password)
	for _, script := range []string{"init", "backup --host=docker/demo *"} {
		restic := exec.CommandContext(t.Context(), "sh", "-c", restic(t)+" "+script)
		restic.Dir, restic.Env = folder, append(os.Environ(), secret...)
		if output, err := restic.CombinedOutput(); err != nil {
			t.Fatalf("restic %s: %v:\n%s", script, err, output)
		}
	}
	restored := t.TempDir()
	if message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=docker/demo"); !succeeded {
		t.Fatal(message)
	}
	if status, _ := prepare(t, restored, "1.4.1"); status.State != v1alpha1.VolumeRefused {
		t.Errorf("the backup has no version record: want an older data format refused, got %+v", status)
	}
	if status, _ := prepare(t, restored, version); status.State != v1alpha1.VolumeIntact {
		t.Errorf("the restored volume: got %+v", status)
	}
	f.wantRecords(t, restored, 2500)
}

func TestRestoreLogsProgress(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 0)
	secret := f.store.secret("old", password)
	plainRestic(t, secret, "init", "--repository-version=1") // It has no compression.
	status := f.mustBackup(t, secret)
	command := agent(t, "restore", "--folder="+t.TempDir(), "--of=demo", "--restic="+restic(t), "--termination-log="+os.DevNull)
	command.Env = append(command.Env, secret...)
	log, err := command.CombinedOutput()
	if got := report.LastProgress(string(log)); err != nil || got == nil || got.Step != report.StepDownload || got.Total < status.Size {
		t.Errorf("want the download of %d bytes, got %v:\n%s", status.Size, err, log)
	}
}

package agent

import (
	"encoding/json"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withUnknownFormat returns a server whose database looks like that of a later release.
func withUnknownFormat(t *testing.T, data dataset.Data) fixture {
	t.Helper()
	f := fixture{
		TB: t, version: version, backups: server.FreeAddress(t), store: startStore(t), folder: t.TempDir(), password: filepath.Join(t.TempDir(), "password"),
	}
	f.knows(password)
	f.store.create("demo")
	running := server.Start(t, server.Require(t, version), server.Options{Volume: f.folder})
	f.chroma = client.New(running.URL)
	must(t, data.Load(t.Context(), f.chroma))
	return f.withLaterMigration(running)
}

// withLaterMigration adds one that the agent does not know, and starts the agent.
func (f fixture) withLaterMigration(running *server.Server) fixture {
	f.Helper()
	f.sql(`INSERT INTO migrations VALUES ('sysdb', 11, '00011-later.sqlite.sql', 'ALTER TABLE segments ADD COLUMN file_paths TEXT', 'hash')`)
	_, f.stop = watch(f.TB, f.folder, "--password="+f.password, "--backups="+f.backups, "--server="+running.URL)
	return f
}

func (f fixture) sql(statements string) {
	f.Helper()
	if output, err := exec.CommandContext(f.Context(), "sqlite3", filepath.Join(f.folder, "chroma.sqlite3"), statements).CombinedOutput(); err != nil {
		skip.CannotRunf(f, "cannot run Debian's sqlite3: %v: %s", err, output)
	}
}

func (s *store) size() (bytes int64) {
	filepath.Walk(filepath.Join(s.folder, "buckets"), func(_ string, info fs.FileInfo, _ error) error {
		if !info.IsDir() {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}

func TestUnknownFormatIsBackedUpThroughAPI(t *testing.T) {
	skip.Below(t, level.All)
	data := dataset.Generate(1, 3000, dataset.Abilities{Lists: true, Schemas: true})
	f := withUnknownFormat(t, data)
	defer f.stop()
	secret := f.store.secret("demo", password)
	first := f.mustBackup(t, secret)
	if first.Method != v1alpha1.BackupThroughAPI || first.Records != int64(data.Records()) ||
		first.Collections != int64(len(data)) || first.CoversTo != nil || first.Message != "" {
		t.Fatalf("want a backup through the API with %d records and without a history, got %+v", data.Records(), first)
	}
	before := f.store.size()
	f.mustBackup(t, secret)
	if grown := f.store.size() - before; grown > before/50 {
		t.Errorf("an unchanged backup adds %d bytes to %d", grown, before)
	}

	// Without the table, the default tenant is still saved.
	f.sql(`PRAGMA legacy_alter_table = ON; ALTER TABLE tenants RENAME COLUMN id TO name`)
	message, succeeded := f.backup(t, secret)
	var partial v1alpha1.BackupStatus
	if json.Unmarshal([]byte(message), &partial) != nil || succeeded || partial.Records != 3000 || !strings.Contains(message, "the list of tenants") {
		t.Fatalf("want an incomplete backup of the default tenant, got %s", message)
	}

	target := server.Start(t, server.Require(t, version), server.Options{Volume: t.TempDir()})
	into := []string{"import", "--server=" + target.URL, "--folder=" + t.TempDir(), "--of=demo"}
	volume := []string{"restore", "--folder=" + t.TempDir(), "--of=demo"}
	for _, step := range []struct {
		name      string
		before    func()
		arguments []string
		succeeds  bool
		want      string
	}{
		{"IntoVolume", func() {}, volume, false, "--into NAME"},
		{"ToSecond", func() {}, append(volume, "--at="+time.Now().UTC().Format(time.RFC3339)), false, "cannot restore to a second"},
		{"Incomplete", func() {}, append(into, "--snapshot="+partial.Snapshot), true, "It lacks all or a part of: the list of tenants"},
		{"LatestAddsTheRest", func() {}, into, true, "Verified records: 4,820. The target had 3,000 of them already."},
		{"OtherRecord", func() {
			got, err := dataset.Read(t.Context(), client.New(target.URL), data.Tenants()...)
			if diff := dataset.Diff(data, got); err != nil || diff != "" {
				t.Errorf("the restored data: %v: -want, +got:\n%s", err, diff)
			}
			added := map[string]dataset.Record{"new": {Vector: make([]float32, 8)}}
			must(t, dataset.Write(t.Context(), client.New(target.URL), dataset.Default("plain"), "add", added))
		}, into, false, "the target has other data: the backup does not match 1 record of plain"},
		{"OtherCollection", func() {
			must(t, dataset.Data{dataset.Default("other"): {Space: "l2"}}.Load(t.Context(), client.New(target.URL)))
		}, into, false, "does not have its collection other"},
		{"Renamed", func() {}, append(into, "--database=wiki", "--to-database=old"), true, "Verified records: 300."},
		{"UnfitName", func() {}, append(into, "--database=wiki", "--to-database=a b"), false, `cannot create the database "a b"`},
	} {
		step.before()
		if message, succeeded := run(t, secret, step.arguments...); succeeded != step.succeeds || !strings.Contains(message, step.want) {
			t.Errorf("%s: want success %t with %q, got %t: %s", step.name, step.succeeds, step.want, succeeded, message)
		}
	}
}

func TestBackupCannotWriteThroughAgent(t *testing.T) {
	skip.Below(t, level.All)
	f := withUnknownFormat(t, dataset.Data{dataset.Default("docs"): {Space: "l2"}})
	defer f.stop()
	f.mustBackup(t, f.store.secret("demo", password))
	path, err := dataset.Path(t.Context(), f.chroma, dataset.Default("docs"))
	must(t, err)
	through := backupport.Client{URL: "https://" + f.backups}
	for _, tc := range []struct {
		password, method, path string
		want                   int
	}{
		{password, "GET", path + "/count", 200}, {"wrong", "GET", path + "/count", 401},
		{password, "POST", path + "/delete", 405}, {password, "DELETE", path, 405}, {password, "POST", "/reset", 405},
	} {
		t.Setenv("RESTIC_PASSWORD", tc.password)
		response, err := through.Request(t.Context(), tc.method, "/api/v2"+tc.path)
		must(t, err)
		response.Body.Close()
		if response.StatusCode != tc.want {
			t.Errorf("%s %s: want %d, got %d", tc.method, tc.path, tc.want, response.StatusCode)
		}
	}
}

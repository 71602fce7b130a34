package agent

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// saveFolder as a snapshot, and return its ID.
func saveFolder(t *testing.T, secret []string, folder string, flags ...string) string {
	t.Helper()
	flags = append([]string{"backup", "--json", "--quiet", "--no-cache", "."}, flags...)
	command := exec.CommandContext(t.Context(), restic(t), flags...)
	command.Dir = folder
	command.Env = append(command.Environ(), secret...)
	output, err := command.Output()
	var summary struct {
		ID string `json:"snapshot_id"`
	}
	must(t, err, json.Unmarshal(output, &summary))
	return summary.ID
}

func folderWith(t *testing.T, file, text string) string {
	t.Helper()
	folder := t.TempDir()
	must(t, os.WriteFile(filepath.Join(folder, file), []byte(text), 0o600))
	return folder
}

// wantEnd runs the agent, and wants an exit code and parts of the message.
func wantEnd(t *testing.T, secret, command []string, code int, parts ...string) string {
	t.Helper()
	message, got := runForCode(t, secret, command...)
	lacks := func(part string) bool { return !strings.Contains(message, part) }
	if got != code || slices.ContainsFunc(parts, lacks) || len(message) > 2000 {
		t.Errorf("%q: want the exit code %d with %q, got %d: %s", command, code, parts, got, message)
	}
	return message
}

// fillCommand is that of a Pod. A later flag replaces an earlier one, like the ID.
func fillCommand(folder string, more ...string) []string {
	return append(arguments.Write(&arguments.Restore{Folder: folder, Of: "apps/demo", OnCreate: true, ID: "owner/1"}), more...)
}

func foundJSON(found report.Found) string { return `"found":"` + string(found) + `"` }

func TestOnCreateStartsEmptyOnlyOnProof(t *testing.T) {
	skip.Below(t, level.Merge)
	s, none := startStore(t), foundJSON(report.FoundNoBackup)
	answering := func(status int) string {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(proxy.Close)
		return proxy.URL + "/backups/demo"
	}
	const at, own, incomplete = "RESTIC_REPOSITORY=", "--host=apps/demo", "--host=apps/demo:incomplete"
	var cases sync.WaitGroup // They mostly wait for restic's retries.
	defer cases.Wait()
	s.create("first")
	for name, tc := range map[string]struct {
		snapshots          []string
		variable, truncate string
		remove             []string
		code               int
		want               string
	}{
		"NoBucket":       {variable: at + "s3:http://" + s.address + "/other/demo", want: none},
		"NoRepository":   {want: none},
		"OtherObjects":   {snapshots: []string{"--host=apps/demo2", "--host=apps/vald:demo"}, want: "backups of apps/demo2 ("},
		"OtherNamespace": {snapshots: []string{"--host=old/demo"}, want: "--of old/demo --into demo --replace -n apps"},
		"Down":           {variable: at + "s3:http://" + server.FreeAddress(t) + "/backups", code: 1, want: "refused"},
		"Forbidden":      {variable: at + "s3:" + answering(403), code: 1, want: "Access Denied"},
		"Proxy":          {variable: at + "s3:" + answering(404), code: 1, want: "cannot create one either"},
		"ProxyOfREST":    {variable: at + "rest:" + answering(404), code: 1, want: "cannot create one either"},
		"WrongKey":       {variable: "AWS_SECRET_ACCESS_KEY=an0ther", code: 1, want: "signature"},
		"WrongPassword":  {snapshots: []string{own}, variable: "RESTIC_PASSWORD=an0ther", code: 1, want: "wrong password"},
		"NoPassword":     {variable: "RESTIC_PASSWORD=\t\t", code: 1, want: "has no RESTIC_PASSWORD"},
		"NoAddress":      {variable: at, code: 1, want: "specify repository"},
		"Path":           {variable: at + t.TempDir(), code: 1, want: "a path inside the container"},
		"Unreadable":     {snapshots: []string{own}, truncate: "snapshots/*", code: 1, want: "cannot read the file"},
		"LostConfig":     {snapshots: []string{own}, remove: []string{"config"}, code: 1, want: "config is missing"},
		"LostKeys":       {snapshots: []string{own}, remove: []string{"config", "keys"}, code: 1, want: "config is missing"},
		"Incomplete":     {snapshots: []string{incomplete}, code: 1, want: "only incomplete"},
		"InternalError": {
			variable: at + "s3:" + answering(500) + " TMPDIR=" + t.TempDir(), code: 1, want: "cannot tell whether there is a backup of apps/demo: restic list",
		},
		"PasswordInMessage": {
			variable: at + "s3:http://" + s.address + "/third/demo SYSDB_PASSWORD=exist", want: none,
		},
		"CompleteIsEmpty": {
			snapshots: []string{incomplete + " --tag=records=5", own + " --tag=records=0"}, code: 1, want: "only incomplete",
		},
		"TwoOwners": {
			snapshots: []string{own + " --tag=uid=a", own + " --tag=uid=b", own + " --tag=uid=a"}, code: 1, want: "several",
		},
	} {
		cases.Go(func() {
			t.Run(name, func(t *testing.T) {
				secret, files := s.secret(name, password), filepath.Join(s.folder, "buckets", "backups", name)
				if len(tc.snapshots) > 0 {
					plainRestic(t, secret, "init")
				}
				for _, flags := range tc.snapshots {
					saveFolder(t, secret, folderWith(t, "file", ""), strings.Fields(flags)...)
				}
				for _, file := range tc.remove {
					must(t, os.RemoveAll(filepath.Join(files, file)))
				}
				if found, _ := filepath.Glob(filepath.Join(files, tc.truncate)); tc.truncate != "" {
					must(t, os.Truncate(found[0], 100))
				}
				if tc.variable != "" {
					secret = append(secret, strings.Split(tc.variable, " ")...)
				}
				wantEnd(t, append(slices.Clip(secret), "TMPDIR="+t.TempDir()), fillCommand(t.TempDir()), tc.code, tc.want)
			})
		})
	}
}

func TestInterruptedCreationIsFinished(t *testing.T) {
	skip.Below(t, level.All)
	s := startStore(t)
	s.create("first")
	stopping := resticScript(t, "#!/bin/sh\ncase $2 in unlock) exit 1 ;; esac\nexec "+restic(t)+` "$@"`)
	for _, next := range []string{"restore", "backup"} {
		secret := s.secret(next, password)
		fixture{TB: t}.environment(secret)
		program := repository.Flags{Restic: stopping}.Open(t.TempDir())
		_, _ = program.ChooseOwn(t.Context(), catalog.Choice{Of: "apps/demo"})
		wantEnd(t, secret, []string{"snapshots", "--of=apps/demo"}, 1, "wrong password")
		if program.Program = restic(t); next == "restore" {
			wantEnd(t, secret, fillCommand(t.TempDir()), 0, foundJSON(report.FoundNoBackup))
		} else {
			_, err := program.Prepare(t.Context(), catalog.Source{UID: "1", Namespace: "apps", Name: "demo"})
			must(t, err)
		}
	}
}

func TestFillRepeatsItsResult(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	defer f.stop()
	secret := f.store.secret("demo", password)
	for _, step := range []func() (want string){
		func() string { return foundJSON(report.FoundNoBackup) },
		func() string {
			id := saveFolder(t, secret, folderWith(t, "file", ""), "--host=apps/demo", "--tag=format=records-1")
			return foundJSON(report.FoundRecords) + `,"snapshot":"` + id
		},
		func() string { return "Restored the backup " + f.mustBackup(t, secret).Snapshot[:8] },
	} {
		folder := t.TempDir()
		first := wantEnd(t, secret, fillCommand(folder), 0, step())
		wantEnd(t, nil, fillCommand(folder), 0, first)
		if status, code := prepare(t, folder, version); code != 0 {
			t.Fatalf("prepare refuses the volume: %+v", status)
		}
		server.StopClean(t, server.Start(t, server.Require(t, version), server.Options{Volume: folder}))
		wantEnd(t, nil, fillCommand(folder), 0, first)
		wantEnd(t, nil, fillCommand(folder, "--id=owner/2"), 0, foundJSON(report.FoundData))
	}
}

func TestFillKeepsItsSnapshot(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	f.stop()
	// A user's snapshot of a whole volume has the files of that volume's restore.
	must(t, state.Restore{ID: "other"}.Write(f.folder), os.Mkdir(filepath.Join(f.folder, ".restore"), 0o700))
	secret, folder := f.store.secret("demo", password), t.TempDir()
	first := saveFolder(t, secret, f.folder, "--host=apps/demo")
	index := filepath.Join(f.store.folder, "buckets", "backups", "demo", "index")
	must(t, os.Rename(index, index+"-away"))
	wantEnd(t, secret, fillCommand(folder), 1)
	must(t, os.Rename(index+"-away", index))
	second := saveFolder(t, secret, f.folder, "--host=apps/demo")
	for _, id := range []string{first, second} {
		wantEnd(t, secret, fillCommand(folder), 0, id[:8])
		f.wantRecords(t, folder, 500)
		plainRestic(t, secret, "forget", id)
		wantEnd(t, secret, fillCommand(folder), 0, id[:8])
		must(t, os.Remove(filepath.Join(folder, "chroma.sqlite3")))
	}
	wantEnd(t, secret, fillCommand(folder), 1, "is gone")
	saveFolder(t, secret, folderWith(t, "chroma.sqlite3", ""), "--host=apps/demo")
	wantEnd(t, secret, fillCommand(folder), 1, "is empty")
}

func TestPrepareDiscardsCancelledRestore(t *testing.T) {
	folder := t.TempDir()
	download := filepath.Join(folder, ".restore")
	tooLongForLink := report.Restore{Snapshot: "1a", Message: strings.Repeat("Restored. ", 500)}
	must(t, os.Rename(folderWith(t, "chroma.sqlite3", "data"), download),
		state.Restore{ID: "1", Restore: tooLongForLink}.Write(folder))
	prepare(t, folder, version)
	got, err := state.ReadRestore(folder)
	must(t, err)
	if diff := cmp.Diff(state.Restore{ID: "1", Snapshot: "1a"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if _, err := os.Stat(download); err == nil {
		t.Error("the download is still there")
	}
}

func TestHoldRefusesBackup(t *testing.T) {
	log := filepath.Join(t.TempDir(), "message")
	command := agent(t, arguments.CommandHold, "--termination-log="+log, "backup", "--keep=last=1", "--newer")
	output, _ := command.CombinedOutput()
	message, _ := os.ReadFile(log)
	if code := command.ProcessState.ExitCode(); code != 3 || !strings.HasPrefix(string(message), "no backup runs until") {
		t.Errorf("got the exit code %d with %q: %s", code, message, output)
	}
}

package agent

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestRestoreOfUsersSnapshot(t *testing.T) {
	skip.Below(t, level.All)
	parent := t.TempDir()
	must(t, exec.CommandContext(t.Context(), "tar", "-xzf", "../../agent/volume/testdata/sha256.tar.gz", "-C", parent, "1.5.9").Run(),
		os.WriteFile(filepath.Join(parent, "notes"), nil, 0o600))
	secret := []string{"RESTIC_REPOSITORY=" + t.TempDir(), "RESTIC_PASSWORD=" + password}
	plainRestic(t, secret, "init")
	save := func(name, in, path string) {
		command := exec.CommandContext(t.Context(), restic(t), "backup", "--no-cache", "--host=docker/"+name, path)
		command.Dir, command.Env = filepath.Join(parent, in), append(os.Environ(), secret...)
		must(t, command.Run())
	}
	for name, tc := range map[string]struct{ path, want string }{
		"parent":   {".", `has chroma.sqlite3 in the folder "/1.5.9"`},
		"absolute": {filepath.Join(parent, "1.5.9"), `in the folder "` + parent + `/1.5.9"`},
		"other":    {"notes", "has no chroma.sqlite3"},
	} {
		save(name, ".", tc.path)
		folder := t.TempDir()
		message, succeeded := run(t, secret, "restore", "--folder="+folder, "--of=docker/"+name)
		if left, _ := os.ReadDir(folder); succeeded || !strings.Contains(message, tc.want) || len(left) > 0 {
			t.Errorf("%s: want %q and an empty volume, got %q and %v", name, tc.want, message, left)
		}
		read := append([]string{arguments.VariableReadSnapshot + "=latest"}, secret...)
		wantEnd(t, read, []string{"snapshots", "--of=docker/" + name}, 1, tc.want)
	}

	save("parent", "1.5.9", "chroma.sqlite3") // The user follows the advice.
	folder := t.TempDir()
	if message, succeeded := run(t, secret, "restore", "--folder="+folder, "--of=docker/parent"); !succeeded {
		t.Fatal(message)
	}
	if inspection, err := agent(t, "inspect", folder).Output(); !strings.Contains(string(inspection), "SHA-256") {
		t.Errorf("inspect: want a note about the hashes, got %v:\n%s", err, inspection)
	}
	prepare(t, folder, version)
	server.StopClean(t, server.Start(t, server.Require(t, version), server.Options{Volume: folder}))
}

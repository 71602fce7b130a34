//go:build tools

package applications

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
)

const password = "correct-horse"

type hit struct {
	ID, Document string
	Score        float64
}

func TestHybridSearchSurvivesRestore(t *testing.T) {
	program, volume, restored := server.Require(t, server.VecturaDB), t.TempDir(), t.TempDir()
	secret, repository, backups := t.TempDir(), t.TempDir(), server.FreeAddress(t)
	mounted.Secret(t, secret, map[string]string{"RESTIC_PASSWORD": password})
	agent := func(arguments ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), os.Getenv("AGENT"), append(arguments, "--termination-log="+os.DevNull)...)
		command.Env = append(os.Environ(), "RESTIC_REPOSITORY="+repository, "RESTIC_PASSWORD="+password)
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v:\n%s", arguments[0], err, output)
		}
	}
	start := func(folder string) *server.Server {
		agent("prepare", "--relayed="+filepath.Join(t.TempDir(), "relayed"), "--folder="+folder, "--pvc=1", "--version=vecturadb="+server.VecturaDB)
		return server.Start(t, program, server.Options{Volume: folder})
	}

	original := start(volume)
	createTenant(t, original)
	before := search(t, protect(t, volume, original, "--backups="+backups, "--password="+filepath.Join(secret, "RESTIC_PASSWORD")), "shop", "write")
	best := map[string]string{}
	for name, hits := range before {
		if len(hits) > 0 {
			best[name] = hits[0].ID
		}
	}
	want := map[string]string{
		"books/dense": "meaning", "books/bm25": "words", "books/hybrid": "both", "fork/dense": "meaning", "fork/bm25": "words", "fork/hybrid": "both",
	}
	if diff := cmp.Diff(want, best); diff != "" {
		t.Errorf("the best hits: -want, +got:\n%s", diff)
	}

	restic := "--restic=" + os.Getenv("RESTIC")
	agent("backup", restic, "--agent=https://"+backups, "--folder="+t.TempDir(), "--uid=demo", "--namespace=apps", "--name=demo",
		"--product=vecturadb", "--image=example.org/vecturadb:"+server.VecturaDB)
	server.StopClean(t, original)
	agent("restore", restic, "--folder="+restored, "--of=apps/demo")
	after := search(t, protect(t, restored, start(restored), "--backups=127.0.0.1:0"), "search")
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("-before, +restored:\n%s", diff)
	}
}

// search with the client in VecturaDB's package, and a token for the database shop.
func search(t *testing.T, variables []string, token string, arguments ...string) (hits map[string][]hit) {
	t.Helper()
	wheel, err := server.FetchWheel(t.Context(), server.VecturaDB)
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), os.Getenv("PYTHON"), append([]string{"-B", "hybrid.py"}, arguments...)...)
	command.Env = slices.Concat(os.Environ(), variables, []string{"PYTHONPATH=" + wheel, "CHROMA_TOKEN=" + token, "CHROMA_DATABASE=shop"})
	command.Stderr = t.Output()
	if output, err := command.Output(); err != nil || json.Unmarshal(output, &hits) != nil {
		t.Fatalf("cannot run the application: %v: %s", err, output)
	}
	return hits
}

//go:build tools

package main

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// crossplaneVariable is the environment variable with the path of Crossplane's CLI. `make package-test` sets it.
const crossplaneVariable = "CROSSPLANE_CLI"

// TestBuildAndPush builds only for this machine, because each platform compiles everything again. TestReleaseIsComplete has the others.
func TestBuildAndPush(t *testing.T) {
	crossplane := os.Getenv(crossplaneVariable)
	if crossplane == "" {
		skip.CannotRunf(t, "%s is not set to Crossplane's CLI: run make package-test", crossplaneVariable)
	}

	// Docker Hub has the strictest rule for names.
	first := onLocalHub(t)
	first.Crossplane, first.Output, first.Architectures = crossplane, t.TempDir(), []string{runtime.GOARCH}

	if err := first.Build(t.Context()); err != nil {
		t.Fatal(err)
	}

	second := first
	second.Root, second.Output = copyOf(t, root, "go.mod", "go.sum", "LICENSE", "NOTICE", metaFile, "agent",
		"apis", "examples", "function", "package", "internal"), t.TempDir()

	if err := second.Build(t.Context()); err != nil {
		t.Fatal(err)
	}

	want, got := yamlIn(t, first.Output), yamlIn(t, second.Output)
	if diff := cmp.Diff(slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got))); diff != "" {
		t.Errorf("Build(...): -first files, +second files:\n%s", diff)
	}

	for file, content := range want {
		if !bytes.Equal(content, got[file]) {
			t.Errorf("Build(...): %s has other bytes when it is built from a copy of the sources", file)
		}
	}

	if err := first.Push(t.Context()); err != nil {
		t.Fatal(err)
	}

	wantPushed(t, first, "linux/"+runtime.GOARCH)
}

// copyOf the given files and folders below a folder.
func copyOf(t *testing.T, from string, names ...string) string {
	t.Helper()

	to := t.TempDir()

	for _, file := range names {
		source, target := filepath.Join(from, file), filepath.Join(to, file)

		info, err := os.Stat(source)
		if err != nil {
			t.Fatal(err)
		}

		if info.IsDir() {
			err = os.CopyFS(target, os.DirFS(source))
		} else {
			var content []byte
			if content, err = os.ReadFile(source); err == nil {
				err = os.WriteFile(target, content, 0o600)
			}
		}

		if err != nil {
			t.Fatal(err)
		}
	}

	return to
}

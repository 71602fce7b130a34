package images

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestChromaNeedsOnlyItsImage finds a missing library in seconds, on each distribution. A cluster would only show a Pod that restarts.
func TestChromaNeedsOnlyItsImage(t *testing.T) {
	skip.Below(t, level.Merge)
	if _, err := exec.LookPath("dumb-init"); err != nil || os.Getuid() != 0 {
		skip.CannotRunf(t, "chroot needs root, and the image needs dumb-init: apt-get install dumb-init")
	}
	image, err := Chroma(t.Context(), "1.5.9")
	if errors.Is(err, server.ErrUnavailable) {
		skip.CannotRunf(t, "%v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	built, err := image.Build()
	if err != nil {
		t.Fatal(err)
	}
	root, files := t.TempDir(), mutate.Extract(built)
	defer files.Close()
	unpack := exec.CommandContext(t.Context(), "tar", "-x", "-C", root)
	unpack.Stdin = files
	if output, err := unpack.CombinedOutput(); err != nil {
		t.Fatalf("cannot unpack the image: %v: %s", err, output)
	}
	run := exec.CommandContext(t.Context(), "/usr/bin/"+image.Config.Entrypoint[0], append(image.Config.Entrypoint[1:], "run", "--help")...)
	run.Env, run.Dir, run.SysProcAttr = image.Config.Env, "/", &syscall.SysProcAttr{Chroot: root}
	if output, err := run.CombinedOutput(); err != nil || !strings.Contains(string(output), "Usage: chroma run") {
		t.Errorf("want the help of the server, got %v: %s", err, output)
	}
}

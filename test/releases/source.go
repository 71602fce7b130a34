// Package releases records what a released commit offered and stored. Its tests open all of it with the current code.
package releases

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// The releases without a tag, the oldest first.
const (
	A = "3e111a46"
	B = "8ec12a0e"
	C = "0951e6af"
	D = "e7d5cfa4"
	E = "7fd5bb64"
	F = "43fb73ee"
	G = "c138e6c1"
)

// HasSteps says whether a release has continuous backups.
func HasSteps(release string) bool { return !slices.Contains([]string{A, B, C, D}, release) }

// ErrNoHistory says that git does not have a commit, for example in a shallow clone or in a source archive.
var ErrNoHistory = errors.New("git does not have the commit")

// Name of a commit's folder in testdata: the first eight characters of its ID.
func Name(ctx context.Context, commit string) (string, error) {
	id, err := output(exec.CommandContext(ctx, "git", "rev-parse", "--verify", "--end-of-options", commit+"^{commit}"))
	if err != nil {
		return "", fmt.Errorf("%w %q: %w", ErrNoHistory, commit, err)
	}
	return id[:8], nil
}

// Unpack the source of a commit into a folder. The working directory must be in the repository.
func Unpack(ctx context.Context, commit, folder string) error {
	name, err := Name(ctx, commit)
	if err != nil {
		return err
	}
	// In a subfolder, git would archive only this subfolder.
	root, err := output(exec.CommandContext(ctx, "git", "rev-parse", "--show-toplevel"))
	if err != nil {
		return err
	}
	archive, err := output(exec.CommandContext(ctx, "git", "-C", strings.TrimSpace(root), "archive", name))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	tar := exec.CommandContext(ctx, "tar", "-x", "-f", "-", "--no-same-owner", "-C", folder)
	tar.Stdin = strings.NewReader(archive)
	_, err = output(tar)
	return err
}

// output of a command. Its error has what the command wrote on standard error.
func output(command *exec.Cmd) (string, error) {
	problems := &bytes.Buffer{}
	command.Stderr = problems
	text, err := command.Output()
	if err != nil {
		return string(text), fmt.Errorf("%s: %w: %s", command, err, bytes.TrimSpace(problems.Bytes()))
	}
	return string(text), nil
}

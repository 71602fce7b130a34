package releases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// password of the recorded repositories.
const password = "correct-horse"

// An agent of one tree, which runs as in a Pod.
type agent struct {
	program, restic string
	// scratch is a folder for temporary files.
	scratch string
}

func (t tree) agent(restic string) agent {
	return agent{program: t.program(programAgent), restic: restic, scratch: t.built}
}

// run a command, and return its termination message.
func (a agent) run(ctx context.Context, environment []string, arguments ...string) ([]byte, error) {
	folder, err := os.MkdirTemp(a.scratch, "")
	if err != nil {
		return nil, err
	}
	log := filepath.Join(folder, "termination-log")
	command := exec.CommandContext(ctx, a.program, append(arguments, "--termination-log="+log)...)
	command.Env = slices.Concat(os.Environ(), environment, []string{"TMPDIR=" + folder})
	_, err = output(command)
	message, unread := os.ReadFile(log)
	if err := cmp.Or(err, unread); err != nil {
		return message, fmt.Errorf("%w: %s", err, message)
	}
	return message, nil
}

// prepare a volume for a version of the server. A refusal has a status and an error.
func (a agent) prepare(ctx context.Context, volume, version string) (status v1alpha1.VolumeStatus, err error) {
	message, err := a.run(ctx, nil, "prepare", "--folder="+volume, "--pvc=pvc-uid",
		"--version="+productOf(version)+"="+version)
	err = cmp.Or(err, json.Unmarshal(message, &status))
	return status, err
}

// A watcher is an agent beside a server.
type watcher struct {
	// url is for the plugin, and backups is the URL for backups.
	url, backups string
	stop         func() error
}

// watch the volume of the server at a URL.
func (a agent) watch(ctx context.Context, volume, server string, more ...string) (watcher, error) {
	addresses, err := freeAddresses(ctx, 2)
	if err != nil {
		return watcher{}, err
	}
	secret := filepath.Join(a.scratch, "password")
	if err := os.WriteFile(secret, []byte(password), 0o600); err != nil {
		return watcher{}, err
	}
	w := watcher{url: "http://" + addresses[0], backups: "https://" + addresses[1]}
	w.stop, err = start(ctx, w.url, a.program, append([]string{
		"watch", "--folder=" + volume, "--server=" + server, "--address=" + addresses[0], "--backups=" + addresses[1], "--password=" + secret,
		"--proxy=127.0.0.1:0",
		"--termination-log=" + filepath.Join(a.scratch, "none"),
	}, more...)...)
	return w, err
}

// secretOf a repository in a folder, as environment variables.
func secretOf(repository string) []string {
	return []string{"RESTIC_REPOSITORY=" + repository, "RESTIC_PASSWORD=" + password}
}

// withRepository runs a command that uses restic.
func (a agent) withRepository(ctx context.Context, repository string, arguments ...string) ([]byte, error) {
	return a.run(ctx, secretOf(repository), append(arguments, "--restic="+a.restic)...)
}

// backup with the arguments of a Job. The last value of a flag counts.
func (a agent) backup(ctx context.Context, repository string, of watcher, arguments []string) (status v1alpha1.BackupStatus, err error) {
	folder, err := os.MkdirTemp(a.scratch, "")
	if err != nil {
		return status, err
	}
	message, err := a.withRepository(ctx, repository, slices.Concat(arguments, []string{"--agent=" + of.backups, "--folder=" + folder, "--patience=30s"})...)
	err = cmp.Or(err, json.Unmarshal(message, &status))
	return status, err
}

// snapshots of a Chroma, which is NAMESPACE/NAME.
func (a agent) snapshots(ctx context.Context, repository, of string) (all []v1alpha1.BackupStatus, err error) {
	message, err := a.withRepository(ctx, repository, "snapshots", "--of="+of)
	err = cmp.Or(err, json.Unmarshal(message, &all))
	return all, err
}

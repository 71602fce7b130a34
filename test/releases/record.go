package releases

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// The files of a release in testdata.
const (
	// fileCommit has the time of the commit in UTC, which orders the releases, and its ID.
	fileCommit     = "commit.txt"
	fileSurface    = "surface.txt"
	fileData       = "data.tar.gz"
	fileExports    = "exports.tar.gz"
	folderExamples = "examples"
)

// Record a new release in its subfolder of testdata, and return this folder. Its surface and its examples replace those of the
// release before it. The stored data of all releases stays.
func Record(ctx context.Context, commit, testdata, restic string) (folder string, err error) {
	err = withTree(ctx, commit, func(name string, released tree) error {
		folder = filepath.Join(testdata, name)
		return released.record(ctx, folder, restic)
	})
	if err != nil {
		return "", err
	}
	if err := removeOtherPromises(folder); err != nil {
		return "", err
	}
	name := filepath.Base(folder)
	log := exec.CommandContext(ctx, "git", "log", "-1", "--format=%cd %H", "--date=format-local:%Y-%m-%dT%H:%M:%SZ", name, "--")
	log.Env = append(os.Environ(), "TZ=UTC")
	line, err := output(log)
	if err != nil {
		return "", err
	}
	return folder, os.WriteFile(filepath.Join(folder, fileCommit), []byte(line), 0o644)
}

// removeOtherPromises removes the surface and the examples from the folders beside that of the newest release.
func removeOtherPromises(newest string) error {
	surfaces, err := filepath.Glob(filepath.Join(filepath.Dir(newest), "*", fileSurface))
	for _, file := range surfaces {
		if other := filepath.Dir(file); other != newest {
			err = errors.Join(err, os.Remove(file), os.RemoveAll(filepath.Join(other, folderExamples)))
		}
	}
	return err
}

// withTree unpacks a commit, and removes it after its use.
func withTree(ctx context.Context, commit string, use func(name string, released tree) error) (err error) {
	name, err := Name(ctx, commit)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "release-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	// The overlay of the build needs the real path.
	if scratch, err = filepath.EvalSymlinks(scratch); err != nil {
		return err
	}
	released := tree{source: filepath.Join(scratch, "source"), built: scratch}
	if err := Unpack(ctx, name, released.source); err != nil {
		return err
	}
	return use(name, released)
}

func (t tree) record(ctx context.Context, folder, restic string) error {
	if err := t.build(ctx, programAgent, programFunction, programPlugin); err != nil {
		return err
	}
	examples := filepath.Join(folder, folderExamples)
	if err := errors.Join(
		os.RemoveAll(examples),
		os.CopyFS(examples, os.DirFS(filepath.Join(t.source, folderExamples))),
		os.RemoveAll(filepath.Join(examples, "gitops")),     // The kinds are of other projects.
		os.RemoveAll(filepath.Join(examples, "monitoring")), // The surface has the metrics, and the kinds are of other projects.
	); err != nil {
		return err
	}
	stored := data(filepath.Join(t.built, "data"))
	if err := stored.record(ctx, t.agent(restic)); err != nil {
		return err
	}
	if err := stored.pack(ctx, filepath.Join(folder, fileData)); err != nil {
		return err
	}
	if err := t.recordSteps(ctx, folder, restic); err != nil {
		return err
	}
	offered, err := t.surface(ctx, stored.volume())
	if err != nil {
		return err
	}
	pages, err := t.manual()
	if err != nil {
		return err
	}
	promised := slices.DeleteFunc(offered.lines(), func(line string) bool { return !pages.shows(line) })
	return os.WriteFile(filepath.Join(folder, fileSurface), []byte(strings.Join(promised, "\n")+"\n"), 0o644)
}

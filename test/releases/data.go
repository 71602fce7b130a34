package releases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	// ChromaVersion of the server that writes a new recording.
	ChromaVersion = "1.5.9"
	// rounds of writes, each with a new start of the server.
	rounds = 4
)

// data is a folder with what a release has stored.
type data string

func (d data) volume() string     { return filepath.Join(string(d), "volume") }
func (d data) repository() string { return filepath.Join(string(d), "repository") }
func (d data) answers() string    { return filepath.Join(string(d), "answers.json") }

// answers of the server and of the agent while the data was recorded.
type answers struct {
	// Version of Chroma.
	Version string `json:"version"`
	// Volume is what the server returned before it stopped for the last time.
	Volume contents `json:"volume"`
	// Backups in the repository, the oldest first.
	Backups []recordedBackup `json:"backups"`
	// Listed backups, by the name of their Chroma.
	Listed map[string][]v1alpha1.BackupStatus `json:"listed"`
	// Earlier contents are in no backup, but in the history of the last one. Release B has no history.
	Earlier moment `json:"earlier"`
}

// A moment has the contents at the end of a second.
type moment struct {
	Second   string   `json:"second"`
	Contents contents `json:"contents"`
}

// pass the moment: remember the contents, and then change them.
func (m *moment) pass(ctx context.Context, chroma *client.Client) (err error) {
	m.Contents, err = read(ctx, chroma)
	if err != nil {
		return err
	}
	m.Second = endSecond()
	return spoil(ctx, chroma)
}

// endSecond waits until the current second is over, and returns it.
func endSecond() string {
	second := time.Now().Truncate(time.Second)
	time.Sleep(time.Until(second.Add(time.Second + 20*time.Millisecond))) // SQLite's clock can be a tick behind.
	return second.UTC().Format(time.RFC3339)
}

type recordedBackup struct {
	// Name of the Chroma in the namespace apps.
	Name     string                `json:"name"`
	Status   v1alpha1.BackupStatus `json:"status"`
	Contents contents              `json:"contents"`
}

// record a volume, and a repository that two Chromas share. The last writes are in no backup.
func (d data) record(ctx context.Context, with agent) error {
	if err := os.MkdirAll(d.volume(), 0o755); err != nil {
		return err
	}
	if err := d.createRepository(ctx, with.restic); err != nil {
		return err
	}
	recorded := answers{Version: ChromaVersion, Listed: map[string][]v1alpha1.BackupStatus{}}
	for round, names := range [rounds][]string{{"demo", "other"}, {"demo"}, {"demo"}, nil} {
		if err := d.serve(ctx, with, ChromaVersion, func(chroma *client.Client, watching watcher) (err error) {
			if round == 0 {
				err = create(ctx, chroma)
			}
			if err = cmp.Or(err, write(ctx, chroma, round)); err == nil && round == 2 {
				err = recorded.Earlier.pass(ctx, chroma)
			}
			if err != nil {
				return err
			}
			recorded.Volume, err = read(ctx, chroma)
			if err != nil {
				return err
			}
			for _, name := range names {
				err = errors.Join(err, recorded.addBackup(ctx, with, d.repository(), watching, name))
			}
			return err
		}); err != nil {
			return err
		}
	}
	return writeJSON(d.answers(), recorded)
}

func (d data) createRepository(ctx context.Context, restic string) error {
	// With a strong key, each command of restic takes half a second.
	_, err := d.runRestic(ctx, restic, "init", "--insecure-kdf")
	return err
}

// runRestic on the repository, as a user does.
func (d data) runRestic(ctx context.Context, restic string, arguments ...string) (string, error) {
	command := exec.CommandContext(ctx, restic, append(arguments, "--no-cache")...)
	command.Env = append(os.Environ(), secretOf(d.repository())...)
	return output(command)
}

// addBackup of the volume as it is now.
func (a *answers) addBackup(ctx context.Context, with agent, repository string, watching watcher, name string) error {
	status, err := with.backup(ctx, repository, watching, []string{
		"backup", "--uid=" + name + "-uid", "--namespace=apps", "--name=" + name, "--product=chroma", "--image=" + imageOf(a.Version),
	})
	if err != nil {
		return err
	}
	a.Backups = append(a.Backups, recordedBackup{Name: name, Status: status, Contents: a.Volume})
	a.Listed[name], err = with.snapshots(ctx, repository, "apps/"+name)
	return err
}

func productOf(version string) string {
	if server.IsVecturaDB(version) {
		return string(v1alpha1.ProductVecturaDB)
	}
	return string(v1alpha1.ProductChroma)
}

func imageOf(version string) string {
	if server.IsVecturaDB(version) {
		return "example.org/vecturadb:" + version
	}
	return "docker.io/chromadb/chroma:" + version
}

// serve the volume as a Pod does, while a function uses the server and the agent.
func (d data) serve(
	ctx context.Context, with agent, version string, use func(*client.Client, watcher) error, forWatch ...string,
) (err error) {
	program, err := server.Install(ctx, version)
	if err != nil {
		return err
	}
	status, err := with.prepare(ctx, d.volume(), version)
	if err != nil {
		return err
	}
	if status.State != v1alpha1.VolumeEmpty && status.State != v1alpha1.VolumeIntact || status.Message != "" {
		return fmt.Errorf("want an intact volume, got %+v", status)
	}
	running, err := server.Run(ctx, program, repeatable(d.volume()))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Kill()) }()
	watching, err := with.watch(ctx, d.volume(), running.URL, forWatch...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, watching.stop()) }()
	if err := use(client.New(running.URL), watching); err != nil {
		return err
	}
	_, err = running.Stop(ctx)
	return err
}

// pack the data into an archive. It keeps the exact times, from which the agent learns which files are old.
func (d data) pack(ctx context.Context, archive string) error {
	_, err := output(exec.CommandContext(ctx, "tar", "-c", "-z", "--format=posix", "--numeric-owner", "-f", archive, "-C", string(d), "."))
	return err
}

func (d data) unpack(ctx context.Context, archive string) error {
	_, err := output(exec.CommandContext(ctx, "tar", "-x", "-z", "--no-same-owner", "-f", archive, "-C", string(d)))
	return err
}

package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
)

// longestSearch for the snapshots. restic would wait a quarter of an hour for a store that does not answer.
const longestSearch = 2 * time.Minute

// Prepare the repository for a backup, and say whether it is damaged. The first backup creates the repository.
func (r Restic) Prepare(ctx context.Context, of Source) (damaged bool, err error) {
	if err := r.createFor(ctx, of); err != nil {
		return false, err
	}
	// Without a result, the backup fails too: it could rely on data that the store has lost.
	if err := r.Check(ctx); !IsDamage(err) {
		return false, err
	}
	// restic never saves the same data twice. If the store has lost files, for example through a lifecycle rule, restic must know that first.
	_, err = r.run(ctx, r.Scratch, "repair", "index", "--retry-lock=15m")
	return true, err
}

func (r Restic) createFor(ctx context.Context, of Source) error {
	err := r.create(ctx, of.UID)
	if failed(err, exitPassword) && r.finishCreation(ctx, of.complete().host) == nil { // ChooseOwn was interrupted.
		return nil
	}
	return err
}

// Check that the repository has all files that its snapshots need. It does not read their data. IsDamage tells damage from a
// check without a result.
func (r Restic) Check(ctx context.Context) error {
	// The lock would hold back the backups of all other Chromas. But without it, files seem lost while another Chroma prunes.
	if _, err := r.run(ctx, r.Scratch, "check", "--no-lock"); err == nil || ctx.Err() != nil {
		return err
	}
	_, err := r.run(ctx, r.Scratch, "check", "--retry-lock=15m")
	return err
}

// IsDamage says whether Check has found damage. restic has the same exit code for a store that fails.
func IsDamage(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Message == "repository contains errors"
}

// Save the copy in a folder as a snapshot in a prepared repository, and return its ID.
func (r Restic) Save(ctx context.Context, folder string, of Source, contents Contents) (id string, err error) {
	return r.save(ctx, folder, of.seriesFor(contents), contents.tags(), append(contents.files(), "--retry-lock=15m"))
}

func (r Restic) save(ctx context.Context, folder string, in series, tags, more []string) (id string, err error) {
	arguments := []string{"backup", "--host=" + in.host}
	for _, tag := range append([]string{in.tag}, tags...) {
		arguments = append(arguments, "--tag="+tag)
	}
	output, err := r.run(ctx, folder, append(arguments, more...)...)
	if err != nil {
		return "", err
	}
	summary := struct {
		ID string `json:"snapshot_id"`
	}{}
	lines := bytes.Split(bytes.TrimSpace(output), []byte("\n"))
	if err := json.Unmarshal(lines[len(lines)-1], &summary); err != nil {
		return "", fmt.Errorf("cannot read the summary of restic: %w", err)
	}
	return summary.ID, nil
}

// create the repository if it does not exist. restic also creates the bucket. If several Chromas create it at the same time, only the key of the
// last one works. So each key has a password of its own first. The one that works gets the real password, and then all can begin.
func (r Restic) create(ctx context.Context, creator string) error {
	own, began, wait := r, time.Now(), time.Duration(0)
	own.password = derive(r.secret(), creator)
	_, err := own.run(ctx, r.Scratch, "init")
	if err == nil {
		wait = 2 * time.Since(began) // The others need about as long.
	} else if !strings.Contains(err.Error(), " already ") { // It has a master key, or a configuration.
		return err
	}
	for range 4 {
		time.Sleep(wait)
		// A lost node leaves its locks in the repository. restic removes them after half an hour: the last of the Job's three attempts succeeds.
		if _, err = r.run(ctx, r.Scratch, "unlock"); !failed(err, exitPassword) {
			return err
		}
		if err = r.finishCreation(ctx, creator); err == nil || failed(err, exitPassword) {
			return err
		}
	}
	return err
}

// finishCreation gives the key of a creator the real password.
func (r Restic) finishCreation(ctx context.Context, creator string) error {
	file := filepath.Join(r.Scratch, "password")
	if err := os.WriteFile(file, []byte(r.secret()), 0o600); err != nil {
		return fmt.Errorf("cannot create the repository: %w", err)
	}
	defer os.Remove(file)
	r.password = derive(r.secret(), creator)
	// An attempt that was killed leaves its lock. Nobody else can have one yet.
	_, err := r.run(ctx, r.Scratch, "unlock", "--remove-all")
	if err == nil {
		_, err = r.run(ctx, r.Scratch, "key", "passwd", "--new-password-file="+file)
	}
	return err
}

func failed(err error, code int) bool {
	failure := (*Failure)(nil)
	return errors.As(err, &failure) && failure.Code == code
}

// Snapshots of all Chromas in the repository.
func (r Restic) Snapshots(ctx context.Context) ([]Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, longestSearch)
	defer cancel()
	output, err := r.run(ctx, r.Scratch, "snapshots", "--no-lock")
	if err != nil {
		return nil, err
	}
	var all []Snapshot
	if err := json.Unmarshal(output, &all); err != nil {
		return nil, fmt.Errorf("cannot read the snapshots: %w", err)
	}
	return withSteps(all), nil
}

// SnapshotsOrCreate creates a missing repository first.
func (r Restic) SnapshotsOrCreate(ctx context.Context, of Source) ([]Snapshot, error) {
	all, err := r.Snapshots(ctx)
	if lacksFolder(err) {
		return nil, errInsideContainer
	}
	if failed(err, exitAbsent) || failed(err, exitPassword) || lacksBucket(err) {
		if err = r.createFor(ctx, of); err == nil {
			return r.Snapshots(ctx)
		}
	}
	if failed(err, exitPassword) {
		err = fmt.Errorf("%w: correct %s in the Secret", err, PasswordVariable)
	}
	return all, err
}

// Restore the files of a snapshot into a folder. It works while another program locks the repository.
func (r Restic) Restore(ctx context.Context, id, folder string, progress func(report.Progress)) error {
	r.allCPUs = true
	return r.stream(ctx, r.Scratch, &download{progress: progress}, "restore", id, "--no-lock", "--target="+folder)
}

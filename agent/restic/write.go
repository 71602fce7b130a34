package restic

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Files to save as a snapshot.
type Files struct {
	// Names of files or folders in Folder.
	Folder string
	Names  []string
	Host   string
	Tags   []string
}

// Backup saves files, and returns the ID of the snapshot.
func (c Client) Backup(ctx context.Context, files Files) (string, error) {
	// All files are new anyway, and the search for a parent fails if any snapshot of the repository is unreadable.
	return c.backup(ctx, files, "--force", "--retry-lock=15m")
}

// BackupUnverified is for a backup that is read back. restic then need not decrypt each part before its upload.
func (c Client) BackupUnverified(ctx context.Context, files Files) (string, error) {
	return c.backup(ctx, files, "--force", "--retry-lock=15m", "--no-extra-verify")
}

// BackupQuickly compresses nothing, and waits for no lock, because restic's pauses are long. It reads only the files
// that have changed since the parent snapshot. Without a parent, it reads all.
func (c Client) BackupQuickly(ctx context.Context, files Files, parent string) (string, error) {
	// Steps are mostly vectors, which hardly shrink. Compressing them takes a third of restic's CPU time.
	c.compression = "off"
	comparison := "--force"
	if parent != "" {
		comparison = "--parent=" + parent
	}
	id, err := c.backup(ctx, files, comparison, "--no-scan")
	return id, c.unlockAfter(ctx, err)
}

func (c Client) backup(ctx context.Context, files Files, flags ...string) (string, error) {
	arguments := []string{"backup", "--host=" + files.Host}
	for _, tag := range files.Tags {
		arguments = append(arguments, "--tag="+tag)
	}
	output := &bytes.Buffer{}
	if err := c.stream(ctx, files.Folder, output, slices.Concat(arguments, flags, files.Names)...); err != nil {
		return "", err
	}
	var summary struct {
		ID string `json:"snapshot_id"`
	}
	lines := bytes.Split(bytes.TrimSpace(output.Bytes()), []byte("\n"))
	if err := json.Unmarshal(lines[len(lines)-1], &summary); err != nil {
		return "", fmt.Errorf("cannot read the summary of restic: %w", err)
	}
	return summary.ID, nil
}

// Forget snapshots, and delete their data.
func (c Client) Forget(ctx context.Context, ids []string) error {
	return c.forget(ctx, ids, "--retry-lock=5m")
}

// ForgetQuickly rewrites no data, and waits for no lock.
func (c Client) ForgetQuickly(ctx context.Context, ids []string) error {
	return c.unlockAfter(ctx, c.forget(ctx, ids, "--max-repack-size=0"))
}

// Discard a snapshot, and leave its data to the next deletion.
func (c Client) Discard(ctx context.Context, id string) error {
	_, err := c.run(ctx, "forget", "--retry-lock=5m", id)
	return err
}

func (c Client) forget(ctx context.Context, ids []string, flags ...string) error {
	if err := c.RemoveLeftLocks(ctx); err != nil {
		return err
	}
	for some := range slices.Chunk(ids, 10_000) { // A command line has a limit.
		if err := c.forgetExisting(ctx, some, flags); err != nil {
			return err
		}
	}
	return nil
}

// forgetExisting leaves out the snapshots that another program has deleted since the listing. With one of them, restic deletes nothing.
func (c Client) forgetExisting(ctx context.Context, ids, flags []string) error {
	for len(ids) > 0 {
		_, err := c.run(ctx, slices.Concat([]string{"forget", "--prune"}, flags, ids)...)
		failed, _ := UnreadableSnapshot(err, ids)
		if failed < 0 {
			return err
		}
		stored, listErr := c.SnapshotIDs(ctx)
		if listErr != nil || slices.Contains(stored, ids[failed]) {
			return err
		}
		ids = sets.List(sets.New(ids...).Intersection(sets.New(stored...)))
	}
	return nil
}

// Unlock removes the locks of dead programs.
func (c Client) Unlock(ctx context.Context) error {
	_, err := c.run(ctx, "unlock")
	return err
}

// unlockAfter an error that a lock has caused, so that the next attempt can succeed.
func (c Client) unlockAfter(ctx context.Context, err error) error {
	if !IsLocked(err) {
		return err
	}
	if unlockErr := c.Unlock(ctx); unlockErr != nil {
		return unlockErr
	}
	return fmt.Errorf("%w. The lock of a lost Pod ends after 30 minutes, or with: restic unlock --remove-all", err)
}

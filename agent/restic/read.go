package restic

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/function-chroma/function-chroma/internal/report"
)

// Snapshots decodes all snapshots, or those with some IDs, into a slice. It fails at the first one that restic cannot read: see
// UnreadableSnapshot. restic reads five snapshots at a time, but with IDs it reads them one by one, in their order.
func (c Client) Snapshots(ctx context.Context, into any, ids ...string) error {
	// The cache would hide a damaged file.
	output, err := c.run(ctx, append([]string{"snapshots", "--no-lock", "--no-cache"}, ids...)...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(output, into); err != nil {
		return fmt.Errorf("cannot read the snapshots: %w", err)
	}
	return nil
}

// SnapshotIDs include those that restic cannot read.
func (c Client) SnapshotIDs(ctx context.Context) ([]string, error) {
	output, err := c.run(ctx, "list", "snapshots", "--no-lock")
	return strings.Fields(string(output)), err
}

// Restore the files of a snapshot into a folder. It works while another program locks the repository.
func (c Client) Restore(ctx context.Context, id, folder string, progress func(report.Progress)) error {
	c.allCPUs = true
	return c.stream(ctx, c.Scratch, &download{progress: progress}, "restore", id, "--no-lock", "--target="+folder)
}

// RestoreExcept is Restore without a name in the top folder.
func (c Client) RestoreExcept(ctx context.Context, id, folder, name string, progress func(report.Progress)) error {
	c.allCPUs = true
	return c.stream(ctx, c.Scratch, &download{progress: progress}, "restore", id, "--no-lock", "--target="+folder, "--exclude=/"+name)
}

// RestoreMatching restores only the files in the top folder that match a pattern.
func (c Client) RestoreMatching(ctx context.Context, id, folder, pattern string) error {
	_, err := c.run(ctx, "restore", id, "--no-lock", "--target="+folder, "--include=/"+pattern)
	return err
}

// ReadFile returns a file in the top folder of a snapshot.
func (c Client) ReadFile(ctx context.Context, id, name string) ([]byte, error) {
	return c.run(ctx, "dump", "--no-lock", id, "/"+name)
}

// Dump writes the files of a snapshot as a tar archive. All bytes come from the store.
func (c Client) Dump(ctx context.Context, id string, to io.Writer) error {
	return c.DumpFile(ctx, id, "", to)
}

// DumpFile writes a file in the top folder of a snapshot. All bytes come from the store.
func (c Client) DumpFile(ctx context.Context, id, name string, to io.Writer) error {
	c.frugal = true // With its 64 MiB of recent data, it would need more memory than a backup.
	return c.stream(ctx, c.Scratch, to, "dump", "--no-lock", "--no-cache", id, "/"+name)
}

// Find returns the paths of the files with a name in a snapshot.
func (c Client) Find(ctx context.Context, id, name string) ([]string, error) {
	output, err := c.run(ctx, "find", "--no-lock", "--snapshot="+id, name)
	if err != nil {
		return nil, err
	}
	var found []struct {
		Matches []struct {
			Path string `json:"path"`
		} `json:"matches"`
	}
	if err := json.NewDecoder(bytes.NewReader(output)).Decode(&found); err != nil {
		return nil, fmt.Errorf("cannot read the files of the snapshot %.8s: %w", id, err)
	}
	var paths []string
	for _, snapshot := range found {
		for _, file := range snapshot.Matches {
			paths = append(paths, file.Path)
		}
	}
	return paths, nil
}

// Check that the repository has all files that its snapshots need. It does not read their data. IsDamage tells damage
// from a check without a result.
func (c Client) Check(ctx context.Context) error {
	// The lock would hold back the backups of all other Chromas. But without it, files seem lost while another Chroma
	// prunes.
	if _, err := c.run(ctx, "check", "--no-lock"); err == nil || ctx.Err() != nil {
		return err
	}
	_, err := c.run(ctx, "check", "--retry-lock=15m")
	return err
}

package restic

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// badFile matches what restic says about a file of the repository that is torn, changed or missing.
var badFile = regexp.MustCompile(`invalid data returned|too short|ciphertext verification failed|could not be loaded`)

// IsBadFile says whether restic has failed because of damage that a full backup repairs.
func IsBadFile(err error) bool {
	return badFile.MatchString(causeOf(err)) && !DoesNotOpen(err) && !strings.Contains(causeOf(err), damagedLock)
}

// RepairIndex makes restic's index agree with the files that the store has. It deletes no data.
func (c Client) RepairIndex(ctx context.Context, lockTimeout time.Duration) error {
	_, err := c.run(ctx, "repair", "index", "--no-cache", "--retry-lock="+lockTimeout.String())
	return c.unlockAfter(ctx, err)
}

// DropDamagedData makes restic forget the data of a snapshot that the store does not return. Otherwise restic would
// never save that data again.
func (c Client) DropDamagedData(ctx context.Context, id string) error {
	output, err := c.run(ctx, "check", "--read-data", "--retry-lock=15m", id)
	if !IsDamage(err) {
		return err
	}
	var summary struct {
		Packs []string `json:"broken_packs"`
	}
	if err := json.Unmarshal(output, &summary); err != nil {
		return fmt.Errorf("cannot read the result of restic check: %w", err)
	}
	for _, pack := range summary.Packs {
		if err := c.salvage(ctx, pack); err != nil {
			return err
		}
	}
	// A pack that the store refuses to return is removed from the index, but stays in the store.
	_, err = c.run(ctx, "repair", "index", "--read-all-packs", "--no-cache", "--retry-lock=15m")
	return err
}

// salvage moves the good parts of a pack into a new one, and deletes the pack. restic also calls a pack broken if its
// download was interrupted, so a pack stays unless the store returns all of it.
func (c Client) salvage(ctx context.Context, pack string) error {
	downloaded := c.stream(ctx, c.Scratch, io.Discard, "cat", "pack", "--no-lock", "--no-cache", pack) == nil
	if !downloaded {
		return nil
	}
	defer os.Remove(filepath.Join(c.Scratch, "pack-"+pack)) // restic leaves a copy there.
	_, err := c.run(ctx, "repair", "packs", "--no-cache", "--retry-lock=15m", pack)
	return err
}

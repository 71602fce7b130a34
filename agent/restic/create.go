package restic

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Create the repository if it does not exist. restic also creates the bucket.
//
// If several Chromas create it at the same time, only the key of the last one works. So each key first has a password
// of its own. The key that works gets the real password, and then all can begin.
func (c Client) Create(ctx context.Context, creator string) error {
	err := c.create(ctx, creator)
	switch {
	case LacksConfig(err): // restic init has refused, because other files exist.
		return fmt.Errorf("the repository has lost its file config, so no backup in it can be restored. "+
			"Remove any lifecycle rule that expires files. %s (%w)", bringBackOrReplace, err)
	case IsWrongPassword(err):
		return fmt.Errorf("%w. Correct %s in the Secret. If it is right, the repository has lost its key. %s",
			err, PasswordVariable, bringBackOrReplace)
	}
	return err
}

func (c Client) create(ctx context.Context, creator string) error {
	began := time.Now()
	var delay time.Duration
	_, err := c.asCreator(creator).run(ctx, "init")
	if err == nil {
		delay = watchOf(ctx).waitForOthers(time.Since(began))
	} else if !strings.Contains(causeOf(err), " already ") { // It has a master key, or a configuration.
		return err
	}
	for range 4 {
		time.Sleep(delay)
		// A lost node leaves its locks in the repository. restic removes them after half an hour, so the last of the
		// Job's three attempts succeeds.
		err = c.Unlock(ctx)
		if IsRefusedDeletion(err) { // Most locks do not stop a backup, and Forget reports them.
			return nil
		}
		if !IsWrongPassword(err) {
			return err
		}
		err = c.FinishCreation(ctx, creator)
		if err == nil || IsWrongPassword(err) {
			return err
		}
	}
	return err
}

// waitForOthers returns how long other creators can need: about as long as this one. But the retries for a failing store count too,
// and a watch ends those of the others after its patience.
func (w watch) waitForOthers(took time.Duration) time.Duration {
	if w.log == nil {
		return 2 * took
	}
	fmt.Fprintln(w.log, "Created the repository. Waiting briefly, because another Chroma can be creating it too.")
	return min(2*took, w.patience)
}

// FinishCreation gives the key of a creator the real password.
func (c Client) FinishCreation(ctx context.Context, creator string) error {
	file := filepath.Join(c.Scratch, "password")
	if err := os.WriteFile(file, []byte(keyPassword()), 0o600); err != nil {
		return fmt.Errorf("cannot create the repository: %w", err)
	}
	defer os.Remove(file)
	own := c.asCreator(creator)
	// An attempt that was killed leaves its lock. No other program can have one yet.
	if _, err := own.run(ctx, "unlock", "--remove-all"); err != nil {
		return err
	}
	// A store that refuses deletions would keep the exclusive lock of passwd, which stops all backups. So a command with
	// a shared lock tries it first.
	if _, err := own.run(ctx, "key", "list"); err != nil {
		return err
	}
	change := "passwd"
	if own.leftLock() != "" {
		change = "add"
	}
	_, err := own.run(ctx, "key", change, "--new-password-file="+file)
	return err
}

// asCreator returns a client with the temporary password of a creator.
func (c Client) asCreator(creator string) Client {
	mac := hmac.New(sha256.New, []byte(keyPassword()))
	mac.Write([]byte(creator))
	c.password = hex.EncodeToString(mac.Sum(nil))
	return c
}

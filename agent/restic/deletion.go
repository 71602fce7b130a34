package restic

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A deletion that the store has refused.
type deletion struct {
	// cause is the answer of the store. Empty: it has refused none.
	cause string
	// ofLock says that a lock stays. restic still succeeds if that is its own lock.
	ofLock bool
}

// requestResult is how restic reports a request that has failed, with the cause, or that has succeeded after all.
var requestResult = regexp.MustCompile(
	`(?m)^(\w+\(.*?\)) (?:(?:failed|returned error, retrying after \S+): (.+)|operation successful)`)

// refusedDeletion finds one in restic's errors. If other requests fail too, the cause is not about deletions.
func refusedDeletion(problems []byte) deletion {
	causes := map[string]string{}
	for _, result := range requestResult.FindAllStringSubmatch(inOneLine(string(problems)), -1) {
		causes[result[1]] = result[2]
	}
	var refused deletion
	for _, request := range slices.Sorted(maps.Keys(causes)) {
		cause := causes[request]
		if cause == "" {
			continue
		}
		if !strings.HasPrefix(request, "Remove(") || unreachable.MatchString(cause) {
			return deletion{}
		}
		refused = deletion{cause: cause, ofLock: refused.ofLock || strings.HasPrefix(request, "Remove(<lock/")}
	}
	return refused
}

// leftLockFile has the store's answer to the deletion of a lock. A file outlasts a restart of the container.
func (c Client) leftLockFile() string { return filepath.Join(c.Scratch, "left-lock") }

// leftLock says why a command has left a lock in the repository. Empty: none has.
func (c Client) leftLock() string { return valueIn(c.leftLockFile()) }

func (c Client) rememberLeftLock(cause string) {
	_ = os.WriteFile(c.leftLockFile(), []byte(cause), 0o600) // Otherwise the next deletion meets the lock.
}

// RemoveLeftLocks removes the locks that earlier commands could not delete. Without any, it sends no request.
func (c Client) RemoveLeftLocks(ctx context.Context) error {
	if c.leftLock() == "" {
		return nil
	}
	if err := c.Unlock(ctx); err != nil {
		return err
	}
	return os.Remove(c.leftLockFile())
}

package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/function/volume/hnsw"
)

// errKilled says that the last attempt to build an index was killed, and that the next one would be too.
var errKilled = errors.New("the last attempt was killed")

// BuildIndex of a collection, as it was when the server last wrote the index. The server applies the later writes itself. It could also
// build the whole index, but needs several times as long and more memory, and all writes wait.
func (v *Volume) BuildIndex(ctx context.Context, c *Check) error {
	records := v.logged(ctx, c)
	if c.Index == IndexIntact {
		records = c.indexedVectors
	} else if !c.Rebuildable() {
		return fmt.Errorf("cannot build the index of %q: %w", c.Name, ErrIncompleteLog)
	}
	if err := hnsw.Build(ctx, v.indexFolder(&c.Collection), c.parameters, records, nil); err != nil {
		return fmt.Errorf("cannot build the index of %q: %w", c.Name, err)
	}
	return nil
}

// logged returns a function that adds the vectors of the log.
func (v *Volume) logged(ctx context.Context, c *Check) func(add func(id string, vector []byte) error) error {
	return func(add func(id string, vector []byte) error) error {
		return v.each(ctx, func(row scanner) error {
			number, id, vector := int64(0), "", []byte(nil)
			if err := row.Scan(&number, &id, &vector); err != nil || c.records[id].indexed.vector != number {
				return err
			}
			return add(id, vector)
		}, `SELECT seq_id, id, vector FROM embeddings_queue WHERE topic = ? AND seq_id <= ? AND vector IS NOT NULL ORDER BY seq_id`, c.topic(), c.indexed)
	}
}

// indexedVectors adds the vectors of an intact index.
func (c *Check) indexedVectors(add func(id string, vector []byte) error) (err error) {
	read, done, err := c.index.Vectors(c.parameters.Space == "cosine")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	for id := range c.index.Labels {
		vector, err := read(id)
		if err != nil {
			return err
		}
		if err := add(id, hnsw.Encode(vector)); err != nil {
			return err
		}
	}
	return nil
}

// connected checks a collection. If searches cannot find all vectors of an intact index, it builds the index again from these vectors.
func (v *Volume) connected(ctx context.Context, collection Collection, host Host) (*Check, error) {
	c, err := v.Check(ctx, collection)
	if err != nil || c.Index != IndexIntact || c.index.Connected() {
		return c, err
	}
	if err := v.attempt(ctx, c, host); err != nil {
		return c, ctx.Err()
	}
	return v.Check(ctx, collection)
}

// rebuild a damaged index. If that fails, the server builds it at the next request to the collection. But if the memory limit is too small
// for the agent, it is too small for the server, which would be killed again and again.
func (v *Volume) rebuild(ctx context.Context, c *Check, host Host) error {
	err := v.attempt(ctx, c, host)
	if errors.Is(err, errKilled) {
		c.notBuilt = true
		if c.index != nil {
			return nil // The server can read it.
		}
		return hnsw.Block(v.indexFolder(&c.Collection))
	}
	c.built = err == nil
	if c.built || ctx.Err() != nil {
		return err
	}
	return v.DeleteIndex(c)
}

// attempt to build an index. If the memory could be too small, a file remembers the attempt until it ends: one that was killed is repeated
// only after a reboot, or with another memory limit.
func (v *Volume) attempt(ctx context.Context, c *Check, host Host) error {
	limit, err := memoryLimit()
	if err != nil {
		return err
	}
	if 2*c.parameters.Memory(len(c.records)) < limit {
		return v.BuildIndex(ctx, c)
	}
	file, now := v.indexFolder(&c.Collection)+attempted, fmt.Sprintf("boot %s, memory limit %d", host.Boot, limit)
	if before, err := os.ReadFile(file); err == nil && string(before) == now {
		return errKilled
	}
	if err := os.WriteFile(file, []byte(now), 0o600); err != nil {
		return fmt.Errorf("cannot record the attempt to build an index: %w", err)
	}
	return errors.Join(v.BuildIndex(ctx, c), os.Remove(file))
}

// attempted is the suffix of the file that remembers an attempt.
const attempted = ".attempt"

// memoryLimit of this container in bytes, at most the memory of the node.
func memoryLimit() (int64, error) {
	node := unix.Sysinfo_t{}
	if err := unix.Sysinfo(&node); err != nil {
		return 0, fmt.Errorf("cannot read the memory of the node: %w", err)
	}
	least := int64(node.Totalram) * int64(node.Unit) //nolint:gosec // No node has 2^63 bytes.
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, err := os.ReadFile(file)
		if limit, notNumber := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && notNumber == nil {
			least = min(least, limit)
		}
	}
	return least, nil
}

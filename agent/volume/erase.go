package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	codes "modernc.org/sqlite/lib"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/report"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// An Erasure is a request to give space back and to erase deleted data.
type Erasure struct {
	// Request names it. The volume does each request once. Empty: there is none.
	Request string
	// RemoveFolders *.damaged and lost-*, which can have vectors that are nowhere else.
	RemoveFolders bool

	// seen are the folders from before this start. A user cannot have meant later ones.
	seen []string
}

// pending says whether the request is not the one of the last result.
func (e Erasure) pending(last *v1alpha1.CompactResult) bool {
	return e.Request != "" && (last == nil || last.Request != e.Request)
}

func (e Erasure) result(state v1alpha1.CompactState, message string) *v1alpha1.CompactResult {
	return &v1alpha1.CompactResult{Request: e.Request, State: state, Message: message, Time: new(metav1.NewTime(time.Now().UTC().Truncate(time.Second)))}
}

// erase deleted data from a checked volume. Each step leaves a volume that the server can use, and can be repeated. keepsLog says whether
// the log must stay complete.
func (v *Volume) erase(ctx context.Context, e Erasure, host Host, keepsLog bool) *v1alpha1.CompactResult {
	if earlier := v.earlierResult(ctx, e.Request); earlier != nil {
		return earlier
	}
	before := v.size()
	needed, err := v.spaceForErasure(ctx)
	disk, failed := readDisk(v.folder)
	if err := errors.Join(err, failed); err != nil {
		return e.result(v1alpha1.CompactFailed, err.Error())
	}
	if float64(needed) > disk.free {
		result := e.result(v1alpha1.CompactNoSpace, "")
		result.Needed = needed
		return result
	}
	left, err := v.eraseRecords(ctx, host, keepsLog)
	var foreign []string
	if err == nil {
		foreign, err = v.accountForTables(ctx)
	}
	if err == nil {
		err = v.shrink(ctx, left)
	}
	result := e.finish(v.folder, left, err)
	if err == nil && len(foreign) > 0 && result.State != v1alpha1.CompactFailed {
		const format = "%s These tables are not Chroma's, and can have deleted data. Empty or drop them: %q"
		result.State, result.Message = v1alpha1.CompactIncomplete, strings.TrimSpace(fmt.Sprintf(format, result.Message, foreign))
	}
	result.Freed = max(0, before-v.size())
	if text, err := json.Marshal(result); err == nil {
		_ = v.exec(ctx, `INSERT OR REPLACE INTO function_chroma_erasures VALUES (?, ?)`, e.Request, string(text)) // The state has it too.
	}
	return result
}

// earlierResult of a request. Nil: the database has none.
func (v *Volume) earlierResult(ctx context.Context, request string) (result *v1alpha1.CompactResult) {
	text := []byte{}
	err := v.each(ctx, func(row scanner) error { return row.Scan(&text) }, `SELECT result FROM function_chroma_erasures WHERE request = ?`, request)
	if err != nil || json.Unmarshal(text, &result) != nil {
		return nil // Until the first history, the table is missing.
	}
	return result
}

// finish an erasure that has left these collections, or has failed.
func (e Erasure) finish(folder string, left []Collection, err error) *v1alpha1.CompactResult {
	folders := asideFolders(folder)
	unseen := slices.ContainsFunc(folders, func(name string) bool { return !slices.Contains(e.seen, name) })
	for _, name := range slices.Backward(folders) { // A later start finds the remaining ones only without a gap in their numbers.
		if err == nil && e.RemoveFolders && !unseen {
			err = os.RemoveAll(filepath.Join(folder, name))
		}
	}
	folders = asideFolders(folder)
	result := e.result(v1alpha1.CompactErased, "")
	result.Folders = int64(len(folders))
	switch {
	case errors.Is(err, syscall.ENOSPC), hasCode(err, codes.SQLITE_FULL):
		result.State, result.Message = v1alpha1.CompactFailed, "The volume became full. Enlarge it, and try again."
	case err != nil:
		result.State, result.Message = v1alpha1.CompactFailed, err.Error()
	case len(left) > 0:
		result.State, result.Message = v1alpha1.CompactIncomplete, "These collections can still have deleted data. They need a repair, or had an unfinished write:"
		for _, c := range left {
			result.Message += fmt.Sprintf(" %q", c.Name)
		}
	case e.RemoveFolders && unseen:
		result.State, result.Message = v1alpha1.CompactIncomplete, "No folder was removed, because the agent set another index aside during this start."
	case len(folders) > 0:
		result.State = v1alpha1.CompactIncomplete
	}
	return result
}

// eraseRecords from the indexes and from the tables, and return the collections that can still have deleted data. Free pages keep it.
func (v *Volume) eraseRecords(ctx context.Context, host Host, keepsLog bool) (left []Collection, err error) {
	if err := v.beginHistory(ctx, time.Now().Unix()); err != nil {
		return nil, err
	}
	if err := v.transaction(ctx, func() error { return v.endLogs(ctx) }); err != nil {
		return nil, err
	}
	collections, err := v.Collections(ctx)
	if err != nil {
		return nil, err
	}
	compactor, err := newCompactor(ctx, v, alone{v})
	if err != nil {
		return nil, err
	}
	for i, collection := range collections {
		v.advance(report.StepCompactLog, "", i, len(collections))
		erased, err := compactor.eraseCollection(ctx, collection, host, keepsLog)
		newest, failed := v.newestEntry(ctx, &collection)
		if err := errors.Join(err, failed); err != nil {
			return nil, err
		}
		if !erased || newest > collection.applied { // The server can have been killed before it applied a deletion.
			left = append(left, collection)
		}
	}
	tables, err := v.recordTables(ctx)
	if err != nil {
		return nil, err
	}
	v.advance(report.StepShrinkDatabase, "", 0, 0)
	if err := v.transaction(ctx, func() error { return tables.removeOrphans(ctx) }); err != nil {
		return nil, err
	}
	return left, v.reindexDocuments(ctx)
}

// endLogs appends an entry without an effect to the log of each collection. The newest entry always stays, and must have no deleted data.
func (v *Volume) endLogs(ctx context.Context) error {
	collections, err := v.positions(ctx)
	if err != nil {
		return err
	}
	for i := range collections {
		c := &collections[i]
		newest, err := v.newestEntry(ctx, c)
		if err != nil {
			return err
		}
		if newest == 0 || newest != c.applied && c.dimension != 0 { // Without a dimension, no entry has created a record.
			continue // The server has yet to apply the newest entry.
		}
		end, err := v.number(ctx, `INSERT INTO embeddings_queue (operation, topic, id, metadata) VALUES (?, ?, lower(hex(randomblob(16))), '{}') RETURNING seq_id`,
			opDelete, c.topic())
		if err != nil {
			return err
		}
		if err := v.setPosition(ctx, c.metadata, end); err != nil {
			return err
		}
	}
	return nil
}

// eraseCollection gives a collection a new index with all writes, and then needs no old entries of its log.
func (k *compactor) eraseCollection(ctx context.Context, collection Collection, host Host, keepsLog bool) (erased bool, err error) {
	c, err := k.Check(ctx, collection)
	if err != nil {
		return false, err
	}
	defer c.Close()
	hasIndex := c.Index != IndexNone && c.Records > 0
	switch {
	case !c.Rebuildable() && (c.Index != IndexIntact || c.withoutVector > 0):
		return false, nil
	case hasIndex:
		c.wholeIndex = true
		err = k.attempt(ctx, c, host)
	default: // The server fills the files of a new index with whatever its memory had.
		if err = k.DeleteIndex(c); err == nil {
			err = errors.Join(syncDisk(k.folder), k.setPosition(ctx, c.segment, 0))
		}
	}
	if errors.Is(err, errKilled) || errors.Is(err, hnsw.ErrParameters) {
		return false, nil
	}
	if err == nil && hasIndex {
		err = k.setPosition(ctx, c.segment, c.applied)
	}
	if err != nil {
		return false, err
	}
	if hasIndex && (!keepsLog || !c.Rebuildable()) {
		return true, k.purge(ctx, &c.Collection)
	}
	c.Close()
	limit, _ := memoryLimit() // Without a limit, the window is the usual one.
	before, old := k.unmerged, anyAge(time.Now())
	old.window = max(window, int(min(limit/memoryPerEntry, largestWindow)))
	err = k.withoutSync(ctx, func() error {
		return k.compact(ctx, &c.Collection, c.applied, old, func() (bool, error) { return true, ctx.Err() })
	})
	return k.unmerged == before, err
}

// withoutSync of each merge. In WAL mode, a power failure can then undo the last ones, but only whole ones.
func (v *Volume) withoutSync(ctx context.Context, merge func() error) error {
	if mode, err := v.journalMode(ctx); err != nil || mode != journalWAL {
		return merge()
	}
	if err := v.exec(ctx, `PRAGMA synchronous = NORMAL`); err != nil {
		return err
	}
	return errors.Join(merge(), v.exec(context.WithoutCancel(ctx), `PRAGMA synchronous = FULL`))
}

// purge the entries that the index of a collection has, as Chroma does.
func (v *Volume) purge(ctx context.Context, c *Collection) error {
	newest, err := v.newestEntry(ctx, c)
	for removed := int64(1); err == nil && removed > 0; {
		if err = v.exec(ctx, `DELETE FROM embeddings_queue WHERE seq_id IN (SELECT seq_id FROM embeddings_queue WHERE topic = ? AND seq_id <= ? ORDER BY seq_id LIMIT ?)`,
			c.topic(), min(c.applied, newest-1), window); err == nil {
			removed, err = v.number(ctx, `SELECT changes()`)
		}
	}
	return err
}

// Package erase removes deleted data from the volume of a stopped server, and gives its space back.
package erase

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/agent/volume/tuning"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

// An Erasure is a request to give space back and to erase deleted data.
type Erasure struct {
	// Request names it. The volume does each request once. Empty: there is none.
	Request string
	// RemoveFolders *.damaged and lost-*, which can have vectors that are nowhere else.
	RemoveFolders bool

	// Seen are the folders from before this start. A user cannot have meant later ones.
	Seen []string
}

// Pending says whether the request is not the one of the last result.
func (e Erasure) Pending(last *v1alpha1.CompactResult) bool {
	return e.Request != "" && (last == nil || last.Request != e.Request)
}

// Result of the request, at this time.
func (e Erasure) Result(state v1alpha1.CompactState, message string) *v1alpha1.CompactResult {
	return &v1alpha1.CompactResult{Request: e.Request, State: state, Message: message, Time: new(metav1.NewTime(time.Now().UTC().Truncate(time.Second)))}
}

// Run deleted data from a checked volume. Each step leaves a volume that the server can use, and can be repeated. keepsLog says whether
// the log must stay complete.
func Run(ctx context.Context, db *sqlite.Stopped, e Erasure, host state.Host, keepsLog bool) *v1alpha1.CompactResult {
	if earlier := earlierResult(ctx, db, e.Request); earlier != nil {
		return earlier
	}
	before := sizeOfFiles(db)
	needed, err := spaceForErasure(ctx, db)
	disk, failed := filesystem.Read(db.Folder())
	if err := errors.Join(err, failed); err != nil {
		return e.Result(v1alpha1.CompactFailed, err.Error())
	}
	if float64(needed) > disk.Usable() {
		result := e.Result(v1alpha1.CompactNoSpace, "")
		result.Needed = needed
		return result
	}
	left, err := eraseDatabase(ctx, db, host, keepsLog)
	result := e.finish(db.Folder(), left, err)
	result.Freed = max(0, before-sizeOfFiles(db))
	if text, err := json.Marshal(result); err == nil {
		_ = db.Exec(ctx, `INSERT OR REPLACE INTO function_chroma_erasures VALUES (?, ?)`, e.Request, string(text)) // The state has it too.
	}
	return result
}

// earlierResult of a request. Nil: the database has none.
func earlierResult(ctx context.Context, db sqlite.Reader, request string) (result *v1alpha1.CompactResult) {
	text := []byte{}
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&text) }, `SELECT result FROM function_chroma_erasures WHERE request = ?`, request)
	if err != nil || json.Unmarshal(text, &result) != nil {
		return nil // Until the first history, the table is missing.
	}
	return result
}

// eraseDatabase and its indexes, and return what can still have deleted data.
func eraseDatabase(ctx context.Context, db *sqlite.Stopped, host state.Host, keepsLog bool) (left remains, err error) {
	left.collections, err = eraseRecords(ctx, db, host, keepsLog)
	if err != nil {
		return left, err
	}
	left.tables, err = accountForTables(ctx, db)
	if err != nil {
		return left, err
	}
	if err := Shrink(ctx, db, left.collections); err != nil {
		return left, err
	}
	collections, err := chromadb.Positions(ctx, db)
	left.files = foreignFiles(db.Folder(), collections)
	return left, err
}

// RunEmpty erases a volume that has no database.
func (e Erasure) RunEmpty(folder string) *v1alpha1.CompactResult {
	return e.finish(folder, remains{files: foreignFiles(folder, nil)}, nil)
}

// finish an erasure that has left something, or has failed.
func (e Erasure) finish(folder string, left remains, err error) *v1alpha1.CompactResult {
	folders := repair.AsideFolders(folder)
	unseen := slices.ContainsFunc(folders, func(name string) bool { return !slices.Contains(e.Seen, name) })
	for _, name := range slices.Backward(folders) { // A later start finds the remaining ones only without a gap in their numbers.
		if err == nil && e.RemoveFolders && !unseen {
			err = os.RemoveAll(filepath.Join(folder, name))
		}
	}
	folders = repair.AsideFolders(folder)
	result := e.Result(v1alpha1.CompactErased, "")
	result.Folders = int64(len(folders))
	sentences := left.sentences()
	if e.RemoveFolders && unseen {
		sentences = slices.Insert(sentences, 0, "No folder was removed, because the agent set another index aside during this start.")
	}
	switch {
	case errors.Is(err, syscall.ENOSPC), sqlite.IsFull(err):
		result.State, result.Message = v1alpha1.CompactFailed, "The volume became full. Enlarge it, and try again."
	case err != nil:
		result.State, result.Message = v1alpha1.CompactFailed, err.Error()
	case len(sentences) > 0, len(folders) > 0:
		result.State, result.Message = v1alpha1.CompactIncomplete, strings.Join(sentences, " ")
	}
	return result
}

// eraseRecords from the indexes and from the tables, and return the collections that can still have deleted data. Free pages keep it.
func eraseRecords(ctx context.Context, db *sqlite.Stopped, host state.Host, keepsLog bool) (left []chromadb.Collection, err error) {
	if err := chromadb.BeginHistory(ctx, db, time.Now().Unix()); err != nil {
		return nil, err
	}
	if err := db.Transaction(ctx, func() error { return chromadb.EndLogs(ctx, db) }); err != nil {
		return nil, err
	}
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return nil, err
	}
	compactor, err := log.NewCompactor(ctx, db, log.StoppedPace{Stopped: db})
	if err != nil {
		return nil, err
	}
	for i, collection := range collections {
		report.Advance(ctx, report.StepCompactLog, "", i, len(collections))
		erased, err := eraseCollection(ctx, db, compactor, collection, host, keepsLog)
		newest, failed := chromadb.NewestEntry(ctx, db, &collection)
		if err := errors.Join(err, failed); err != nil {
			return nil, err
		}
		if !erased || newest > collection.Applied { // The server can have been killed before it applied a deletion.
			left = append(left, collection)
		}
	}
	tables, err := chromadb.OpenTables(ctx, db)
	if err != nil {
		return nil, err
	}
	report.Advance(ctx, report.StepShrinkDatabase, "", 0, 0)
	if err := db.Transaction(ctx, func() error { return errors.Join(deleted.Forget(ctx, tables), proveNoOrphans(ctx, db)) }); err != nil {
		return nil, err
	}
	if err := errors.Join(tables.FollowDocuments(ctx), tuning.DropOldWords(ctx, db)); err != nil {
		return nil, err
	}
	return left, chromadb.ReindexDocuments(ctx, db)
}

// eraseCollection gives a collection a new index with all writes, and then needs no old entries of its log.
func eraseCollection(
	ctx context.Context, db *sqlite.Stopped, k *log.Compactor, collection chromadb.Collection, host state.Host, keepsLog bool,
) (erased bool, err error) {
	if len(foreignInIndex(chromadb.IndexFolder(db, &collection))) > 0 {
		return false, nil // A new index would move them to another folder.
	}
	c, err := repair.CheckCollection(ctx, db, collection)
	if err != nil {
		return false, err
	}
	defer c.Close()
	hasIndex := c.Index != repair.IndexNone && c.Records > 0
	switch {
	case !c.Rebuildable() && (c.Index != repair.IndexIntact || c.WithoutVector > 0):
		return false, nil
	case hasIndex:
		c.WholeIndex = true
		err = repair.Attempt(ctx, db, c, host)
	default: // The server fills the files of a new index with whatever its memory had.
		err = repair.ForgetIndex(ctx, db, c)
	}
	if errors.Is(err, repair.ErrKilled) || errors.Is(err, hnsw.ErrParameters) {
		return false, nil
	}
	if err == nil && hasIndex {
		err = chromadb.SetPosition(ctx, db, c.VectorSegment, c.Applied)
	}
	if err != nil {
		return false, err
	}
	if hasIndex && (!keepsLog || !c.Rebuildable()) {
		return true, chromadb.Purge(ctx, db, &c.Collection)
	}
	c.Close()
	limit, _ := repair.MemoryLimit() // Without a limit, the compaction takes little.
	err = db.WithoutSync(ctx, func() (err error) {
		if erased, err = k.MergeAll(ctx, &c.Collection, limit); err != nil || !erased {
			return err
		}
		tables, err := chromadb.OpenTables(ctx, db)
		if err != nil {
			return err
		}
		return followTables(ctx, tables, &c.Collection)
	})
	return erased, err
}

package checks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
)

// longestStandstill of a backlog. One compaction of 10,000 documents has taken six minutes on half a core.
const longestStandstill = 10 * time.Minute

// largestManifest is far above the size at which Chroma moves old fragments into a snapshot.
const largestManifest = 4 << 20

// largeBacklog makes a read take seconds. Our copies and restores stay below it.
const largeBacklog = 25_000

const progressOfCollections = `SELECT id, log_position, last_compaction_time_secs < $2, name FROM collections
	WHERE NOT is_deleted AND id = ANY(string_to_array($1, ','))`

// forkPrefix begins the name of a backup's fork, whose backlog slows down no client.
const forkPrefix = "function-chroma-backup-"

// logFilePattern keeps a server from choosing any other path for a request. It leaves out the files that a fork shares.
var logFilePattern = regexp.MustCompile(`^(log|snapshot)(/\w[\w=.-]*){1,2}$`)

// progress of one collection.
type progress struct {
	lastIndexed int64
	// isIdle says that no compaction has ended for longestStandstill.
	isIdle bool
	name   string
}

// A backlog of one collection.
type backlog struct {
	writes int64
	// oldest is not before the first of them. It is zero unless the collection is idle.
	oldest time.Time
}

// findBacklogs returns the large ones, and the collections with a write from before a time that no compaction since
// then has taken. That shows each cause, also a compactor that is killed before it can count its failure.
func findBacklogs(ctx context.Context, conn *pgconn.PgConn, bucket filesIn, ids []string, since time.Time) (
	large []distributed.CollectionBacklog, standing []string, err error,
) {
	known, err := readProgress(ctx, conn, ids, since)
	if err != nil {
		return nil, nil, err
	}
	ids = slices.Sorted(maps.Keys(known))
	backlogs, err := forEach(ctx, ids, func(ctx context.Context, id string) (backlog, error) {
		return bucket.backlogOf(ctx, id, known[id])
	})
	for i, id := range ids {
		if oldest := backlogs[i].oldest; !oldest.IsZero() && oldest.Before(since) {
			standing = append(standing, id)
		}
		if name := known[id].name; backlogs[i].writes >= largeBacklog && !strings.HasPrefix(name, forkPrefix) {
			collection := v1alpha1.CollectionReference{ID: id, Name: name}
			large = append(large, distributed.CollectionBacklog{CollectionReference: collection, Writes: backlogs[i].writes})
		}
	}
	slices.SortStableFunc(large, func(a, b distributed.CollectionBacklog) int { return cmp.Compare(b.Writes, a.Writes) })
	return large[:min(len(large), mostNamed)], standing, err
}

func readProgress(ctx context.Context, conn *pgconn.PgConn, ids []string, since time.Time) (map[string]progress, error) {
	parameters := [][]byte{[]byte(strings.Join(ids, ",")), []byte(strconv.FormatInt(since.Unix(), 10))}
	result := conn.ExecParams(ctx, progressOfCollections, parameters, nil, nil, nil).Read()
	known := map[string]progress{}
	for _, row := range result.Rows[:min(len(result.Rows), len(ids))] {
		if len(row) != 4 || !slices.Contains(ids, string(row[0])) {
			continue
		}
		if position, err := strconv.ParseInt(string(row[1]), 10, 64); err == nil {
			known[string(row[0])] = progress{
				lastIndexed: position, isIdle: string(row[2]) == "t", name: string(namePattern.Find(row[3])),
			}
		}
	}
	return known, result.Err
}

// A manifest lists the files of a collection's log. A snapshot stands for older fragments.
type manifest struct {
	Snapshots []logFile `json:"snapshots"`
	Fragments []logFile `json:"fragments"`
}

type logFile struct {
	Fragment string `json:"path"`
	Snapshot string `json:"path_to_snapshot"`
	// Limit is the position after its last entry.
	Limit struct {
		Offset int64 `json:"offset"`
	} `json:"limit"`
}

// fileAfter returns the first file with an entry after a position. Empty: the log ends there.
func (m manifest) fileAfter(position int64) string {
	for _, file := range slices.Concat(m.Snapshots, m.Fragments) {
		if path := file.Fragment + file.Snapshot; file.Limit.Offset > position+1 && logFilePattern.MatchString(path) {
			return path
		}
	}
	return ""
}

// lastWritten returns the position of the last entry. It is 0 for an empty log.
func (m manifest) lastWritten() (position int64) {
	for _, file := range slices.Concat(m.Snapshots, m.Fragments) {
		position = max(position, file.Limit.Offset-1)
	}
	return position
}

func (f filesIn) backlogOf(ctx context.Context, id string, of progress) (backlog, error) {
	folder := "logs/" + id + "/"
	object, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: new(folder + "manifest/MANIFEST")})
	if err != nil {
		return backlog{}, unlessMissing(err)
	}
	defer object.Body.Close()
	var log manifest
	if err := json.NewDecoder(io.LimitReader(object.Body, largestManifest)).Decode(&log); err != nil {
		return backlog{}, fmt.Errorf("cannot read the manifest of a log: %w", err)
	}
	found, path := backlog{writes: log.lastWritten() - of.lastIndexed}, log.fileAfter(of.lastIndexed)
	if path == "" || !of.isIdle {
		return found, nil
	}
	file, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: new(folder + path), Range: new("bytes=0-0")})
	if err != nil {
		return found, unlessMissing(err)
	}
	defer file.Body.Close()
	found.oldest = aws.ToTime(file.LastModified)
	return found, nil
}

// unlessMissing ignores a missing file: a collection without writes has no log, and the collector deletes indexed files.
func unlessMissing(err error) error {
	if errors.As(err, new(*types.NoSuchKey)) {
		return nil
	}
	return fmt.Errorf("cannot read a log: %w", err)
}

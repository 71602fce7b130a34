package checks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/jackc/pgx/v5/pgconn"
)

// longestStandstill of a backlog. One compaction of 10,000 documents has taken six minutes on half a core.
const longestStandstill = 10 * time.Minute

// largestManifest is far above the size at which Chroma moves old fragments into a snapshot.
const largestManifest = 4 << 20

const positionsOfIdle = `SELECT id, log_position FROM collections
	WHERE NOT is_deleted AND id = ANY(string_to_array($1, ',')) AND last_compaction_time_secs < $2`

// logFilePattern keeps a server from choosing any other path for a request. It leaves out the files that a fork shares.
var logFilePattern = regexp.MustCompile(`^(log|snapshot)(/\w[\w=.-]*){1,2}$`)

// findStanding returns collections with a write from before a time that no compaction since then has taken. That shows
// each cause, also a compactor that is killed before it can count its failure.
func findStanding(ctx context.Context, conn *pgconn.PgConn, bucket filesIn, ids []string, since time.Time) ([]string, error) {
	parameters := [][]byte{[]byte(strings.Join(ids, ",")), []byte(strconv.FormatInt(since.Unix(), 10))}
	result := conn.ExecParams(ctx, positionsOfIdle, parameters, nil, nil, nil).Read()
	if result.Err != nil {
		return nil, result.Err
	}
	var idle []string
	lastIndexed := map[string]int64{}
	for _, row := range result.Rows[:min(len(result.Rows), len(ids))] {
		if len(row) != 2 || !slices.Contains(ids, string(row[0])) {
			continue
		}
		if position, err := strconv.ParseInt(string(row[1]), 10, 64); err == nil {
			idle, lastIndexed[string(row[0])] = append(idle, string(row[0])), position
		}
	}
	written, err := forEach(ctx, idle, func(ctx context.Context, id string) (time.Time, error) {
		return bucket.timeOfFirstUnindexed(ctx, id, lastIndexed[id])
	})
	var standing []string
	for i, id := range idle {
		if !written[i].IsZero() && written[i].Before(since) {
			standing = append(standing, id)
		}
	}
	return standing, err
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

// timeOfFirstUnindexed is not before the oldest write that waits. Zero: none waits.
func (f filesIn) timeOfFirstUnindexed(ctx context.Context, id string, lastIndexed int64) (time.Time, error) {
	folder := "logs/" + id + "/"
	object, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: new(folder + "manifest/MANIFEST")})
	if err != nil {
		return time.Time{}, unlessMissing(err)
	}
	defer object.Body.Close()
	var log manifest
	if err := json.NewDecoder(io.LimitReader(object.Body, largestManifest)).Decode(&log); err != nil {
		return time.Time{}, fmt.Errorf("cannot read the manifest of a log: %w", err)
	}
	path := log.fileAfter(lastIndexed)
	if path == "" {
		return time.Time{}, nil
	}
	file, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: new(folder + path), Range: new("bytes=0-0")})
	if err != nil {
		return time.Time{}, unlessMissing(err)
	}
	defer file.Body.Close()
	return aws.ToTime(file.LastModified), nil
}

// unlessMissing ignores a missing file: a collection without writes has no log, and the collector deletes indexed files.
func unlessMissing(err error) error {
	if errors.As(err, new(*types.NoSuchKey)) {
		return nil
	}
	return fmt.Errorf("cannot read a log: %w", err)
}

package checks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/errgroup"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// mostNamed collections in a condition.
const mostNamed = 5

// sampleSize is the sum of the limits in sampleOfCollections.
const sampleSize = 28

const (
	// hasCollections asks first, since a query of an absent table would leave an error in the log of Postgres each time.
	hasCollections = `SELECT 1 WHERE to_regclass('collections') IS NOT NULL`

	// A compactor counts the failures of a collection, and a success sets the count to 0. Chroma's own limit is five. This
	// finds a failing collection among any number, and needs no bucket. The parameter has those whose backlog stands still.
	stalledCollections = `SELECT c.id, d.tenant_id, d.name, c.name FROM collections c JOIN databases d ON d.id = c.database_id
		WHERE NOT c.is_deleted AND (c.compaction_failure_count >= 5 OR c.id = ANY(string_to_array($1, ','))) ORDER BY c.id LIMIT 5`

	// Each minute, the collector deletes the versions that are older than a minute, except for the last two. A busy
	// collection gets a version every ten seconds. A collection that was idle has old versions until the next run.
	hasGarbage = `SELECT 1 FROM collections WHERE NOT is_deleted AND num_versions > 2
		AND oldest_version_ts < (now() AT TIME ZONE 'UTC') - interval '3 minutes'
		AND (num_versions > 12 OR last_compaction_time_secs < extract(epoch FROM now()) - 180) LIMIT 1`

	// An older Postgres or bucket most likely differs in the busy collections, or in the newest. An emptied bucket also
	// lacks the oldest, however many were created since. A busy collection whose indexing has just
	// stalled is among the last that were compacted over ten minutes ago. Chance finds the others.
	sampleOfCollections = `(SELECT id FROM collections WHERE NOT is_deleted ORDER BY last_compaction_time_secs DESC, id LIMIT 12)
		UNION (SELECT id FROM collections WHERE NOT is_deleted AND last_compaction_time_secs < extract(epoch FROM now()) - 600
			ORDER BY last_compaction_time_secs DESC, id LIMIT 8)
		UNION (SELECT id FROM collections WHERE NOT is_deleted ORDER BY created_at DESC, id LIMIT 3)
		UNION (SELECT id FROM collections WHERE NOT is_deleted ORDER BY created_at, id LIMIT 1)
		UNION (SELECT id FROM collections WHERE NOT is_deleted ORDER BY random() LIMIT 4)`

	positionsInLog = `SELECT id, log_position FROM collections WHERE NOT is_deleted AND id = ANY(string_to_array($1, ','))`
)

var (
	idPattern = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	// namePattern allows only plain names, because any server can answer.
	namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$`)
)

var errNoCatalog = errors.New("there is no table of collections")

// checkCatalog reads the symptoms of lasting failures. Without a bucket, it compares nothing with it.
func (c *Checker) checkCatalog(ctx context.Context, through dialer, targets distributed.Targets) answer {
	unread := answer{found: finding.New(finding.CatalogUnread, nil)}
	config, err := c.postgresConfig(&attempt{target: *targets.Postgres}, through)
	if err != nil {
		return unread
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err != nil {
		return unread
	}
	defer conn.Close(ctx)
	catalog, err := readCatalog(ctx, conn)
	if err != nil {
		return unread
	}
	var standing []string
	if bucket := targets.ObjectStorage; bucket != nil {
		files := filesIn{client: c.bucketClient(through, *bucket), bucket: bucket.Bucket}
		ids, err := sample(ctx, conn, targets.Suspect)
		if err != nil {
			return unread
		}
		catalog.Outdated, catalog.Lost, err = compare(ctx, conn, files, ids)
		catalog.Compared = err == nil
		catalog.Backlogs, standing, err = findBacklogs(ctx, conn, files, ids, c.environment.Now().Add(-longestStandstill))
		catalog.BacklogsUnread = err != nil
	}
	if catalog.Stalled, err = readStalled(ctx, conn, standing); err != nil {
		return unread
	}
	return answer{found: finding.New(finding.CheckPassed, nil), catalog: catalog}
}

func readCatalog(ctx context.Context, conn *pgconn.PgConn) (*distributed.Catalog, error) {
	if exists, err := rows(ctx, conn, hasCollections); len(exists) == 0 {
		return nil, errors.Join(errNoCatalog, err)
	}
	garbage, err := rows(ctx, conn, hasGarbage)
	return &distributed.Catalog{HasGarbage: len(garbage) > 0}, err
}

// readStalled names the collections whose compaction keeps failing, and those with these IDs.
func readStalled(ctx context.Context, conn *pgconn.PgConn, ids []string) (stalled []v1alpha1.CollectionReference, err error) {
	result := conn.ExecParams(ctx, stalledCollections, [][]byte{[]byte(strings.Join(ids, ","))}, nil, nil, nil).Read()
	for _, row := range result.Rows[:min(len(result.Rows), mostNamed)] {
		if len(row) != 4 || !idPattern.Match(row[0]) {
			continue
		}
		collection := v1alpha1.CollectionReference{ID: string(row[0])}
		if namePattern.Match(row[1]) && namePattern.Match(row[2]) {
			collection.Tenant, collection.Database = string(row[1]), string(row[2])
		}
		if namePattern.Match(row[3]) {
			collection.Name = string(row[3])
		}
		stalled = append(stalled, collection)
	}
	return stalled, result.Err
}

// sample returns the IDs of some collections, and of those that had a problem before.
func sample(ctx context.Context, conn *pgconn.PgConn, before []string) ([]string, error) {
	picked, err := rows(ctx, conn, sampleOfCollections)
	if err != nil {
		return nil, err
	}
	ids := slices.Clone(before[:min(len(before), 3*mostNamed)])
	for _, row := range picked[:min(len(picked), sampleSize)] {
		if len(row) == 1 {
			ids = append(ids, string(row[0]))
		}
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return !idPattern.MatchString(id) })
	return slices.Compact(slices.Sorted(slices.Values(ids))), nil
}

// compare collections with the bucket.
func compare(ctx context.Context, conn *pgconn.PgConn, bucket filesIn, ids []string) (outdated, lost []string, err error) {
	outdated, err = findOutdated(ctx, conn, bucket, ids)
	if err != nil {
		return nil, nil, err
	}
	lost, err = findLost(ctx, conn, bucket, ids)
	return outdated, lost, err
}

// findOutdated returns collections whose log has dropped records that Postgres does not know as indexed. A compactor
// tells Postgres first and the log afterwards. So reading in the opposite order finds none in a working system.
func findOutdated(ctx context.Context, conn *pgconn.PgConn, bucket filesIn, ids []string) ([]string, error) {
	firstUnindexed, err := forEach(ctx, ids, bucket.cursor)
	if err != nil {
		return nil, err
	}
	positions := conn.ExecParams(ctx, positionsInLog, [][]byte{[]byte(strings.Join(ids, ","))}, nil, nil, nil).Read()
	var outdated []string
	for _, row := range positions.Rows {
		if len(row) != 2 {
			continue
		}
		lastIndexed, err := strconv.ParseInt(string(row[1]), 10, 64)
		if at := slices.Index(ids, string(row[0])); err == nil && at >= 0 && firstUnindexed[at] > lastIndexed+1 {
			outdated = append(outdated, ids[at])
		}
	}
	slices.Sort(outdated)
	return outdated[:min(len(outdated), mostNamed)], positions.Err
}

// filesIn a bucket.
type filesIn struct {
	client *s3.Client
	bucket string
}

// forEach reads something for each name, a few at a time.
func forEach[T any](ctx context.Context, names []string, read func(context.Context, string) (T, error)) ([]T, error) {
	results := make([]T, len(names))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for i, name := range names {
		group.Go(func() (err error) {
			results[i], err = read(ctx, name)
			return err
		})
	}
	return results, group.Wait() //nolint:wrapcheck // It is an error of read.
}

// cursor returns the offset of the first record that is not indexed. It is 0 before the first compaction.
func (f filesIn) cursor(ctx context.Context, id string) (int64, error) {
	key := "logs/" + id + "/cursor/compaction.json"
	object, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: &key})
	if err != nil {
		return 0, unlessMissing(err)
	}
	defer object.Body.Close()
	var cursor struct {
		Position struct {
			Offset int64 `json:"offset"`
		} `json:"position"`
	}
	if err := json.NewDecoder(object.Body).Decode(&cursor); err != nil {
		return 0, fmt.Errorf("cannot read a cursor: %w", err)
	}
	return cursor.Position.Offset, nil
}

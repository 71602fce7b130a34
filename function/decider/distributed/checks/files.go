package checks

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/jackc/pgx/v5/pgconn"
)

const versionFiles = `SELECT id, version_file_name FROM collections
	WHERE NOT is_deleted AND id = ANY(string_to_array($1, ','))`

// versionFilePattern keeps a server from choosing any other path for a request.
var versionFilePattern = regexp.MustCompile(
	`^tenant/[^/]{3,}/database/[0-9a-f-]{36}/collection/[0-9a-f-]{36}/versionfiles/[\w-]+$`)

// findLost returns collections whose version file the bucket lacks. The sysdb writes a file with a new name for each
// creation, fork, compaction and garbage collection, and names it in Postgres afterwards. A cursor of the log would
// prove nothing, because it follows Postgres after any delay.
func findLost(ctx context.Context, conn *pgconn.PgConn, bucket filesIn, ids []string) ([]string, error) {
	before, err := readVersionFiles(ctx, conn, ids)
	if err != nil {
		return nil, err
	}
	missing, err := forEach(ctx, before, bucket.lacks)
	if err != nil || !slices.Contains(missing, true) {
		return nil, err
	}
	// A file may be gone if its collection was changed or deleted meanwhile.
	after, err := readVersionFiles(ctx, conn, ids)
	var lost []string
	for i, id := range ids {
		if missing[i] && before[i] == after[i] && len(lost) < mostNamed {
			lost = append(lost, id)
		}
	}
	return lost, err
}

// readVersionFiles returns a key for each collection. Empty: it has none.
func readVersionFiles(ctx context.Context, conn *pgconn.PgConn, ids []string) ([]string, error) {
	keys := make([]string, len(ids))
	result := conn.ExecParams(ctx, versionFiles, [][]byte{[]byte(strings.Join(ids, ","))}, nil, nil, nil).Read()
	for _, row := range result.Rows {
		if len(row) != 2 || !versionFilePattern.Match(row[1]) {
			continue
		}
		if at := slices.Index(ids, string(row[0])); at >= 0 {
			keys[at] = string(row[1])
		}
	}
	return keys, result.Err
}

// lacks reads one byte. The answer to HEAD has no error code, so the 404 of a proxy would look like a lost file.
func (f filesIn) lacks(ctx context.Context, key string) (bool, error) {
	if key == "" {
		return false, nil
	}
	object, err := f.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &f.bucket, Key: &key, Range: new("bytes=0-0")})
	if _, missing := errors.AsType[*types.NoSuchKey](err); missing {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot read a version file: %w", err)
	}
	defer object.Body.Close()
	return false, nil
}

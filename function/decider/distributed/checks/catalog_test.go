package checks_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// tables has the columns of Chroma's migration that the function reads.
const tables = `SET ROLE chroma;
CREATE SCHEMA atlas_schema_revisions;
CREATE TABLE atlas_schema_revisions.atlas_schema_revisions AS SELECT '20260810120000' AS version;
CREATE TABLE databases (id text, tenant_id text, name text);
INSERT INTO databases VALUES ('plain', 'acme', 'shop'), ('odd', E'a\nb', 'shop');
CREATE TABLE collections (id text, name text DEFAULT 'books', database_id text DEFAULT 'plain',
	is_deleted boolean DEFAULT false, compaction_failure_count integer DEFAULT 0,
	num_versions integer DEFAULT 2, oldest_version_ts timestamp DEFAULT '2020-01-01', last_compaction_time_secs bigint DEFAULT 0,
	log_position bigint DEFAULT 20, version_file_name text, created_at timestamp DEFAULT '2022-01-01')`

func testCatalog(t *testing.T, postgres postgresServer) {
	skip.Below(t, level.Merge)
	const id, other = "fb053487-7ba2-4a33-81c5-3339d662fd6e", "00000000-7ba2-4a33-81c5-3339d662fd6e"
	store := endpoint("http", "127.0.0.1", startStore(t))
	postgres.exec(t, "sysdb", tables)
	// A real log has written this after the compaction of 20 records.
	cursor := strings.NewReader(`{"position":{"offset":21},"epoch_us":1798505230000000,"writer":"rust-log-service-0"}`)
	put := &s3.PutObjectInput{Bucket: new("chroma-storage"), Key: new("logs/" + id + "/cursor/compaction.json"), Body: cursor}
	if _, err := client(store, accessKey, secretKey).PutObject(t.Context(), put); err != nil {
		t.Fatal(err)
	}
	const busy = "last_compaction_time_secs = extract(epoch FROM now())"
	for name, tc := range map[string]struct {
		set  string
		want distributed.Catalog
	}{
		"Healthy": {"compaction_failure_count = 4", distributed.Catalog{}},
		"Stalled": {
			"compaction_failure_count = 5", distributed.Catalog{Stalled: []v1alpha1.CollectionReference{{ID: id, Tenant: "acme", Database: "shop", Name: "books"}}},
		},
		"OddTenant":   {"compaction_failure_count = 5, database_id = 'odd', name = 'a b'", distributed.Catalog{Stalled: []v1alpha1.CollectionReference{{ID: id}}}},
		"OddID":       {"compaction_failure_count = 5, id = '../secret'", distributed.Catalog{}},
		"Deleted":     {"compaction_failure_count = 5, num_versions = 9, log_position = 0, is_deleted = true", distributed.Catalog{}},
		"IdleGarbage": {"num_versions = 3", distributed.Catalog{HasGarbage: true}},
		"JustWritten": {"num_versions = 8, " + busy, distributed.Catalog{}},
		"BusyGarbage": {"num_versions = 20, " + busy, distributed.Catalog{HasGarbage: true}},
		"BusyAndNew":  {"num_versions = 14, oldest_version_ts = now() AT TIME ZONE 'UTC' - interval '2 minutes', " + busy, distributed.Catalog{}},
		"Restored":    {"log_position = 19", distributed.Catalog{Outdated: []string{id}}},
		"LogBehind":   {"log_position = 30", distributed.Catalog{}},
	} {
		t.Run(name, func(t *testing.T) {
			postgres.exec(t, "sysdb", fmt.Sprintf("TRUNCATE collections; INSERT INTO collections VALUES ('%s'), ('%s'); UPDATE collections SET %s WHERE id = '%[1]s'",
				id, other, tc.set))
			got := ask(t, newChecker(t, nil, nil), Question{Settings: loopback(), Targets: distributed.Targets{
				Postgres: &distributed.PostgresTarget{
					Host: "127.0.0.1", Port: postgres.port, Database: "sysdb", SSLMode: "disable", Username: "chroma", Password: password,
				},
				ObjectStorage: &distributed.BucketTarget{
					Endpoint: store, Bucket: "chroma-storage", Region: "us-east-1", AccessKeyID: accessKey, SecretAccessKey: secretKey,
				},
				Suspect: []string{"'); DROP TABLE collections; --"},
			}})
			tc.want.Compared = true
			if diff := cmp.Diff(&tc.want, got.Catalog); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

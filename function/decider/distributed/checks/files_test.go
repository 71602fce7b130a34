package checks_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
)

func (s postgresServer) target(database string) *distributed.PostgresTarget {
	return &distributed.PostgresTarget{
		Host: "127.0.0.1", Port: s.port, Database: database, SSLMode: "disable", Username: username, Password: password,
	}
}

// bucketWith one object. The build of the S3 server takes minutes, so the quick tests get only its three answers.
func bucketWith(t *testing.T, key string) http.Handler {
	t.Helper()
	if level.Includes(level.Merge) {
		store := &url.URL{Scheme: "http", Host: address("127.0.0.1", startStore(t))}
		putObject(t, store.String(), "chroma-storage", key)
		return httputil.NewSingleHostReverseProxy(store)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/chroma-storage":
			fmt.Fprintf(w, "<ListBucketResult><Name>chroma-storage</Name><Contents><Key>%s</Key></Contents></ListBucketResult>", key)
		case "/chroma-storage/" + key:
			w.WriteHeader(http.StatusPartialContent)
		default:
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		}
	})
}

func testLostFilesAmongManyCollections(t *testing.T, postgres postgresServer) {
	const id = "fb053487-7ba2-4a33-81c5-3339d662fd6e"
	const folder = "tenant/é +%/database/" + id + "/collection/" + id + "/versionfiles/"
	const present, absent = "version_file_name = '" + folder + "0'", "version_file_name = '" + folder + "000001_flush'"
	const busy = ", last_compaction_time_secs = 9"
	bucket := bucketWith(t, folder+"0")
	postgres.exec(t, "sysdb", tables+`; INSERT INTO collections (id, last_compaction_time_secs, created_at)
		SELECT md5(n::text)::uuid, 5, '2021-01-01'::date + n FROM generate_series(1, 3000) n;
		UPDATE collections SET `+present)
	fine, lost := distributed.Catalog{Compared: true}, distributed.Catalog{Compared: true, Lost: []string{id}}
	for name, tc := range map[string]struct {
		// meanwhile is set between the reads of Postgres and the bucket.
		set, meanwhile string
		before         []string
		proxyFails     bool
		want           distributed.Catalog
	}{
		"Present":          {set: present + busy, want: fine},
		"Busy":             {set: absent + busy, want: lost},
		"Newest":           {set: absent + ", created_at = '2040-01-01'", want: lost},
		"Oldest":           {set: absent + ", created_at = '2020-01-01'", want: lost},
		"Remembered":       {set: absent, before: []string{id}, want: lost},
		"Deleted":          {set: absent + ", is_deleted = true", before: []string{id}, want: fine},
		"DeletedMeanwhile": {set: absent + busy, meanwhile: "is_deleted = true", want: fine},
		"ChangedMeanwhile": {set: absent + busy, meanwhile: present, want: fine},
		"NoFile":           {set: "version_file_name = NULL" + busy, want: fine},
		"OtherPath":        {set: "version_file_name = 'other'" + busy, want: fine},
		"NotFoundOfProxy":  {set: absent + busy, proxyFails: true},
	} {
		t.Run(name, func(t *testing.T) {
			update := func(set string) { postgres.exec(t, "sysdb", "UPDATE collections SET "+set+" WHERE id = '"+id+"'") }
			postgres.exec(t, "sysdb", fmt.Sprintf(
				"DELETE FROM collections WHERE id = '%s'; INSERT INTO collections VALUES ('%[1]s')", id))
			update(tc.set)
			proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch asked := strings.HasSuffix(r.URL.Path, "_flush"); {
				case asked && tc.proxyFails:
					http.NotFound(w, r)
					return
				case asked && tc.meanwhile != "":
					update(tc.meanwhile)
				}
				bucket.ServeHTTP(w, r)
			}))
			defer proxy.Close()
			got := ask(t, newChecker(t, nil, nil), Question{Settings: loopback(), Targets: distributed.Targets{
				Postgres: postgres.target("sysdb"), Suspect: tc.before,
				ObjectStorage: &distributed.BucketTarget{
					Endpoint: proxy.URL, Bucket: "chroma-storage", Region: "us-east-1",
					AccessKeyID: accessKey, SecretAccessKey: secretKey,
				},
			}})
			if diff := cmp.Diff(&tc.want, got.Catalog); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func testFirstMigrationNeedsEmptyDatabase(t *testing.T, postgres postgresServer) {
	for _, step := range []struct{ statement, want string }{
		{"CREATE VIEW figures AS SELECT 1; CREATE SCHEMA own; ALTER EXTENSION plpgsql ADD SCHEMA own", ""},
		{"CREATE SCHEMA metric_helpers", "schema metric_helpers"},
		{"SET ROLE chroma; CREATE TABLE orders ()", "schema metric_helpers, table orders"},
		{`DROP SCHEMA metric_helpers; ALTER TABLE orders RENAME TO "a b"`, "a schema or table with an unusual name"},
		{tables, ""},
	} {
		postgres.exec(t, "sysdb", step.statement)
		targets := distributed.Targets{Postgres: postgres.target("sysdb")}
		got := ask(t, newChecker(t, nil, nil), Question{Settings: loopback(), Targets: targets}).Postgres
		if got.Facts["contents"] != step.want || (got.Reason == finding.CheckPassed) != (step.want == "") {
			t.Errorf("after %s: want %q, got %+v", step.statement, step.want, got)
		}
	}
}

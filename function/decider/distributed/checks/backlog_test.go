package checks_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/checks"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func testStandingBacklog(t *testing.T, postgres postgresServer) {
	skip.Below(t, level.Merge)
	const id, fragment = "fb053487-7ba2-4a33-81c5-3339d662fd6e", "log/Bucket=0000000000000000/FragmentSeqNo=0000000000000003.parquet"
	// A real log has written these fields for the entries 601 and 602.
	const manifest = `{"snapshots":[],"fragments":[{"path":%q,"seq_no":3,"start":{"offset":601},"limit":{"offset":%d},"num_bytes":2035}]}`
	store := endpoint("http", "127.0.0.1", startStore(t))
	putObject(t, store, "chroma-storage", "logs/"+id+"/"+fragment)
	postgres.exec(t, "sysdb", tables)
	standing := []v1alpha1.CollectionReference{{ID: id, Tenant: "acme", Database: "shop", Name: "books"}}
	for name, tc := range map[string]struct {
		path, set string
		// age of the write.
		age  time.Duration
		want []v1alpha1.CollectionReference
	}{
		"Standing":     {fragment, "log_position = 601", time.Hour, standing},
		"Indexed":      {fragment, "log_position = 602", time.Hour, nil},
		"JustWritten":  {fragment, "log_position = 601", 0, nil},
		"Moving":       {fragment, "log_position = 601, last_compaction_time_secs = extract(epoch FROM now()) + 3500", time.Hour, nil},
		"TornManifest": {"", "log_position = 601", time.Hour, nil},
		"Deleted":      {fragment, "log_position = 601, is_deleted = true", time.Hour, nil},
		"Collected":    {"log/gone.parquet", "log_position = 601", time.Hour, nil},
		"Large":        {fragment, "log_position = 600", 0, nil},
		"AlmostLarge":  {fragment, "log_position = 601", 0, nil},
		"LargeInFork":  {fragment, "log_position = 600, name = '" + chromaapi.ForkPrefix + "A'", 0, nil},
		"OtherPath":    {"log/../" + fragment, "log_position = 601", time.Hour, nil},
	} {
		t.Run(name, func(t *testing.T) {
			postgres.exec(t, "sysdb", fmt.Sprintf("TRUNCATE collections; INSERT INTO collections VALUES ('%s'); UPDATE collections SET %s", id, tc.set))
			limit := 603
			if strings.Contains(name, "Large") {
				limit = 25_601
			}
			content, isTorn := fmt.Sprintf(manifest, tc.path, limit), tc.path == ""
			if isTorn {
				content = content[:20]
			}
			put := &s3.PutObjectInput{
				Bucket: new("chroma-storage"), Key: new("logs/" + id + "/manifest/MANIFEST"), Body: strings.NewReader(content),
			}
			if _, err := client(store, accessKey, secretKey).PutObject(t.Context(), put); err != nil {
				t.Fatal(err)
			}
			later := func(environment *checks.Environment, _ *checks.Limits) {
				environment.Now = func() time.Time { return time.Now().Add(tc.age) }
			}
			got := ask(t, newChecker(t, nil, later), Question{Settings: loopback(), Targets: distributed.Targets{
				Postgres: postgres.target("sysdb"),
				ObjectStorage: &distributed.BucketTarget{
					Endpoint: store, Bucket: "chroma-storage", Region: "us-east-1", AccessKeyID: accessKey, SecretAccessKey: secretKey,
				},
			}})
			want := &distributed.Catalog{Compared: true, BacklogsUnread: isTorn, Stalled: tc.want}
			if name == "Large" {
				want.Backlogs = []distributed.CollectionBacklog{{ID: id, Name: "books", Writes: 25_000}}
			}
			if diff := cmp.Diff(want, got.Catalog, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

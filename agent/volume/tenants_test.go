package volume_test

import (
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// fill a new collection with records whose documents have some bytes. It creates a missing tenant or database.
func (n *nightly) fill(tenant, database, name string, count, bytes int) {
	ctx := n.t.Context()
	_ = n.chroma.Call(ctx, http.MethodPost, "/tenants", map[string]string{"name": tenant}, nil) // The collection shows a failure.
	_ = n.chroma.Call(ctx, http.MethodPost, "/tenants/"+tenant+"/databases", map[string]string{"name": database}, nil)
	server, records := n.chroma.In(tenant, database), client.Records{}
	collection, err := server.CreateCollection(ctx, client.Collection{Name: name})
	must(n.t, err)
	for i := range count {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 1})
		records.Documents = append(records.Documents, new(strings.Repeat("a", bytes)))
	}
	must(n.t, server.Add(ctx, collection.ID, records))
}

func TestHistoryHasDeletedCollections(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	n.keep(time.Hour)
	began := time.Now().Add(-time.Second)
	n.fill("acme", "wiki", "handbook", 5, 1)
	n.fill("press", "blog", "drafts", 2, 1)
	n.fill("press", "blog", "posts", 3, 1)
	must(t, n.chroma.In("acme", "wiki").DeleteCollection(t.Context(), "handbook"))
	n.fill("acme", "wiki", "handbook", 1, 1)
	must(t, n.chroma.Call(t.Context(), http.MethodDelete, "/tenants/press/databases/blog", nil, nil))
	for tenant, want := range map[string][]string{
		"acme":  {"wiki/handbook +1 -0 ", "wiki/handbook +5 -0 ", "wiki/handbook +0 -5 collection"},
		"press": {"blog/drafts +2 -0 ", "blog/drafts +0 -2 database", "blog/posts +3 -0 ", "blog/posts +0 -3 database"},
	} {
		var got []string
		must(t, keeper.CountWrites(t.Context(), n.folder, log.Period{Interval: time.Hour, Tenant: tenant}, func(row report.Activity) error {
			if row.First.Before(began) || row.First.After(time.Now()) {
				t.Errorf("want a time during the test, got %+v", row)
			}
			got = append(got, fmt.Sprintf("%s/%s +%d -%d %s", row.Database, row.Collection, row.Added, row.Deleted, row.Drop))
			return nil
		}))
		if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", tenant, diff)
		}
	}
}

// Each tenant is measured by what the volume has grown during its writes. Free pages belong to nobody: one tenant's write can merge the
// full-text index of the other, which frees its old pages.
func TestTenantsHaveTheirShareOfDisk(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	used := func() (bytes int64) {
		must(t, filepath.WalkDir(n.folder, func(path string, entry fs.DirEntry, err error) error {
			if info, _ := entry.Info(); err == nil && strings.HasSuffix(path, ".bin") {
				bytes += info.Size()
			}
			return err
		}))
		return bytes + n.number(`SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size`)
	}
	grown, records := map[string]int64{}, map[string]int64{"texts": 300, "vectors": 3000}
	for tenant, bytes := range map[string]int{"texts": 20_000, "vectors": 10} {
		before := used()
		n.fill(tenant, "main", "all", int(records[tenant]), bytes)
		grown[tenant] = used() - before
	}
	found, err := keeper.Describe(t.Context(), n.folder)
	must(t, err)
	got := map[string]int64{}
	for _, tenant := range found.Tenants {
		if want := grown[tenant.Name]; want > 0 {
			if got[tenant.Name] = tenant.Records; tenant.Disk < want*2/3 || tenant.Disk > want*3/2 {
				t.Errorf("want about %d bytes, got %+v", want, tenant)
			}
		}
	}
	if diff := cmp.Diff([]any{records, []report.Tenant(nil)}, []any{got, found.Totals().Tenants}); diff != "" {
		t.Errorf("the records, and the tenants for a caller without a token: -want, +got:\n%s", diff)
	}
}

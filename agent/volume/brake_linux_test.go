package volume_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// storeBudget beside the server.
func (n *nightly) storeBudget(budget brake.Budget) {
	db, err := sqlite.OpenRunning(n.t.Context(), n.folder)
	must(n.t, err)
	defer db.Close()
	must(n.t, db.Write(n.t.Context(), sqlite.Write{Timeout: time.Minute}, func(db sqlite.Writer) error {
		return brake.Write(n.t.Context(), db, budget, "apps/demo-1")
	}))
}

// The proxy makes room for the demand of a request, so the triggers must charge exactly that.
func TestTriggersChargeDemand(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 3)
	n.write(1)
	const plenty = 1 << 30
	metadata := func(key string, value any) map[string]any {
		return map[string]any{"metadatas": []any{map[string]any{key: value}, nil}}
	}
	vector := base64.StdEncoding.EncodeToString(make([]byte, 12))
	for name, body := range map[string]map[string]any{
		"Vectors":  {},
		"Base64":   {"embeddings": []string{vector, vector}},
		"Document": {"documents": []any{strings.Repeat("<größer>\n", 50), nil}},
		"Number":   metadata("page", 12),
		"Text":     metadata("title", strings.Repeat("x", 500)),
		"List":     metadata("ratings", slices.Repeat([]int{7}, 300)),
		"Texts":    metadata("tags", slices.Repeat([]string{strings.Repeat("x", 100)}, 3)),
		"LongKey":  metadata(strings.Repeat("k", 600), []int{1, 2}),
	} {
		body["ids"] = []string{name + "-1", name + "-2"}
		if body["embeddings"] == nil {
			body["embeddings"] = [][]float32{{1, 2, 3}, {4, 5, 6}}
		}
		text, err := json.MarshalIndent(body, "", " ")
		must(t, err)
		demand, err := brake.DemandOf(bytes.NewReader(text))
		must(t, err)
		n.storeBudget(brake.Budget{Bytes: plenty, Batch: math.MaxInt32, Until: time.Now().Add(time.Hour)})
		path := "/tenants/default_tenant/databases/default_database/collections/" + n.collection + "/add"
		must(t, n.chroma.Call(t.Context(), http.MethodPost, path, body, nil))
		charged := brake.Demand{Bytes: plenty - n.number(`SELECT bytes FROM function_chroma_budget`), Records: 2}
		if diff := cmp.Diff(charged, demand); diff != "" {
			t.Errorf("%s: -charged, +demand:\n%s", name, diff)
		}
	}
}

func TestBrakeOfEarlierReleaseIsReplaced(t *testing.T) {
	t.Parallel()
	n, guard := startFull(t)
	triggers := func() []string {
		db, err := sqlite.OpenRunning(t.Context(), n.folder)
		must(t, err)
		defer db.Close()
		var found []string
		must(t, db.Each(t.Context(), func(row sqlite.Scanner) error {
			found = append(found, "")
			return row.Scan(&found[len(found)-1])
		}, `SELECT sql FROM sqlite_schema WHERE name GLOB ? ORDER BY name`, brake.Names))
		return found
	}
	want := triggers()
	for _, statement := range []string{
		`DROP TRIGGER function_chroma_budget_collection`,
		`DROP TRIGGER function_chroma_budget_spent`,
		`CREATE TRIGGER function_chroma_budget_spent BEFORE INSERT ON embeddings_queue BEGIN SELECT 1; END`,
		`CREATE TRIGGER function_chroma_budget_obsolete BEFORE INSERT ON embeddings_queue BEGIN SELECT 1; END`,
	} {
		n.number(statement)
	}
	n.lookWith(guard)
	if diff := cmp.Diff(want, triggers()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// Clients create what they need at each start, and ignore that it exists.
func TestFullVolumeKeepsAnswersForExistingNames(t *testing.T) {
	t.Parallel()
	n, _ := startFull(t)
	const database = "/tenants/default_tenant/databases"
	got := map[string]string{}
	for name, request := range map[string][2]string{
		"Tenant":        {"/tenants", "default_tenant"},
		"Database":      {database, "default_database"},
		"Collection":    {database + "/default_database/collections", "documents"},
		"NewTenant":     {"/tenants", "other"},
		"NewDatabase":   {database, "other"},
		"NewCollection": {database + "/default_database/collections", "other"},
	} {
		got[name] = "OK"
		err := n.chroma.Call(t.Context(), http.MethodPost, request[0], map[string]any{"name": request[1], "get_or_create": true}, nil)
		if refusal, isError := errors.AsType[*client.Error](err); isError {
			got[name] = fmt.Sprint(refusal.Status, " ", brake.IsRefusal([]byte(refusal.Message)))
		}
	}
	want := map[string]string{
		"Tenant": "409 false", "Database": "409 false", "Collection": "OK",
		"NewTenant": "500 true", "NewDatabase": "500 true", "NewCollection": "500 true",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the status, and whether the brake has refused: -want, +got:\n%s", diff)
	}
}

func TestBrakeEndsWithRoom(t *testing.T) {
	t.Parallel()
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 2)
	parts := func() int64 {
		return n.number(`SELECT count(*) FROM sqlite_schema WHERE type = 'trigger' AND name GLOB ?`, brake.Names)
	}
	n.look()
	before := parts()
	must(t, unix.Mount("tmpfs", folder, "tmpfs", unix.MS_REMOUNT, "size=16g"))
	n.look()
	if after := parts(); before == 0 || after != 0 {
		t.Errorf("want a brake only on the small volume, got %d triggers and then %d", before, after)
	}
}

// A cost below the real space fills the volume, and a much higher one refuses requests that would fit.
func TestCostCoversSpaceOfMetadata(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	const records, plenty = 200, 1 << 30
	n, random := startNightly(t, t.TempDir(), 1), rand.New(rand.NewPCG(1, 1))
	n.write(1)
	list := func(key, elements int) func(map[string]any) {
		return func(metadata map[string]any) {
			digits := make([]int, elements)
			for i := range digits {
				digits[i] = random.IntN(10)
			}
			metadata[strings.Repeat("k", key)] = digits
		}
	}
	used := func() int64 {
		return n.number(`SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size`)
	}
	for name, fill := range map[string]func(map[string]any){
		"List": list(5, 50), "LongKey": list(100, 50), "KeyBeyondPageOfIndex": list(1010, 5),
		"NewKeys": func(metadata map[string]any) {
			for range 30 {
				metadata[strconv.FormatInt(random.Int64N(36*36*36*36), 36)] = 1
			}
		},
	} {
		added := client.Records{}
		for i := range records {
			added.IDs, added.Embeddings = append(added.IDs, fmt.Sprint(name, i)), append(added.Embeddings, []float32{random.Float32()})
			added.Metadatas = append(added.Metadatas, map[string]any{})
			fill(added.Metadatas[i])
		}
		n.storeBudget(brake.Budget{Bytes: plenty, Batch: math.MaxInt32, Until: time.Now().Add(time.Hour)})
		before := used()
		must(t, n.chroma.Add(t.Context(), n.collection, added))
		// Each new page is in the WAL too.
		taken, cost := 2*(used()-before), plenty-n.number(`SELECT bytes FROM function_chroma_budget`)
		if t.Logf("%s: %d bytes cost %d", name, taken, cost); cost < taken || cost > 2*taken {
			t.Errorf("%s: want a cost between %d and twice that, got %d", name, taken, cost)
		}
	}
}

func TestHistoryGivesWayOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	folder := t.TempDir()
	mountSmall(t, folder)
	must(t, unix.Mount("tmpfs", folder, "tmpfs", unix.MS_REMOUNT, "size=48m"))
	n := startNightly(t, folder, 4000)
	n.write(12) // The history takes 20 MB.
	maker := keeper.RoomMaker{
		Gauge: &keeper.Gauge{
			Folder: folder, Guard: brake.NewGuard(folder), State: &sync.Mutex{}, Memory: func() (_, _, _ int64) { return 0, 0, 0 },
		},
		Keeper: &keeper.Keeper{Folder: folder, History: time.Hour}, Log: func(err error) { t.Error(err) },
	}
	_, err := maker.Keeper.Keep(t.Context())
	must(t, err)
	defer func() { must(t, maker.Keeper.Close()) }()
	for _, step := range []struct {
		megabytes             int64
		hasRoom, losesHistory bool
	}{
		{megabytes: 5, hasRoom: true}, {megabytes: 45}, {megabytes: 27, hasRoom: true, losesHistory: true},
	} {
		before, demand := n.entries(), brake.Demand{Bytes: step.megabytes << 20, Records: nightlyRecords}
		hasRoom := maker.MakeRoom(t.Context(), demand)
		hasBudget := n.number(`SELECT bytes FROM function_chroma_budget`) >= demand.Bytes
		s, err := state.Read(folder)
		must(t, err)
		if diff := cmp.Diff([]bool{step.hasRoom, step.hasRoom, step.losesHistory, step.losesHistory},
			[]bool{hasRoom, hasBudget, n.entries() < before, s.Log == state.LogShortened}); diff != "" {
			t.Errorf("%d MiB: result, budget, fewer entries, and their report: -want, +got:\n%s", step.megabytes, diff)
		}
	}
}

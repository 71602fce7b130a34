package history

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/immutable"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestHistories(t *testing.T) {
	t.Parallel()
	main, _, _ := server.Requested()
	eachSeed(t, histories(22), func(t *testing.T, seed uint64) { play(t, seed, main).judge() })
}

// histories is the number of seeds that the user asks for, or else the usual one.
func histories(usual int) string { return cmp.Or(os.Getenv("HISTORIES"), strconv.Itoa(usual)) }

func eachSeed(t *testing.T, count string, test func(t *testing.T, seed uint64)) {
	t.Helper()
	for _, seed := range seeds(t, count) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			if seed != 1 {
				skip.Below(t, level.All)
			}
			test(t, seed)
		})
	}
}

// seeds of a test: this many, from HISTORY_SEED on.
func seeds(t *testing.T, count string) (all []uint64) {
	t.Helper()
	number := func(text string) int {
		n, err := strconv.Atoi(text)
		must(t, err)
		return n
	}
	first := number(cmp.Or(os.Getenv("HISTORY_SEED"), "1"))
	for seed := first; seed < first+number(count); seed++ {
		all = append(all, uint64(seed))
	}
	return all
}

// A history that has led to a folder.
type history struct {
	t       *testing.T
	folder  string
	model   model
	version string
	keepLog bool
	// protected says that the agent has promised to lose nothing, before the last server started.
	protected bool
	damaged   bool
	boots     int
	// erase is the request that each start gets.
	erase erase.Erasure
	// searched is the last request after which the test has searched for deleted data.
	searched string
	// replaced says that a user has replaced the file of the database.
	replaced bool
	// unguarded are the earlier states that servers without the agent have left.
	unguarded []*history
	// falls of the recall in one trial.
	falls map[string]float64
	// foreign says that VecturaDB has opened the folder.
	foreign bool
	// written is what the clients wrote. It is nil if they wrote no sparse vectors.
	written contents
	// progress of each start. It can be nil.
	progress func(report.Progress)
	// environment of its servers.
	environment []string
}

// tuningAt a start. Some starts remove the indexes.
func tuningAt(start int) v1alpha1.Tuning {
	if start%7 == 6 {
		return v1alpha1.TuningNone
	}
	return v1alpha1.TuningStandard
}

func (h *history) prepare(folder string) v1alpha1.VolumeStatus {
	h.t.Helper()
	h.boots++
	status, err := prepare.Run(h.t.Context(), folder, prepare.Options{
		Wanted: versionOf(h.t, h.version), Overrides: allowProductChange(),
		KeepLog: h.keepLog, Erase: h.erase, Host: state.Host{Boot: strconv.Itoa(h.boots)}, Progress: h.progress,
		Tuning: tuningAt(h.boots),
	})
	must(h.t, err)
	h.t.Logf("prepare for %s: %s", h.version, report.Message(status))
	if status.State == v1alpha1.VolumeNotChecked || status.State == v1alpha1.VolumeRefused {
		h.t.Fatalf("the agent must understand all data of the server, got %+v", status)
	}
	return status
}

func (h *history) serve(folder string) *served {
	s := &served{t: h.t, program: server.RequireOrRequested(h.t, h.version), folder: folder, sparse: hasSparse(h.t, h.version)}
	s.environment, h.foreign = h.environment, h.foreign || s.sparse
	// The server that migrates an old folder keeps the old columns in some connections, and fails a third of the time, also without the agent.
	if migrations, _ := immutable.Migrations(h.t.Context(), folder); migrations.Python() && migrations.Metadata < 4 {
		s.client()
		s.stop()
	}
	return s
}

// serveWithAgent starts a server, and does what the agent does beside it.
func (h *history) serveWithAgent(folder string) *served {
	s := h.serve(folder)
	s.client()
	if err := keeper.Keep(h.t.Context(), folder); !errors.Is(err, chromadb.ErrEmpty) {
		must(h.t, err)
	}
	return s
}

func (h *history) copyOf(folder string) string {
	to := h.t.TempDir()
	// Unlike os.CopyFS, it keeps the times, from which the agent learns which files are old.
	if output, err := exec.CommandContext(h.t.Context(), "cp", "-Rp", folder+"/.", to).CombinedOutput(); err != nil {
		h.t.Fatalf("cannot copy the folder: %v: %s", err, output)
	}
	return to
}

// finishedWrites is the only message that warns of nothing.
var finishedWrites = regexp.MustCompile(`^The agent finished the last writes to .*, because this server cannot write their sparse vectors\.`)

// promises says whether a status tells users that no record is lost, and that none can be.
func promises(status v1alpha1.VolumeStatus) bool {
	return finishedWrites.ReplaceAllString(status.Message, "") == "" &&
		slices.Contains([]v1alpha1.VolumeState{v1alpha1.VolumeEmpty, v1alpha1.VolumeIntact, v1alpha1.VolumeIndexRebuilt}, status.State)
}

// adopt begins with a folder of Chroma 0.x.
func adopt(t *testing.T, archive string) *history {
	t.Helper()
	h := &history{t: t, folder: t.TempDir(), version: "1.5.9", keepLog: true}
	h.model = unpack(t, archive, h.folder)
	if h.model != nil && !strings.Contains(archive, "edge") {
		return h
	}
	// These folders have no list of vectors, or wrong vectors that their log cannot correct. So the server says what they have.
	s := h.serve(h.copyOf(h.folder))
	defer s.stop()
	if h.model == nil {
		h.model = model{docs: nil}
	}
	for p := range h.model {
		h.model[p] = s.view(p, nil).vectors
	}
	return h
}

// play a history. Main is the server that mostly runs, and can be empty.
func play(t *testing.T, seed uint64, main string) *history {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	h, servers := &history{t: t, folder: t.TempDir(), model: model{}}, 1+random.IntN(3)
	lineup, needed := newLineup(t, main), needAny
	if main != "" {
		servers++
	}
	if random.IntN(4) == 0 {
		archives, err := filepath.Glob("testdata/*.tar.gz")
		must(t, err)
		archive := pick(random, archives...)
		t.Log(archive)
		h, servers = adopt(t, archive), random.IntN(3)
		if main != "" { // Only Chroma opens the data of 0.x.
			servers, needed = servers+1, needChroma
		}
	}
	w, old := &writer{Rand: random, t: t, model: h.model}, t.TempDir()
	user := rand.New(rand.NewPCG(seed, 3))
	w.withoutNUL = user.IntN(2) == 0
	for _, p := range w.places() {
		w.journal = append(w.journal, request{place: p, verb: "add", ids: slices.Collect(maps.Keys(h.model[p]))})
	}
	h.keepLog = random.IntN(8) > 0
	for range servers {
		returned := lineup.returned()
		h.version, needed = lineup.next(random, needed), needAny
		old, h.protected = h.copyOf(h.folder), false
		// Only the agent makes a return to Chroma safe, and the next change to VecturaDB.
		s, withAgent := h.serve(h.folder), random.IntN(2) == 0 || returned || lineup.returned()
		if withAgent {
			s = h.startProtected(w, user)
		}
		t.Log("serve", h.version)
		w.use(s, h.version, lineup)
		w.guarded, w.keepsSparse = withAgent, lineup.returned() && !h.protected
		w.write()
		if withAgent && random.IntN(3) > 0 {
			must(t, compact(t.Context(), h.folder, 0))
		}
		s.stop()
		if !lineup.returned() && h.maintain(user) || user.IntN(3) == 0 {
			h.protected = withAgent && h.restartOnSameNode(w, user.IntN(2) == 0)
		}
		if !withAgent {
			h.keepUnguarded()
		}
	}
	if h.damaged = random.IntN(3) > 0; h.damaged {
		h.damageIndexes(random, w.places(), old)
	}
	h.version, h.erase = lineup.next(random, needMain), erase.Erasure{}
	if w.sparseKeys {
		h.written = w.journal.contents()
	}
	return h
}

// startProtected by the agent, which erases by chance.
func (h *history) startProtected(w *writer, user *rand.Rand) *served {
	h.boots -= len(h.model) % 2 // On the same node, the check is quick.
	if w.oneIn(4) {
		h.erase.Request += "again"
	}
	status := h.prepare(h.folder)
	h.wantErased(status, w)
	h.protected = promises(status)
	s := h.serveWithAgent(h.folder)
	if user.IntN(4) == 0 {
		return h.poison(user, w, s)
	}
	return s
}

// restartOnSameNode, where the check is quick, and say whether the agent promises to lose nothing.
func (h *history) restartOnSameNode(w *writer, erase bool) bool {
	if h.boots--; erase {
		h.erase.Request += "more"
	}
	status := h.prepare(h.folder)
	h.wantErased(status, w)
	return promises(status)
}

// damageIndexes that the server has written, and say whether there were any. The folder old is the volume at an earlier time.
func (h *history) damageIndexes(random *rand.Rand, places []place, old string) (damaged bool) {
	segments := h.segments()
	for _, p := range places {
		if _, err := os.Stat(filepath.Join(h.folder, segments[p], "index_metadata.pickle")); err == nil {
			damage(h.t, rand.New(rand.NewPCG(random.Uint64(), 0)), filepath.Join(h.folder, segments[p]), filepath.Join(old, segments[p]))
			damaged = true
		}
	}
	return damaged
}

// segments returns the name of the folder with the index of each collection.
func (h *history) segments() map[place]string {
	database, err := sql.Open("sqlite", filepath.Join(h.folder, sqlite.Database))
	must(h.t, err)
	defer database.Close()
	name, query := `'default_tenant/default_database/' || c.name`, ` FROM collections c JOIN segments s ON s.collection = c.id AND scope = 'VECTOR'`
	if _, err := database.ExecContext(h.t.Context(), `SELECT 1 FROM databases`); err == nil { // Chroma 0.4.8 has no such table.
		name, query = `d.tenant_id || '/' || d.name || '/' || c.name`, query+` JOIN databases d ON d.id = c.database_id`
	}
	text := ""
	must(h.t, database.QueryRowContext(h.t.Context(), `SELECT json_group_object(`+name+`, s.id)`+query).Scan(&text))
	found := map[place]string{}
	must(h.t, json.Unmarshal([]byte(text), &found))
	return found
}

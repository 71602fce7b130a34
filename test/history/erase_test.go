package history

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A leak is a volume whose files have data that clients have deleted.
type leak struct {
	*timeline

	secrets *secrets
}

func newLeak(t *testing.T, version string, keepLog bool) leak {
	t.Helper()
	l := leak{newTimeline(t, 0), newSecrets()}
	l.version, l.keepLog = version, keepLog
	return l
}

// create a collection, and return a function that writes to it.
func (l leak) create(p place, space string, threshold int) (send func(request)) {
	return l.createWith(p, fmt.Appendf(nil, `{"hnsw":{"space":%q,"sync_threshold":%d}}`, space, threshold))
}

func (l leak) createWith(p place, configuration []byte) (send func(request)) {
	tenant, database, name := p.parts()
	w, began := l.writer, time.Now()
	collection, err := w.chroma.In(tenant, database).CreateCollection(l.t.Context(), client.Collection{Name: name, Configuration: configuration})
	must(l.t, err)
	w.model[p] = map[string][]float32{}
	w.journal.add(began, request{place: p, verb: "create"})
	return func(r request) { must(l.t, w.send(r, collection.ID)) }
}

// writeAndDelete secrets in each way that a client has.
func (l leak) writeAndDelete(s *served) {
	w, lists := l.writer, hasLists(l.t, l.version)
	w.chroma = s.client()
	ids := func(kind string) (all []string) {
		for range 12 {
			all = append(all, l.secrets.text(kind, "ID"))
		}
		return all
	}
	const usual = "default_tenant/default_database/"
	// The server never writes the index of the last collection.
	for _, c := range []struct {
		name, space string
		threshold   int
	}{{"indexed", "l2", 30}, {"cosine", "cosine", 10}, {"unwritten", "cosine", 1000}} {
		p := place(usual + c.name)
		send := l.create(p, c.space, c.threshold)
		write := func(verb, kind string, ids []string) []string {
			if kind != public {
				kind = c.name + ", " + kind
			}
			send(l.secrets.request(p, verb, kind, ids, lists))
			return ids
		}
		kept, deleted := write("add", public, ids(public)), write("add", "deleted", ids(c.name+", deleted"))
		write("upsert", public, write("add", "upserted", ids(public)))
		write("update", public, write("upsert", "updated", ids(public)))
		again := write("add", "added again", ids(public))
		send(request{place: p, verb: "delete", ids: again})
		write("add", public, again)
		write("add", "ignored addition", kept)
		write("update", "ignored update", ids(c.name+", ignored update"))
		removed := request{place: p, verb: "update", ids: kept[:1], metadatas: []map[string]any{{"key": l.secrets.text(c.name+", set to null", "metadata")}}}
		send(removed)
		removed.metadatas = []map[string]any{{"key": nil}}
		send(removed)
		send(request{place: p, verb: "delete", ids: deleted})
		write("update", "newest entry", ids(c.name+", newest entry"))
	}
	must(l.t, w.chroma.Call(l.t.Context(), http.MethodPost, "/tenants", map[string]string{"name": "tenant-gone"}, nil))
	must(l.t, w.chroma.Call(l.t.Context(), http.MethodPost, "/tenants/tenant-gone/databases", map[string]string{"name": "other"}, nil))
	emptied, collection, database := place(usual+"emptied"), place(usual+"dropped"), place("tenant-gone/other/dropped")
	for _, p := range []place{collection, database, emptied} {
		send, all := l.create(p, "cosine", 10), ids(string(p))
		if send(l.secrets.request(p, "add", string(p), all, lists)); p == emptied {
			send(request{place: p, verb: "delete", ids: all})
		}
	}
	w.drop(collection)
	w.drop(database)
}

// wantSecrets shows that the search finds the secrets that exist.
func (l leak) wantSecrets() {
	l.t.Helper()
	copied := l.copyOf(l.folder) // SQLite empties the WAL when the test closes the database.
	found := l.secrets.search(l.t, copied)
	for _, kind := range l.secrets.kinds() {
		// Only an index has normalized vectors.
		if found[kind] == "" && (!strings.HasSuffix(kind, "normalized vector") || kind == "cosine, deleted: normalized vector") {
			l.t.Errorf("before the erasure, want %q in a file", kind)
		}
	}
}

// wantTrigrams in a full-text index that is not parked.
func (l leak) wantTrigrams() {
	l.t.Helper()
	if len(l.secrets.searchFullText(l.t, l.copyOf(l.folder))) == 0 {
		l.t.Error("before the erasure, want deleted trigrams in the full-text index")
	}
}

func (l leak) wantNoSecrets(when, folder string) {
	l.t.Helper()
	found := l.secrets.search(l.t, folder)
	for _, kind := range slices.Sorted(maps.Keys(found)) {
		l.t.Errorf("%s, %s has %s", when, found[kind], kind)
	}
}

func (l leak) wantErasure(folder string, e erase.Erasure, state v1alpha1.CompactState, folders int64) v1alpha1.VolumeStatus {
	l.t.Helper()
	l.erase = e
	status := l.prepare(folder)
	l.erase = erase.Erasure{}
	if got := status.Compact; got == nil || got.Request != e.Request || got.State != state || got.Folders != folders {
		l.t.Fatalf("%+v: want %s with %d folders, got %+v", e, state, folders, got)
	}
	return status
}

// fill the volume beside the agent.
func (l leak) fill() {
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	defer s.stop()
	l.writeAndDelete(s)
}

func TestErasureLeavesNoDeletedData(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		version string
		keepLog bool
		// write the secrets, and make sure that the files have them.
		write func(l leak)
	}{
		"Usual":        {"1.5.9", true, func(l leak) { l.fill(); l.wantSecrets() }},
		"OldestServer": {"1.1.1", true, func(l leak) { l.fill(); l.wantSecrets(); l.wantTrigrams() }},
		"ParkedAtErasure": {"1.5.9", true, func(l leak) {
			s := l.serve(l.folder)
			l.writeAndDelete(s)
			s.stop()
			l.wantTrigrams()
		}},
		"WithoutLog": {"1.5.9", false, leak.fill},
		"Chroma0": {"1.5.9", true, func(l leak) {
			l.beginWithChroma0()
			s := l.serve(l.folder)
			defer s.stop()
			l.writeAndDelete(s)
		}},
		"CompactedThenUndone": {"1.5.9", true, func(l leak) {
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			defer s.stop()
			l.writeAndDelete(s)
			l.compact(0)
			at := time.Now()
			nextSecond()
			p := place("default_tenant/default_database/later")
			l.create(p, "l2", 10)(l.secrets.request(p, "add", "undone", []string{l.secrets.text("undone", "ID")}, true))
			l.writer.journal.forget(p)
			delete(l.writer.model, p)
			l.folder = backUp(l.t, l.folder).unpack(l.t)
			_, err := snapshot.Rewind(l.t.Context(), l.folder, snapshot.Moment{At: at})
			must(l.t, err)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "CompactedThenUndone" {
				skip.Below(t, level.All)
			}
			l := newLeak(t, tc.version, tc.keepLog)
			tc.write(l)
			status := l.wantErasure(l.folder, erase.Erasure{Request: "1"}, v1alpha1.CompactErased, 0)
			if promises(status) != tc.keepLog {
				t.Errorf("want protected data: %t, got %+v", tc.keepLog, status)
			}
			l.wantNoSecrets("after the erasure", l.folder)
			if tc.keepLog {
				l.wantIntactForEarlierAgents(l.folder)
			}
			s := l.serveWithAgent(l.folder)
			s.want("after the erasure", l.writer.journal.contents())
			l.writer.chroma = s.client()
			l.writer.changes(12)
			s.want("after more writes", l.writer.journal.contents())
			restored := backUp(t, l.folder).unpack(t)
			s.stop()
			l.wantNoSecrets("after more writes", l.folder)
			if tc.keepLog {
				l.prepare(restored)
				l.serve(restored).want("after a restore", l.writer.journal.contents())
			}
			l.wantNoSecrets("after a restore", restored)
		})
	}
}

func TestErasureRemovesFoldersOnlyOnRequest(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	l := newLeak(t, "1.5.9", true)
	l.fill()
	index := filepath.Join(l.folder, l.segments()["default_tenant/default_database/cosine"])
	lost := filepath.Join(l.folder, "lost-00000000-0000-0000-0000-000000000000")
	l.prepare(l.folder)
	must(t, errors.Join(os.Rename(l.copyOf(index), lost), hnsw.SetAside(index)))
	folders := append(hnsw.Aside(index), lost)
	exist := func(want bool) {
		t.Helper()
		for _, folder := range folders {
			if _, err := os.Stat(folder); (err == nil) != want {
				t.Fatalf("want %s: %t, got %v", folder, want, err)
			}
		}
	}
	first := l.wantErasure(l.folder, erase.Erasure{Request: "1"}, v1alpha1.CompactIncomplete, 2)
	exist(true)
	for kind, file := range l.secrets.search(t, l.folder) {
		if !strings.HasPrefix(file, "/lost-") && !strings.Contains(file, ".damaged") {
			t.Errorf("%s has %s", file, kind)
		}
	}

	// The same request again changes nothing: the next deleted document stays.
	s := l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	p := place("default_tenant/default_database/later")
	send := l.create(p, "l2", 10)
	send(l.secrets.request(p, "add", "later", []string{"r"}, true))
	send(request{place: p, verb: "delete", ids: []string{"r"}})
	s.stop()
	again := l.wantErasure(l.folder, erase.Erasure{Request: "1", RemoveFolders: true}, v1alpha1.CompactIncomplete, 2)
	if diff := cmp.Diff(first.Compact, again.Compact); diff != "" || l.secrets.search(t, l.folder)["later: document"] == "" {
		t.Errorf("want no second erasure for the same request: -first, +again:\n%s", diff)
	}

	must(t, hnsw.SetAside(index)) // A start removes such a folder if the index and the log have all vectors.
	exist(true)
	l.wantErasure(l.folder, erase.Erasure{Request: "2", RemoveFolders: true}, v1alpha1.CompactErased, 0)
	exist(false)
	l.wantNoSecrets("without the folders", l.folder)
	l.serve(l.folder).want("without the folders", l.writer.journal.contents())
}

// variableErase makes the program of the tests erase the volume in this folder.
const variableErase = "HISTORY_ERASE"

// eraseAsChild prints a line for each step.
func eraseAsChild(folder string) error {
	wanted, err := compatibility.ParseVersion(v1alpha1.ProductChroma, "1.5.9")
	if err != nil {
		return err
	}
	_, err = prepare.Run(context.Background(), folder, prepare.Options{
		Wanted: wanted, KeepLog: true, Erase: erase.Erasure{Request: "1"},
		Progress: func(p report.Progress) { fmt.Fprintln(os.Stdout, p.Step) },
	})
	return err
}

// eraseUntilKilled kills an erasure some time after a step, and returns the times of the steps and of the end.
func eraseUntilKilled(t *testing.T, folder string, step int, later time.Duration) (times []time.Time, killed bool) {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env, child.Stderr = append(os.Environ(), variableErase+"="+folder), os.Stderr
	printed, err := child.StdoutPipe()
	must(t, errors.Join(err, child.Start()))
	for lines := bufio.NewScanner(printed); lines.Scan(); {
		if times = append(times, time.Now()); len(times)-1 == step {
			t.Logf("kill %v after step %d: %s", later, step, lines.Text())
			time.Sleep(later)
			_ = child.Process.Kill() // It can have ended.
		}
	}
	if err := child.Wait(); child.ProcessState.Exited() {
		must(t, err)
	}
	return append(times, time.Now()), !child.ProcessState.Exited()
}

func TestKilledErasureLosesNothing(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	l := newLeak(t, "1.5.9", true)
	l.fill()
	l.prepare(l.folder)
	times, _ := eraseUntilKilled(t, l.copyOf(l.folder), -1, 0)
	kills := 0
	for _, seed := range seeds(t, histories(4)) {
		random, folder := rand.New(rand.NewPCG(seed, 2)), l.copyOf(l.folder)
		for range 1 + random.IntN(2) {
			// Long steps get more kills. Counting from a step keeps the kill near its aim on a busy machine.
			at := times[0].Add(time.Duration(random.Float64() * float64(times[len(times)-1].Sub(times[0]))))
			step := slices.IndexFunc(times, at.Before) - 1
			if _, killed := eraseUntilKilled(t, folder, step, at.Sub(times[step])); killed {
				kills++
			}
		}
		// The server also starts if the agent fails.
		s := l.serve(l.copyOf(folder))
		s.want("after the kill", l.writer.journal.contents())
		s.stop()
		if status := l.wantErasure(folder, erase.Erasure{Request: "1"}, v1alpha1.CompactErased, 0); !promises(status) {
			t.Fatalf("want protected data, got %+v", status)
		}
		l.wantNoSecrets("after the next start", folder)
		s = l.serve(folder)
		s.want("after the next start", l.writer.journal.contents())
		s.stop()
	}
	if kills == 0 {
		t.Error("each erasure has ended before its kill")
	}
}

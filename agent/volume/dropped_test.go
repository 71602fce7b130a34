package volume_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const ownTables = `SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'function_chroma_*' ORDER BY name`

// useTriggers sends the requests that run the agent's triggers.
func (n *nightly) useTriggers() error {
	ctx := n.t.Context()
	c, err := n.chroma.CreateCollection(ctx, client.Collection{Name: "short", Metadata: map[string]any{"a": 1}})
	if err != nil {
		return err
	}
	return errors.Join(n.chroma.Add(ctx, c.ID, client.Records{IDs: []string{"a"}, Embeddings: [][]float32{{1}}}), n.chroma.DeleteCollection(ctx, "short"))
}

func TestDroppedTableFailsNoRequestAfterOneRound(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	unkept := options()
	unkept.KeepLog = false
	watch := func(n *nightly) { must(n.t, keeper.Keep(n.t.Context(), n.folder)) }
	prepareWith := func(options prepare.Options) func(*nightly) {
		return func(n *nightly) {
			server.StopClean(n.t, n.running)
			status, err := prepare.Run(n.t.Context(), n.folder, options)
			if err != nil || status.State == v1alpha1.VolumeNotChecked {
				n.t.Errorf("want a checked volume, got %+v: %v", status, err)
			}
			n.running = server.Start(n.t, server.Require(n.t, testVersion), server.Options{Volume: n.folder})
			n.chroma = patientClient(n.running)
		}
	}
	for name, tc := range map[string]struct {
		edited        bool
		before, round func(*nightly)
	}{
		"Watch":             {before: prepareWith(options()), round: watch},
		"WatchAfterEdit":    {before: prepareWith(options()), round: watch, edited: true},
		"WatchWithoutLog":   {before: prepareWith(unkept), round: watch},
		"Prepare":           {before: watch, round: prepareWith(options())},
		"PrepareWithoutLog": {before: watch, round: prepareWith(unkept)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			n.write(1)
			for _, table := range texts(t, n.folder, ownTables) {
				if tc.before(n); tc.edited {
					n.number(`UPDATE embeddings_queue SET id = id`)
				}
				n.number(`DROP TABLE IF EXISTS ` + table)
				tc.round(n)
				if err := n.useTriggers(); err != nil {
					t.Fatalf("without %s: %v", table, err)
				}
			}
		})
	}
}

// The lost table had what a restore needs to be exact, so the restore must refuse, or name what it lacks.
func TestDroppedTableGivesNoWrongRestore(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for table, want := range map[string]string{"history": "refused", "collections": "refused", "deleted": "refused", "segments": "lost", "settings": "lost"} {
		for name, round := range map[string]func(*nightly){"Watch": func(*nightly) {}, "Prepare": func(n *nightly) { n.restart(options()) }} {
			t.Run(table+name, func(t *testing.T) {
				t.Parallel()
				n := startNightly(t, t.TempDir(), 2)
				n.write(1)
				at := endSecond()
				must(t, n.chroma.DeleteCollection(t.Context(), "documents"))
				n.number(`DROP TABLE function_chroma_` + table)
				round(n)
				n.keep(time.Hour)
				endSecond()
				got := "restored"
				if _, done, err := rewindCopy(t, n.folder, at); errors.As(err, &log.NotCoveredError{}) {
					got = "refused"
				} else if must(t, err); len(done.Lost) > 0 {
					got = "lost"
				}
				s, err := state.Read(n.folder)
				must(t, err)
				if diff := cmp.Diff([]any{want, int64(0), state.LogRecords}, []any{got, n.entries(), s.Log}); diff != "" {
					t.Errorf("restore, entries and log: -want, +got:\n%s", diff)
				}
			})
		}
	}
}

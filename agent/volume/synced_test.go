package volume_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Each case changes vectors, but not the time of their file. So only a full check builds the index again.
func TestAnotherNodeTrustsSyncedIndexes(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	program := server.Require(t, testVersion)
	const quick, full = v1alpha1.VolumeIntact, v1alpha1.VolumeIndexRebuilt
	for name, tc := range map[string]struct {
		// boot of the Node on which the last server ran. The volume was prepared during the boot "a".
		boot      string
		afterSync func(t *testing.T, folder, index string)
		want      v1alpha1.VolumeState
	}{
		"Drain":         {"a", func(*testing.T, string, string) {}, quick},
		"FailedPrepare": {"b", func(*testing.T, string, string) {}, full},
		"Restored": {"a", func(t *testing.T, folder, _ string) {
			t.Helper()
			must(t, state.Restore{ID: "on-create"}.Write(folder))
		}, quick},
		"LaterWrite": {"a", func(t *testing.T, _, index string) {
			t.Helper()
			must(t, os.Chtimes(filepath.Join(index, "index_metadata.pickle"), time.Time{}, time.Now()))
		}, full},
		"LaterServer": {"a", func(t *testing.T, folder, _ string) {
			t.Helper()
			server.StopClean(t, server.Start(t, program, server.Options{Volume: folder}))
			must(t, keeper.Keep(t.Context(), folder))
		}, full},
		"LaterPod": {"a", func(t *testing.T, folder, _ string) {
			t.Helper()
			_, err := prepare.Run(t.Context(), folder, options())
			must(t, err)
		}, full},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, _ := documents(t, program, true)
			must(t, os.RemoveAll(indexOf(t, folder))) // The new index has no deleted elements, which would cause a full check.
			o := options()
			_, err := prepare.Run(t.Context(), folder, o)
			must(t, err)
			headers, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
			must(t, err)
			must(t, keeper.SyncIndexes(t.Context(), folder, tc.boot))
			tc.afterSync(t, folder, filepath.Dir(headers[0]))
			changeVectors(t, filepath.Dir(headers[0]), 0)

			o.Host = state.Host{Boot: "other", PVC: o.Host.PVC}
			status, err := prepare.Run(t.Context(), folder, o)
			must(t, err)
			if diff := cmp.Diff(tc.want, status.State); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

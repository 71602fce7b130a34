package watch

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStalledServerIsRepaired(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		metadata map[string]any
		message  string
		version  string
	}{
		"DocumentIsNoText": {
			map[string]any{"chroma:document": 7},
			`The agent removed the key chroma:document from a write to "docs", because its value was no text.`, version,
		},
		"TooManyItems": {
			map[string]any{"tags": make([]int, 5462)},
			`The agent dropped a failed write of one record to "docs", because it had too much metadata.`, version,
		},
		"DocumentIsSparseVector": {
			map[string]any{"chroma:document": map[string]any{"#type": "sparse_vector", "indices": []int{1}, "values": []int{1}}},
			`The agent removed the key chroma:document from a write to "docs", because its value was no text.`, server.VecturaDB,
		},
		"TooManyItemsForVecturaDB": {
			map[string]any{"tags": make([]int, 5462)},
			`The agent dropped a failed write of one record to "docs", because it had too much metadata.`, server.VecturaDB,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ok := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			product := "chroma"
			if server.IsVecturaDB(tc.version) {
				skip.Below(t, level.Merge)
				product = "vecturadb"
			}
			options := prepare.Options{KeepLog: true}
			ok(options.Wanted.UnmarshalText([]byte(product + "=" + tc.version)))
			w := sidecarWith(Watch{Folder: t.TempDir()})
			var running *server.Server
			serve := func() *client.Client {
				if running != nil {
					ok(running.Kill())
				}
				running = server.Start(t, server.Require(t, tc.version), server.Options{Volume: w.Folder})
				w.Server = running.URL
				ok(keeper.Keep(t.Context(), w.Folder))
				return client.New(running.URL)
			}
			want := func(when string, wanted v1alpha1.VolumeStatus) {
				t.Helper()
				known, err := w.lookForStall(t.Context(), nil)
				ok(err)
				_, err = w.lookForStall(t.Context(), known)
				ok(err)
				message, _ := keeper.Changed(w.Folder)
				got := v1alpha1.VolumeStatus{}
				ok(json.Unmarshal(message, &got))
				got = v1alpha1.VolumeStatus{State: got.State, Collections: got.Collections, Message: got.Message, Restart: got.Restart}
				if diff := cmp.Diff(wanted, got); diff != "" {
					t.Fatalf("%s: -want, +got:\n%s", when, diff)
				}
			}
			_, err := prepare.Run(t.Context(), w.Folder, options)
			ok(err)
			chroma := serve()
			docs, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "docs"})
			ok(err)
			ok(chroma.Add(t.Context(), docs.ID, client.Records{IDs: []string{"a"}, Embeddings: [][]float32{{1}}, Documents: []*string{new("text")}}))
			want("before the bad write", v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty})

			if chroma.Update(t.Context(), docs.ID, client.Records{IDs: []string{"a"}, Metadatas: []map[string]any{tc.metadata}}) == nil {
				t.Fatal("want a write that the server cannot apply")
			}
			stalled := v1alpha1.VolumeStatus{State: v1alpha1.VolumeServerStalled, Collections: []string{"docs"}, Restart: true}
			want("after the bad write", stalled)
			want("after the container has ended to report it", stalled)

			ok(running.Kill())
			running = nil
			_, err = prepare.Run(t.Context(), w.Folder, options)
			ok(err)
			chroma = serve()
			want("in the next Pod", v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact, Message: tc.message})
			ok(chroma.Add(t.Context(), docs.ID, client.Records{IDs: []string{"b"}, Embeddings: [][]float32{{2}}}))
			found, err := chroma.Get(t.Context(), docs.ID, client.Selection{Include: []string{"documents"}})
			ok(err)
			if diff := cmp.Diff([]*string{new("text"), nil}, found.Documents); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

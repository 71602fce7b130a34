package history

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestErasureFollowsSQL: what a user has deleted or overwritten in the tables is erased like what a client has.
func TestErasureFollowsSQL(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, script := range map[string]string{
		// A write that races with the deletion of its collection leaves the same rows.
		"Collection": `DELETE FROM collections WHERE name = 'docs'`,
		"Removed":    `DELETE FROM embedding_metadata WHERE id IN (SELECT id FROM embeddings WHERE embedding_id = 'a')`,
		"Redacted":   `UPDATE embedding_metadata SET string_value = 'redacted' WHERE id IN (SELECT id FROM embeddings WHERE embedding_id = 'a')`,
		"RecordOfChroma0": `UPDATE embedding_metadata SET string_value = 'redacted' WHERE id IN (SELECT id FROM embeddings WHERE embedding_id = 'a');
			UPDATE embeddings SET seq_id = CAST(char(0, 0, 0, 0, 0, 0, 0, seq_id) AS BLOB)`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLeak(t, "1.5.9", true)
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			const other = place("default_tenant/default_database/other")
			l.create(other, "l2", 2)(l.secrets.request(other, "add", public, []string{"b", "c"}, true))
			secret := l.secrets.request(docs, "add", public, []string{"a"}, true)
			secret.documents = []*string{l.secrets.document("document")}
			secret.metadatas = []map[string]any{{"key": l.secrets.text("metadata", "value")}}
			l.create(docs, "l2", 2)(secret)
			s.stop()
			sqlite3(t, l.folder, script)
			l.wantErasure(l.folder, erase.Erasure{Request: "1"}, v1alpha1.CompactErased, 0)
			l.wantNoSecrets("after the erasure", l.folder)
			s = l.serveWithAgent(l.folder)
			s.want("after the erasure", contents{other: l.writer.journal.contents()[other]})
			if name != "Redacted" {
				return
			}
			chroma, collection, err := docs.open(t, s.client())
			must(t, err)
			found, err := chroma.Get(t.Context(), collection.ID, client.Selection{WhereDocument: map[string]any{"$contains": "redacted"}})
			must(t, err)
			if diff := cmp.Diff([]string{"a"}, found.IDs); diff != "" {
				t.Errorf("the full-text search: -want, +got:\n%s", diff)
			}
		})
	}
}

package agent

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A Chroma of the same name in a second cluster has made one backup since the last one of production. Then the volume
// of production is emptied, and the function starts this command. Its ID begins with the UID.
func TestEmptiedVolumeGetsOwnBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	production := start(t, 500)
	secret := production.store.secret("demo", password)
	own := production.mustBackup(t, secret)
	add(t, production.chroma, production.collection, 500, 10) // The test data of the second cluster.
	foreign := production.mustSave(t, secret, "--uid=second-cluster")
	production.stop()

	command := arguments.Write(&arguments.Restore{Folder: t.TempDir(), Of: "apps/demo", Snapshot: "latest", ID: "demo/emptied"})
	message, succeeded := run(t, secret, command...)
	if !succeeded || !strings.Contains(message, own.Snapshot[:8]) {
		t.Errorf("want the own backup %.8s, and not %.8s of the other cluster: %s", own.Snapshot, foreign.Snapshot, message)
	}
}

package agent

import (
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestBackupsRememberSourceAndReplacement(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	defer f.stop()
	secret := f.store.secret("demo", password)
	wantFill := func(origin string, code int, text string) {
		t.Helper()
		command := arguments.Write(&arguments.Restore{Folder: t.TempDir(), Of: "apps/demo", Origin: origin, ID: "owner/1"})
		wantEnd(t, secret, command, code, text)
	}
	wantFill("a/s", 1, foundJSON(report.FoundNewSource))
	f.mustSave(t, append(slices.Clip(secret), arguments.VariableOrigin+"=a/s"))
	wantFill("a/other", 1, "another repositorySecret")

	must(t, f.chroma.DeleteCollection(t.Context(), "documents"))
	empty := f.mustSave(t, secret, "--replacement=1a2b", "--keep=last=1")
	if empty.Loss != nil {
		t.Errorf("want no loss after a replacement, got %q", empty.Message)
	}
	wantBackups(t, secret, 500, 0)
	wantFill("a/s", 0, "Restored the backup "+empty.Snapshot[:8])
}

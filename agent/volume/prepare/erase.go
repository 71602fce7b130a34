package prepare

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// eraseIfKnown erases deleted data if the agent has checked the volume, and knows the last and the next server. It
// returns the result of the request, and the state of the log afterwards.
func eraseIfKnown(
	ctx context.Context, db *sqlite.Stopped, options Options, last compatibility.Version, checked checkResult,
) (*v1alpha1.CompactResult, state.Log) {
	log := checked.findings.Log
	migrations, _ := chromadb.ReadMigrations(ctx, db) // In doubt, the format is unknown.
	if reason := whyNotErasable(options.Wanted, last, migrations); reason != "" {
		return options.Erase.Result(v1alpha1.CompactUnsupported, reason), log
	}
	if !checked.finished {
		const reason = "The agent changed nothing, because the check of the volume failed."
		return options.Erase.Result(v1alpha1.CompactFailed, reason), log
	}
	kept, _ := chromadb.KeepsLog(ctx, db) // In doubt, the log stays complete.
	result := erase.Run(ctx, db, options.Erase, options.Host, kept || log.HasVectors())
	if result.State == v1alpha1.CompactNoSpace {
		return result, log
	}
	return result, log.After(state.HistoryRegained)
}

// whyNotErasable names the version or the format that the agent does not know. Empty: it knows all of them.
func whyNotErasable(wanted, last compatibility.Version, migrations chromadb.Migrations) string {
	switch {
	case !wanted.Known():
		return fmt.Sprintf("The agent does not know %s.", wanted.Title())
	case !last.IsZero() && !last.Known():
		return fmt.Sprintf("The agent does not know %s, which opened the data last.", last.Title())
	case len(migrations.Formats()) == 0:
		return "No known release since Chroma 1.0 has written the data."
	}
	return ""
}

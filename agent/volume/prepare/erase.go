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
// notes the result in the next state. After an interruption there is no result, so the next start continues.
func eraseIfKnown(
	ctx context.Context, db *sqlite.Stopped, options Options, last compatibility.Version,
	status v1alpha1.VolumeStatus, next *state.State,
) error {
	migrations, _ := chromadb.ReadMigrations(ctx, db)
	unsupported := func(format string, arguments ...any) {
		next.Erased = options.Erase.Result(v1alpha1.CompactUnsupported, fmt.Sprintf(format, arguments...))
	}
	switch {
	case !options.Wanted.Known():
		unsupported("The agent does not know %s.", options.Wanted.Title())
	case !last.IsZero() && !last.Known():
		unsupported("The agent does not know %s, which opened the data last.", last.Title())
	case len(migrations.Formats()) == 0:
		unsupported("No known release since Chroma 1.0 has written the data.")
	case status.State == v1alpha1.VolumeDatabaseDamaged,
		status.State == v1alpha1.VolumeNotChecked && len(status.Collections) == 0:
		next.Erased = options.Erase.Result(v1alpha1.CompactFailed,
			"The agent changed nothing, because the check of the volume failed.")
	default:
		kept, _ := chromadb.KeepsLog(ctx, db) // In doubt, the log stays complete.
		if result := erase.Run(ctx, db, options.Erase, options.Host, kept || next.Log.HasVectors()); ctx.Err() == nil {
			next.Erased = result
			if result.State != v1alpha1.CompactNoSpace {
				next.Log = next.Log.After(state.HistoryRegained)
			}
		}
	}
	return ctx.Err()
}

package log

import (
	"context"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// TrustedHistory returns the first second that the log restores, if the state vouches for the log. Otherwise it returns zero.
func TrustedHistory(ctx context.Context, db sqlite.Reader, s state.State) (time.Time, error) {
	if text, err := chromadb.Setting(ctx, db); err != nil || !s.Log.HasHistory() || text != "" && !chromadb.NeverPurges(text) {
		return time.Time{}, err
	}
	return chromadb.HistorySince(ctx, db)
}

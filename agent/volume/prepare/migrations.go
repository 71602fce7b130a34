package prepare

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// refuseMigrations with which a known server would panic. An unknown one can have other scripts. The check reports
// other errors, and a later format.
func refuseMigrations(ctx context.Context, db sqlite.Reader, next compatibility.Version) (v1alpha1.VolumeStatus, bool) {
	_, err := chromadb.CheckApplied(ctx, db)
	if !next.Known() || !errors.Is(err, chromadb.ErrMigration) || hasLaterFormat(ctx, db, next) {
		return v1alpha1.VolumeStatus{}, false
	}
	return v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Message: fmt.Sprintf("The data is unchanged, but %v. "+
		"Restore a backup, or copy the records from the server that wrote them with kubectl chroma copy.", err)}, true
}

// hasLaterFormat says whether the format is unknown, and not just because rows are missing.
func hasLaterFormat(ctx context.Context, db sqlite.Reader, than compatibility.Version) bool {
	known := than.Format().Migrations
	rows, _ := chromadb.CountMigrations(ctx, db) // The caller has just read them.
	return rows > int64(known.System+known.Metadata+known.Queue) &&
		errors.Is(chromadb.CheckMigrations(ctx, db), chromadb.ErrUnknownFormat)
}

// convertMigrations into the form that the server expects, and return a sentence about it. The rows that an unknown
// release has written on this volume stay for the next unknown one, which can have another default than MD5.
func convertMigrations(
	ctx context.Context, db sqlite.Writer, before state.State, next compatibility.Version,
) (string, error) {
	if last := before.Record.Running(); !next.Known() && !last.IsZero() && !last.Known() {
		return "", nil
	}
	conversion, err := chromadb.CheckApplied(ctx, db)
	if errors.Is(err, chromadb.ErrMigration) && !next.Known() {
		return "", nil
	}
	if err != nil || len(conversion) == 0 {
		return "", err
	}
	return "The agent converted the table migrations to MD5 hashes, as the server needs.", conversion.Apply(ctx, db)
}

package prepare

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// An admission lets the wanted version open the data.
type admission struct {
	// opened has the versions that have opened the data.
	opened versions.Record
	// reported has the versions for the status. They differ only for data of Chroma 0.x without a declared version.
	reported versions.Record
}

// admit the wanted version, or return a refusal. It changes nothing.
func admit(
	ctx context.Context, db sqlite.Reader, request versions.Request, record versions.Record,
) (admitted admission, refusal *v1alpha1.VolumeStatus) {
	migrations, _ := chromadb.ReadMigrations(ctx, db) // The check reports an unknown format.
	layout, err := chromadb.Layout(ctx, db)
	if err == nil && request.Wanted.Known() && !layout.Sparse {
		migrations = layout // Later migrations must not hide that the data is too new for this server.
	}
	// Every release of Chroma 1.x can be the first one to open this data.
	first := migrations.Python() && request.Wanted.Product == v1alpha1.ProductChroma && request.Unknown
	if first {
		request.Unknown = false
	}
	opened := openedBy(record, migrations, request)
	if status, refused := judge(ctx, db, opened, request, migrations); refused {
		return admission{}, &status
	}
	if names := unfinishedWrites(ctx, db, opened, request.Wanted); len(names) > 0 {
		return admission{}, new(opened.RefusedWrites(names))
	}
	admitted = admission{opened: opened, reported: opened}
	if first { // The function starts no server without a version.
		admitted.reported = opened.With(versions.Request{Known: []compatibility.Version{request.Wanted}})
	}
	return admitted, nil
}

// judge the wanted version by the versions before it, and by the settings of the collections. It returns a refusal, if
// any, and changes nothing.
func judge(
	ctx context.Context, db sqlite.Reader, opened versions.Record, request versions.Request, has chromadb.Migrations,
) (v1alpha1.VolumeStatus, bool) {
	if verdict := opened.Judge(request); !verdict.Allowed {
		return opened.Refused(verdict), true
	}
	if refusal, refused := refuseMigrations(ctx, db, request.Wanted); refused {
		return opened.Report(refusal), true
	}
	limits := opened.NewLimits(request, has.Sparse)
	if len(limits) == 0 {
		return v1alpha1.VolumeStatus{}, false
	}
	outside, err := chromadb.SettingsOutside(ctx, db, limits)
	if err != nil && len(has.Formats()) > 0 { // The check reports an unknown format, which can have other tables.
		// The function starts the last version again only after a refusal with collections.
		return opened.Report(v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeRefused, Collections: []string{"…"},
			Message: fmt.Sprintf(
				"The agent cannot read the settings of the collections: %v. If this repeats, restore a backup.", err),
		}), true
	}
	if len(outside) == 0 {
		return v1alpha1.VolumeStatus{}, false
	}
	return opened.RefusedSettings(limits, outside), true
}

// openedBy returns the versions that have opened the data, as far as the record, the migrations and the function show
// them.
func openedBy(record versions.Record, migrations chromadb.Migrations, request versions.Request) versions.Record {
	if migrations.Python() {
		return record.WrittenByPython(request)
	}
	if migrations.Sparse && len(migrations.Formats()) == 0 {
		return record.WrittenByLaterVecturaDB(request)
	}
	return record.Written(migrations.Formats(), request)
}

// unfinishedWrites returns the collections with sparse vectors in their log that neither the wanted server nor the
// agent can apply. It reads only what Chroma needs too, so an error means no more than the unknown format, which the
// check reports.
func unfinishedWrites(
	ctx context.Context, db sqlite.Reader, opened versions.Record, wanted compatibility.Version,
) (names []string) {
	if !opened.LeavesSparse(wanted) || !errors.Is(chromadb.CheckMigrations(ctx, db), chromadb.ErrUnknownFormat) {
		return nil
	}
	lags, _ := chromadb.Lags(ctx, db)
	for i := range lags {
		lag, sparse := &lags[i], false
		_ = eachUnapplied(ctx, db, lag, func(_ int64, m chromadb.Metadata) { sparse = sparse || m.HasSparse() })
		if sparse {
			names = append(names, compatibility.CollectionName(lag.Tenant, lag.Database, lag.Name))
		}
	}
	slices.Sort(names)
	return names
}

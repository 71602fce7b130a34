package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// judge the wanted version by the versions before it, and by the settings of the collections. It returns a refusal, if any, and changes nothing.
func judge(ctx context.Context, db sqlite.Reader, opened versions.Record, request versions.Request, has chromadb.Migrations) (v1alpha1.VolumeStatus, bool) {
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
			Message: fmt.Sprintf("The agent cannot read the settings of the collections: %v. If this repeats, restore a backup.", err),
		}), true
	}
	if len(outside) == 0 {
		return v1alpha1.VolumeStatus{}, false
	}
	return opened.RefusedSettings(limits, outside), true
}

// describeSettings that some version would refuse. Nil: they cannot be read, as in some data of Chroma 0.4.
func describeSettings(ctx context.Context, db sqlite.Reader) *report.Settings {
	const most = 100
	outside, err := chromadb.SettingsOutside(ctx, db, compatibility.AllLimits())
	if err != nil {
		return nil
	}
	return &report.Settings{Outside: slices.Clone(outside[:min(most, len(outside))])}
}

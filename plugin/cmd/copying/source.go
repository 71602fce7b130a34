package copying

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// reportedDamage is what the status of a named Chroma says against its data.
func reportedDamage(view *live.View) (found transfer.Suspicion) {
	if view == nil {
		return found
	}
	worst, volume := finding.NoDamage, cmp.Or(view.Chroma.Status.Volume, &chroma.VolumeStatus{})
	for _, condition := range live.Conditions(view.XR) {
		if damage := finding.Damages()[finding.Reason(condition.Reason)]; damage > worst {
			worst, found.Cause = damage, "its condition "+condition.Type+" reports "+condition.Reason
		}
	}
	switch {
	case report.HasSuspectVectors(*volume):
		found.Cause = cmp.Or(found.Cause, "its agent reports that vectors can be old or torn")
	case worst == finding.DamagedCollections && !slices.Contains(volume.Collections, "…"): // A cut list hides names.
		found.Collections = volume.Collections
	}
	return found
}

// warnOfDamage does not refuse the source, because a copy is how users rescue what is left of it.
func (o *options) warnOfDamage() {
	damage := reportedDamage(o.source.view)
	if damage.Cause != "" {
		fmt.Fprintf(o.Streams.ErrOut, "warning: the source %s has suspect data, because %s. To see how to repair it: %s\n"+
			"If you have repaired it, check it again: %s\n",
			o.source, damage.Cause, o.source.command("explain"), o.source.command("repair"))
	}
}

// warnOfMemory warns before the source loads the indexes of so many collections. 0: their number is unknown. At a
// terminal, the user can stop. A script goes on, as it does with any warning.
func (o *options) warnOfMemory(ctx context.Context, collections int) error {
	var indexes, limit int64
	if v := o.source.view; v != nil && v.SingleNode() {
		if v.Pod, _ = live.ServerPod(ctx, o.source.cluster, v.Object); v.Pod != nil { // The copy reports a missing Pod.
			limit = live.MemoryLimit(v.Pod)
		}
		// Clients can have loaded the collections that the copy leaves out, so all count.
		if v.ReadVolume(ctx, o.source.cluster); v.Volume != nil && limit > 0 {
			indexes = max(v.Volume.IndexMemory, sizing.IndexMemory(v.Volume.Collections, v.Volume.Records, v.Volume.VectorSize))
		}
	}
	warning := sizing.LoadingWarning(int64(collections), indexes, limit)
	if warning == "" {
		return nil
	}
	fmt.Fprintln(o.Streams.ErrOut, "warning: "+warning)
	if !terminal.IsTerminal(o.Streams.In) {
		return nil
	}
	return o.Confirm(ctx, "Read the source?")
}

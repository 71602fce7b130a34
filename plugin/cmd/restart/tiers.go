package restart

import (
	"context"
	"fmt"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// tiers lets the function restart a distributed Chroma, so that the order holds even if the command is interrupted.
func tiers(ctx context.Context, o *change.Options, v *live.View) (change.Action, error) {
	name := change.Name(v.Object)
	blocked := live.ConditionOf(v.XR, string(finding.UpgradeBlocked))
	if blocked.Status == "True" && blocked.Reason != string(finding.DowngradeAllowed) {
		return change.Action{}, exit.Errorf(exit.Refused, "the function changes no component of %s now, so nothing was restarted: %s", name, blocked.Message)
	}
	v.ReadFrontend(ctx, o.Cluster)
	request := map[string]any{chroma.AnnotationRestart: o.Now().UTC().Format(time.RFC3339Nano)}
	return o.WithEdit(change.Action{
		Chroma: v.Object, Explanation: v.ClientsDuring(0).Message,
		Question: fmt.Sprintf("Restart all components of %s, tier by tier?", name),
	}, change.AnnotationEdit(v.Object, request)), nil
}

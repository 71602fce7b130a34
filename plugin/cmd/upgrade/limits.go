package upgrade

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

const (
	// settingsPatience is how long the agent and the server each have to name the settings.
	settingsPatience = 20 * time.Second
	// explainedSettings is the most settings that a refusal names.
	explainedSettings = 10
	// checkedLater ends a note about settings that were not seen.
	checkedLater = ". The agent in the new Pod checks all collections, and the last server starts again if one is outside the limits"
)

// judgeSettings of the collections by the limits that an allowed image adds. The notes say which collections were not seen.
func judgeSettings(ctx context.Context, client *cluster.Client, v *live.View, verdict change.Verdict) (refusal finding.Finding, notes []string) {
	last := verdict.Data.Versions[verdict.Data.Last]
	limits, title := verdict.Version.LimitsAfter(last), verdict.Version.Title()
	if !verdict.Allowed || last.IsZero() || len(limits) == 0 {
		return finding.Finding{}, nil
	}
	settings, complete, err := readSettings(ctx, client, v)
	switch {
	case err != nil:
		notes = []string{fmt.Sprintf("cannot compare the settings of the collections with the limits of %s: %v%s", title, err, checkedLater)}
	case !complete:
		notes = []string{fmt.Sprintf("only the configurations in tenant %s were compared with the limits of %s%s", live.DefaultTenant, title, checkedLater)}
	}
	if text := limits.Explain(settings, explainedSettings); text != "" {
		return finding.Finding{Reason: finding.SettingsOutsideLimits, Detail: terminal.Escape(text), Facts: finding.Facts{"version": title}}, nil
	}
	return finding.Finding{}, notes
}

// readSettings from the agent, which sees all tenants. Without an agent that reports them, the server shows a part.
func readSettings(ctx context.Context, client *cluster.Client, v *live.View) (_ []compatibility.Setting, complete bool, _ error) {
	if err := v.RequireServer(); err != nil {
		return nil, false, err
	}
	if live.HasAgent(v.Pod) {
		ctx, cancel := context.WithTimeout(ctx, settingsPatience)
		defer cancel()
		if volume, err := live.AskAgent(ctx, client, v.Pod); err == nil && volume.Settings != nil {
			return volume.Settings.Outside, true, nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, settingsPatience)
	defer cancel()
	server, err := live.Authorize(ctx, client, v.Pod)
	if err == nil {
		server, err = v.Connect(ctx, server, v.Pod, v.ServerService())
	}
	if err != nil {
		return nil, false, err
	}
	collections, err := live.Collections(ctx, server)
	var all []compatibility.Setting
	for _, c := range collections {
		all = append(all, compatibility.SettingsOf(compatibility.CollectionName(live.DefaultTenant, c.Database, c.Name), c.Configuration.HNSW)...)
	}
	return all, false, err
}

package status

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// brief prints a line for each part that is as it should be, and more only for the others.
func (p printer) brief(s v1.Status) {
	lines := p
	lines.out = &strings.Builder{}
	lines.access(s)
	if s.Image.Wanted != s.Image.Running || s.Data != nil && s.Data.Unknown {
		lines.images(s)
	}
	lines.briefPod(s)
	lines.briefGateway(s.Gateway)
	lines.pvc(s.PVC)
	lines.growth(s.Growth)
	lines.volumeLines(s.Volume, s.PVC)
	unready := slices.DeleteFunc(slices.Clone(s.Components), func(c v1.Component) bool { return c.Ready >= c.Wanted })
	if len(s.Components) > 0 {
		lines.line("Components", fmt.Sprintf("%d/%d ready", len(s.Components)-len(unready), len(s.Components)))
	}
	lines.briefVald(s)
	lines.backupLines(s.Backups)
	lines.briefRestore(s)
	switch {
	case lines.out.Len() == 0:
	case len(s.NextSteps) > 0 && p.step == "": // Without a title, the lines would seem to belong to the step.
		p.section("Details")
	default:
		p.out.WriteString("\n")
	}
	p.out.WriteString(lines.out.String())

	p.components(unready)
	p.stalled(s.StalledCollections)
	p.clusters(s)
	if s.Vald != nil {
		p.valdPods(*s.Vald, func(pod v1.Pod) bool { return !pod.Ready || pod.Restarts > 0 })
		p.valdWarnings(*s.Vald)
	}
}

// hasWarningLines says whether a healthy status has lines that a user must see all the same.
func hasWarningLines(s v1.Status) bool {
	if last := s.Restore; last != nil && (last.ID == chroma.RestoreEmptied || last.Phase == string(chroma.RestoreCancelled) && !isLossAccepted(s)) {
		return true
	}
	if v := s.Volume; v != nil && (v.SuspectVectors || v.NearMemoryLimit && !growsMemory(s) || v.NearOpenFilesLimit || v.HistoryShortened) {
		return true
	}
	return len(s.InvalidClients) > 0 || s.Vald != nil && len(s.Vald.Warnings) > 0
}

func (p printer) briefPod(s v1.Status) {
	switch pod := s.Pod; {
	case s.Mode != string(chroma.ModeSingleNode) || pod == nil && s.PVC == nil:
	case pod == nil:
		p.line("Pod", p.palette.Warn("none"))
	case pod.Unreadable != "":
		p.line("Pod", pod.Name+"  "+p.palette.Warn("cannot be read"))
	default:
		state := p.podState(*pod)
		text := pod.Name + "  " + state.Paint(state.Text)
		if pod.Node != "" {
			text += ", on node " + pod.Node
		}
		if pod.Restarts > 0 {
			text += ", " + p.palette.Warn(words.Count(pod.Restarts, "restart"))
		}
		p.line("Pod", text)
		p.line("Agent", work(pod.Progress))
	}
}

func (p printer) briefGateway(gateway *v1.Gateway) {
	if gateway == nil {
		return
	}
	use := p.palette.Warn("but the Service leads to the server")
	if gateway.InUse {
		use = "holds requests for up to " + duration.HumanDuration(gateway.HoldTimeout())
	}
	p.line("Gateway", p.gatewayPods(*gateway)+", "+use)
}

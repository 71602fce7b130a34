package status

import (
	"math"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/function-chroma/function-chroma/internal/report"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// continuousOf takes the delay from the agent, because the user's clock can be wrong by more than an interval.
func continuousOf(v *live.View) *v1.ContinuousBackup {
	all := live.BackupsOf(v.Object)
	if !all.IsContinuous() {
		return nil
	}
	out := &v1.ContinuousBackup{IntervalSeconds: all.Spec.Continuous.IntervalOrDefault().Seconds()}
	switch {
	case v.LastStepSaved():
		out.Message, out.DelaySeconds = "The last step has saved all writes", new(0.0)
	case v.Volume == nil && v.SingleNode() && v.Chroma.Spec.Hibernate:
		out.Message = "It is not confirmed that the last step has saved all writes"
	case v.Volume == nil:
		out.Message = "Unknown, because the agent does not answer"
	case v.Volume.Continuous == nil:
		out.Message = "Not running: the server's Pod was started without it"
	case v.Volume.Continuous.Until.IsZero():
		out.Message = "No step yet. The agent started " + ago(v.Volume.Continuous.DelaySeconds)
	default:
		now := v.Volume.Continuous
		out.Until, out.DelaySeconds = live.Timestamp(now.Until), &now.DelaySeconds
		out.Message = "Backed up until " + ago(now.DelaySeconds)
	}
	return out
}

func ago(seconds float64) string {
	return duration.HumanDuration(time.Duration(math.Ceil(max(0, seconds)))*time.Second) + " ago"
}

func (p printer) continuous(of *v1.ContinuousBackup) {
	if of == nil {
		return
	}
	text, tolerated := of.Message, report.ToleratedDelay(time.Duration(of.IntervalSeconds)*time.Second)
	if of.DelaySeconds == nil || *of.DelaySeconds > tolerated.Seconds() {
		text = p.palette.Warn(text)
	}
	p.line("Continuous", text)
}

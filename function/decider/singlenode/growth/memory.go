package growth

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

const (
	// recentKill is how long a kill is reported.
	recentKill = time.Hour
	// refusalPause is the time until a limit is tried again whose Pod did not start. Each try interrupts the server.
	refusalPause = 6 * time.Hour
)

// A Start says how far the Pod with the present limit has come.
type Start int

const (
	// Awaited means that there is no such Pod yet, or that it has no Node yet.
	Awaited Start = iota
	// Scheduled means that it has a Node.
	Scheduled
	// Failed means that no Node has room for it, or that the API server has refused it.
	Failed
)

// Memory has the facts about the memory of the server.
type Memory struct {
	// Spec is the limit in the spec, and Ceiling is spec.maxMemory.
	Spec, Ceiling int64
	Remembered    chroma.Sizes
	// Kill is the latest one, in the Pod or in the status. It can be nil.
	Kill *chroma.Kill
	// PodLimit is the limit in the Pod, which a LimitRange can have set.
	PodLimit int64
	Start    Start
	// Failure says why the start has failed.
	Failure string
	// Needs are those of the present Pod. IndexNotBuilt says that its agent lacked the memory for an index.
	Needs         chroma.Needs
	IndexNotBuilt bool
}

// Limit returns the present limit, given the one in the spec. A user can lower it again with the ceiling.
func Limit(spec, ceiling int64, remembered chroma.Sizes) int64 {
	grown := Bytes(remembered.Memory)
	if ceiling > 0 {
		grown = min(grown, ceiling)
	}
	if spec == 0 {
		return 0
	}
	return max(spec, grown)
}

// WithLimit returns resources with a larger limit for memory. The request keeps its share of the limit.
func WithLimit(of *chroma.Resources, limit int64) *chroma.Resources {
	if of == nil || limit <= of.Limits.Memory().Value() {
		return of
	}
	out := &chroma.Resources{Requests: maps.Clone(of.Requests), Limits: maps.Clone(of.Limits)}
	out.Limits[corev1.ResourceMemory] = *Quantity(limit)
	if request := of.Requests.Memory().Value(); request > 0 {
		const mebibyte = 1 << 20
		share := float64(request) / float64(of.Limits.Memory().Value())
		out.Requests[corev1.ResourceMemory] = *Quantity(max(request, int64(share*float64(limit))/mebibyte*mebibyte))
	}
	return out
}

func (m Memory) limit() int64 { return Limit(m.Spec, m.Ceiling, m.Remembered) }

// recentKill returns the kill unless it is old, or a Pod has a larger limit.
func (in Input) recentKill() *chroma.Kill {
	kill := in.Memory.Kill
	if kill == nil || in.Now.Sub(kill.Time.Time) > recentKill || in.Memory.PodLimit > kill.Limit.Value() {
		return nil
	}
	return kill
}

// Enough is a limit that would end a shortage.
func (m Memory) Enough() int64 {
	const withoutLimit = 1 << 30
	present := max(m.limit(), m.PodLimit)
	if present == 0 {
		return max(withoutLimit, rounded(2*m.Needs.Memory))
	}
	return max(2*present, rounded(m.Needs.Memory*3/2))
}

// lacksMemory says whether only a larger limit helps. A restart comes first if it frees enough, and is not too soon.
func (in Input) lacksMemory() bool {
	m := in.Memory
	isNear := m.Needs.Memory > 0 && (!m.Needs.RestartFreesMemory || !in.mayCleanUp())
	return m.Start == Scheduled && (isNear || m.IndexNotBuilt || in.recentKill() != nil)
}

// refusal of a larger limit that still counts. It can be nil.
func (in Input) refusal() *chroma.RefusedLimit {
	refused := in.Memory.Remembered.RefusedMemory
	if refused == nil || in.Now.Sub(refused.Time.Time) > refusalPause {
		return nil
	}
	if limit := refused.Limit.Value(); limit <= in.Memory.limit() || limit > in.Memory.Ceiling { // The user has reacted.
		return nil
	}
	return refused
}

// WantedLimit returns a larger limit for which the decider must check whether its Pod could start.
func (in Input) WantedLimit() int64 {
	m := in.Memory
	if !in.lacksMemory() || m.limit() == 0 || m.Ceiling <= m.limit() || in.refusal() != nil {
		return 0
	}
	return min(m.Enough(), m.Ceiling)
}

func (in Input) decideMemory(outcome Outcome) (Remembered, finding.Finding) {
	m, limit, wanted := in.Memory, in.Memory.limit(), in.WantedLimit()
	next := Remembered{Kill: in.recentKill(), Sizes: chroma.Sizes{RefusedMemory: in.refusal()}}
	previous := m.Remembered.PreviousMemory
	switch {
	case wanted > 0 && outcome.MemoryChecked && outcome.Memory == "":
		limit, next.Sizes.PreviousMemory = wanted, Quantity(limit)
	case previous == nil, m.Start == Scheduled, limit <= m.Spec:
	case m.Start == Failed:
		next.Sizes.RefusedMemory = &chroma.RefusedLimit{
			Time: metav1.NewTime(in.Now.Truncate(time.Second)), Limit: *Quantity(limit), Message: m.Failure,
		}
		limit = max(m.Spec, previous.Value())
	default:
		next.Sizes.PreviousMemory = previous
	}
	// A remembered limit of the spec would keep the user from lowering it.
	if limit > m.Spec {
		next.Sizes.Memory = Quantity(limit)
	}
	found := finding.Finding{Facts: finding.Facts{
		"limit": Quantity(limit).String(), "more-memory": Quantity(m.Enough()).String(),
	}}
	found.Facts.Set(finding.HasCeiling, m.Ceiling > 0)
	switch refused := next.Sizes.RefusedMemory; {
	case next.Sizes.PreviousMemory != nil, wanted > 0 && !outcome.MemoryChecked:
		found.Reason = finding.MemoryGrowing
	case refused != nil:
		found.Reason, found.Detail = finding.MemoryCannotGrow, refused.Message
		found.Facts["more-memory"] = refused.Limit.String()
	case wanted > 0:
		found.Reason, found.Detail = finding.MemoryCannotGrow, outcome.Memory
		found.Facts["more-memory"] = Quantity(wanted).String()
	case next.Kill != nil:
		found.Reason, found.Facts["time"] = finding.RecentlyKilled, next.Kill.Time.UTC().Format(time.RFC3339)
	case in.lacksMemory() && m.Ceiling > 0:
		found.Reason = finding.MemoryAtCeiling
	}
	if next.Kill != nil && found.Reason == finding.MemoryCannotGrow {
		found = found.Adding("The server was killed at " + next.Kill.Time.UTC().Format(time.RFC3339) + ".")
	}
	return next, found
}

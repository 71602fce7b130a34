package growth

import (
	"maps"
	"sort"
	"strings"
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
	// shortPause replaces that time for a server that is interrupted anyway, and if the Pod may have lacked only CPU.
	shortPause = 10 * time.Minute

	// schedulingOfTry is how long a larger Pod may be without a Node. With the way back, it fits into the gateway's hold.
	schedulingOfTry = 15 * time.Second
	// schedulingWithHope is that time if other Pods are making room, or if the server has already run with this limit.
	// It lets an autoscaler add a Node.
	schedulingWithHope = 5 * time.Minute

	mebibyte = 1 << 20
)

// A Start says how far the Pod with the present limit has come.
type Start int

const (
	// Awaited means that there is no such Pod yet, or that it has no Node yet.
	Awaited Start = iota
	// Scheduled means that it has a Node.
	Scheduled
	// Failed means that no Node has the memory for it, or that the API server has refused it.
	Failed
)

// HasNoRoom says whether a Pod without a Node should give up its limit. A smaller Pod would not help if anything else is missing.
func (m Memory) HasNoRoom(pod *corev1.Pod, scheduled corev1.PodCondition, now time.Time) bool {
	patience := schedulingWithHope
	if m.IsTry() && pod.Status.NominatedNodeName == "" {
		patience = schedulingOfTry
	}
	return scheduled.Status == corev1.ConditionFalse && strings.Contains(scheduled.Message, "Insufficient memory") &&
		now.Sub(pod.CreationTimestamp.Time) > patience
}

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
		share := float64(request) / float64(of.Limits.Memory().Value())
		out.Requests[corev1.ResourceMemory] = *Quantity(max(request, int64(share*float64(limit))/mebibyte*mebibyte))
	}
	return out
}

// Limit is the present one.
func (m Memory) Limit() int64 { return Limit(m.Spec, m.Ceiling, m.Remembered) }

// IsTry says whether no Pod with the present limit has had a Node yet.
func (m Memory) IsTry() bool { return m.Remembered.PreviousMemory != nil }

// Largest returns the largest limit between two others that is allowed, in whole MiB above the least. 0: none is.
func Largest(least, most int64, isAllowed func(limit int64) bool) int64 {
	switch {
	case isAllowed(most):
		return most
	case !isAllowed(least):
		return 0
	}
	steps := sort.Search(int((most-least)/mebibyte), func(i int) bool { return !isAllowed(least + int64(i+1)*mebibyte) })
	return least + int64(steps)*mebibyte
}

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
	present := max(m.Limit(), m.PodLimit)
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
	if refused == nil {
		return nil
	}
	pause := refusalPause
	// The scheduler sums up all Nodes, so another Node can be the one that lacks the memory.
	if in.isKilledSince(refused) || strings.Contains(refused.Message, "Insufficient cpu") {
		pause = shortPause
	}
	if in.Now.Sub(refused.Time.Time) > pause {
		return nil
	}
	if limit := refused.Limit.Value(); limit <= in.Memory.Limit() || limit > in.Memory.Ceiling { // The user has reacted.
		return nil
	}
	return refused
}

func (in Input) isKilledSince(refused *chroma.RefusedLimit) bool {
	kill := in.recentKill()
	return kill != nil && kill.Time.After(refused.Time.Time)
}

// Wanted returns the range of larger limits in which the decider must look for one whose Pod could start. Both are 0 without a need.
// If the platform allows less than a tenth more, that is not worth a restart.
func (in Input) Wanted() (least, most int64) {
	m, refused := in.Memory, in.refusal()
	if !in.lacksMemory() || m.Limit() == 0 || m.Ceiling <= m.Limit() {
		return 0, 0
	}
	least, most = m.Limit()+m.Limit()/10/mebibyte*mebibyte, min(m.Enough(), m.Ceiling)
	if refused == nil {
		return min(least, most), most
	}
	// Only a try shows how much room a Node has. A server that is killed anyway tries half of the refused step.
	if most = (m.Limit() + refused.Limit.Value()) / 2 / mebibyte * mebibyte; !in.isKilledSince(refused) || most < least {
		return 0, 0
	}
	return least, most
}

func (in Input) decideMemory(outcome Outcome) (Remembered, finding.Finding) {
	m, limit := in.Memory, in.Memory.Limit()
	_, wanted := in.Wanted()
	next := Remembered{Kill: in.recentKill(), Sizes: chroma.Sizes{RefusedMemory: in.refusal()}}
	previous := m.Remembered.PreviousMemory
	switch {
	case outcome.Limit > limit:
		limit, next.Sizes.PreviousMemory, next.Sizes.RefusedMemory = outcome.Limit, Quantity(limit), nil
	case outcome.Limit > 0:
		limit = outcome.Limit
	case m.Start == Scheduled, limit <= m.Spec:
	case m.Start != Failed:
		next.Sizes.PreviousMemory = previous
	case !m.IsTry(): // Nothing says which smaller limit would start. If this one is too small, it grows again.
		limit = m.Spec
	default:
		next.Sizes.RefusedMemory = &chroma.RefusedLimit{
			Time: metav1.NewTime(in.Now.Truncate(time.Second)), Limit: *Quantity(limit), Message: m.Failure,
		}
		limit = max(m.Spec, previous.Value())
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
	case next.Sizes.PreviousMemory != nil, wanted > 0 && outcome.Memory == "":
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

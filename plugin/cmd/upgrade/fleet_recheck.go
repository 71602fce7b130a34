package upgrade

import (
	"context"
	"slices"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

// recheckSome members before a write: the first upgrade, and the member whose last check is the oldest. A server can break at
// its first query, long after its check. To read all members before each write would cost the square of their number.
func (f *fleet) recheckSome(ctx context.Context) {
	f.rechecking.Lock()
	defer f.rechecking.Unlock()
	f.lock.Lock()
	var sample []*member
	if f.first != nil {
		sample = append(sample, f.first)
	}
	if i := slices.IndexFunc(f.passed, func(m *member) bool { return m != f.first }); i >= 0 {
		oldest := f.passed[i]
		sample, f.passed = append(sample, oldest), append(slices.Delete(f.passed, i, i+1), oldest)
	}
	f.lock.Unlock()
	for _, m := range sample {
		f.recheck(ctx, m)
	}
}

// recheckAll members that have passed, after the last upgrade.
func (f *fleet) recheckAll(ctx context.Context) {
	forEach(prefixed{say: f.say}, "checked again", len(f.passed), func(i int) { f.recheck(ctx, f.passed[i]) })
}

// recheck a member that has passed. If its server is no longer the one that passed, the member gets the whole check again.
func (f *fleet) recheck(ctx context.Context, m *member) {
	if !m.hasPassed() || ctx.Err() != nil {
		return
	}
	passed := m.State
	seen, gone := f.glance(ctx, m)
	switch failed, _ := f.troubles(); {
	case gone, seen.State == rollout.Working && seen.Process == m.process:
		return
	case seen.Process.Pod == m.process.Pod && seen.Process.Restarts > m.process.Restarts:
		// A server that crashes at each query is ready again in between.
		m.fail(reasonRestarted,
			exit.Errorf(exit.Unhealthy, "the server has restarted after its check. To see why: kubectl logs %s -n %s --previous", seen.Pod, m.Namespace))
	case failed: // The run has stopped, and does not wait for another check.
		m.set(v1.UpgradeStarted, seen.Reason, seen.Message)
	default:
		m.set(v1.UpgradeStarted, "", "")
		f.await(ctx, m, passed)
	}
	f.lock.Lock()
	defer f.lock.Unlock()
	delete(f.troubled, m)
	if m.State == v1.UpgradeFailed {
		f.report("[again]", m)
	}
}

// glance at the server of a member. Gone: the member is no longer for this command. After an error or a change of the image, the
// observation is empty, and the whole check says why.
func (f *fleet) glance(ctx context.Context, m *member) (seen rollout.Observation, gone bool) {
	object, err := f.Cluster.Find(ctx, cluster.Chroma(), m.Namespace, m.Name)
	if err != nil {
		return rollout.Observation{}, false
	}
	if reason, _ := f.exclusion(m, object); reason != "" {
		return rollout.Observation{}, true
	}
	v, err := f.view(ctx, object)
	if err != nil || specImage(object) != m.To {
		return rollout.Observation{}, false
	}
	return m.sight(v), false
}

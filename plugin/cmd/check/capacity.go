package check

import (
	"slices"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// capacity fails if the server lacks space or memory. It moves all failures to the top of the results.
func (c *checker) capacity(v *live.View) {
	condition := live.ConditionOf(v.Reported(), string(finding.CapacityAvailable))
	why := finding.Reason(condition.Reason)
	if !finding.CapacityAvailable.Fails(condition.Status, why) {
		return
	}
	c.addf("Capacity", failed, "%s: %s", why, condition.Message)
	c.failuresFirst()
	if c.write && why == finding.VolumeFull {
		c.write = false
		c.addf("Write", skipped, "the volume is full")
	}
}

// fault fails while the agent refuses all writes. It moves all failures to the top of the results.
func (c *checker) fault(v *live.View) {
	fault := v.Fault()
	if fault.None() {
		return
	}
	c.addf("Fault", failed, "%s: %s", fault.Reason, fault.Message())
	c.failuresFirst()
	if c.write {
		c.write = false
		c.addf("Write", skipped, "the agent refuses all writes")
	}
}

func (c *checker) failuresFirst() {
	hasFailed := func(check v1.Check) bool { return check.Result == failed }
	failures := slices.DeleteFunc(slices.Clone(c.results), func(check v1.Check) bool { return !hasFailed(check) })
	c.results = slices.Concat(failures, slices.DeleteFunc(c.results, hasFailed))
}

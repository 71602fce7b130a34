package check

import (
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// restore reports an unfinished restore, and turns off the writes. The restore would take test data for a user's data.
func (c *checker) restore(v *live.View) {
	last, condition := v.Restore(), live.ConditionOf(v.Reported(), string(finding.DataRestored))
	if condition.Status == "False" || last.LacksData() {
		c.addf("Restore", failed, "%s: %s", condition.Reason, condition.Message)
	}
	if c.write && (last.Runs() || last.LacksData()) {
		c.write = false
		c.addf("Write", skipped, "the restore is not finished")
	}
}

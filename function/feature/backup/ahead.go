package backup

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// Ahead returns the backup whose writes a volume lacked at its start, given the receipt from then and what the
// continuous backup has found. Only the newest backup counts: a user who keeps the old data makes a newer one.
func (a Attempts) Ahead(started string, ofSteps chroma.NewerBackup) (_ chroma.NewerBackup, isBehind bool) {
	known := []chroma.NewerBackup{ofSteps}
	if last := a.Complete; last != nil {
		known = append(known, chroma.NewerBackup{Snapshot: last.Snapshot, Time: last.Time, Receipt: last.Receipt})
	}
	if a.Incomplete != nil && a.Incomplete.Behind != nil {
		known = append(known, *a.Incomplete.Behind)
	}
	volume := receipt.Parse(started)
	newest, saved := chroma.NewerBackup{}, receipt.Receipt{}
	for _, one := range known {
		if r := receipt.Parse(one.Receipt); volume.Continues(r) && r.Number > saved.Number {
			newest, saved = one, r
		}
	}
	return newest, saved.Start != volume.Start && volume.Lacks(saved)
}

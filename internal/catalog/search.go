package catalog

import "slices"

// Limits of the search in earlier backups, which must not delay a restore by much.
const (
	// mostSearched snapshots. restic needs half a second to open the repository for each.
	mostSearched = 30
	// Databases may have twice the size of the restored one together, within these bounds. They lie on the disk of the
	// node.
	leastBudget, mostBudget = 64 << 20, 1 << 30
)

// PlanSearch returns the earlier snapshots whose collections to read, the best one to restore first, and those beyond
// the limits.
func (c Catalog) PlanSearch(chosen Backup) (read, skipped []Backup) {
	seen := map[string]bool{chosen.Set: true}
	budget := min(max(2*chosen.Size, leastBudget), mostBudget)
	earlier := where(c.ancestors(chosen), func(b Backup) bool { return b.Steps == nil && !b.ThroughAPI() })
	slices.Reverse(earlier)
	incomplete := slices.DeleteFunc(slices.Clone(earlier), Backup.isComplete)
	for _, s := range append(where(earlier, Backup.isComplete), incomplete...) {
		set, size := s.Set, s.Size
		switch {
		case set != "" && seen[set], s.hasCount && s.Collections == 0:
		case len(read) == mostSearched, set == "" && (size == 0 || size > budget):
			skipped = append(skipped, s)
		case set == "":
			read, budget = append(read, s), budget-size
		default:
			read, seen[set] = append(read, s), true
		}
	}
	return read, skipped
}

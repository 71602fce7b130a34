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
func PlanSearch(all []Snapshot, chosen Snapshot) (read, skipped []Snapshot) {
	seen := map[string]bool{chosen.Contents().Set: true}
	budget := min(max(2*chosen.Summary.Size, leastBudget), mostBudget)
	for _, s := range earlierThan(all, chosen) {
		set, size := s.Contents().Set, s.Summary.Size
		switch {
		case set != "" && seen[set], slices.Contains(s.Tags, tagCollections+"=0"):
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

// earlierThan returns the earlier snapshots of the same Chroma and of those that it continues. The newest complete one
// comes first.
func earlierThan(all []Snapshot, chosen Snapshot) []Snapshot {
	named := slices.DeleteFunc(slices.Clone(all), func(s Snapshot) bool { return s.Of() != chosen.Of() })
	slices.SortStableFunc(named, byTime)
	others := rivals(named, chosen)
	var complete, incomplete []Snapshot
	for _, s := range slices.Backward(named) {
		switch {
		case s.Steps != nil, !s.Time.Before(chosen.Time), slices.Contains(others, s.UID()):
		case s.incomplete():
			incomplete = append(incomplete, s)
		default:
			complete = append(complete, s)
		}
	}
	return append(complete, incomplete...)
}

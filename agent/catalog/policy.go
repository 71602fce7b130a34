package catalog

import (
	"fmt"
	"slices"
)

// beyondPolicy returns the snapshots that a policy like daily: 7 does not keep. An interim backup can soon be replaced,
// so it takes the place of no other one. restic's own policy cannot leave out a tag.
func beyondPolicy(series []Snapshot, keep map[string]int) []Snapshot {
	isInterim := func(s Snapshot) bool { return s.Contents().Interim }
	ofAll, ofLasting := kept(series, keep), kept(slices.DeleteFunc(slices.Clone(series), isInterim), keep)
	if len(ofAll) == 0 { // As in restic, an empty policy deletes nothing.
		return nil
	}
	return slices.DeleteFunc(slices.Clone(series), func(s Snapshot) bool { return ofAll[s.ID] || ofLasting[s.ID] })
}

// kept returns the IDs that restic forget keeps: the newest snapshot in each of the last periods that have one, and the
// oldest snapshot while a period has places left.
func kept(series []Snapshot, keep map[string]int) map[string]bool {
	ids, oldestFirst := map[string]bool{}, slices.SortedStableFunc(slices.Values(series), byTime)
	for kind, places := range keep {
		newer := ""
		for i, s := range slices.Backward(oldestFirst) {
			if period := periodOf(s, kind); places > 0 && (period != newer || i == 0) {
				ids[s.ID], newer, places = true, period, places-1
			}
		}
	}
	return ids
}

func periodOf(s Snapshot, kind string) string {
	switch at := s.Time.Local(); kind { //nolint:gosmopolitan // As in restic, the variable TZ says when a day begins.
	case "daily":
		return at.Format("2006-01-02")
	case "weekly":
		return fmt.Sprint(at.ISOWeek())
	case "monthly":
		return at.Format("2006-01")
	}
	return s.ID
}

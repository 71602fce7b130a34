package catalog

import (
	"fmt"
	"maps"
	"slices"
)

// keptByPolicy returns the IDs of the full backups that a policy like daily: 7 keeps. An interim backup can soon be
// replaced, so it takes the place of no other one. restic's own policy cannot leave out a tag, and trusts the clocks.
func keptByPolicy(series []Backup, keep map[string]int) map[string]bool {
	ids := lastOfPeriods(series, keep)
	if len(ids) == 0 { // As in restic, an empty policy deletes nothing.
		return lastOfPeriods(series, map[string]int{"last": len(series)})
	}
	maps.Copy(ids, lastOfPeriods(where(series, func(b Backup) bool { return !b.Interim }), keep))
	return ids
}

// lastOfPeriods returns what restic forget keeps: the newest backup in each of the last periods that have one, and the
// oldest backup while a period has places left.
func lastOfPeriods(series []Backup, keep map[string]int) map[string]bool {
	ids := map[string]bool{}
	for kind, places := range keep {
		taken := map[string]bool{}
		for i, b := range slices.Backward(series) {
			period := periodOf(b, kind)
			if len(taken) < places && (!taken[period] || i == 0) {
				ids[b.ID], taken[period] = true, true
			}
		}
	}
	return ids
}

func periodOf(s Backup, kind string) string {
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

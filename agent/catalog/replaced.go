package catalog

import "slices"

// Replaced returns the IDs of an object's snapshots with steps that a newer one has too, and of the steps and interim
// backups that no restore needs any more. New steps can still follow the current full backup.
func Replaced(all []Snapshot, of Source, current string) (repeated, obsolete []string) {
	for _, one := range all {
		interim := one.full() != nil && one.full().Contents().Interim
		if one.UID() != of.UID || one.Steps == nil && !interim {
			continue
		}
		isObsolete := (one.full() == nil || one.full().ID != current) &&
			slices.ContainsFunc(all, func(later Snapshot) bool { return replaces(all, later, continued(all, one), one) })
		if one.Steps == nil {
			if isObsolete {
				obsolete = append(obsolete, one.ID)
			}
			continue
		}
		ids := snapshotsOfSteps(all, one.Steps.FullID)
		if isObsolete {
			obsolete = append(obsolete, ids...)
		} else {
			repeated = append(repeated, slices.DeleteFunc(ids, func(id string) bool { return id == one.Steps.Snapshot })...)
		}
	}
	return repeated, obsolete
}

func snapshotsOfSteps(all []Snapshot, full string) (ids []string) {
	for _, s := range all {
		if s.hasSteps() && s.value(tagContinues) == full {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// replaces says whether a later backup restores each second from the full part of a backup to the end of its steps.
func replaces(all []Snapshot, later, end, one Snapshot) bool {
	if later.Host != one.Host || later.UID() != one.UID() || !later.Time.After(end.Time) || later.full() == nil {
		return false
	}
	if one.full() == nil {
		return true
	}
	began, has := one.full().Time, later.Contents()
	return later.full().Time.After(began) && has.Lineage == one.value(tagLineage) &&
		!has.History.Empty() && !has.History.From.After(began) && !LossesAt(all, later).keeps(one)
}

package catalog

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Latest is the name of the newest complete snapshot.
const Latest = "latest"

// A Choice of one snapshot.
type Choice struct {
	// Of is the Chroma, as NAME or NAMESPACE/NAME.
	Of string
	// Snapshot is an ID or the beginning of one. Empty or Latest: the newest complete one.
	Snapshot string
	// Before selects snapshots from before this time. Zero: all.
	Before time.Time
}

// ErrNoChoice says that no snapshot matches a choice, or that several Chromas do.
var ErrNoChoice = errors.New("cannot choose a snapshot")

func (c Choice) byID() bool { return c.Snapshot != "" && c.Snapshot != Latest }

func (c Choice) matches(s Snapshot) bool {
	_, name, _ := strings.Cut(s.Of(), "/")
	named := !c.byID() || strings.HasPrefix(s.ID, c.Snapshot)
	return named && (c.Of == s.Of() || c.Of == name) && (c.Before.IsZero() || s.Time.Before(c.Before))
}

func byTime(a, b Snapshot) int { return a.Time.Compare(b.Time) }

// Choose a snapshot. Only its ID chooses an incomplete one.
func Choose(all []Snapshot, choice Choice) (Snapshot, error) {
	found, err := choice.among(all)
	if err != nil {
		return Snapshot{}, err
	}
	chosen, err := latest(found)
	if err != nil {
		return Snapshot{}, err
	}
	chosen.Warnings = slices.Concat(skippedWarnings(all, chosen), PeakWarnings(chosen), lossWarnings(all, chosen))
	return chosen, nil
}

// among all snapshots, it returns those that match. There is at least one, and they have the same name.
func (c Choice) among(all []Snapshot) ([]Snapshot, error) {
	var found, incomplete []Snapshot
	var hosts []string
	for _, s := range all {
		if !c.matches(s) {
			continue
		}
		hosts = append(hosts, s.Of())
		if s.incomplete() && !c.byID() {
			incomplete = append(incomplete, s)
		} else {
			found = append(found, s)
		}
	}
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	switch {
	case len(hosts) == 0:
		return nil, fmt.Errorf("%w: the repository has none of %s that matches", ErrNoChoice, c.Of)
	case len(hosts) > 1:
		return nil, fmt.Errorf("%w: choose one of %s", ErrNoChoice, strings.Join(hosts, ", "))
	case len(found) == 0:
		return nil, fmt.Errorf("%w: the repository has only incomplete ones of %s that match. "+
			"To restore the last one, name its ID: %.8s",
			ErrNoChoice, c.Of, slices.MaxFunc(incomplete, byTime).ID)
	case c.byID() && len(found) > 1:
		return nil, fmt.Errorf("%w: several IDs begin with %s", ErrNoChoice, c.Snapshot)
	}
	return found, nil
}

// latest of the snapshots of one name. After a volume was lost, the latest ones can be empty. A restored Chroma
// continues the snapshots of a lost one. But if two Chromas made them at the same time, in two clusters for example,
// the latest one can be from the wrong Chroma.
func latest(found []Snapshot) (Snapshot, error) {
	if full := slices.DeleteFunc(slices.Clone(found), Snapshot.empty); len(full) > 0 {
		found = full
	}
	slices.SortStableFunc(found, byTime)
	last := found[len(found)-1]
	first := slices.IndexFunc(found, func(s Snapshot) bool { return s.UID() == last.UID() })
	if steps := found[first].Steps; steps != nil && steps.Full != nil { // They can have begun with an empty backup.
		first = slices.IndexFunc(found, func(s Snapshot) bool { return !s.Time.Before(steps.Full.Time) })
	}
	for _, other := range slices.Backward(found[first:]) {
		if other.UID() != last.UID() {
			return Snapshot{}, fmt.Errorf("%w: several Chromas with the name %s use this repository, so name the ID of a "+
				"snapshot. Their last ones are %.8s with %d records, and %.8s with %d", ErrNoChoice, last.Host,
				last.ID, last.Contents().Records, other.ID, other.Contents().Records)
		}
	}
	return last, nil
}

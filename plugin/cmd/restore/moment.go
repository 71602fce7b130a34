package restore

import (
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
)

const latest = "latest"

// parseMoment reads the value of --at, and returns its second.
func parseMoment(text string, now time.Time) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	ago, noDuration := time.ParseDuration(text)
	switch {
	case err != nil && noDuration != nil:
		return at, exit.Errorf(exit.Usage,
			"--at must be a time with its zone, like 2026-12-18T09:41:07Z or 2026-12-18T10:41:07+01:00, or a duration like 10m, not %q", text)
	case ago < 0:
		return at, exit.Errorf(exit.Usage, "--at %s is negative: a duration says how long ago, like 10m", text)
	case noDuration == nil:
		at = now.Add(-ago).Truncate(time.Second)
	case at.Nanosecond() != 0: // The rest of this second can have the mistake.
		return at, exit.Errorf(exit.Usage, "--at %s has a fraction, but the log has only whole seconds. The last second that ended before it is %s",
			text, coverage.Text(at.Add(-time.Second)))
	}
	switch {
	case at.After(now):
		return at, exit.Errorf(exit.Usage, "--at %s is in the future: it is %s now", text, coverage.Text(now))
	case at.Unix() <= 0: // The API would take the zero time for none.
		return at, exit.Errorf(exit.Usage, "--at %s is before any backup: check the year", text)
	}
	return at.UTC(), nil
}

// covers says whether a backup certainly covers a time. The backup can be nil.
func covers(b *chroma.BackupStatus, at time.Time) bool {
	return backups.HasTimes(b) && !b.CoversFrom.After(at) && !at.After(b.CoversTo.Time)
}

// reaches says whether a backup has all writes up to a time. The backup can be nil.
func reaches(b *chroma.BackupStatus, at time.Time) bool {
	if backups.HasTimes(b) {
		return !at.After(b.CoversTo.Time)
	}
	return b != nil && b.Time.After(at.Add(coverage.Margin))
}

// refusal returns an error if the list of backups shows that the chosen ones cannot cover a time. Otherwise the agent decides.
func refusal(all []chroma.BackupStatus, of, snapshot string, at time.Time) error {
	if err := catalog.FromList(of, all).RefusesAt(catalog.Choice{Of: of, Snapshot: snapshot}, at); err != nil {
		return exit.With(exit.Refused, err)
	}
	return nil
}

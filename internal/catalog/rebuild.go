package catalog

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// tagBefore has RECORDS/TIME. It appears once for each of Backup.before.
const tagBefore = "before"

// A size that earlier full backups had until a time. Later backups repeat it, because retention can delete those.
type size struct {
	records int
	until   time.Time
}

// Sizes differ by at least a twentieth, so mostSizes reach back to half of the records.
const sizeStep, mostSizes = 20, 16

func (s size) String() string { return fmt.Sprintf("%d/%s", s.records, coverage.Text(s.until)) }

func parseSizes(values []string) (sizes []size) {
	for _, value := range values {
		records, until, _ := strings.Cut(value, "/")
		sizes = append(sizes, size{number(records), moment(until)})
	}
	return sizes
}

// sizesUntil returns the sizes up to this full backup, the latest first. They reach back a week, because a client can
// take days to build its data again.
func (b Backup) sizesUntil() []size {
	own, earlier := size{b.Records, b.Time}, b.before
	if len(earlier) > 0 && sizeStep*max(own.records-earlier[0].records, earlier[0].records-own.records) <= own.records {
		own.records, earlier = earlier[0].records, earlier[1:]
	}
	isOld := func(s size) bool { return b.Time.Sub(s.until) > lossPeriod }
	sizes := slices.DeleteFunc(append([]size{own}, earlier...), isOld)
	return sizes[:min(len(sizes), mostSizes)]
}

// isRebuiltTo says whether clients may have built new records beside the old ones, and then deleted the old ones. All
// that they have added is then left, and is at least half of the old records.
func (b Backup) isRebuiltTo(left int) bool {
	full := b.Full()
	return slices.ContainsFunc(append([]size{{records: full.Records}}, full.before...), func(old size) bool {
		added := b.mostRecords() - old.records
		return !isLoss(old.records, left) && left >= added-added/10
	})
}

package catalog

import (
	"fmt"
	"slices"
	"strings"
)

// tagBefore has RECORDS/COLLECTIONS. It appears once for each of Backup.before.
const tagBefore = "before"

// A size of an earlier full backup. Later backups repeat it, because retention can delete that one.
type size struct{ records, collections int }

func (c Contents) size() size { return size{c.Records, c.Collections} }

func (s size) String() string { return fmt.Sprintf("%d/%d", s.records, s.collections) }

func parseSizes(values []string) (sizes []size) {
	for _, value := range values {
		records, collections, _ := strings.Cut(value, "/")
		sizes = append(sizes, size{number(records), number(collections)})
	}
	return sizes
}

// sizesBefore the next backup: that of this full backup, and that from before the last new collection. A client can
// take several days to fill that collection.
func (b Backup) sizesBefore(next Contents) []size {
	sizes := []size{b.size()}
	if i := slices.IndexFunc(b.before, func(s size) bool { return s.collections < next.Collections }); i >= 0 &&
		b.Collections >= next.Collections {
		sizes = append(sizes, b.before[i])
	}
	return sizes
}

// isRebuiltTo says whether clients may have built new records beside the old ones, and then deleted the old ones. All
// that they have added is then left, and is at least half of the old records.
func (b Backup) isRebuiltTo(left size) bool {
	full := b.Full()
	earlier := full.before
	if b.mostRecords() > full.Records { // The steps have added records.
		earlier = append([]size{full.size()}, earlier...)
	}
	i := slices.IndexFunc(earlier, func(s size) bool { return s.collections <= left.collections })
	if i < 0 {
		return false
	}
	added := b.mostRecords() - earlier[i].records
	return !isLoss(earlier[i].records, left.records) && left.records >= added-added/10
}

package catalog

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// Tags of the snapshots with steps.
const (
	tagStepsFormat = "steps-format"
	tagSteps       = "steps"
	tagContinues   = "continues"
	tagPeak        = "peak"
	tagLost        = "lost"
)

// Steps of a continuous backup, which follow a full one.
type Steps struct {
	// Full is nil if the repository has lost the backup with FullID.
	Full   *Backup
	FullID string
	// Snapshot is restic's ID of the snapshot that has all these steps.
	Snapshot string
	Count    int
	Peak     Peak

	// shorter has the same chain with fewer steps, the fewest first. Their IDs are those of their snapshots.
	shorter []Backup
}

// A Peak is the most records that some steps had, and when the server last had them.
type Peak struct {
	Records int
	Until   time.Time
	// Lost is the most records that were missing after a fall below half. It is 0 once nine tenths are back, because
	// many clients delete and refill their collections on purpose.
	Lost int
}

// PeakAfter one more step, which leaves a number of records. The server was unchanged until a time.
func (l LastStep) PeakAfter(full Backup, records int, unchanged time.Time) Peak {
	peak := l.Peak
	if l.Records >= peak.Records && peak.Lost == 0 {
		peak = Peak{Records: l.Records, Until: unchanged}
	}
	switch most := max(peak.Records, full.Records); {
	case isLoss(most, records):
		peak.Lost = max(peak.Lost, most-records)
	case records >= most-peak.Lost/10:
		peak.Lost = 0
	}
	return peak
}

// The LastStep of a snapshot, with the state of the server after it.
type LastStep struct {
	Format, Number       int
	Time                 time.Time
	Position             int64
	Collections, Records int
	Peak                 Peak
	Receipt              receipt.Receipt
}

// SnapshotAfter returns the snapshot with the steps of a full backup, without an ID. It repeats the place of the full
// backup, which the repository can lose.
func (l LastStep) SnapshotAfter(full Backup) Snapshot {
	tags := []string{
		tag(seriesSteps.uidTag(), full.UID), tag(tagStepsFormat, l.Format), tag(tagSteps, l.Number),
		tag(tagContinues, full.chain), tag(tagCopied, exactly(l.Time)), tag(tagPosition, l.Position),
		tag(tagCollections, l.Collections), tag(tagRecords, l.Records),
		tag(tagPeak, fmt.Sprintf("%d/%s", l.Peak.Records, coverage.Text(l.Peak.Until))), tag(tagLost, l.Peak.Lost),
	}
	if !l.Receipt.IsZero() {
		tags = append(tags, tag(tagReceipt, l.Receipt))
	}
	tags = slices.Concat(tags, full.place.tags(), full.branch.tags())
	return Snapshot{Time: l.Time, Host: seriesSteps.host(full.Of), Tags: tags}
}

// A chain is a full backup, and the same backup with its steps. One of the two can be nil.
type chain struct{ full, withSteps *Backup }

func (c chain) first() *Backup { return cmp.Or(c.full, c.withSteps) }

// chainsOf the snapshots of one name.
func chainsOf(snapshots []Snapshot) []chain {
	var chains []chain
	steps := map[string][]Snapshot{}
	for _, s := range snapshots {
		if _, in := s.series(); in == seriesSteps {
			full := s.text(tagContinues)
			steps[full] = append(steps[full], s)
		} else {
			chains = append(chains, chain{full: new(s.backup())})
		}
	}
	// After restic tag, restic copy has a full backup twice. The steps belong to the twin that is sorted last.
	slices.SortFunc(chains, func(a, b chain) int { return cmp.Compare(b.full.ID, a.full.ID) })
	for i, one := range chains {
		chains[i].withSteps = longest(steps[one.full.chain], one.full)
		delete(steps, one.full.chain)
	}
	for _, withoutFull := range steps {
		chains = append(chains, chain{withSteps: longest(withoutFull, nil)})
	}
	return chains
}

// longest returns the backup with all steps of a chain, or nil. Two Pods can count their steps differently. But the
// times of a chain always grow, because a clock that goes back ends it.
func longest(snapshots []Snapshot, full *Backup) *Backup {
	if len(snapshots) == 0 {
		return nil
	}
	all := make([]Backup, len(snapshots))
	for i, s := range snapshots {
		all[i] = s.backupAfter(full)
	}
	slices.SortFunc(all, func(a, b Backup) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.ID, b.ID)) })
	last := all[len(all)-1]
	last.ID, last.Steps.shorter = idWithSteps(last.chain), all[:len(all)-1]
	return &last
}

// backupAfter reads a snapshot with steps. Its full backup can be nil.
func (s Snapshot) backupAfter(full *Backup) Backup {
	b := s.backup()
	b.chain = s.text(tagContinues)
	records, until, _ := strings.Cut(s.text(tagPeak), "/")
	b.Steps = &Steps{
		Full: full, FullID: b.chain, Snapshot: s.ID, Count: number(s.text(tagSteps)),
		Peak: Peak{Records: number(records), Until: moment(until), Lost: number(s.text(tagLost))},
	}
	if full == nil {
		return b
	}
	b.Image, b.Product, b.Format, b.Lineage = full.Image, full.Product, full.Format, full.Lineage
	b.Size += full.Size
	b.origin = full.origin
	b.History = coverage.Span{
		From: cmp.Or(full.History.From, full.Time.Truncate(time.Second)),
		To:   b.Time.Truncate(time.Second).Add(-time.Second),
	}
	return b
}

// idWithSteps stays the same while the steps grow and their snapshots are replaced.
func idWithSteps(chain string) string {
	sum := sha256.Sum256([]byte(seriesSteps.host(chain)))
	return hex.EncodeToString(sum[:])
}

// ToContinue returns the last full backup of a volume, with its steps if it has any. If later steps have lost their
// full backup, only a new one helps.
func (c Catalog) ToContinue(of Source, lineage string) (_ Backup, found bool) {
	full, found := lastOfLineage(c.byName[of.Of()], of.UID, lineage)
	lacksFull := func(b Backup) bool { return b.UID == of.UID && b.Full() == nil && !full.follows(&b) }
	if !found || slices.ContainsFunc(c.after(full), lacksFull) {
		return Backup{}, false
	}
	return c.WithSteps(full), true
}

func lastOfLineage(all []Backup, uid, lineage string) (_ Backup, found bool) {
	return lastWhere(all, func(b Backup) bool {
		return b.Steps == nil && b.isComplete() && b.UID == uid && lineage != "" && b.Lineage == lineage
	})
}

// IsOvertaken says whether the steps of an earlier chain went on during a full backup. They stay the latest data until
// that backup has a step of its own.
func (c Catalog) IsOvertaken(b Backup) bool {
	return b.Steps == nil &&
		slices.ContainsFunc(c.after(b), func(later Backup) bool { return later.Steps != nil && later.UID == b.UID })
}

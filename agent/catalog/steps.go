package catalog

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// stepsHost ends the host of the snapshots with steps. Like incomplete ones, they are no choice for older agents.
const stepsHost = ":steps"

// Tags of the snapshots with steps.
const (
	tagStepsUID    = "steps-uid"
	tagStepsFormat = "steps-format"
	tagSteps       = "steps"
	tagContinues   = "continues"
	tagPeak        = "peak"
)

func (s Source) steps() series {
	return series{host: s.complete().host + stepsHost, tag: tagStepsUID + "=" + s.UID}
}

// Steps of a continuous backup, which follow a full one.
type Steps struct {
	// Full is nil if the repository has lost the backup with FullID.
	Full   *Snapshot
	FullID string
	// Snapshot is restic's ID of the newest snapshot, which has all steps.
	Snapshot string
	Count    int
	Peak     Peak
}

// A Peak is the most records that some steps had, and when the server last had them.
type Peak struct {
	Records int
	Until   time.Time
}

// The LastStep of a snapshot, with the state of the server after it.
type LastStep struct {
	Format, Number       int
	Time                 time.Time
	Collections, Records int
	Peak                 Peak
}

// DraftOfSteps returns the snapshot with the steps of a full backup before it is saved. Its ID is empty.
func DraftOfSteps(of Source, full Snapshot, last LastStep) Snapshot {
	series := of.steps()
	return Snapshot{Time: last.Time, Host: series.host, Tags: append([]string{series.tag}, last.tags(full)...)}
}

func (l LastStep) tags(full Snapshot) []string {
	return []string{
		tagStepsFormat + "=" + strconv.Itoa(l.Format), tagSteps + "=" + strconv.Itoa(l.Number),
		tagContinues + "=" + full.firstID(), tagCopied + "=" + l.Time.UTC().Format(time.RFC3339Nano),
		tagCollections + "=" + strconv.Itoa(l.Collections), tagRecords + "=" + strconv.Itoa(l.Records),
		tagPeak + "=" + strconv.Itoa(l.Peak.Records) + "/" + coverage.Text(l.Peak.Until),
	}
}

func (s Snapshot) value(of string) string { return strings.Join(s.values(of), ",") }

func (s Snapshot) hasSteps() bool { return strings.HasSuffix(s.Host, stepsHost) }

// idWithSteps stays the same while the steps grow and their snapshots are replaced.
func idWithSteps(full string) string {
	sum := sha256.Sum256([]byte(full + stepsHost))
	return hex.EncodeToString(sum[:])
}

// WithSteps adds one backup for each full backup with steps, and sorts all by the time of their data.
func WithSteps(stored []Snapshot) []Snapshot {
	newest := map[string]Snapshot{}
	for i := range stored {
		s := &stored[i]
		s.Time = cmp.Or(s.Contents().Copied, s.Time)
		if full := s.value(tagContinues); s.hasSteps() && s.Time.After(newest[full].Time) {
			newest[full] = *s
		}
	}
	all := slices.Clone(stored)
	for _, id := range slices.Sorted(maps.Keys(newest)) {
		last, full := newest[id], Snapshot{}
		steps := &Steps{FullID: id, Snapshot: last.ID}
		steps.Count, _ = strconv.Atoi(last.value(tagSteps))
		records, until, _ := strings.Cut(last.value(tagPeak), "/")
		steps.Peak.Records, _ = strconv.Atoi(records)
		steps.Peak.Until, _ = time.Parse(time.RFC3339, until)
		if i := slices.IndexFunc(stored, func(s Snapshot) bool { return s.firstID() == id }); i >= 0 {
			full, steps.Full = stored[i], &stored[i]
		}
		has, had := last.Contents(), full.Contents()
		has.Image, has.Product, has.Format, has.Lineage = had.Image, had.Product, had.Format, had.Lineage
		has.History = log.Span{
			From: cmp.Or(had.History.From, full.Time.Truncate(time.Second)),
			To:   last.Time.Truncate(time.Second).Add(-time.Second),
		}
		one := Snapshot{
			ID: idWithSteps(id), Time: last.Time, Host: strings.TrimSuffix(last.Host, stepsHost), Steps: steps,
			Tags: append(has.tags(), tagUID+"="+last.value(tagStepsUID)),
		}
		one.Summary.Size = full.Summary.Size + last.Summary.Size
		all = append(all, one)
	}
	slices.SortStableFunc(all, byTime)
	return all
}

// continued returns a full backup with its steps, or without any the full backup itself.
func continued(all []Snapshot, full Snapshot) Snapshot {
	for _, s := range all {
		if s.Steps != nil && s.Steps.FullID == full.firstID() {
			return s
		}
	}
	return full
}

// NewestOfLineage returns the last full backup of a volume, without and with its steps. Zero: there is none.
func NewestOfLineage(all []Snapshot, of Source, lineage string) (full, newest Snapshot) {
	for _, s := range slices.Backward(all) {
		if s.counted() && s.UID() == of.UID && lineage != "" && s.value(tagLineage) == lineage {
			return s, continued(all, s)
		}
	}
	return full, newest
}

// full returns the full backup of any backup, or nil if it is lost.
func (s Snapshot) full() *Snapshot {
	if s.Steps != nil {
		return s.Steps.Full
	}
	return &s
}

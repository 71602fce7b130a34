package backup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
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

// StepFiles are the files or folders with all steps since a full backup.
type StepFiles struct {
	Folder string
	Names  []string
	// Parent is an earlier snapshot of them. Empty: restic reads all files.
	Parent string
}

// SaveSteps returns the ID of the new snapshot. It does not wait for a lock, because restic's pauses are long.
func (r Restic) SaveSteps(ctx context.Context, files StepFiles, of Source, full Snapshot, last LastStep) (string, error) {
	// Steps are mostly vectors, which hardly shrink. Compressing them takes a third of restic's CPU time.
	r.compression = "off"
	parent := "--force"
	if files.Parent != "" {
		parent = "--parent=" + files.Parent
	}
	id, err := r.save(ctx, files.Folder, of.steps(), last.tags(full), append([]string{parent, "--no-scan"}, files.Names...))
	return id, r.unlockAfter(ctx, err)
}

func (l LastStep) tags(full Snapshot) []string {
	return []string{
		tagStepsFormat + "=" + strconv.Itoa(l.Format), tagSteps + "=" + strconv.Itoa(l.Number),
		tagContinues + "=" + full.firstID(), tagCopied + "=" + l.Time.UTC().Format(time.RFC3339Nano),
		tagCollections + "=" + strconv.Itoa(l.Collections), tagRecords + "=" + strconv.Itoa(l.Records),
		tagPeak + "=" + strconv.Itoa(l.Peak.Records) + "/" + coverage.Text(l.Peak.Until),
	}
}

// IsLocked says whether another program has locked the repository.
func IsLocked(err error) bool { return failed(err, exitLocked) }

// IsUndeleted says whether restic has failed while it deleted. It then also notices files that the store has lost.
func IsUndeleted(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Command == "forget" && !IsLocked(err) && !unreachable.MatchString(failure.Message)
}

// unlockAfter removes the locks of dead programs, if a lock has caused an error.
func (r Restic) unlockAfter(ctx context.Context, err error) error {
	if !IsLocked(err) {
		return err
	}
	if _, failed := r.run(ctx, r.Scratch, "unlock"); failed != nil {
		return failed
	}
	return fmt.Errorf("%w. The lock of a lost Pod ends after 30 minutes, or with: restic unlock --remove-all", err)
}

func (s Snapshot) value(of string) string { return strings.Join(s.values(of), ",") }

func (s Snapshot) hasSteps() bool { return strings.HasSuffix(s.Host, stepsHost) }

// idWithSteps stays the same while the steps grow and their snapshots are replaced.
func idWithSteps(full string) string {
	sum := sha256.Sum256([]byte(full + stepsHost))
	return hex.EncodeToString(sum[:])
}

// withSteps adds one backup for each full backup with steps, and sorts all by the time of their data.
func withSteps(stored []Snapshot) []Snapshot {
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

package transfer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/internal/words"
)

// A Report says what a comparison has found, and what was done about it.
type Report struct {
	// Tenants are those of the source that were read. AllTenants says that it has no others.
	Tenants    []string `json:"tenants"`
	AllTenants bool     `json:"allTenants"`
	// Unchosen has the tenants of an UnchosenError. Nothing was compared then.
	Unchosen []string `json:"unchosen,omitempty"`
	// Gaps name what the source could not list.
	Gaps        []string           `json:"gaps,omitempty"`
	Collections []CollectionReport `json:"collections"`
	// Refusals say why the target cannot hold a database that has no collection.
	Refusals []string `json:"refusals,omitempty"`
	// Late names the collections that clients have created during the copy. They were not copied.
	Late []string `json:"late,omitempty"`
	// Notes are the warnings that belong to no collection.
	Notes []string `json:"notes,omitempty"`
	// Applied is false if nothing was written on purpose.
	Applied bool `json:"applied"`
}

// A CollectionReport is about one collection.
type CollectionReport struct {
	Source Path `json:"source"`
	Target Path `json:"target"`
	// New says that the target did not have the collection.
	New bool `json:"new,omitempty"`
	// OtherMetadata says that the collection had other metadata in the target.
	OtherMetadata bool `json:"otherMetadata,omitempty"`
	// Changes are sentences about settings that the target does not keep.
	Changes []string `json:"changes,omitempty"`
	// Warnings are sentences about answers that may differ in the target.
	Warnings []string     `json:"warnings,omitempty"`
	Searches SearchResult `json:"searches,omitempty"`
	// SourceChanged says that clients have added or deleted records meanwhile. An update is not noticed.
	SourceChanged bool `json:"sourceChanged,omitempty"`
	// Backlog counts the writes that the target has not indexed. Nil: it indexes at once, or has not told.
	Backlog *int `json:"backlog,omitempty"`
	// Refusal says why the target cannot hold the collection.
	Refusal string `json:"refusal,omitempty"`
	// Suspect says why the source may be damaged. The target then only gets the records that it lacks.
	Suspect string `json:"suspect,omitempty"`
	Counts
	// Unfit counts the records that the comparison has found the target unable to hold.
	Unfit    int      `json:"unfit,omitempty"`
	Examples Examples `json:"examples,omitzero"`
	// Failures name the first records that are not verified in the target. Counts.Failed has their number.
	Failures []Failure `json:"failures,omitempty"`
	// StoredWrongly says that the target returns a written record with other content.
	StoredWrongly bool `json:"-"`
	// Error says why the work on the collection has ended early.
	Error string `json:"error,omitempty"`
}

// Counts of records.
type Counts struct {
	// Records are those that the source has listed. Missing, Different and Surplus are what the comparison has found.
	Records   int `json:"records"`
	Missing   int `json:"missing"`
	Different int `json:"different"`
	Surplus   int `json:"surplus"`
	// Written and Deleted records were read back.
	Written int `json:"written"`
	Deleted int `json:"deleted"`
	Failed  int `json:"failed"`
	// Equal records needed no write, Kept ones differ on purpose, and Gone ones were deleted in the source meanwhile.
	// With Written and Failed, they add up to Records.
	Equal int `json:"equal"`
	Kept  int `json:"kept"`
	Gone  int `json:"gone"`
}

// Examples are the first IDs of each kind of difference.
type Examples struct {
	Missing   []string `json:"missing,omitempty"`
	Different []string `json:"different,omitempty"`
	Surplus   []string `json:"surplus,omitempty"`
}

// A Failure of one record.
type Failure struct {
	ID    string `json:"id"`
	Cause string `json:"cause"`
}

// Total adds up all collections.
func (r Report) Total() (sum Counts) {
	for _, c := range r.Collections {
		sum = Counts{
			Records: sum.Records + c.Records, Missing: sum.Missing + c.Missing, Different: sum.Different + c.Different,
			Surplus: sum.Surplus + c.Surplus, Written: sum.Written + c.Written, Deleted: sum.Deleted + c.Deleted,
			Failed: sum.Failed + c.Failed, Equal: sum.Equal + c.Equal, Kept: sum.Kept + c.Kept, Gone: sum.Gone + c.Gone,
		}
	}
	return sum
}

// Refused says whether the target cannot hold a database or a collection.
func (r Report) Refused() bool {
	return len(r.Refusals) > 0 ||
		slices.ContainsFunc(r.Collections, func(c CollectionReport) bool { return c.Refusal != "" })
}

// Complete says that there is no failure, and that nothing is suspect.
func (r Report) Complete() bool { return !r.HasFailure() && len(r.Suspects()) == 0 }

// Suspects names the collections whose source is suspect.
func (r Report) Suspects() (names []string) {
	for _, c := range r.Collections {
		if c.Suspect != "" {
			names = append(names, c.Source.Short())
		}
	}
	return names
}

// HasFailure says that something has failed, was refused, or could not be listed.
func (r Report) HasFailure() bool {
	return len(r.Gaps)+len(r.Refusals) > 0 || slices.ContainsFunc(r.Collections, CollectionReport.hasFailure)
}

// Incomplete says that the collection is suspect, or that it or one of its records has failed.
func (c CollectionReport) Incomplete() bool { return c.Suspect != "" || c.hasFailure() }

func (c CollectionReport) hasFailure() bool { return c.Refusal != "" || c.Error != "" || c.Failed > 0 }

// Problems returns a sentence for each refusal, suspicion and error, and for each collection's first failed record.
func (r Report) Problems() (all []string) {
	for _, c := range r.Collections {
		if c.Refusal != "" {
			all = append(all, fmt.Sprintf("%s: %s", c.Source.Short(), c.Refusal))
		}
		if c.Suspect != "" {
			all = append(all, fmt.Sprintf("%s: the source is suspect, because %s.", c.Source.Short(), c.Suspect))
		}
		if c.Error != "" {
			all = append(all, fmt.Sprintf("%s: %s.", c.Source.Short(), c.Error))
		}
		if c.Failed > 0 {
			all = append(all, fmt.Sprintf("%s: failed records: %d, like %.100q: %s.", c.Source.Short(), c.Failed, c.Failures[0].ID, c.Failures[0].Cause))
		}
	}
	return append(all, r.Refusals...)
}

// sentences returns each distinct sentence of the collections once, after the names of its first collections.
func (r Report) sentences(of func(CollectionReport) []string) (all []string) {
	names := map[string][]string{}
	for _, c := range r.Collections {
		for _, sentence := range of(c) {
			if names[sentence] == nil {
				all = append(all, sentence)
			}
			names[sentence] = append(names[sentence], c.Source.Short())
		}
	}
	for i, sentence := range all {
		all[i] = Quoted(names[sentence], len(names[sentence])) + ": " + sentence
	}
	return all
}

// Warnings returns all warnings.
func (r Report) Warnings() []string {
	return append(r.sentences(func(c CollectionReport) []string { return c.Warnings }), r.Notes...)
}

// Changes returns the changes of all collections.
func (r Report) Changes() []string {
	return r.sentences(func(c CollectionReport) []string { return c.Changes })
}

// OnlyUnfit says that the target lacks only what it cannot hold.
func (r Report) OnlyUnfit() bool {
	return !slices.ContainsFunc(r.Collections, func(c CollectionReport) bool { return c.Error != "" || c.Failed > c.Unfit })
}

// StoredWrongly says whether that is so for any collection.
func (r Report) StoredWrongly() bool {
	return slices.ContainsFunc(r.Collections, func(c CollectionReport) bool { return c.StoredWrongly })
}

// Quoted returns the first names of a list, and says how many more the whole list has.
func Quoted(names []string, total int) string {
	const most = 5
	var quoted []string
	for _, name := range names[:min(most, len(names))] {
		quoted = append(quoted, strconv.Quote(name))
	}
	if more := total - len(quoted); more > 0 && len(quoted) > 0 {
		return strings.Join(quoted, ", ") + " and " + words.Number(more) + " more"
	}
	return strings.Join(quoted, ", ")
}

// FoundDifference says whether the comparison found that the target differs from the source.
func (r Report) FoundDifference() bool {
	return slices.ContainsFunc(r.Collections, func(c CollectionReport) bool {
		return c.New || c.OtherMetadata || c.Missing+c.Different+c.Surplus > 0
	})
}

// Losses are what a plan overwrites or deletes in the target.
type Losses struct {
	// Overwritten and Deleted count records. Metadata counts the collections whose own metadata is overwritten.
	Overwritten, Deleted, Metadata int
	// LengthOnly counts those of the overwritten records whose vectors change only in length.
	LengthOnly int
}

// None says that the plan only adds.
func (l Losses) None() bool { return l == Losses{} }

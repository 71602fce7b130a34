package transfer

import (
	"fmt"
	"slices"
)

// Options of a copy.
type Options struct {
	Selection Selection
	// Rename has the names in the target. An empty part keeps the name of the source.
	Rename Path
	// OnlyMissing overwrites nothing.
	OnlyMissing bool
	// Delete the records that only the target has. Collections are never deleted.
	Delete bool
	// Progress can be nil. It is called by one goroutine at a time.
	Progress func(Progress)
}

// A Step of the work on a collection.
type Step string

// The steps.
const (
	StepCompare Step = "comparing"
	StepWrite   Step = "writing"
	StepDelete  Step = "deleting"
)

// Progress in one collection of the source.
type Progress struct {
	Step        Step
	Collection  Path
	Done, Total int
}

// A Report says what a comparison has found, and what was done about it.
type Report struct {
	// Tenants are those of the source that were read. AllTenants says that it has no others.
	Tenants    []string `json:"tenants"`
	AllTenants bool     `json:"allTenants"`
	// Gaps name what the source could not list.
	Gaps        []string           `json:"gaps,omitempty"`
	Collections []CollectionReport `json:"collections"`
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
	// Refusal says why the target cannot hold the collection. Then nothing at all is written.
	Refusal string `json:"refusal,omitempty"`
	Counts
	Examples Examples `json:"examples,omitzero"`
	// Failures name the first records that are not verified in the target. Counts.Failed has their number.
	Failures []Failure `json:"failures,omitempty"`
	// Error says why the work on the collection has ended early.
	Error string `json:"error,omitempty"`
}

// Counts of records.
type Counts struct {
	// Records are those of the source. Missing, Different and Surplus are what the comparison found in the target.
	Records   int `json:"records"`
	Missing   int `json:"missing"`
	Different int `json:"different"`
	Surplus   int `json:"surplus"`
	// Written and Deleted records were read back.
	Written int `json:"written"`
	Deleted int `json:"deleted"`
	Failed  int `json:"failed"`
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
			Failed: sum.Failed + c.Failed,
		}
	}
	return sum
}

// Refused says whether the target cannot hold a collection.
func (r Report) Refused() bool {
	return slices.ContainsFunc(r.Collections, func(c CollectionReport) bool { return c.Refusal != "" })
}

// Complete says that nothing has failed, was refused, or could not be listed.
func (r Report) Complete() bool {
	return len(r.Gaps) == 0 && !slices.ContainsFunc(r.Collections, CollectionReport.Incomplete)
}

// Incomplete says that the collection or one of its records has failed.
func (c CollectionReport) Incomplete() bool { return c.Refusal != "" || c.Error != "" || c.Failed > 0 }

// Problems returns a sentence for each refusal and error, and for the first failed record of each collection.
func (r Report) Problems() (all []string) {
	for _, c := range r.Collections {
		if c.Refusal != "" {
			all = append(all, fmt.Sprintf("%s: %s", c.Source.Short(), c.Refusal))
		}
		if c.Error != "" {
			all = append(all, fmt.Sprintf("%s: %s.", c.Source.Short(), c.Error))
		}
		if c.Failed > 0 {
			all = append(all, fmt.Sprintf("%s: failed records: %d, like %.100q: %s.", c.Source.Short(), c.Failed, c.Failures[0].ID, c.Failures[0].Cause))
		}
	}
	return all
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
}

// None says that the plan only adds.
func (l Losses) None() bool { return l == Losses{} }

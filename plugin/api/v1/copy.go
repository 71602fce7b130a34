package v1

// KindCopy is the kind of a Copy.
const KindCopy = "Copy"

// Copy is the output of copy.
type Copy struct {
	Header
	// The source, as NAMESPACE/NAME or as a URL.
	Source string `json:"source"`
	// The target, as NAMESPACE/NAME or as a URL.
	Target string `json:"target"`
	// Verified, Compared (nothing was written, on purpose), Refused (the target cannot hold a collection), or NotVerified.
	Result CopyResult `json:"result"`
	// Whether the comparison has found that the target differs from the source.
	FoundDifference bool `json:"foundDifference"`
	// The tenants of the source that were read.
	Tenants []string `json:"tenants"`
	// Whether the source certainly has no other tenants. Chroma's API cannot list them.
	AllTenants bool `json:"allTenants"`
	// The tenants of a named Chroma that were not chosen.
	TenantsLeftOut []string `json:"tenantsLeftOut,omitempty"`
	// Why the target cannot hold a database that has no collection.
	Refusals []string `json:"refusals,omitempty"`
	// The collections that clients have created in the source meanwhile. They were not copied.
	LateCollections []string `json:"lateCollections,omitempty"`
	// What the source could not list.
	Gaps []string `json:"gaps,omitempty"`
	// The sum of all collections.
	Total CopyCounts `json:"total"`
	// The collections of the source that were chosen.
	Collections []CopiedCollection `json:"collections"`
}

// CopyResult says what is known about the target.
type CopyResult string

// The results of a Copy.
const (
	CopyVerified    CopyResult = "Verified"
	CopyCompared    CopyResult = "Compared"
	CopyRefused     CopyResult = "Refused"
	CopyNotVerified CopyResult = "NotVerified"
)

// CopiedCollection is one collection of a Copy.
type CopiedCollection struct {
	// The collection in the source.
	Source CollectionPath `json:"source"`
	// The collection in the target.
	Target CollectionPath `json:"target"`
	// Whether the target did not have the collection.
	New bool `json:"new,omitempty"`
	// Whether the collection had other metadata in the target.
	OtherMetadata bool `json:"otherMetadata,omitempty"`
	// The settings that the target does not keep, in sentences.
	Changes []string `json:"changes,omitempty"`
	// The warnings about the collection, in sentences.
	Warnings []string `json:"warnings,omitempty"`
	// What the searches after the copy have shown: Same, Different, or Skipped (no record to compare).
	Searches string `json:"searches,omitempty"`
	// Whether clients have added or deleted records in the source meanwhile.
	SourceChanged bool `json:"sourceChanged,omitempty"`
	// The number of writes that a distributed target had not indexed at the end.
	Backlog *int `json:"backlog,omitempty"`
	// Why the target cannot hold the collection.
	Refusal string `json:"refusal,omitempty"`
	// Why the source is suspect. The copy then only adds records, and is not verified.
	Suspect string `json:"suspect,omitempty"`
	// The numbers of records.
	Counts CopyCounts `json:"counts"`
	// The first IDs of each kind of difference.
	Examples CopyExamples `json:"examples,omitzero"`
	// The first records that are not verified.
	Failures []CopyFailure `json:"failures,omitempty"`
	// Why the work on the collection has ended early.
	Error string `json:"error,omitempty"`
}

// CollectionPath names a collection of a server.
type CollectionPath struct {
	// The tenant.
	Tenant string `json:"tenant"`
	// The database.
	Database string `json:"database"`
	// The name of the collection.
	Name string `json:"name"`
}

// CopyCounts are numbers of records.
type CopyCounts struct {
	// The records of the source.
	Records int `json:"records"`
	// The records that the target lacked.
	Missing int `json:"missing"`
	// The records that were different in the target.
	Different int `json:"different"`
	// The records that only the target had.
	Surplus int `json:"surplus"`
	// The records that were written, and read back.
	Written int `json:"written"`
	// The records that were deleted in the target.
	Deleted int `json:"deleted"`
	// The records that are not verified.
	Failed int `json:"failed"`
	// The records that needed no write.
	Equal int `json:"equal"`
	// The different records that --only-missing has kept.
	Kept int `json:"kept"`
	// The records that were deleted in the source before they were read.
	Gone int `json:"gone"`
}

// CopyExamples are IDs of records.
type CopyExamples struct {
	// Records that the target lacked.
	Missing []string `json:"missing,omitempty"`
	// Records that were different in the target.
	Different []string `json:"different,omitempty"`
	// Records that only the target had.
	Surplus []string `json:"surplus,omitempty"`
}

// CopyFailure is a record that is not verified.
type CopyFailure struct {
	// The ID of the record.
	ID string `json:"id"`
	// What has failed.
	Cause string `json:"cause"`
}

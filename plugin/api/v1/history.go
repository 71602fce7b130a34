package v1

// KindHistory is the kind of the output of history.
const KindHistory = "History"

// History is the output of history.
type History struct {
	Header
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The first second that a backup made now could restore.
	HistorySince string `json:"historySince,omitempty"`
	// Whether the history is shorter than spec.storage.history, because the volume was short of space.
	Shortened bool `json:"shortened,omitempty"`
	// The first second whose writes were counted.
	Since string `json:"since,omitempty"`
	// The last second whose writes were counted. Missing: all writes until now.
	Until string `json:"until,omitempty"`
	// The length of an interval, in seconds. Intervals begin at multiples of it since 1970.
	IntervalSeconds int64 `json:"intervalSeconds"`
	// The collections and intervals that have writes, oldest first.
	Items []Writes `json:"items"`
	// How to go back to the time before the largest deletion or change, and how to see more details.
	NextSteps []NextStep `json:"nextSteps,omitempty"`
}

// Writes to one collection in one interval. Writes that the server ignored do not count.
type Writes struct {
	// The tenant of the collection.
	Tenant string `json:"tenant"`
	// The database of the collection.
	Database string `json:"database"`
	// The current name of the collection, or its last one.
	Collection string `json:"collection"`
	// The first second of the interval.
	Begin string `json:"begin"`
	// The second of the first write.
	First string `json:"first"`
	// The second of the last write.
	Last string `json:"last"`
	// How many records were added.
	Added int64 `json:"added"`
	// How many records were changed. A record that was changed twice counts twice.
	Changed int64 `json:"changed"`
	// How many records were deleted.
	Deleted int64 `json:"deleted"`
	// Set if this item is the deletion of the whole collection: collection, or database if it was deleted with its database.
	Dropped string `json:"dropped,omitempty"`
	// Whether the history lacks the records of that collection, so that only an earlier backup can have them.
	Forgotten bool `json:"forgotten,omitempty"`
	// The second before the first write. Missing if the history does not have this second.
	Before string `json:"before,omitempty"`
	// The command that restores this second into a new Chroma, or that brings a deleted collection or database back. It needs spec.backup.
	Restore string `json:"restore,omitempty"`
}

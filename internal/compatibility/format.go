package compatibility

import (
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// FormatUnknown is the name of the format of a version that the table does not have. Two versions of unknown formats
// never share one.
const FormatUnknown = "unknown"

// A Span of released versions of Chroma: 1.Minor.First to 1.Minor.Last.
type Span struct {
	Minor, First, Last uint64
}

// Contains says whether a version of Chroma lies in the span.
func (s Span) Contains(v Version) bool {
	return v.Product == v1alpha1.ProductChroma && v.number.Major() == 1 && v.number.Minor() == s.Minor &&
		v.number.Patch() >= s.First && v.number.Patch() <= s.Last
}

// Versions in the span, oldest first.
func (s Span) Versions() []Version {
	versions := make([]Version, 0, s.Last-s.First+1)
	for patch := s.First; patch <= s.Last; patch++ {
		versions = append(versions, chroma(1, s.Minor, patch))
	}
	return versions
}

// Migrations that a database has: the number of the last one in each folder.
type Migrations struct {
	// System is that of sysdb: collections, segments, tenants, databases.
	System int
	// Metadata is that of metadb: records' documents and metadata.
	Metadata int
	// Queue is that of embeddings_queue: the log of writes.
	Queue int
	// Sparse says that they have added the tables of sparse vectors. The products use the same numbers for different migrations.
	Sparse bool
}

// A Format of the data: what a group of versions writes and reads alike.
type Format struct {
	// Name of the format.
	Name string
	// Spans of the versions of Chroma that have it. A number between two spans was never released and has no known format.
	Spans []Span
	// Previews of VecturaDB that have it.
	Previews []string
	// Migrations that its servers apply. A server without the tables of sparse vectors crashes on an entry of the log that has one.
	Migrations Migrations
	// NeedsIndex says that its servers fail a collection whose index is missing, unless the position of that index is gone too.
	NeedsIndex bool
	// ExactFloats says that its servers store the floats of metadata without rounding them.
	ExactFloats bool
	// Limits of its servers for the settings of a collection.
	Limits Limits
	// Differs says how it differs from the format before it.
	Differs string
	// Known says how that was found out.
	Known string
}

// Versions that have the format, oldest first.
func (f Format) Versions() (all []Version) {
	for _, span := range f.Spans {
		all = append(all, span.Versions()...)
	}
	for _, number := range f.Previews {
		all = append(all, preview(number))
	}
	return all
}

// Formats returns the known data formats, oldest first. The agent and the function decide by this table, and not by the name of a product.
// The borders do not follow the version numbers: Chroma 1.1 to 1.2 changes the format, 1.0 to 1.1 does not.
func Formats() []Format {
	const read = "The SQLite migrations in the git tag of each version"
	return []Format{
		{
			Name:       "A1",
			Spans:      []Span{{0, 0, 21}, {1, 0, 1}},
			Migrations: Migrations{System: 9, Metadata: 5, Queue: 2},
			Differs:    "The first format of Chroma 1.x: migrations sysdb 1 to 9, metadb 1 to 5, embeddings_queue 1 and 2.",
			Known:      read + ", and tests with the servers 1.0.9 to 1.1.1.",
		},
		{
			Name:       "A2",
			Spans:      []Span{{2, 0, 2}},
			Migrations: Migrations{System: 9, Metadata: 5, Queue: 2},
			Differs:    "The same migrations as A1, but a collection can have an embedding function that A1 does not know.",
			Known:      read + ", and tests with the servers 1.2.0 to 1.2.2.",
		},
		{
			Name:       "B",
			Spans:      []Span{{3, 0, 7}, {4, 0, 1}},
			Migrations: Migrations{System: 10, Metadata: 5, Queue: 2},
			Differs:    "Migration sysdb 10 adds a schema to each collection, which now contains its settings.",
			Known:      read + ", and tests with servers from 1.3.1 to 1.4.1.",
		},
		{
			Name:       "C",
			Spans:      []Span{{5, 0, 9}},
			Migrations: Migrations{System: 10, Metadata: 6, Queue: 2},
			Differs:    "Migration metadb 6 adds a table for arrays in metadata.",
			Known:      read + ", and tests with the servers 1.5.0 to 1.5.9.",
		},
		{
			Name:       "V1",
			Previews:   []string{"1"},
			Migrations: Migrations{System: 11, Metadata: 8, Queue: 2, Sparse: true},
			NeedsIndex: true, ExactFloats: true, Limits: previewLimits(),
			Differs: "Format C with the migrations metadb 7 and 8 for sparse vectors, and sysdb 11, which lists the indexes to delete.",
			Known:   "Tests with the server.",
		},
		{
			Name:       "V2",
			Previews:   []string{"2", "3", "3.post1"},
			Migrations: Migrations{System: 12, Metadata: 8, Queue: 2, Sparse: true},
			NeedsIndex: true, ExactFloats: true, Limits: previewLimits(),
			Differs: "Migration sysdb 12 adds a table of forks.",
			Known:   "Tests with the three servers.",
		},
	}
}

// Format of the data that a version writes. If the table does not have the version, the format has only the name FormatUnknown.
func (v Version) Format() Format {
	for _, format := range Formats() {
		if within(format.Spans, v) || slices.ContainsFunc(format.Previews, func(number string) bool { return v.Equal(preview(number)) }) {
			return format
		}
	}
	return Format{Name: FormatUnknown}
}

// FormatOf returns the name of the data format of a version.
func FormatOf(v Version) string { return v.Format().Name }

// Known says whether the table has the format of a version. Only then does the agent know what the server does with its log.
func (v Version) Known() bool { return FormatOf(v) != FormatUnknown }

// IsTunable says whether the agent tunes the database of this version, because its statements have been read and measured.
func (v Version) IsTunable() bool {
	return v.Known() && slices.Contains([]string{"C", "V2"}, v.Format().Name)
}

// HasPatterns says whether a single node of a known version answers $regex.
func (v Version) HasPatterns() bool {
	return v.Product != v1alpha1.ProductChroma || !v.OlderThan(chroma(1, 0, 13))
}

// Reads says whether a version can read what another version has written: a newer one can, or one of the same data format.
func (v Version) Reads(other Version) bool {
	return v.Product == other.Product && (!v.OlderThan(other) || sameFormat(v, other))
}

// sameFormat says whether two versions are known to share a data format.
func sameFormat(a, b Version) bool {
	format := FormatOf(a)
	return format != FormatUnknown && format == FormatOf(b)
}

func within(spans []Span, v Version) bool {
	return slices.ContainsFunc(spans, func(span Span) bool { return span.Contains(v) })
}

// hasRun says whether the server of a version took part in the trials. A preview has a format only after its trials.
func (v Version) hasRun() bool {
	return within(ran(), v) || v.Product == v1alpha1.ProductVecturaDB && v.Known()
}

// ran returns the versions of Chroma whose servers took part in the trials: 1.2.0 to 1.2.2, and those whose sources name one of the twenty
// npm bindings that were run.
func ran() []Span {
	return []Span{
		{0, 9, 13}, {0, 15, 17}, {0, 19, 21}, {1, 0, 1}, {2, 0, 2},
		{3, 1, 3}, {3, 5, 5}, {4, 0, 1}, {5, 0, 9},
	}
}

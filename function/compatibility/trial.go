package compatibility

import (
	"github.com/Masterminds/semver/v3"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Trial is the test behind a row of a table.
type Trial struct {
	// Date of the test, like 2026-11-30. Empty if others made the test and gave no date.
	Date string
	// Compared says what was done and compared.
	Compared string
	// Outcome is the result.
	Outcome string
}

// A Result of opening data of one format with a server of another. Tests compare it with new trials.
type Result string

// The results.
const (
	// ResultIdentical: the server starts, and everything that is compared is the same.
	ResultIdentical Result = "identical"
	// ResultDiffers: the server starts, but some requests fail or have other results.
	ResultDiffers Result = "differs"
	// ResultPanics: the server crashes at startup.
	ResultPanics Result = "panics"
)

// A Step between the data formats of two versions of Chroma.
type Step struct {
	// From is the format of the data.
	From string
	// To is the format of the version that opens it.
	To string
	// Only restricts the step to some versions of To. Empty: all of them.
	Only []Span
	// Result of the step.
	Result Result
	// Effect says what happens to the data and the server.
	Effect string
	// Ran says whether servers of both formats were run for the trial. If not, it rests on the sources or a simulation.
	Ran bool
	// Trial behind the step.
	Trial Trial
}

// Steps returns the steps between the data formats of Chroma. A step restricted to some versions comes before the one
// for the rest of its format.
func Steps() []Step {
	const (
		date     = "2026-11-30"
		compared = "Real servers with 1,500 records, after deletes, upserts and a flush of the vector index, a cosine collection with " +
			"settings and, in C, arrays in the metadata. Compared were counts, ids, documents, metadata, embeddings, settings, " +
			"vector queries and filters. Then the second server wrote more, and the first server opened the data again"
		source    = "The source code of the migrations in the git tags. No server of 1.2.x was available"
		identical = "Both versions return the same records and search results."
		panics    = "The older server crashes at startup, because it does not know the newer migrations. The data is not damaged: " +
			"the newer version can still open it."
		cosine = "Version 1.2.2 starts without an error, but ignores the settings of collections that newer versions wrote. It " +
			"searches cosine collections with the l2 distance, and returns other results."
		listing = "Version 1.1.1 and older starts. But if one collection has an embedding function that it does not know, listing " +
			"the collections fails with error 500."
		arrays = "The older server starts, but requests to collections with arrays in their metadata fail with error 400. Failed " +
			"updates and deletes still take effect later, when a newer version opens the data."
		same    = "all records were identical, also when the first version opened the data again"
		migrate = "all records were identical. After that, the first version crashes at startup, even if nothing was written"
		refuse  = "all older versions crash at startup, and the data is unchanged"
	)
	tried := func(pairs, outcome string) Trial {
		return Trial{Date: date, Compared: compared, Outcome: pairs + " pairs of versions: " + outcome}
	}
	read := func(outcome string) Trial { return Trial{Date: date, Compared: source, Outcome: outcome} }
	only122 := []Span{{2, 2, 2}}
	return []Step{
		{From: "A1", To: "A1", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("81", same)},
		{From: "A1", To: "A2", Result: ResultIdentical, Effect: identical, Trial: read("the same migrations")},
		{From: "A1", To: "B", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("54", migrate)},
		{From: "A1", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("45", migrate)},
		{From: "A2", To: "A1", Result: ResultDiffers, Effect: listing, Trial: Trial{Date: date,
			Compared: "A simulation: 1.1.1 on data with one collection whose embedding function is unknown",
			Outcome:  "the server starts, but listing the collections fails with error 500"}},
		{From: "A2", To: "A2", Result: ResultIdentical, Effect: identical, Trial: read("the same migrations")},
		{From: "A2", To: "B", Result: ResultIdentical, Effect: identical, Trial: read("A1 and A2 have the same migrations")},
		{From: "A2", To: "C", Result: ResultIdentical, Effect: identical, Trial: read("A1 and A2 have the same migrations")},
		{From: "B", To: "A1", Result: ResultPanics, Effect: panics, Ran: true, Trial: tried("54", refuse)},
		{From: "B", To: "A2", Only: only122, Result: ResultDiffers, Effect: cosine, Trial: read("1.2.2 no longer checks for unknown migrations")},
		{From: "B", To: "A2", Result: ResultPanics, Effect: panics, Trial: read("1.2.0 and 1.2.1 check migrations with the code of A1")},
		{From: "B", To: "B", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("36", same)},
		{From: "B", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("30", same)},
		{From: "C", To: "A1", Result: ResultPanics, Effect: panics, Ran: true, Trial: tried("45", refuse)},
		{From: "C", To: "A2", Only: only122, Result: ResultDiffers, Effect: cosine, Trial: Trial{Date: date,
			Compared: "The source code, and a simulation: 1.1.1 on data of C without the row of the new migration",
			Outcome:  "the server starts, and searches a cosine collection with l2: other results, no error"}},
		{From: "C", To: "A2", Result: ResultPanics, Effect: panics, Trial: read("1.2.0 and 1.2.1 check migrations with the code of A1")},
		{From: "C", To: "B", Result: ResultDiffers, Effect: arrays, Ran: true, Trial: tried("30",
			"all older versions start. Collections with arrays in their metadata answer with error 400, the others are identical. The first version can open the data again")},
		{From: "C", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("25", same)},
	}
}

// StepBetween returns the step from data of one version of Chroma to another version, if the table has one.
func StepBetween(from, to Version) (Step, bool) {
	formatFrom, formatTo := FormatOf(from), FormatOf(to)
	for _, step := range Steps() {
		if step.From == formatFrom && step.To == formatTo && (len(step.Only) == 0 || within(step.Only, to)) {
			return step, true
		}
	}
	return Step{}, false
}

// A Passage is a tested change to VecturaDB, or from VecturaDB back to Chroma.
type Passage struct {
	From, To Version
	Trial    Trial
}

// Passages returns the allowed changes to VecturaDB. All others are refused. They rest on the tests of others, or on the table of
// the original operator: the images are not available to this project.
func Passages() []Passage {
	dense := Trial{
		Compared: "VecturaDB opened a volume with 200 dense records of Chroma, and added BM25 and sparse vectors",
		Outcome:  "the dense records kept their ids and search results, and searches found the new vectors",
	}
	newer := Trial{
		Compared: "The newer preview opened dense records, BM25 and sparse vectors of the older one, on a new volume and on data of Chroma 1.5.9",
		Outcome:  "records and search results were the same, and searches found new records",
	}
	return []Passage{
		{From: chroma(1, 5, 9), To: preview("2"), Trial: dense},
		{From: chroma(1, 5, 9), To: preview("3"), Trial: dense},
		{From: chroma(1, 5, 9), To: preview("3.post1"), Trial: original()},
		{From: chroma(1, 5, 9), To: preview("5"), Trial: original()},
		{From: chroma(1, 5, 9), To: preview("9"), Trial: original()},
		{From: preview("2"), To: preview("3"), Trial: newer},
		{From: preview("2"), To: preview("3.post1"), Trial: original()},
		{From: preview("2"), To: preview("5"), Trial: original()},
		{From: preview("3"), To: preview("3.post1"), Trial: original()},
		{From: preview("3"), To: preview("5"), Trial: original()},
		{From: preview("3.post1"), To: preview("5"), Trial: original()},
		{From: preview("4"), To: preview("5"), Trial: original()},
	}
}

// original is the source of changes that this project takes from the original operator.
func original() Trial {
	return Trial{
		Compared: "The table of upgrades in the original operator",
		Outcome:  "ChromaDB.Operator allows this change. This project has not tested it",
	}
}

// WaysBack returns the allowed changes from VecturaDB to Chroma. Each needs a user's permission, because Chroma cannot read
// sparse vectors and SPANN collections.
func WaysBack() []Passage {
	partly := Trial{
		Compared: "Chroma opened data of VecturaDB with dense records, BM25 and sparse vectors, and wrote to it",
		Outcome:  "Chroma reads records, documents and metadata, but not sparse vectors. Writes to collections with BM25 fail or lose their vectors",
	}
	return []Passage{
		{From: preview("2"), To: chroma(1, 5, 9), Trial: partly},
		{From: preview("3"), To: chroma(1, 5, 9), Trial: partly},
		{From: preview("3.post1"), To: chroma(1, 5, 9), Trial: original()},
		{From: preview("4"), To: chroma(1, 5, 9), Trial: original()},
		{From: preview("5"), To: chroma(1, 5, 9), Trial: original()},
		{From: preview("9"), To: chroma(1, 5, 9), Trial: original()},
	}
}

func find(table []Passage, from, to Version) (Passage, bool) {
	for _, passage := range table {
		if passage.From.Equal(from) && passage.To.Equal(to) {
			return passage, true
		}
	}
	return Passage{}, false
}

func chroma(major, minor, patch uint64) Version {
	return Version{Product: v1alpha1.ProductChroma, number: *semver.New(major, minor, patch, "", "")}
}

func preview(number string) Version {
	return Version{Product: v1alpha1.ProductVecturaDB, number: *semver.New(1, 0, 0, "preview."+number, "")}
}

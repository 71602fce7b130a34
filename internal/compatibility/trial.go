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

// A Step between the data formats of two versions of one product.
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

// What the trials of test/trial compare.
const (
	comparedDense = "Real servers with 1,500 records, after deletes, upserts and a flush of the vector index, a cosine collection with " +
		"settings and, in C, arrays in the metadata. Compared were counts, ids, documents, metadata, embeddings, settings, " +
		"vector queries and filters. Then the second server wrote more, and the first server opened the data again"
	comparedSparse = "The same test, in which VecturaDB also wrote sparse vectors, a BM25 index and, from preview.2 on, a fork. " +
		"Sparse and hybrid searches were compared too"
)

// wheelsRan is the date of the trials with the servers that only PyPI has: Chroma 1.2 and VecturaDB.
const wheelsRan = "2026-12-28"

// Steps returns the steps between the data formats of one product. A step restricted to some versions comes before the one
// for the rest of its format.
func Steps() []Step {
	const (
		date      = "2026-11-30"
		identical = "Both versions return the same records and search results."
		panics    = "The older server crashes at startup, because it does not know the newer migrations. The data is not damaged: " +
			"the newer version can still open it."
		cosine = "Version 1.2.2 starts without an error, but ignores the settings of collections that newer versions wrote. It " +
			"searches cosine collections with the l2 distance, and returns other results."
		listing = "Version 1.1.1 and older starts. But if one collection has an embedding function that it does not know, listing " +
			"the collections fails with error 500."
		arrays = "The older server starts, but requests to collections with arrays in their metadata fail with error 400. Failed " +
			"updates and deletes still take effect later, when a newer version opens the data."
		forks   = "Preview.1 returns the same records and search results, also those of forks. It cannot create or count forks."
		kept    = "all records and search results were identical"
		l2      = "the server starts, and searches a cosine collection with l2: other results, no error"
		same    = "all records were identical, also when the first version opened the data again"
		migrate = "all records were identical. After that, the first version crashes at startup, even if nothing was written"
		refuse  = "all older versions crash at startup, and the data is unchanged"
	)
	tried := func(pairs, outcome string) Trial {
		return Trial{Date: date, Compared: comparedDense, Outcome: pairs + " pairs of versions: " + outcome}
	}
	wheels := func(compared, pairs, outcome string) Trial {
		return Trial{Date: wheelsRan, Compared: compared, Outcome: pairs + " of versions: " + outcome}
	}
	only122 := []Span{{2, 2, 2}}
	return []Step{
		{From: "A1", To: "A1", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("81", same)},
		{From: "A1", To: "A2", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedDense, "3 pairs", kept)},
		{From: "A1", To: "B", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("54", migrate)},
		{From: "A1", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("45", migrate)},
		{From: "A2", To: "A1", Result: ResultDiffers, Effect: listing, Ran: true, Trial: wheels(comparedDense, "2 pairs",
			"the server starts. With such a collection, listing the collections fails with error 500")},
		{From: "A2", To: "A2", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedDense, "4 pairs", same)},
		{From: "A2", To: "B", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedDense, "2 pairs", kept)},
		{From: "A2", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedDense, "2 pairs", kept)},
		{From: "B", To: "A1", Result: ResultPanics, Effect: panics, Ran: true, Trial: tried("54", refuse)},
		{From: "B", To: "A2", Only: only122, Result: ResultDiffers, Effect: cosine, Ran: true, Trial: wheels(comparedDense, "1 pair", l2)},
		{From: "B", To: "A2", Result: ResultPanics, Effect: panics, Ran: true, Trial: wheels(comparedDense, "2 pairs", refuse)},
		{From: "B", To: "B", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("36", same)},
		{From: "B", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("30", same)},
		{From: "C", To: "A1", Result: ResultPanics, Effect: panics, Ran: true, Trial: tried("45", refuse)},
		{From: "C", To: "A2", Only: only122, Result: ResultDiffers, Effect: cosine, Ran: true, Trial: wheels(comparedDense, "1 pair", l2)},
		{From: "C", To: "A2", Result: ResultPanics, Effect: panics, Ran: true, Trial: wheels(comparedDense, "2 pairs", refuse)},
		{From: "C", To: "B", Result: ResultDiffers, Effect: arrays, Ran: true, Trial: tried("30",
			"all older versions start. Collections with arrays in their metadata answer with error 400, the others are identical. "+
				"The first version can open the data again")},
		{From: "C", To: "C", Result: ResultIdentical, Effect: identical, Ran: true, Trial: tried("25", same)},
		{From: "V1", To: "V1", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedSparse, "1 pair", kept)},
		{From: "V1", To: "V2", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedSparse, "3 pairs", kept)},
		{
			From: "V2", To: "V1", Result: ResultDiffers, Effect: forks, Ran: true,
			Trial: wheels(comparedSparse, "3 pairs", "only counting forks failed, with error 501"),
		},
		{From: "V2", To: "V2", Result: ResultIdentical, Effect: identical, Ran: true, Trial: wheels(comparedSparse, "7 pairs", same)},
	}
}

// StepBetween returns the step from data of one version to another version of its product, if the table has one.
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

// Passages returns the allowed changes to VecturaDB. All others need a user's permission. The rows without a date rest on the table of the
// original operator: no package has their previews.
func Passages() []Passage {
	kept := Trial{Date: wheelsRan, Compared: comparedSparse, Outcome: "all records and search results were identical"}
	return []Passage{
		{From: chroma(1, 5, 9), To: preview("1"), Trial: kept},
		{From: chroma(1, 5, 9), To: preview("2"), Trial: kept},
		{From: chroma(1, 5, 9), To: preview("3"), Trial: kept},
		{From: chroma(1, 5, 9), To: preview("3.post1"), Trial: kept},
		{From: chroma(1, 5, 9), To: preview("5"), Trial: original()},
		{From: chroma(1, 5, 9), To: preview("9"), Trial: original()},
		{From: preview("1"), To: preview("2"), Trial: kept},
		{From: preview("1"), To: preview("3"), Trial: kept},
		{From: preview("1"), To: preview("3.post1"), Trial: kept},
		{From: preview("2"), To: preview("3"), Trial: kept},
		{From: preview("2"), To: preview("3.post1"), Trial: kept},
		{From: preview("2"), To: preview("5"), Trial: original()},
		{From: preview("3"), To: preview("3.post1"), Trial: kept},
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
		Date: wheelsRan, Compared: comparedSparse,
		Outcome: "Chroma returned all records and dense search results, but no sparse vectors. Sparse and hybrid searches failed with error 501. " +
			"Afterwards VecturaDB returned everything again",
	}
	return []Passage{
		{From: preview("1"), To: chroma(1, 5, 9), Trial: partly},
		{From: preview("2"), To: chroma(1, 5, 9), Trial: partly},
		{From: preview("3"), To: chroma(1, 5, 9), Trial: partly},
		{From: preview("3.post1"), To: chroma(1, 5, 9), Trial: partly},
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

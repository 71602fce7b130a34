package transfer_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func cosineDocs(parts ...map[string]dataset.Record) dataset.Data {
	all := map[string]dataset.Record{}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	return dataset.Data{dataset.Default("docs"): {Space: "cosine", Records: all}}
}

func zeroVectors(count int) map[string]dataset.Record {
	all := map[string]dataset.Record{}
	for i := range count {
		all["zero-"+strconv.Itoa(i)] = dataset.Record{Vector: make([]float32, 8)}
	}
	return all
}

// restartWithLengths gives the 1,000 records of the only index these lengths in turn. The server loads it at the next request.
func (s *system) restartWithLengths(t *testing.T, version string, lengths ...float32) {
	t.Helper()
	s.serve(version)
	files, _ := filepath.Glob(filepath.Join(s.volume, "*", "length.bin"))
	must(t, os.WriteFile(files[0], transfer.VectorBytes(slices.Repeat(lengths, 1000/len(lengths))), 0o600))
}

func TestLostLengthsAreNotCopied(t *testing.T) {
	skip.Slow(t)
	for name, tc := range map[string]struct {
		version string
		length  float32
	}{
		"PowerFailure": {chroma, 0},
		"OldChroma":    {oldChroma, 0},
		"MarkOfAgent":  {chroma, -math.SmallestNonzeroFloat32},
		"VecturaDB":    {vecturaDB, -math.SmallestNonzeroFloat32},
	} {
		t.Run(name, func(t *testing.T) {
			g := dataset.Generator{Rand: rand.New(rand.NewPCG(11, 0))}
			lost, whole := g.Records(1000, 8), g.Records(5, 8) // The server saves its index after 1,000 records.
			data := cosineDocs(lost, whole)
			damaged, good, empty := start(t, tc.version, cosineDocs(lost)), start(t, chroma, data), start(t, chroma, nil)
			damaged.restartWithLengths(t, tc.version, tc.length)
			must(t, dataset.Write(t.Context(), damaged.client, dataset.Default("docs"), "add", whole))
			confirmed := transfer.Options{Confirmed: true, Delete: true}

			report := run(t, damaged.api(), good.api(), confirmed)
			wantCounts(t, report, transfer.Counts{Records: 1005, Equal: 5, Failed: 1000})
			wantSentence(t, report.Problems(), "as a damaged index does")
			good.wantData(data)

			report = run(t, damaged.api(), empty.api(), confirmed)
			wantCounts(t, report, transfer.Counts{Records: 1005, Missing: 1005, Written: 5, Failed: 1000})
			wantSentence(t, report.Problems(), "its index has lost the vector")
			empty.wantData(cosineDocs(whole))

			wantCounts(t, run(t, good.api(), damaged.api(), confirmed), transfer.Counts{Records: 1005, Different: 1000, Equal: 5, Written: 1000})
			damaged.wantData(data)
		})
	}
}

// For the lengths that a short file lacks, the server takes whatever its memory has.
func TestStrayLengthsOverwriteNothing(t *testing.T) {
	skip.Slow(t)
	for name, lengths := range map[string][]float32{
		"Extreme":  {1e21, -0.3, 4e-41, 2e-12},
		"Positive": {1e21, 0.03},
		"Ordinary": {-0.3, 0.03},
	} {
		t.Run(name, func(t *testing.T) {
			data := cosineDocs(dataset.Generator{Rand: rand.New(rand.NewPCG(13, 0))}.Records(1000, 8))
			damaged, good := start(t, chroma, data), start(t, chroma, data)
			damaged.restartWithLengths(t, chroma, lengths...)
			confirmed := transfer.Options{Confirmed: true}

			wantCounts(t, run(t, damaged.api(), good.api(), confirmed), transfer.Counts{Records: 1000, Failed: 1000})
			good.wantData(data)

			wantCounts(t, run(t, good.api(), damaged.api(), confirmed), transfer.Counts{Records: 1000, Different: 1000, Written: 1000})
			damaged.wantData(data)
		})
	}
}

// With few records and many deleted ones, the server searches the vectors that it returns, and so would confirm them.
func TestLostLengthsOfSmallCollectionOverwriteNothing(t *testing.T) {
	skip.Slow(t)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(14, 0))}
	kept, deleted := g.Records(99, 8), g.Records(901, 8)
	damaged, good := start(t, chroma, cosineDocs(kept, deleted)), start(t, chroma, cosineDocs(kept))
	confirmed := transfer.Options{Confirmed: true, Delete: true}
	run(t, good.api(), damaged.api(), confirmed)

	for _, length := range []float32{0, -0.3} {
		damaged.restartWithLengths(t, chroma, length)
		wantCounts(t, run(t, damaged.api(), good.api(), confirmed), transfer.Counts{Records: 99, Failed: 99})
		good.wantData(cosineDocs(kept))
	}
}

// A vector that the source cannot return splits its batch, so no batch of the others has any evidence.
func TestOneStrayLengthStopsAllRescalings(t *testing.T) {
	skip.Slow(t)
	data := cosineDocs(dataset.Generator{Rand: rand.New(rand.NewPCG(16, 0))}.Records(1000, 8))
	damaged, good := start(t, chroma, data), start(t, chroma, data)
	damaged.restartWithLengths(t, chroma, append(slices.Repeat([]float32{0.03}, 999), float32(math.NaN()))...)

	wantCounts(t, run(t, damaged.api(), good.api(), transfer.Options{Confirmed: true}), transfer.Counts{Records: 1000, Failed: 1000})
	good.wantData(data)
}

func TestLostNewRecordStopsAllRescalings(t *testing.T) {
	skip.Slow(t)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(17, 0))}
	shared := cosineDocs(g.Records(999, 8))
	damaged, good := start(t, chroma, shared), start(t, chroma, shared)
	must(t, dataset.Write(t.Context(), damaged.client, dataset.Default("docs"), "add", g.Records(1, 8)))
	damaged.restartWithLengths(t, chroma, append(slices.Repeat([]float32{0.03}, 999), 0)...)

	report := run(t, damaged.api(), good.api(), transfer.Options{Confirmed: true})
	wantCounts(t, report, transfer.Counts{Records: 1000, Missing: 1, Different: 999, Failed: 1000})
	good.wantData(shared)
}

// Chroma 0.6.3 ignores the IDs of a search, so it finds the reversed record near its own vector, and can miss the zeros.
func TestReversedVectorConfirmsNoZeros(t *testing.T) {
	skip.Slow(t)
	others := dataset.Generator{Rand: rand.New(rand.NewPCG(18, 0))}.Records(100, 2)
	from := start(t, chroma, cosineDocs(others, map[string]dataset.Record{"reversed": {Vector: []float32{-3, -4}}, "zeros": {Vector: []float32{0, 0}}}))
	data := cosineDocs(others, map[string]dataset.Record{"reversed": {Vector: []float32{3, 4}}, "zeros": {Vector: []float32{4, 3}}})
	to := start(t, chroma, data)

	report := run(t, from.behind(func(c call) (int, string) {
		if c.verb == "POST query" && slices.Equal(c.IDs, []string{"zeros"}) {
			return http.StatusOK, `{"ids": [["other"]], "distances": [[0.5]]}`
		}
		return 0, ""
	}), to.api(), transfer.Options{Confirmed: true})
	wantCounts(t, report, transfer.Counts{Records: 102, Equal: 100, Failed: 2})
	to.wantData(data)
}

func TestRescalingsOfClientsAreCopied(t *testing.T) {
	skip.Slow(t)
	cases := map[string]struct {
		records int
		change  func(float32) float32
	}{
		"doubled":    {3, func(x float32) float32 { return 2 * x }},
		"reversed":   {150, func(x float32) float32 { return -x }},
		"zeros":      {3, func(float32) float32 { return 0 }},
		"times-zero": {100, func(x float32) float32 { return 0 * x }},
	}
	before, after := dataset.Data{}, dataset.Data{}
	for name, tc := range cases {
		old, changed := dataset.Generator{Rand: rand.New(rand.NewPCG(15, 0))}.Records(tc.records, 32), map[string]dataset.Record{}
		for id, record := range old {
			record.Vector = nil
			for _, value := range old[id].Vector {
				record.Vector = append(record.Vector, tc.change(value))
			}
			changed[id] = record
		}
		before[dataset.Default(name)] = dataset.Collection{Space: "cosine", Records: old}
		after[dataset.Default(name)] = dataset.Collection{Space: "cosine", Records: changed}
	}
	for _, version := range []string{oldChroma, chroma, vecturaDB} {
		t.Run(version, func(t *testing.T) {
			to := start(t, chroma, before)
			report := run(t, start(t, version, after).api(), to.api(), transfer.Options{Confirmed: true})
			wantCounts(t, report, transfer.Counts{Records: 256, Different: 256, Written: 256})
			to.wantData(after)
		})
	}
	t.Run("UnlessTheCheckFails", func(t *testing.T) {
		report := run(t, start(t, chroma, after).behind(failSearchesByID), start(t, chroma, before).api(), transfer.Options{Confirmed: true})
		wantCounts(t, report, transfer.Counts{Records: 256, Different: 6, Written: 3, Failed: 253})
		wantSentence(t, report.Problems(), "cannot check the length of its vector in the source: the server answers 500")
	})
}

func failSearchesByID(c call) (int, string) {
	if c.verb == "POST query" && len(c.IDs) > 0 {
		return http.StatusInternalServerError, "no"
	}
	return 0, ""
}

func TestZerosOfClientsAreCopied(t *testing.T) {
	skip.Slow(t)
	others := dataset.Generator{Rand: rand.New(rand.NewPCG(12, 0))}.Records(100, 8)
	for _, version := range []string{oldChroma, chroma, vecturaDB} {
		t.Run(version, func(t *testing.T) {
			data, to := cosineDocs(others, zeroVectors(1100)), start(t, chroma, nil)
			wantCounts(t, run(t, start(t, version, data).api(), to.api(), transfer.Options{}), allNew(data))
			to.wantData(data)
		})
	}
	t.Run("UnlessTheCheckFails", func(t *testing.T) {
		from, to := start(t, chroma, cosineDocs(others, zeroVectors(2))), start(t, chroma, nil)
		report := run(t, from.behind(failSearchesByID), to.api(), transfer.Options{})
		wantCounts(t, report, transfer.Counts{Records: 102, Missing: 102, Written: 100, Failed: 2})
		wantSentence(t, report.Problems(), "cannot check its vector of zeros: the server answers 500")
		to.wantData(cosineDocs(others))
	})
}

package transfer_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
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
	skip.Below(t, level.Merge)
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
			wantSentence(t, report.Problems(), "the source is suspect")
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
	skip.Below(t, level.All)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(13, 0))}
	shared := g.Records(1000, 8)
	data := cosineDocs(shared, g.Records(1, 8))
	damaged, good := start(t, chroma, cosineDocs(shared)), start(t, chroma, data)
	confirmed := transfer.Options{Confirmed: true, Delete: true}
	for _, lengths := range [][]float32{{1e21, -0.3, 4e-41, 2e-12}, {-0.3, 0.03}} {
		damaged.restartWithLengths(t, chroma, lengths...)
		wantSentence(t, run(t, damaged.api(), good.api(), confirmed).Problems(), "its vectors contradict its searches")

		saved, folder := save(t, damaged.api())
		wantSentence(t, saved.Incomplete, "docs")
		report, err := open(t, folder).Merge(t.Context(), good.api(), confirmed)
		must(t, err)
		wantSentence(t, report.Problems(), "its vectors contradict its searches")
		good.wantData(data)
	}

	// No search shows a positive length, so the user must judge it.
	damaged.restartWithLengths(t, chroma, 1e21, 0.03)
	plan := compare(t, damaged.api(), good.api(), transfer.Options{})
	if diff := cmp.Diff(transfer.Losses{Overwritten: 1000, LengthOnly: 1000}, plan.Losses()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	wantSentence(t, plan.Report().Warnings(), "only in length: 1000")
}

func TestOneLostVectorMakesCollectionSuspect(t *testing.T) {
	skip.Below(t, level.All)
	const cause = "suspect, because its index has lost vectors"
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(17, 0))}
	shared := cosineDocs(g.Records(999, 8))
	damaged, good := start(t, chroma, shared), start(t, chroma, shared)
	must(t, dataset.Write(t.Context(), damaged.client, dataset.Default("docs"), "add", g.Records(1, 8)))
	damaged.restartWithLengths(t, chroma, append(slices.Repeat([]float32{0.03}, 999), 0)...)

	_, folder := save(t, damaged.api())
	for _, from := range []transfer.Source{damaged.api(), open(t, folder)} {
		report, _ := transfer.Run(t.Context(), from, good.api(), transfer.Options{}, func(_ transfer.Report, losses transfer.Losses) error {
			t.Errorf("the user is asked for %+v", losses)
			return nil
		})
		wantSentence(t, report.Problems(), cause)
		good.wantData(shared)
	}

	// Here the vector looks whole until the user has confirmed.
	var confirmed atomic.Bool
	plan := compare(t, damaged.behind(func(c call) (int, string) {
		if c.verb == "POST query" && len(c.IDs) > 0 && !confirmed.Load() {
			return http.StatusOK, `{"ids": [[]], "distances": [[]]}`
		}
		return 0, ""
	}), good.api(), transfer.Options{})
	wantSentence(t, plan.Report().Problems(), "")
	confirmed.Store(true)
	report, err := plan.Apply(t.Context())
	must(t, err)
	wantCounts(t, report, transfer.Counts{Records: 1000, Missing: 1, Different: 999, Kept: 999, Failed: 1})
	good.wantData(shared)
}

func scaled(records map[string]dataset.Record, factor float32) map[string]dataset.Record {
	all := map[string]dataset.Record{}
	for id, record := range records {
		record.Vector = slices.Clone(record.Vector)
		for i := range record.Vector {
			record.Vector[i] *= factor
		}
		all[id] = record
	}
	return all
}

func TestFailureOfTargetBlamesNoSource(t *testing.T) {
	skip.Below(t, level.All)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(15, 0))}
	before := g.Records(50, 8)
	from, to := start(t, chroma, cosineDocs(scaled(before, 2), g.Records(1, 8))), start(t, chroma, cosineDocs(before))
	report := run(t, from.api(), to.behind(func(c call) (int, string) {
		return map[string]int{"POST add": http.StatusUnprocessableEntity}[c.verb], "no"
	}), transfer.Options{Confirmed: true})
	wantCounts(t, report, transfer.Counts{Records: 51, Missing: 1, Different: 50, Written: 50, Failed: 1})
	wantSentence(t, report.Suspects(), "")
	to.wantData(cosineDocs(scaled(before, 2)))
}

func TestHealthySourceIsNotSuspect(t *testing.T) {
	skip.Below(t, level.All)
	records, data := dataset.Generator{Rand: rand.New(rand.NewPCG(19, 0))}.Records(12, 32), dataset.Data{}
	for _, space := range []string{"l2", "ip", "cosine"} {
		for _, factor := range []float32{0, 1e-23, 1e18} {
			data[dataset.Default(fmt.Sprint(space, "-", math.Float32bits(factor)))] = dataset.Collection{Space: space, Records: scaled(records, factor)}
		}
	}
	from := start(t, chroma, data)
	saved, _ := save(t, from.api())
	wantSentence(t, saved.Report.Suspects(), "")
	for place := range data { // With so many deleted records, Chroma searches without its index.
		must(t, dataset.Delete(t.Context(), from.client, place, slices.Sorted(maps.Keys(records))[:6]...))
	}
	saved, _ = save(t, from.api())
	wantSentence(t, saved.Report.Suspects(), "")
}

func TestWritersMakeNoSourceSuspect(t *testing.T) {
	skip.Below(t, level.All)
	from := start(t, chroma, cosineDocs(zeroVectors(1)))
	embedded := map[string]dataset.Record{"zero-0": {Vector: []float32{1, 2, 3, 4, 5, 6, 7, 8}}}
	var searches atomic.Int64
	saved, _ := save(t, from.behind(func(c call) (int, string) {
		switch {
		case c.verb != "POST query":
		case len(c.IDs) > 0: // A client replaces its zeros after the backup has read them.
			if err := dataset.Write(t.Context(), from.client, dataset.Default("docs"), "upsert", embedded); err != nil {
				t.Error(err)
			}
		case searches.Add(1) <= 20: // Each answer has the distance from before another write.
			return http.StatusOK, fmt.Sprintf(`{"ids": [["zero-0"]], "distances": [[0.5]], "embeddings": [[[%d,0,0,0,0,0,0,0]]]}`, searches.Load())
		}
		return 0, ""
	}))
	wantCounts(t, saved.Report, transfer.Counts{Records: 1, Missing: 1, Written: 1})
}

func TestRescalingsOfClientsAreCopied(t *testing.T) {
	skip.Below(t, level.All)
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
			wantSentence(t, report.Warnings(), `"doubled", "zeros": Vectors that differ only in length: 3.`)
			to.wantData(after)
		})
	}
}

func failSearchesByID(c call) (int, string) {
	if c.verb == "POST query" && len(c.IDs) > 0 {
		return http.StatusInternalServerError, "no"
	}
	return 0, ""
}

func TestZerosOfClientsAreCopied(t *testing.T) {
	skip.Below(t, level.All)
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

func TestOnlyExactIndexCanContradictItself(t *testing.T) {
	skip.Below(t, level.All)
	from := start(t, chroma, cosineDocs(zeroVectors(1))).behind(func(c call) (int, string) {
		return map[string]int{"POST query": http.StatusOK}[c.verb], `{"ids": [["a"]], "distances": [[0.5]], "embeddings": [[[0,0,0,0,0,0,0,0]]]}`
	})
	catalog, err := from.Catalog(t.Context(), transfer.Selection{})
	must(t, err)
	exact, distributed, quantized := catalog.Collections[0], catalog.Collections[0], catalog.Collections[0]
	distributed.Distributed, quantized.Schema = true, []byte(`{"quantize": true}`)
	for name, collection := range map[string]transfer.Collection{"exact": exact, "distributed": distributed, "quantized": quantized} {
		got, err := from.Examine(t.Context(), collection)
		if err != nil || (got.Suspect != "") != (name == "exact") {
			t.Errorf("%s: got the suspicion %q: %v", name, got.Suspect, err)
		}
	}
}

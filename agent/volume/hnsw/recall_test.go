// With the race detector, these tests would take minutes. Smaller ones run the same code with it.

//go:build !race

package hnsw

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// shape changes the ordinary vector of a record or a query.
type shape func(random *rand.Rand, i int, vector []float32)

// every nth record gets one of the values in a random dimension. Queries have negative numbers, and stay ordinary.
func every(n int, values ...float64) shape {
	return func(random *rand.Rand, i int, vector []float32) {
		if i >= 0 && i%n == n/2 {
			vector[random.IntN(len(vector))] = float32(values[i/n%len(values)])
		}
	}
}

func scale(vector []float32, factor float64) {
	for i := range vector {
		vector[i] = float32(float64(vector[i]) * factor)
	}
}

func shapes() map[string]shape {
	return map[string]shape{
		"ordinary":    func(*rand.Rand, int, []float32) {},
		"one-extreme": every(recallRecords, 3e38),
		"extremes":    every(recallRecords/6, 3e38, -3e38, 1e20),
		"nan":         every(100, math.NaN()),
		"infinity":    every(recallRecords/4, math.Inf(1), math.Inf(-1)),
		"lengths":     func(random *rand.Rand, _ int, vector []float32) { scale(vector, math.Pow(10, 8*random.Float64()-4)) },
		"wide-dimension": func(_ *rand.Rand, _ int, vector []float32) {
			vector[0] *= 300
		},
		"far-dimension": func(_ *rand.Rand, _ int, vector []float32) {
			vector[0] = 2000
		},
		"many-extremes": func(_ *rand.Rand, i int, vector []float32) {
			if i >= 0 && i%3 == 0 {
				vector[1] = 3e38
			}
		},
		"equal": func(random *rand.Rand, i int, vector []float32) {
			if i%2 == 1 {
				same := rand.New(rand.NewPCG(random.Uint64N(5), 0))
				for k := range vector {
					vector[k] = float32(3 + 3*same.NormFloat64())
				}
			}
		},
		"zeros": func(_ *rand.Rand, i int, vector []float32) {
			if i%5 == 1 {
				scale(vector, 0)
			}
		},
		"positive": func(random *rand.Rand, _ int, vector []float32) {
			for k := range vector {
				vector[k] = random.Float32()
			}
		},
		// With products, the zero vectors are the nearest.
		"opposite-queries": func(random *rand.Rand, i int, vector []float32) {
			for k := range vector {
				vector[k] = random.Float32()
			}
			if i < 0 {
				scale(vector, -1)
			} else if i%50 == 0 {
				scale(vector, 0)
			}
		},
	}
}

const (
	recallRecords   = 1200
	recallDimension = 32
	recallQueries   = 200
	// recallMargin is how far our recall may be below that of the server's own index.
	recallMargin = 0.02
)

// trial of one collection.
type trial struct {
	shape      string
	parameters Parameters
}

func (c trial) String() string {
	return fmt.Sprintf("%s-%s-%d-%d", c.shape, c.parameters.Space, c.parameters.M, c.parameters.EFConstruction)
}

func (c trial) data() (records, queries [][]float32) {
	next, random, change := sample.Embeddings(recallDimension), rand.New(rand.NewPCG(3, 4)), shapes()[c.shape]
	all := make([][]float32, recallQueries+recallRecords)
	for i := range all {
		all[i] = next()
		change(random, i-recallQueries, all[i])
	}
	return all[recallQueries:], all[:recallQueries]
}

// trials by the version of the server. Chroma 1.5.9 refuses NaN and infinity.
func trials() map[string][]trial {
	all := map[string][]trial{}
	add := func(shape, space string, m, ef int) {
		version := "1.5.9"
		if shape == "nan" || shape == "infinity" {
			version = "1.5.8"
		}
		all[version] = append(all[version], trial{shape, Parameters{Space: space, Dimension: recallDimension, M: m, EFConstruction: ef}})
	}
	for _, space := range []string{"l2", "cosine", "ip"} {
		for _, shape := range slices.Sorted(maps.Keys(shapes())) {
			add(shape, space, 16, 100)
		}
		add("ordinary", space, 2, 100)
		add("positive", space, 4, 1)
	}
	add("positive", "ip", 8, 200)
	add("equal", "l2", 64, 10)
	return all
}

// remains of the server's data_level0.bin, from which Build takes links.
func remains() map[string]func(text []byte) []byte {
	return map[string]func(text []byte) []byte{
		"nothing": func([]byte) []byte { return nil },
		"torn": func(text []byte) []byte {
			text = slices.Clone(text[:len(text)*9/10])
			for page := 0; page < len(text); page += 10 * 4096 {
				clear(text[page:min(page+4096, len(text))])
			}
			return text
		},
	}
}

// TestRecallMatchesChroma lets the server search its own index, and then ours for the same records.
func TestRecallMatchesChroma(t *testing.T) {
	skip.Below(t, level.All)
	for version, all := range trials() {
		t.Run(version, func(t *testing.T) {
			chroma := newJudge(t, version)
			type state struct {
				collection judged
				truth      truth
				own        float64
				file       []byte
			}
			states := map[trial]state{}
			for _, c := range all {
				records, queries := c.data()
				s := state{collection: chroma.create(t, c.String(), c.parameters, records), truth: newTruth(c.parameters.Space, records, queries)}
				s.own = s.truth.recall(chroma.query(t, s.collection, queries))
				var err error
				if s.file, err = os.ReadFile(filepath.Join(s.collection.folder, fileVectors)); err != nil {
					t.Fatal(err)
				}
				states[c] = s
			}
			for name, remain := range remains() {
				chroma.whileStopped(t, func() {
					for c, s := range states {
						if err := os.WriteFile(filepath.Join(s.collection.folder, fileVectors), remain(s.file), 0o600); err != nil {
							t.Fatal(err)
						}
						if err := build(t.Context(), s.collection.folder, c.parameters, s.truth.records); err != nil {
							t.Fatal(err)
						}
					}
				})
				for c, s := range states {
					t.Run(name+"/"+c.String(), func(t *testing.T) {
						got := s.truth.recall(chroma.query(t, s.collection, s.truth.queries))
						t.Logf("recall of %s %s: ours %.3f, Chroma's %.3f", c, name, got, s.own)
						if got < s.own-recallMargin {
							t.Errorf("want a recall at most %v below Chroma's", recallMargin)
						}
						if lost := unreachableIn(t, s.collection.folder, recallDimension); lost != 0 {
							t.Errorf("searches cannot find %d elements", lost)
						}
					})
				}
			}
		})
	}
}

func unreachableIn(t *testing.T, folder string, dimension int) int {
	t.Helper()
	index, err := Open(folder, dimension, true)
	if err != nil {
		t.Fatal(err)
	}
	if err := index.Verify(); err != nil {
		t.Fatal(err)
	}
	return len(index.unreached())
}

// TestCosineKeepsVectors: the server returns the original vector. If no float32 holds its length, the server returns what it did before.
func TestCosineKeepsVectors(t *testing.T) {
	skip.Below(t, level.All)
	cases := []struct {
		name     string
		vector   []float32
		original bool
	}{
		{"ordinary", []float32{1, -2, 0.3}, true},
		{"zero", []float32{0, 0, 0}, true},
		{"square-overflows", []float32{3e38, -1e30, 0}, true},
		{"square-underflows", []float32{1e-25, -2e-25, 0}, true},
		{"tiny", []float32{1e-33, -2e-33, 0}, true},
		{"denormal", []float32{1e-44, -3e-45, 0}, true},
		{"length-overflows", []float32{3e38, -3e38, 1}, false},
		{"infinity", []float32{float32(math.Inf(-1)), 1, 0}, false},
		{"nan", []float32{float32(math.NaN()), 1, 0}, false},
	}
	records := make([][]float32, len(cases))
	for i, tc := range cases {
		records[i] = tc.vector
	}
	chroma, p := newJudge(t, "1.5.8"), Parameters{Space: "cosine", Dimension: 3, M: 16, EFConstruction: 100}
	collection := chroma.create(t, "vectors", p, records)
	own := chroma.vectors(t, collection)
	chroma.whileStopped(t, func() {
		if err := build(t.Context(), collection.folder, p, records); err != nil {
			t.Fatal(err)
		}
	})
	got := chroma.vectors(t, collection)
	for i, tc := range cases {
		want := own[i]
		if tc.original {
			want = tc.vector
		}
		if diff := cmp.Diff(want, got[i], cmpopts.EquateApprox(2e-7, 0), cmpopts.EquateNaNs()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", tc.name, diff)
		}
	}
}

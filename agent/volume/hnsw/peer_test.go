package hnsw

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/sample"
)

// BenchmarkBuild builds an index for 20,000 embeddings of 384 dimensions, or for the number in RECORDS. Then hnswlib does the same, with
// as many threads. Both read the vectors from a file, and write and sync the index. Finally hnswlib searches both indexes.
func BenchmarkBuild(b *testing.B) {
	count, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "20000"))
	if err != nil {
		b.Fatal(err)
	}
	p, peer := Parameters{Space: "cosine", Dimension: 384, M: 16, EFConstruction: 100}, compilePeer(b)
	next := sample.Embeddings(p.Dimension)
	vectors, queries := writeEmbeddings(b, count, next), writeEmbeddings(b, 500, next)

	folder, before := "", usage(b, syscall.RUSAGE_SELF)
	for b.Loop() {
		folder = filepath.Join(b.TempDir(), "index")
		if err := Build(b.Context(), folder, p, recordsIn(vectors, p.Dimension), nil); err != nil {
			b.Fatal(err)
		}
	}
	after, memory := usage(b, syscall.RUSAGE_SELF), runtime.MemStats{}
	runtime.ReadMemStats(&memory) // The resident set would count the mapped file, whose pages the kernel can free.
	seconds, cpu := b.Elapsed().Seconds()/float64(b.N), (cpuSeconds(after)-cpuSeconds(before))/float64(b.N)

	theirs, start, before := filepath.Join(b.TempDir(), "index"), time.Now(), usage(b, syscall.RUSAGE_CHILDREN)
	peer("build", theirs, vectors, p.Dimension, p.M, p.EFConstruction, runtime.GOMAXPROCS(0))
	peerSeconds, peerCPU := time.Since(start).Seconds(), cpuSeconds(usage(b, syscall.RUSAGE_CHILDREN))-cpuSeconds(before)

	correct := newTruth(p.Space, readEmbeddings(b, vectors, p.Dimension), readEmbeddings(b, queries, p.Dimension))
	recall := func(index string) float64 {
		const efSearch = 100 // Chroma's default.
		return correct.recall(parseLabels(b, peer("search", index, queries, p.Dimension, results, efSearch)))
	}
	for unit, value := range map[string]float64{
		"ns/op": 0, "s": seconds, "s-hnswlib": peerSeconds, "s-ratio": seconds / peerSeconds,
		"cpu-s": cpu, "cpu-s-hnswlib": peerCPU, "cpu-s-ratio": cpu / peerCPU,
		"recall": recall(joinFiles(b, folder)), "recall-hnswlib": recall(theirs),
		"MiB-peak": float64(memory.Sys) / (1 << 20), "MiB-expected": float64(p.Memory(count)) / (1 << 20),
	} {
		b.ReportMetric(value, unit)
	}
}

// compilePeer returns a function that runs testdata/peer.cpp.
func compilePeer(b *testing.B) func(arguments ...any) string {
	b.Helper()
	program := filepath.Join(b.TempDir(), "peer")
	compiler := exec.CommandContext(b.Context(), "g++", "-std=c++23", "-O3", "-march=native", "-pthread", "-o", program, "testdata/peer.cpp")
	if output, err := compiler.CombinedOutput(); err != nil {
		b.Fatalf("cannot compile the peer: %v\n%s\nOn Debian, run: apt-get install g++ libhnswlib-dev", err, output)
	}
	return func(arguments ...any) string {
		command := exec.CommandContext(b.Context(), program)
		for _, argument := range arguments {
			command.Args = append(command.Args, fmt.Sprint(argument))
		}
		output, err := command.CombinedOutput()
		if err != nil {
			b.Fatalf("%s: %v\n%s", command, err, output)
		}
		return string(output)
	}
}

func usage(b *testing.B, who int) (used syscall.Rusage) {
	b.Helper()
	if err := syscall.Getrusage(who, &used); err != nil {
		b.Fatal(err)
	}
	return used
}

func cpuSeconds(used syscall.Rusage) float64 {
	return time.Duration(used.Utime.Nano() + used.Stime.Nano()).Seconds()
}

// writeEmbeddings returns the name of a new file. In memory, the vectors would hide the peak of the build.
func writeEmbeddings(b *testing.B, count int, next func() []float32) string {
	b.Helper()
	file, err := os.Create(filepath.Join(b.TempDir(), "vectors"))
	if err != nil {
		b.Fatal(err)
	}
	to := bufio.NewWriter(file)
	for range count {
		to.Write(Encode(next()))
	}
	if err := errors.Join(to.Flush(), file.Sync(), file.Close()); err != nil {
		b.Fatal(err)
	}
	return file.Name()
}

func recordsIn(name string, dimension int) func(add func(string, []byte) error) error {
	return func(add func(string, []byte) error) error {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		from, vector := bufio.NewReaderSize(file, 1<<20), make([]byte, 4*dimension)
		for i := 0; ; i++ {
			if _, err := io.ReadFull(from, vector); errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
			if err := add(fmt.Sprintf("record-%032d", i), vector); err != nil {
				return err
			}
		}
	}
}

func readEmbeddings(b *testing.B, name string, dimension int) (all [][]float32) {
	b.Helper()
	if err := recordsIn(name, dimension)(func(_ string, vector []byte) error {
		all = append(all, Decode(vector))
		return nil
	}); err != nil {
		b.Fatal(err)
	}
	return all
}

// joinFiles returns an index as the one file that hnswlib reads. Its header has no version.
func joinFiles(b *testing.B, folder string) string {
	b.Helper()
	var parts [][]byte
	for _, file := range []string{fileHeader, fileVectors, fileLinks} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		if err != nil {
			b.Fatal(err)
		}
		parts = append(parts, text)
	}
	name := filepath.Join(b.TempDir(), "index")
	if err := os.WriteFile(name, slices.Concat(parts...)[4:], 0o600); err != nil {
		b.Fatal(err)
	}
	return name
}

// parseLabels returns the numbers of the records in each line.
func parseLabels(b *testing.B, text string) (found [][]int) {
	b.Helper()
	for line := range strings.Lines(text) {
		var row []int
		for word := range strings.FieldsSeq(line) {
			label, err := strconv.Atoi(word)
			if err != nil {
				b.Fatal(err)
			}
			row = append(row, label-1)
		}
		found = append(found, row)
	}
	return found
}

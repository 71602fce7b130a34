package agent

import (
	"cmp"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/words"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkBackup saves a database of 1 GB in a local store while a client writes. It reports the slowest write, and the slowest one within 20
// seconds before the backup.
func BenchmarkBackup(b *testing.B) {
	f := start(b, 1000)
	_, err := bulk.Collection(b.Context(), f.chroma, f.folder, "bulk", bulk.Gigabyte)
	if err != nil {
		b.Fatal(err)
	}
	f.store.stop()
	f.store.folder, err = os.MkdirTemp("/dev/shm", "store") //nolint:usetesting // A real store does not write to the disk of the server.
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = os.RemoveAll(f.store.folder) })
	f.store.start()
	f.store.create("demo")
	secret := f.store.secret("demo", password)
	written, stop := f.write(1000)
	time.Sleep(20 * time.Second)
	before := stop()
	_, stop = f.write(int(written.Load()))
	for b.Loop() {
		if status := f.mustBackup(b, secret); status.Size < 1e9 {
			b.Fatalf("want a backup of 1 GB, got %d bytes", status.Size)
		}
	}
	b.ReportMetric(stop().Seconds(), "s-slowest-write")
	b.ReportMetric(before.Seconds(), "s-slowest-write-before")
}

// BenchmarkRestore measures the time from an empty volume to the first search, with 20,000 records of 384 dimensions in a local store.
func BenchmarkRestore(b *testing.B) {
	f := start(b, 0)
	for first := 0; first < 20_000; first += 500 {
		if err := f.chroma.Add(b.Context(), f.collection, texts(first, 500)); err != nil {
			b.Fatal(err)
		}
	}
	secret := f.store.secret("demo", password)
	f.mustBackup(b, secret)
	for b.Loop() {
		folder := b.TempDir()
		if message, succeeded := run(b, secret, "restore", "--folder="+folder, "--of=demo"); !succeeded {
			b.Fatal(message)
		}
		prepare(b, folder, version)
		running := server.Start(b, server.Require(b, version), server.Options{Volume: folder})
		found, err := client.New(running.URL).Query(b.Context(), f.collection, client.Query{Embeddings: texts(0, 1).Embeddings, Results: 1})
		if err != nil || len(found.IDs) != 1 || len(found.IDs[0]) != 1 || found.IDs[0][0] != "0" {
			b.Fatalf("want the first record, got %v: %v", found.IDs, err)
		}
		b.StopTimer()
		server.StopClean(b, running)
		b.StartTimer()
	}
}

// BenchmarkRewind restores one backup as it is, and to a time after which a tenth of the records was changed or deleted. Both include
// prepare. It has 20,000 records with documents and 384 dimensions, or the number in RECORDS. An earlier backup has one more collection.
func BenchmarkRewind(b *testing.B) {
	count, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "20000"))
	must(b, err)
	f, ctx := start(b, 0), b.Context()
	secret := f.store.secret("demo", password)
	inBatches := func(word string, from, to int, write func(client.Records) error) {
		for first := from; first < to; first += 500 {
			records := documents(strings.Repeat(word, 8), first, min(500, to-first))
			records.Embeddings = texts(first+len(word)*count, len(records.IDs)).Embeddings
			must(b, write(records))
		}
	}
	upsert := func(records client.Records) error { return f.chroma.Upsert(ctx, f.collection, records) }
	_, err = f.chroma.CreateCollection(ctx, client.Collection{Name: "dropped"})
	must(b, err)
	f.mustBackup(b, secret)
	must(b, f.chroma.DeleteCollection(ctx, "dropped"))
	inBatches("original", 0, count, upsert)
	at := endSecond()
	inBatches("changed", 0, count/20, upsert)
	inBatches("", count/20, count/10, func(records client.Records) error {
		return f.chroma.Delete(ctx, f.collection, client.Selection{IDs: records.IDs})
	})
	f.mustBackup(b, secret)
	restore := func(want string, more ...string) float64 {
		folder, began := b.TempDir(), time.Now()
		defer os.RemoveAll(folder)
		if message, succeeded := run(b, secret, append([]string{"restore", "--folder=" + folder, "--of=demo"}, more...)...); !succeeded ||
			!strings.Contains(message, want) {
			b.Fatal(message)
		}
		if status, _ := prepare(b, folder, version); status.State != v1alpha1.VolumeIndexRebuilt {
			b.Fatalf("want an index from the agent, got %+v", status)
		}
		return time.Since(began).Seconds()
	}
	ordinary, toTime := 0.0, 0.0
	for b.Loop() {
		ordinary += restore("Restored the backup")
		toTime += restore("later writes to "+words.Count(count/10, "record"), "--at="+at.Format(time.RFC3339))
	}
	b.ReportMetric(ordinary/float64(b.N), "s-ordinary")
	b.ReportMetric(toTime/float64(b.N), "s-to-time")
	b.ReportMetric(toTime/ordinary, "times-as-long")
}

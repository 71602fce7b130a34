package main

import (
	"os"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/bulk"
	"github.com/function-chroma/function-chroma/test/server"
	"github.com/function-chroma/function-chroma/test/server/client"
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

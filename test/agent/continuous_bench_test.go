package agent

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkContinuous measures the growth of the repository after 1 % new records, and a restore with a tenth of the
// records from steps. It has RECORDS (100,000) with random IDs, 384 dimensions, and documents of 200 characters.
func BenchmarkContinuous(b *testing.B) {
	total, written := setting(b, "RECORDS", 100_000), 0
	f := newFixture(b, version)
	f.continuous = true
	s := &shipping{fixture: f.start(0), secret: f.store.secret("strong", password), interval: time.Second}
	create := exec.CommandContext(b.Context(), program.Restic(b), "init")
	create.Env = s.secret
	must(b, create.Run())
	write := func(count int) {
		records := client.Records{}
		for end := min(written+count, total); written < end; written++ {
			records.IDs = append(records.IDs, fmt.Sprintf("%.18x", sha256.Sum256([]byte(strconv.Itoa(written)))))
			records.Embeddings = append(records.Embeddings, bulk.Vector(written)[:384])
			records.Documents = append(records.Documents, new(bulk.Document(written)))
		}
		must(b, s.chroma.Add(b.Context(), s.collection, records))
	}
	for range 90 {
		write(total / 100)
	}
	s.ship()
	s.awaitSaved()
	onlyFull := s.store.secret("demo", password)
	growth := func(save func()) float64 {
		before := s.store.size()
		save()
		return float64(s.store.size() - before)
	}
	first := growth(func() { s.mustBackup(b, onlyFull) })
	bySteps := growth(func() {
		for range 9 {
			write(total / 1000)
			s.awaitSaved()
		}
	})
	byFull := growth(func() { s.mustBackup(b, onlyFull) })
	for written < total {
		write(total / 100)
		s.awaitSaved()
	}
	s.kill()
	s.mustBackup(b, s.secret)
	s.stop()
	backups, seconds := s.wantBackups("FSF")[1:], [2]float64{}
	for b.Loop() {
		for i, one := range backups {
			folder, began := b.TempDir(), time.Now()
			message, _ := run(b, s.secret, "restore", "--folder="+folder, "--of=demo", "--snapshot="+one.Snapshot)
			if status, _ := prepare(b, folder, version); status.State != v1alpha1.VolumeIndexRebuilt {
				b.Fatalf("%s: want an index from the agent, got %+v", message, status)
			}
			seconds[i] += time.Since(began).Seconds()
			must(b, os.RemoveAll(folder))
		}
	}
	b.ReportMetric(100*bySteps/first, "%-growth-steps")
	b.ReportMetric(100*byFull/first, "%-growth-full")
	b.ReportMetric(seconds[0]/float64(b.N), "s-restore-steps")
	b.ReportMetric(seconds[1]/float64(b.N), "s-restore-full")
}

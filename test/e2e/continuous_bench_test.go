//go:build e2e && linux && bench

package e2e

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newContinuousScene has the Chroma demo with steps, in Pods with the default limits.
func newContinuousScene(t *testing.T) *scene {
	t.Helper()
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=continuous runs this measurement on its own node")
	}
	s := newScene(t, 2)
	s.startStore()
	s.createBackupSecret()
	s.setInterval("10s")
	return s
}

// TestMeasureContinuousCost prints how much a continuous backup slows the writes.
func TestMeasureContinuousCost(t *testing.T) {
	s := newContinuousScene(t)
	s.apply(createdManifest("plain"))
	s.waitReady("plain", "1.5.9")
	s.measureThroughput(10 * time.Second)
}

// TestMeasureContinuousLoss prints how old a write can be that a continuous backup lacks.
func TestMeasureContinuousLoss(t *testing.T) {
	s, began := newContinuousScene(t), time.Now()
	s.measureAge("10s", func() bool { return time.Since(began) > 45*time.Second })

	s.setInterval("2s")
	s.chromaCommand(fine, "backup", "create", "demo", "--wait") // The steps begin again with the first one.
	// The run ends some steps after the one that deletes the snapshots of a hundred others.
	folder, most := "/run/"+s.namespace+"-store/buckets/backups/"+s.namespace+"/snapshots", 0
	end, pruned := time.Now().Add(4*time.Minute), false
	s.measureAge("2s", func() bool {
		count := len(strings.Fields(s.inside("", "ls", folder)))
		if most = max(most, count); !pruned && most-count > 80 {
			end, pruned = time.Now().Add(15*time.Second), true
		}
		return time.Now().After(end)
	})
	if !pruned {
		t.Errorf("the run has not passed step 100: the repository had at most %d snapshots", most)
	}
}

// createdManifest has the resources that create gives. The requests decide who gets a busy CPU.
func createdManifest(name string) values.Values {
	return values.Values(manifest(name, "1.5.9", nil)).With("spec.backup", yearlyBackup()).
		With("spec.resources.requests.cpu", "250m").With("spec.resources.requests.memory", "2Gi").
		With("spec.resources.limits.memory", "2Gi")
}

func (s *scene) setInterval(interval string) {
	s.apply(createdManifest("demo").With("spec.backup.continuous.interval", interval))
	s.waitReady("demo", "1.5.9")
	s.wait("the interval "+interval, patience, eachSecond(func() (string, bool) {
		progress, err := s.continuousAt(s.pod("demo").Status.PodIP)
		return fmt.Sprint(progress, err), fmt.Sprint(progress.IntervalSeconds, "s") == interval && !progress.Until.IsZero()
	}))
}

// newWriter returns a function that adds records with 384 dimensions to a new collection.
func (s *scene) newWriter(name string) func(records int) {
	server, vector := s.server(name), sample.Embeddings(384)
	collection, err := server.CreateCollection(s.Context(), client.Collection{Name: rand.Text()})
	s.must(err)
	return func(records int) {
		var batch client.Records
		for range records {
			batch.IDs, batch.Embeddings = append(batch.IDs, rand.Text()), append(batch.Embeddings, vector())
		}
		s.must(server.Add(s.Context(), collection.ID, batch))
	}
}

// measureThroughput alternates between two servers. Each round has a new collection: a larger index is slower.
// It counts for one interval, after half of one, so that an average step falls into it. The speed of a shared machine
// drifts, so there are many short rounds.
func (s *scene) measureThroughput(round time.Duration) {
	defer s.measureMemory("at full speed")()
	sums := map[string]float64{}
	for _, name := range slices.Repeat([]string{"plain", "demo", "demo", "plain"}, 5) {
		write, began, records := s.newWriter(name), time.Now(), 0
		for time.Since(began) < 5*time.Second {
			write(100)
		}
		for began = time.Now(); time.Since(began) < round; records += 100 {
			write(100)
		}
		rate := float64(records) / time.Since(began).Seconds()
		s.logf("RESULT %s: %.0f records a second", name, rate)
		if sums[name] += rate; name == "demo" {
			s.waitSaved(name) // Its last step must not slow the other server.
		}
	}
	s.logf("RESULT throughput with a continuous backup: %.1f %%", 100*sums["demo"]/sums["plain"])
}

// measureAge writes 200 records a second. A write counts as unsaved until a sample shows that it is saved.
func (s *scene) measureAge(interval string, ended func() bool) {
	defer s.measureMemory("with the interval " + interval)()
	write, address := s.newWriter("demo"), s.pod("demo").Status.PodIP
	began, records := time.Now(), 0
	saved, worst := began, time.Duration(0)
	stop := s.meanwhile(func() error {
		progress, err := s.continuousAt(address)
		if worst = max(worst, time.Since(saved)); progress.Until.After(saved) {
			saved = progress.Until
		}
		return err
	})
	for ; records%1000 != 0 || !ended(); records += 20 {
		time.Sleep(time.Until(began.Add(time.Duration(records) * time.Second / 200)))
		write(20)
	}
	took := time.Since(began).Seconds()
	stop()
	s.logf("RESULT interval %s, %.0f records a second for %.0f s: the oldest unsaved write was at most %.1f s old",
		interval, float64(records)/took, took, worst.Seconds())
}

// measureMemory of the agent and restic.
func (s *scene) measureMemory(when string) (stop func()) {
	ids := s.kubectl("get", "pods", "-l", chroma.LabelContinuous+"=demo", "--sort-by=.metadata.creationTimestamp",
		"-o", `jsonpath={.items[-1:].status.containerStatuses[?(@.name=="continuous")].containerID}`)
	end := s.sampleMemory(ids)
	return func() {
		sampled, withCache := end()
		s.logf("RESULT memory %s: %d MiB in samples, %d MiB with the page cache since the container's start",
			when, sampled, withCache)
	}
}

package twin

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// recovery is the time after which writes must be back. It only ends a hang.
const recovery = 3 * time.Minute

// A troubled Pod is that of the shortest manifest, on a disk that fails from time to time.
type troubled struct {
	*kubelet

	disk   disk
	random *rand.Rand
	// hook is called at each moment of a start.
	hook atomic.Pointer[func(moment)]
}

// An event makes the disk fail, and returns when the disk works again.
type event struct {
	name string
	run  func(*troubled)
}

func events() []event {
	return []event{
		{"all writes fail", (*troubled).failAllWrites},
		{"a neighbour fills the disk during a start", (*troubled).fillDuringStart},
		{"a neighbour fills the disk", func(p *troubled) { p.last(p.disk.fill(0)) }},
		{"the device returns errors", (*troubled).failDevice},
		// The proxy sees free space, so the server meets the end of the disk.
		{"a neighbour leaves a little", func(p *troubled) { p.last(p.disk.fill(int64(260+p.random.IntN(600)) << 10)) }},
	}
}

// last for up to five seconds, and end.
func (p *troubled) last(end func()) {
	pause(100 + p.random.IntN(4900))
	end()
}

// failAllWrites of the server and of the agent, which must still report that.
func (p *troubled) failAllWrites() {
	earlier := len(p.reported())
	end := failWrites(p.process(objects.Container), p.process(objects.Watch))
	p.await("a report of the fault", func() error {
		if !slices.ContainsFunc(p.reported()[earlier:], func(s v1alpha1.VolumeStatus) bool { return s.Fault == v1alpha1.FaultDiskError }) {
			return fmt.Errorf("got %+v", p.reported()[earlier:])
		}
		return nil
	})
	p.last(end)
}

func (p *troubled) failDevice() {
	if p.disk.image == "" {
		p.failAllWrites()
		return
	}
	p.last(p.disk.exhaustPool())
}

func (p *troubled) fillDuringStart() {
	chosen, filled := []moment{afterServer, afterServer, beforeServer, beforePrepare}[p.random.IntN(4)], make(chan func(), 1)
	fill := sync.OnceFunc(func() { filled <- p.disk.fill(0) })
	p.Log(chosen)
	p.hook.Store(new(func(now moment) {
		if now == chosen {
			fill()
		}
	}))
	p.replace()
	p.last(<-filled)
}

func (p *troubled) await(what string, check func() error) {
	p.Helper()
	if err := (retry.Policy{Timeout: recovery, Pause: 50 * time.Millisecond}).Do(p.Context(), func() (bool, error) { return true, check() }); err != nil {
		p.Fatalf("timed out waiting for %s: %v", what, err)
	}
}

// suffer an event while clients write to a new collection.
func (p *troubled) suffer(e event) *journal {
	j := &journal{t: p.T, chroma: client.New("http://" + p.address)}
	p.await("a new collection", func() error {
		created, err := j.chroma.CreateCollection(p.Context(), client.Collection{
			Name: fmt.Sprint("written-", time.Now().UnixNano()), Configuration: []byte(`{"hnsw":{"ef_construction":8,"sync_threshold":300}}`),
		})
		j.collection = created.ID
		return err
	})
	stop := sync.OnceFunc(j.write(p.random.Uint64() >> 32))
	defer stop()
	pause(p.random.IntN(1500))
	p.Log(e.name)
	e.run(p)
	j.streak.Store(0)
	p.await("writes that succeed, and a report that says so", func() error {
		if last := p.reported()[len(p.reported())-1]; j.streak.Load() < 40 || last.Fault != "" {
			return fmt.Errorf("%d successes in a row, and the report %+v", j.streak.Load(), last)
		}
		return nil
	})
	stop()
	p.Logf("%d records, %d Pods so far. Failures: %v", len(j.possible), p.podCount(), j.failures)
	return j
}

func (p *troubled) podCount() (count int) {
	p.note(func() { count = p.pods })
	return count
}

func (p *troubled) wantStored(j *journal) {
	p.Helper()
	var lost []string
	p.await("a read of all records", func() (err error) {
		lost, err = j.lost()
		return err
	})
	if len(lost) > 0 {
		p.Fatalf("%d records differ from the acknowledged writes, for example %q", len(lost), lost[:min(5, len(lost))])
	}
}

// TestFailingDiskLosesNoWrite reads TWIN_SEED and TWIN_EVENTS. The three file systems and the two products share the events.
func TestFailingDiskLosesNoWrite(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	server.Require(t, version)
	seed, count := number(t, "TWIN_SEED", "1"), int(number(t, "TWIN_EVENTS", map[bool]string{false: "6", true: "100"}[level.Includes(level.All)]))
	spec, agent := shortestPod(t), buildAgent(t)
	const pods = 6
	for i := range pods {
		fileSystem, version := []string{"tmpfs", "ext4", "xfs"}[i%3], []string{version, server.VecturaDB}[i/3]
		t.Run(fileSystem+"/"+version, func(t *testing.T) {
			t.Parallel()
			server.Require(t, version)
			p := &troubled{disk: newDisk(t, fileSystem), random: rand.New(rand.NewPCG(seed, uint64(i)))}
			p.hook.Store(new(func(moment) {}))
			p.kubelet = &kubelet{
				T: t, spec: spec, program: agent, version: version, folder: p.disk.volume(),
				hidden: server.FreeAddress(t), address: server.FreeAddress(t), at: func(now moment) { (*p.hook.Load())(now) },
			}
			p.start()
			var journals []*journal
			for n := i; n < count; n += pods {
				journals = append(journals, p.suffer(events()[n%len(events())]))
				p.wantStored(journals[len(journals)-1])
			}
			// A write in an open transaction can be visible until the server ends.
			p.replace()
			for _, j := range journals {
				p.wantStored(j)
			}
			if last := p.reported()[len(p.reported())-1]; !report.Protected(last.State) {
				t.Errorf("want protected data in the end, got %+v", last)
			}
		})
	}
}

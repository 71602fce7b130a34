package twin

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func pause(milliseconds int) { time.Sleep(time.Duration(milliseconds) * time.Millisecond) }

func isClosed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// A revision of a record. Each record is written at most twice, so no later write can hide a lost one.
type revision int

const absent, added, updated revision = 0, 1, 2

func (r revision) vectorOf(id string) []float32 {
	hash := fnv.New64()
	hash.Write([]byte(id))
	random, vector := rand.New(rand.NewPCG(hash.Sum64(), uint64(r))), make([]float32, 64)
	for i := range vector {
		vector[i] = float32(random.IntN(1000))
	}
	return vector
}

func (r revision) of(ids []string) client.Records {
	records := client.Records{IDs: ids}
	for _, id := range ids {
		records.Embeddings, records.Documents = append(records.Embeddings, r.vectorOf(id)), append(records.Documents, new(fmt.Sprint(id, r)))
	}
	return records
}

// A journal has what four clients have written to one collection, without retries.
type journal struct {
	t          *testing.T
	chroma     *client.Client
	collection string
	// streak counts the successes since the last failure.
	streak atomic.Int64

	mutex sync.Mutex
	// possible has the revisions that each record may have: one after a success, and two after an unknown result.
	possible map[string][]revision
	// created are the names of further collections, and failures counts the errors by their beginning.
	created  []string
	failures map[string]int
}

// write until the returned function is called.
func (j *journal) write(seed uint64) (stop func()) {
	j.possible, j.failures = map[string][]revision{}, map[string]int{}
	end, clients := make(chan struct{}), &sync.WaitGroup{}
	for writer := range uint64(4) {
		clients.Go(func() {
			var stored [][]string
			for n, random := 0, rand.New(rand.NewPCG(seed, writer)); !isClosed(end); n++ {
				stored = j.step(random, fmt.Sprint(seed, "-", writer, "-", n), stored)
				pause(random.IntN(40))
			}
		})
	}
	return func() { close(end); clients.Wait() }
}

// step makes one request, and returns the batches that can still be changed.
func (j *journal) step(random *rand.Rand, name string, stored [][]string) [][]string {
	// A request that hangs is a failure of the test.
	ctx, cancel := context.WithTimeout(j.t.Context(), time.Minute)
	defer cancel()
	switch choice := random.IntN(40); {
	case choice == 0:
		if _, err := j.chroma.CreateCollection(ctx, client.Collection{Name: "other-" + name}); j.note(nil, absent, absent, err) {
			j.mutex.Lock()
			defer j.mutex.Unlock()
			j.created = append(j.created, "other-"+name)
		}
	case choice < 4: // It changes nothing.
		j.note(nil, absent, absent, j.chroma.Delete(ctx, j.collection, client.Selection{Where: map[string]any{"never": true}}))
	case choice < 8 && len(stored) > 0:
		j.note(stored[0], added, absent, j.chroma.Delete(ctx, j.collection, client.Selection{IDs: stored[0]}))
		return stored[1:]
	case choice < 12 && len(stored) > 0:
		j.note(stored[0], added, updated, j.chroma.Update(ctx, j.collection, updated.of(stored[0])))
		return stored[1:]
	default:
		ids := make([]string, 1+random.IntN(50))
		for i := range ids {
			ids[i] = fmt.Sprint(name, "-", i)
		}
		if j.note(ids, absent, added, j.chroma.Upsert(ctx, j.collection, added.of(ids))) {
			return append(stored, ids)
		}
	}
	return stored
}

// note the result of a write, and say whether it has succeeded.
func (j *journal) note(ids []string, before, after revision, err error) bool {
	possible := []revision{after}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if j.streak.Add(1); err != nil {
		j.streak.Store(0)
		possible = append(possible, before)
		if j.failures[kindOf(err)]++; errors.Is(err, context.DeadlineExceeded) {
			j.t.Errorf("a write hangs: %v", err)
		}
		if strings.Contains(strings.ToLower(err.Error()), "nothing was written") {
			possible = []revision{before}
		}
	}
	for _, id := range ids {
		j.possible[id] = possible
	}
	return err == nil
}

// kindOf a failure, for the log.
func kindOf(err error) string {
	switch answer, answered := errors.AsType[*client.Error](err); {
	case !answered:
		return "no connection"
	case answer.Status == http.StatusInternalServerError:
		return fmt.Sprintf("%d %.90s", answer.Status, answer.Message)
	default:
		return fmt.Sprintf("%d %.16s", answer.Status, answer.Message)
	}
}

// lost returns the writes that the server does not have, and those that it has although it has refused them.
func (j *journal) lost() (problems []string, err error) {
	got, err := j.chroma.Get(j.t.Context(), j.collection, client.Selection{Include: []string{"embeddings", "documents"}})
	if err != nil {
		return nil, err
	}
	found := map[string]revision{}
	for i, id := range got.IDs {
		found[id] = -1
		for _, r := range []revision{added, updated} {
			if *got.Documents[i] == fmt.Sprint(id, r) && slices.Equal(got.Embeddings[i], r.vectorOf(id)) {
				found[id] = r
			}
		}
	}
	for id, possible := range j.possible {
		if !slices.Contains(possible, found[id]) {
			problems = append(problems, fmt.Sprintf("%s has revision %d, want one of %v", id, found[id], possible))
		}
	}
	all, err := j.chroma.Collections(j.t.Context())
	for _, name := range j.created {
		if !slices.ContainsFunc(all, func(c client.Collection) bool { return c.Name == name }) {
			problems = append(problems, "the collection "+name+" is missing")
		}
	}
	return problems, err
}

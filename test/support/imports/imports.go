// Package imports has the writes with which the benchmarks of imports compare servers.
package imports

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/searches"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const collections = "/tenants/default_tenant/databases/default_database/collections"

// chunksOfFile have the same value of the key file.
const chunksOfFile = 20

// Data has the vectors and the six keys of a corpus, with random IDs and 800 bytes of real text.
type Data struct {
	*searches.Corpus

	prose string
}

// New returns a number of records with 384 dimensions.
func New(ctx context.Context, count int) (Data, error) {
	prose, err := readProse(ctx)
	return Data{searches.New("documents", count, 384, false), prose}, err
}

// record with a number. Each edition of it has another ID and another text.
func (d Data) record(number, edition int) bulk.Record {
	record, random := d.Chunk(number), rand.New(rand.NewPCG(uint64(number), uint64(100+edition)))
	_, text, _ := strings.Cut(d.prose[random.IntN(len(d.prose)-2000):], " ")
	record.ID, record.Document = fmt.Sprintf("%016x%020d", random.Uint64(), number), text[:strings.LastIndex(text[:804], " ")]
	return record
}

// body of a request that adds some records.
func (d Data) body(from, to, edition int) (json.RawMessage, error) {
	var records client.Records
	for number := from; number < to; number++ {
		d.record(number, edition).AddTo(&records)
	}
	return json.Marshal(records)
}

// Write the first records into the folder of a server with SQL. The agent must then build their index.
func (d Data) Write(ctx context.Context, chroma *client.Client, folder string, count int) error {
	_, err := bulk.Write(ctx, chroma, folder, client.Collection{Name: d.Name}, count, func(number int) bulk.Record { return d.record(number, 0) })
	return err
}

// Recall of a hundred searches without a filter, on a server that has all records.
func (d Data) Recall(ctx context.Context, on *client.Client) (float64, error) {
	search, err := d.Chroma(ctx, on)
	if err != nil {
		return 0, err
	}
	results, err := d.Unfiltered().Measure(ctx, 100, func(ctx context.Context, s searches.Search) ([]string, error) {
		ids, err := search(ctx, s)
		for i, id := range ids {
			number, _ := strconv.Atoi(id[16:]) // The end of an ID is its number.
			ids[i] = d.Chunk(number).ID
		}
		return ids, err
	})
	if err != nil {
		return 0, err
	}
	return results[0].Recall, nil
}

// A Target is a collection on one server.
type Target struct {
	*client.Client

	path string
}

// Open the collection of the data. A new one gets Chroma's default index.
func (d Data) Open(ctx context.Context, on *client.Client) (Target, error) {
	var collection client.Collection
	err := on.Call(ctx, http.MethodPost, collections, map[string]any{"name": d.Name, "get_or_create": true}, &collection)
	return Target{on, collections + "/" + collection.ID + "/"}, err
}

// inTurn sends the same requests to each target, and returns their times. The first target changes with the round.
func inTurn(targets []Target, round int, send func(Target) error) ([]time.Duration, error) {
	took := make([]time.Duration, len(targets))
	for turn := range targets {
		i, began := (round+turn)%len(targets), time.Now()
		if err := send(targets[i]); err != nil {
			return nil, err
		}
		took[i] = time.Since(began)
	}
	return took, nil
}

// Import some chunks in batches, and return the time of each target. They take turns every thousand records, so that the work
// which a server or its agent does between two requests mostly counts for that server.
func (d Data) Import(ctx context.Context, from, to, batch int, targets ...Target) ([]time.Duration, error) {
	total, step := make([]time.Duration, len(targets)), max(batch, 1000)
	for first := from; first < to; first += step {
		var bodies []json.RawMessage
		for at := first; at < min(to, first+step); at += batch {
			body, err := d.body(at, min(to, at+batch), 0)
			if err != nil {
				return nil, err
			}
			bodies = append(bodies, body)
		}
		took, err := inTurn(targets, first/step, func(target Target) (err error) {
			for i := 0; i < len(bodies) && err == nil; i++ {
				err = target.Call(ctx, http.MethodPost, target.path+"add", bodies[i], nil)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		for i := range total {
			total[i] += took[i]
		}
	}
	return total, nil
}

// Replace the chunks of some files, as an application does: it deletes them by their file, and adds new ones. It returns the median time of each target.
func (d Data) Replace(ctx context.Context, files int, targets ...Target) (medians []time.Duration, _ error) {
	times := make([][]time.Duration, len(targets))
	for round := range files {
		first := round * (d.Count / chunksOfFile / files) * chunksOfFile
		body, err := d.body(first, first+chunksOfFile, 1)
		if err != nil {
			return nil, err
		}
		took, err := inTurn(targets, round, func(target Target) error {
			ofFile := map[string]any{"where": map[string]any{"file": d.Chunk(first).Metadata["file"]}}
			if err := target.Call(ctx, http.MethodPost, target.path+"delete", ofFile, nil); err != nil {
				return err
			}
			return target.Call(ctx, http.MethodPost, target.path+"add", body, nil)
		})
		if err != nil {
			return nil, err
		}
		for i := range times {
			times[i] = append(times[i], took[i])
		}
	}
	for _, ofTarget := range times {
		medians = append(medians, slices.Sorted(slices.Values(ofTarget))[files/2])
	}
	return medians, nil
}

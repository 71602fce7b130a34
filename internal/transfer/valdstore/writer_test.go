package valdstore

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

func (v *vald) hasSaved(records []transfer.Record, copies int) {
	v.Helper()
	if diff := cmp.Diff(each(records, copies), v.savedCopies()); diff != "" {
		v.Errorf("saved replicas: -want, +got:\n%s", diff)
	}
}

func (v *vald) failsWith(want string, err error) {
	v.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		v.Errorf("got the error %v, want one with %q", err, want)
	}
}

func TestWriteIsIndexedAndSaved(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 3, 2, plain), vectors(100)
	writer := v.writer(v.store())
	v.must(writer.Add(t.Context(), all))
	v.must(writer.Add(t.Context(), []transfer.Record{all[1], {ID: all[0].ID, Vector: all[2].Vector}}))
	v.must(writer.Close(t.Context()))
	found, err := v.gateway.Search(t.Context(), all[7].Vector, 1)
	if diff := cmp.Diff([]valdclient.Neighbor{{ID: all[7].ID}}, found); diff != "" {
		t.Errorf("search, with the error %v: -want, +got:\n%s", err, diff)
	}
	v.hasSaved(all, 2)
	v.expect(reading{Records: all}, v.read(v.store()))
}

func TestReplaceAndDelete(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 2, plain), vectors(3)
	writer, changed := v.writer(v.store()), transfer.Record{ID: all[0].ID, Vector: []float32{1, 2, 3}, Timestamp: 1}
	v.must(writer.Add(t.Context(), all))
	for range 2 {
		v.must(writer.Replace(t.Context(), []transfer.Change{{Old: all[0], New: changed}}))
		v.must(writer.Delete(t.Context(), []string{all[2].ID, "unknown"}))
	}
	v.must(writer.Close(t.Context()))
	got, err := writer.Get(t.Context(), []string{all[0].ID, all[1].ID, all[2].ID})
	if diff := cmp.Diff([]transfer.Record{changed, all[1]}, got, cmpopts.IgnoreFields(transfer.Record{}, "Timestamp")); diff != "" {
		t.Errorf("error %v: -want, +got:\n%s", err, diff)
	}
	v.hasSaved(all[:2], 2)
}

func TestWriteSurvives(t *testing.T) {
	t.Parallel()
	all := vectors(5)
	future := transfer.Record{ID: all[0].ID, Vector: all[0].Vector, Timestamp: time.Now().Add(time.Hour).UnixNano()}
	for name, tc := range map[string]struct{ before, between func(v *vald) }{
		"WaitingRemoval": {before: func(v *vald) {
			v.insert(v.gateway, all...)
			v.must(v.gateway.Remove(v.Context(), all[0].ID))
		}},
		"TooFewReplicas":  {before: func(v *vald) { v.insert(v.agents[0], all[1]) }},
		"CrashOfOneAgent": {between: func(v *vald) { v.agents[1].crash() }},
		"FutureTimestamp": {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := newVald(t, 2, 3, plain)
			if tc.before != nil {
				tc.before(v)
			}
			writer := v.writer(v.store())
			if name == "FutureTimestamp" {
				v.must(writer.Add(t.Context(), []transfer.Record{future}))
			}
			v.must(writer.Add(t.Context(), all))
			if tc.between != nil {
				tc.between(v)
			}
			v.must(writer.Close(t.Context()))
			v.hasSaved(all, 2)
		})
	}
}

func TestCloseFindsLostVectors(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 1, 1, plain), vectors(5)
	// An earlier run has written two vectors, and this run has compared them.
	v.insert(v.gateway, all[:2]...)
	store := v.store()
	v.read(store)
	v.agents[0].crash()
	writer := v.writer(store)
	v.must(writer.Add(t.Context(), all[2:]))
	v.agents[0].crash()
	v.failsWith("5 of the written vectors are gone", writer.Close(t.Context()))
}

func TestWriteWithFaults(t *testing.T) {
	t.Parallel()
	// first changes the first answers of a method.
	first := func(at string, times int64, change fault) fault {
		var calls atomic.Int64
		return func(method string, normal func() ([][]byte, error)) ([][]byte, error) {
			if method == at && calls.Add(1) <= times {
				return change(method, normal)
			}
			return normal()
		}
	}
	answer := func(message string, err error) fault {
		return func(string, func() ([][]byte, error)) ([][]byte, error) { return [][]byte{[]byte(message)}, err }
	}
	// These counts have one field each.
	const always, uncommitted, indexing, saving = 1 << 30, "\x10\x07", "\x18\x01", "\x20\x01"
	for name, tc := range map[string]struct {
		gateway, agent fault
		want           string
	}{
		"GatewayRestarts": {gateway: first("Insert", 3, answer("", errDead))},
		"NoAgentTakesIt":  {gateway: first("Insert", 3, answer("", nil))},
		"AnswerIsLost": {gateway: first("Insert", 3, func(_ string, normal func() ([][]byte, error)) ([][]byte, error) {
			_, _ = normal()
			return nil, errDead
		})},
		"AgentMissesInserts": {agent: first("Insert", 3, answer("", errDead))},
		"AgentIsIndexing":    {agent: first("IndexInfo", 50, answer(indexing, nil))},
		"AgentIsSaving":      {agent: first("IndexInfo", 50, answer(saving, nil))},
		"IndexCallIsIgnored": {agent: first("CreateIndex", 2, answer("", nil))},
		"SaveCallIsIgnored":  {agent: first("SaveIndex", 1, answer("", nil))},
		"GatewayIsDead":      {gateway: first("Insert", always, answer("", errDead)), want: "the gateway of Vald has failed"},
		"AgentDropsVectors":  {agent: first("Insert", always, answer("", nil)), want: "5 vectors have fewer than 2 replicas"},
		"SaveFails":          {agent: first("SaveIndex", 1, answer("", status.Error(codes.Internal, "full"))), want: "cannot save the index"},
		"IndexingFails":      {agent: first("CreateIndex", always, answer("", status.Error(codes.Internal, "oh"))), want: "agent-1 has failed: CreateIndex"},
		"ClientsKeepWriting": {agent: first("IndexInfo", always, answer(uncommitted, nil)), want: "7 changes are still not indexed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withFakeClock(t, 2, func(v *vald) {
				all := vectors(5)
				writer := v.writer(v.store())
				for server, fault := range map[*server]fault{v.gateway: tc.gateway, v.agents[1]: tc.agent} {
					if fault != nil {
						server.fails(fault)
					}
				}
				err := writer.Add(v.Context(), all)
				if err == nil {
					err = writer.Close(v.Context())
				}
				if tc.want != "" {
					v.failsWith(tc.want, err)
					return
				}
				v.must(err)
				v.hasSaved(all, 2)
			})
		})
	}
}

func TestTargetNeedsAllAgents(t *testing.T) {
	t.Parallel()
	v := newStandIn(t, 1, plain, plain)
	store := v.store()
	writer := v.writer(store)
	v.agents[0].kill()
	_, err := store.Admit(t.Context(), transfer.Collection{}, nil)
	v.failsWith("cannot write to Vald without agent "+v.agents[0].address, err)
	_, err = writer.Get(t.Context(), []string{"a"})
	v.failsWith("agent agent-0 has failed", err)
	v.failsWith("agent agent-0 has failed", writer.Close(t.Context()))
}

func TestSameAcceptsWhatIndexingChanges(t *testing.T) {
	t.Parallel()
	for _, distance := range []string{"l2", "cos", "innerproduct", "normalizedcosine", "normalizedl2"} {
		for _, object := range []string{"float", "float16", "uint8"} {
			if object == "uint8" && distance != "l2" {
				continue
			}
			t.Run(distance+"/"+object, func(t *testing.T) {
				t.Parallel()
				v, all := newVald(t, 1, 1, standin.Config{Dimension: 3, DistanceType: distance, ObjectType: object}), vectors(30)
				all[0].Vector, all[1].Vector = []float32{1e-9, 3e-6, 1}, []float32{-0.001, 0.002, 0.00003}
				store := v.store()
				writer := v.writer(store)
				v.must(writer.Add(t.Context(), all))
				v.must(writer.Close(t.Context()))
				for i, stored := range v.read(store).Records {
					other := []float32{all[i].Vector[0]*1.02 + 1.5, all[i].Vector[1], all[i].Vector[2]}
					index := settingsOf(store.surveyed.index)
					got := fmt.Sprint(index.same(all[i].Vector, stored.Vector), index.same(other, stored.Vector))
					if got != "true false" {
						t.Errorf("%v and %v are the same as %v: %s", all[i].Vector, other, stored.Vector, got)
					}
				}
			})
		}
	}
}

func TestAddNamesWhatIndexingWouldLose(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		want, distance, object string
		record                 transfer.Record
	}{
		{"a vector of length 0", "normalizedcosine", "float", transfer.Record{ID: "a", Vector: []float32{0, 0, 0}}},
		{"outside the range of uint8", "l2", "uint8", transfer.Record{ID: "a", Vector: []float32{0, 256, 0}}},
		{"outside the range of uint8", "l2", "uint8", transfer.Record{ID: "a", Vector: []float32{-1, 0, 0}}},
		{"outside the range of float16", "l2", "float16", transfer.Record{ID: "a", Vector: []float32{70000, 0, 0}}},
		{"has the dimension 2", "l2", "float", transfer.Record{ID: "a", Vector: []float32{1, 2}}},
		{"the ID is empty", "l2", "float", transfer.Record{Vector: []float32{1, 2, 3}}},
		{"has a document", "l2", "float", transfer.Record{ID: "a", Vector: []float32{1, 2, 3}, Document: new("")}},
	} {
		v := newStandIn(t, 1, standin.Config{Dimension: 3, DistanceType: tc.distance, ObjectType: tc.object})
		err := v.writer(v.store()).Add(t.Context(), []transfer.Record{tc.record})
		if v.failsWith(tc.want, err); !isRecordError(err) {
			t.Errorf("%v is not about a record", err)
		}
	}
}

func TestAdmit(t *testing.T) {
	const foreign = "Vald can only hold the vectors of a Vald. Choose a Chroma as the target."
	collection := func(dimension int, configuration string) transfer.Collection {
		return transfer.Collection{Name: Collection, Dimension: dimension, Configuration: []byte(configuration)}
	}
	const own = `{"distanceType":"normalizedcosine","objectType":"float16"}`
	ofChroma := collection(3, own)
	ofChroma.Tenant = transfer.DefaultTenant
	for name, tc := range map[string]struct {
		wanted transfer.Collection
		want   []string
	}{
		"Same":           {collection(3, own), []string{""}},
		"Tenant":         {ofChroma, []string{foreign}},
		"OtherSettings":  {collection(3, `{"hnsw":{}}`), []string{foreign}},
		"BrokenSettings": {collection(3, `{`), []string{foreign}},
		"Dimension": {collection(4, own), []string{
			"The vectors have the dimension 4, but the index of this Vald has 3. Choose a Vald with spec.vectorEngine.vald.agent.ngt.dimension: 4.",
		}},
		"Changes": {collection(3, `{"distanceType":"l2","objectType":"float"}`), []string{
			"", "The distance changes from l2 to normalizedcosine. Vald scales each vector to the length 1.",
			"The object type changes from float to float16. Vald rounds each number to about three digits.",
		}},
	} {
		got := admit(tc.wanted, valdclient.Property{Dimension: 3, DistanceType: "lorentz", ObjectType: "float16"})
		if diff := cmp.Diff(tc.want, append([]string{got.Refusal}, got.Changes...)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package valdstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

var errDead = status.Error(codes.Unavailable, "the server is dead")

func isRecordError(err error) bool { return errors.As(err, &transfer.RecordError{}) }

// expect compares a reading. Its Closed is a part of the error.
func (v *vald) expect(want, got reading) {
	v.Helper()
	if want.Closed != "" && strings.Contains(got.Closed, want.Closed) {
		got.Closed = want.Closed
	}
	if diff := cmp.Diff(want, got); diff != "" {
		v.Errorf("-want, +got:\n%s", diff)
	}
}

func TestOpenChecksAddresses(t *testing.T) {
	for want, addresses := range map[string]arguments.Vald{
		"the gateway of Vald is missing: set --vald-gateway": {Agents: []string{"a:1"}},
		`"g" is not an address of Vald: write HOST:PORT`:     {Gateway: "g"},
		`":1" is not an address of Vald: write HOST:PORT`:    {Gateway: "g:1", Agents: []string{":1"}},
	} {
		if _, err := Open(addresses); fmt.Sprint(err) != want {
			t.Errorf("got the error %v, want %s", err, want)
		}
	}
}

func TestCatalogDescribesIndex(t *testing.T) {
	t.Parallel()
	v := newVald(t, 1, 1, standin.Config{Dimension: 5, DistanceType: "normalizedcosine", ObjectType: "float16"})
	got, err := v.store().Catalog(t.Context(), transfer.Selection{})
	v.must(err)
	want := transfer.Catalog{AllTenants: true, Collections: []transfer.Collection{{
		Name: "vectors", Dimension: 5, Configuration: []byte(`{"distanceType":"normalizedcosine","objectType":"float16"}`),
	}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestReadHasNewestReplicasInOrder(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 3, 2, plain), vectors(pageSize+50)
	for i, record := range slices.Backward(all) {
		v.insert(v.agents[i%3], record)
		if i%10 == 0 {
			v.insert(v.agents[(i+1)%3], transfer.Record{ID: record.ID, Vector: []float32{1, 2, 3}, Timestamp: 5})
		}
		if i == len(all)/2 {
			v.must(v.agents[0].CreateIndex(t.Context()))
		}
	}
	v.must(v.agents[1].Remove(t.Context(), all[1].ID))
	v.expect(reading{Records: slices.Delete(all, 1, 2)}, v.read(v.store()))
}

// spread gives each agent two vectors of its own.
func (v *vald) spread() []transfer.Record {
	all := vectors(2 * len(v.agents))
	for i, record := range all {
		v.insert(v.agents[i/2], record)
	}
	return all
}

func TestReadWithoutAgent(t *testing.T) {
	t.Parallel()
	v := newVald(t, 2, 1, plain)
	all := v.spread()
	v.agents[1].kill()
	v.expect(reading{Records: all[:2], Gaps: []string{"agent " + v.agents[1].address}}, v.read(v.store()))
	v.agents[0].kill()
	if _, err := v.store().Catalog(t.Context(), transfer.Selection{}); !strings.Contains(fmt.Sprint(err), "no agent of Vald answers") {
		t.Errorf("without any agent, the error is %v", err)
	}
}

func TestReadAfterListing(t *testing.T) {
	t.Parallel()
	all := vectors(4)
	moved := transfer.Record{ID: all[3].ID, Vector: []float32{1, 2, 3}, Timestamp: 9000}
	for name, tc := range map[string]struct {
		event func(v *vald)
		want  reading
	}{
		"Removal": {func(v *vald) { v.must(v.agents[1].Remove(v.Context(), all[3].ID)) }, reading{Records: all[:3]}},
		"Update": {func(v *vald) {
			v.must(v.agents[1].Remove(v.Context(), all[3].ID))
			v.insert(v.agents[0], moved)
		}, reading{Records: append(all[:3:3], moved)}},
		"Death": {func(v *vald) {
			v.insert(v.agents[0], all[2])
			v.agents[1].kill()
		}, reading{Records: all[:3], Closed: "agent agent-1 has failed"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := newVald(t, 2, 1, plain)
			v.spread()
			v.expect(tc.want, v.read(v.store(), func() { tc.event(v) }))
		})
	}
}

func TestReadWithFaultyAgent(t *testing.T) {
	t.Parallel()
	all := vectors(4)
	// answers replaces the answers of a method, for the given number of calls.
	answers := func(at string, times int64, change func([][]byte) ([][]byte, error)) fault {
		var calls atomic.Int64
		return func(method string, normal func() ([][]byte, error)) ([][]byte, error) {
			out, err := normal()
			if method == at && calls.Add(1) <= times {
				return change(out)
			}
			return out, err
		}
	}
	const always = 1 << 30
	cut := func(out [][]byte) ([][]byte, error) { return slices.DeleteFunc(out, mentions(all[3].ID)), errDead }
	for name, tc := range map[string]struct {
		fault func(v *vald) fault
		want  reading
	}{
		"LateStart":    {func(*vald) fault { return answers("IndexProperty", 2, cut) }, reading{Records: all}},
		"ListCutOnce":  {func(*vald) fault { return answers("StreamListObject", 1, cut) }, reading{Records: all}},
		"ListCutAgain": {func(*vald) fault { return answers("StreamListObject", always, cut) }, reading{Records: all[:2], Closed: "agent-1 has failed"}},
		"SilentGet": {func(*vald) fault {
			return answers("StreamGetObject", always, func([][]byte) ([][]byte, error) { return nil, nil })
		}, reading{Records: all[:2], Closed: "has answered 0 of 2 requests"}},
		"CrashLosesVectors": {func(v *vald) fault {
			return answers("StreamGetObject", 1, func([][]byte) ([][]byte, error) {
				v.agents[1].crash()
				return nil, errDead
			})
		}, reading{Records: all[:2], Closed: "has lost 2 of the vectors"}},
		"DamagedVector": {func(*vald) fault {
			return func(method string, normal func() ([][]byte, error)) ([][]byte, error) {
				out, err := normal()
				if i := slices.IndexFunc(out, mentions(all[3].ID)); i >= 0 && strings.HasPrefix(method, "Stream") {
					out[i] = standin.Unreadable("failed to get object with uuid: " + all[3].ID)
				}
				return out, err
			}
		}, reading{Records: all[:3], Failed: []string{all[3].ID}}},
		"UnnamedDamage": {func(*vald) fault {
			return answers("StreamListObject", always, func(out [][]byte) ([][]byte, error) { return append(out, standin.Unreadable("oh")), nil })
		}, reading{Records: all, Closed: "agent-1: the agent cannot read a vector: oh"}},
		"MoveToListedAgent": {func(v *vald) fault {
			return once("StreamListObject", func() {
				_ = v.agents[1].Remove(v.Context(), all[3].ID) // The reading shows a failure.
				v.insert(v.agents[0], all[3])
			})
		}, reading{Records: all}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withFakeClock(t, 1, func(v *vald) {
				v.spread()
				v.agents[1].fails(tc.fault(v))
				v.expect(tc.want, v.read(v.store()))
			})
		})
	}
}

func mentions(id string) func([]byte) bool {
	return func(answer []byte) bool { return strings.Contains(string(answer), id) }
}

func TestWatchEndsOnlyForSilentAgent(t *testing.T) {
	t.Parallel()
	withFakeClock(t, 1, func(v *vald) {
		a := agent{client: v.agents[0].Client, timing: timing{answer: time.Second / 4}}
		if err := a.watch(v.Context(), func(ctx context.Context) error { return sleep(ctx, 3*a.timing.answer) }); err != nil {
			v.Errorf("a long call fails: %v", err)
		}
		v.agents[0].fails(func(string, func() ([][]byte, error)) ([][]byte, error) {
			<-v.Context().Done()
			return nil, errDead
		})
		if err := a.watch(v.Context(), func(ctx context.Context) error { return sleep(ctx, time.Minute) }); status.Code(err) != codes.DeadlineExceeded {
			v.Errorf("a call of a silent agent ends with %v", err)
		}
	})
}

func TestReadFindsMoreAgents(t *testing.T) {
	t.Parallel()
	all := vectors(6)
	for name, tc := range map[string]struct {
		// dead is the number of a server, or -1. The gateway follows the agents.
		dead int
		dns  bool
		want reading
	}{
		"Gateway":            {-1, false, reading{Records: all}},
		"DNSWithoutGateway":  {3, true, reading{Records: all}},
		"LowerOrdinalIsDead": {1, true, reading{Records: slices.Concat(all[:2], all[4:]), Gaps: []string{"agent agent-1"}}},
		"HighestAgentIsDead": {2, false, reading{Records: all[:4], Gaps: []string{"1 of the 3 agents that the gateway knows"}}},
		"NeitherListsAgents": {3, false, reading{Records: all[:2], Gaps: []string{"the list of agents (IndexDetail: " + errDead.Error() + ")"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := newStandIn(t, 1, plain, plain, plain)
			v.spread()
			if tc.dead >= 0 {
				append(slices.Clone(v.agents), v.gateway)[tc.dead].kill()
			}
			store, routes, ready := v.open("agent-0.agents.test:1"), map[string]string{v.gateway.address: v.gateway.address}, []string{}
			for i, agent := range v.agents {
				host := fmt.Sprint("127.0.1.", i)
				routes[agent.address], routes[host+":1"], routes[fmt.Sprintf("agent-%d.agents.test:1", i)] = agent.address, agent.address, agent.address
				if i != tc.dead {
					ready = append(ready, host)
				}
			}
			store.options = append(store.options, grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
				if routes[address] == "" {
					return nil, errDead
				}
				return (&net.Dialer{}).DialContext(ctx, "tcp", routes[address])
			}))
			if tc.dns {
				store.lookup = func(_ context.Context, host string) ([]string, error) {
					return map[string][]string{"agents.test": ready}[host], nil
				}
			}
			v.expect(tc.want, v.read(store))
		})
	}
}

func TestReadLeavesOutOtherIndex(t *testing.T) {
	t.Parallel()
	other := standin.Config{Dimension: 3, DistanceType: "cos", ObjectType: "uint8"}
	v := newStandIn(t, 1, other, plain, plain)
	all := v.spread()
	gap := "agent agent-0 (its index has 3 x uint8 with cosine, the others have 3 x float with l2)"
	v.expect(reading{Records: all[2:], Gaps: []string{gap}}, v.read(v.store()))
}

func TestListingEqualsMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		got, want := &listing{}, map[string]entry{}
		for agent := range rapid.Uint16Range(1, 5).Draw(t, "agents") {
			seen := map[string]bool{}
			for _, id := range rapid.SliceOf(rapid.StringMatching("[a-d]{1,2}")).Draw(t, "ids") {
				timestamp := rapid.Int64Range(1, 4).Draw(t, "timestamp")
				got.add(agent, id, timestamp, mixed)
				e := want[id]
				if e.id, e.last = id, agent; timestamp > e.timestamp {
					e.timestamp, e.holder = timestamp, agent
				}
				if !seen[id] {
					e.copies++
				}
				want[id], seen[id] = e, true
			}
			got.merge()
		}
		sorted := slices.SortedFunc(maps.Values(want), func(a, b entry) int { return strings.Compare(a.id, b.id) })
		if !slices.Equal(sorted, got.entries) {
			t.Errorf("got %v, want %v", got.entries, sorted)
		}
	})
}

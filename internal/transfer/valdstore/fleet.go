package valdstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// A fleet has the agents that answer, each one once.
type fleet struct {
	agents []agent
	// index is that of most agents.
	index valdclient.Property
	// gaps name the agents that cannot be read.
	gaps []string
}

// survey waits until all agents answer, and then does without the others.
func (s *Store) survey(ctx context.Context, timeout time.Duration) (found *fleet, err error) {
	err = retry.Policy{Timeout: timeout, Pause: s.timing.pause}.Do(ctx, func() (transient bool, _ error) {
		if found = s.findAgents(ctx); len(found.gaps) > 0 {
			return true, errors.New(strings.Join(found.gaps, ", "))
		}
		if len(found.agents) == 0 {
			return true, errors.New("the gateway knows none")
		}
		return false, nil
	})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if len(found.agents) == 0 {
		return nil, fmt.Errorf("no agent of Vald answers: %w", err)
	}
	found.chooseIndex()
	s.lock.Lock()
	defer s.lock.Unlock()
	s.surveyed = found
	return found, nil
}

// findAgents also finds agents that the arguments do not name, like those of an autoscaler.
func (s *Store) findAgents(ctx context.Context) *fleet {
	found := &fleet{}
	found.add(s.probe(ctx, s.addresses.Agents))
	addresses, known, err := s.discover(ctx)
	if err != nil {
		found.gaps = append(found.gaps, fmt.Sprintf("the list of agents (%v)", err))
	}
	discovered := s.probe(ctx, addresses)
	// A name survives a restart. The ordinals also reveal agents that are not ready.
	found.add(s.probe(ctx, furtherOrdinals(s.addresses.Agents, discovered)))
	found.add(discovered)
	if len(found.gaps) == 0 && known > len(found.agents) {
		found.gaps = append(found.gaps, fmt.Sprintf("%d of the %d agents that the gateway knows", known-len(found.agents), known))
	}
	// A gateway lists the agents in any order. Messages name them by their ordinals, so agent-2 comes before agent-10.
	slices.SortFunc(found.agents, func(a, b agent) int {
		return cmp.Or(cmp.Compare(len(a.name), len(b.name)), cmp.Compare(a.name, b.name))
	})
	return found
}

// discover prefers the headless Service of the agents: a gateway can be down, and lists read replicas if it has some.
func (s *Store) discover(ctx context.Context) (addresses []string, known int, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.timing.answer)
	defer cancel()
	if set, is := statefulSetOf(s.addresses.Agents); is {
		if hosts, err := s.lookup(ctx, set.service); err == nil && len(hosts) > 0 {
			for _, host := range slices.Sorted(slices.Values(hosts)) {
				addresses = append(addresses, net.JoinHostPort(host, set.port))
			}
			return addresses, 0, nil
		}
	}
	gateway, err := s.client(s.addresses.Gateway)
	if err != nil {
		return nil, 0, err
	}
	layout, err := gateway.Layout(ctx)
	return layout.Answering, int(layout.Known), err
}

// A probed address has an agent with a name, or an error.
type probed struct {
	agent
	err error
}

func (s *Store) probe(ctx context.Context, addresses []string) []probed {
	ctx, cancel := context.WithTimeout(ctx, s.timing.answer)
	defer cancel()
	out := make([]probed, len(addresses))
	var group sync.WaitGroup
	for i, address := range addresses {
		group.Go(func() {
			out[i].agent = agent{address: address, timing: s.timing, inUse: s.InUse}
			if out[i].client, out[i].err = s.client(address); out[i].err == nil {
				out[i].err = out[i].identify(ctx)
			}
		})
	}
	group.Wait()
	return out
}

func (f *fleet) add(all []probed) {
	for _, p := range all {
		if p.err != nil {
			f.gaps = append(f.gaps, p.String())
		} else if !slices.ContainsFunc(f.agents, func(a agent) bool { return a.name == p.name }) {
			f.agents = append(f.agents, p.agent)
		}
	}
}

// chooseIndex makes a gap of each agent with other index settings. An agent keeps those of its saved index.
func (f *fleet) chooseIndex() {
	votes := map[valdclient.Property]int{}
	for _, a := range f.agents {
		if votes[a.index]++; votes[a.index] > votes[f.index] {
			f.index = a.index
		}
	}
	f.agents = slices.DeleteFunc(f.agents, func(a agent) bool {
		if a.index != f.index {
			f.gaps = append(f.gaps, fmt.Sprintf("%s (its index has %s, the others have %s)", a, describe(a.index), describe(f.index)))
		}
		return a.index != f.index
	})
}

func describe(index valdclient.Property) string {
	return fmt.Sprintf("%d x %s with %s", index.Dimension, index.ObjectType, index.Distance())
}

// A statefulSet has Pods at addresses like PREFIX0.SERVICE:PORT.
type statefulSet struct{ prefix, service, port string }

func statefulSetOf(addresses []string) (set statefulSet, is bool) {
	if len(addresses) == 0 {
		return set, false
	}
	host, port, _ := net.SplitHostPort(addresses[0])
	pod, service, _ := strings.Cut(host, ".")
	name, is := strings.CutSuffix(pod, "-0")
	return statefulSet{prefix: name + "-", service: service, port: port}, is && service != ""
}

// furtherOrdinals returns the addresses after the named ones, up to the highest ordinal that was discovered.
func furtherOrdinals(named []string, discovered []probed) (addresses []string) {
	set, is := statefulSetOf(named)
	highest := -1
	for _, p := range discovered {
		digits, member := strings.CutPrefix(p.name, set.prefix)
		if ordinal, err := strconv.ParseUint(digits, 10, 12); is && member && err == nil {
			highest = max(highest, int(ordinal))
		}
	}
	for ordinal := len(named); ordinal <= highest; ordinal++ {
		addresses = append(addresses, net.JoinHostPort(fmt.Sprint(set.prefix, ordinal, ".", set.service), set.port))
	}
	return addresses
}

// An agent of Vald.
type agent struct {
	address string
	client  *valdclient.Client
	timing  timing
	inUse   bool
	// name is that of the Pod.
	name  string
	index valdclient.Property
}

func (a agent) String() string {
	host, _, _ := net.SplitHostPort(a.address)
	if net.ParseIP(host) != nil {
		return "agent " + cmp.Or(a.name, a.address)
	}
	pod, _, _ := strings.Cut(host, ".")
	return "agent " + pod
}

func (a *agent) identify(ctx context.Context) error {
	indexes, err := a.client.IndexProperty(ctx)
	if err == nil && len(indexes) != 1 {
		return fmt.Errorf("%s has %d indexes, so it is not an agent", a.address, len(indexes))
	}
	for name, index := range indexes {
		a.name, a.index = name, index.Property
	}
	return err
}

// count is answered at once, also while the agent indexes.
func (a agent) count(ctx context.Context) (valdclient.Count, error) {
	ctx, cancel := context.WithTimeout(ctx, a.timing.answer)
	defer cancel()
	return a.client.IndexInfo(ctx)
}

// watch runs a call without a time limit, because it waits while the agent indexes. It ends when the agent stops answering.
func (a agent) watch(ctx context.Context, call func(context.Context) error) error {
	watched, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for sleep(watched, a.timing.answer) == nil {
			if _, err := a.count(watched); err != nil {
				cancel(err)
			}
		}
	}()
	err := call(watched)
	if err != nil && watched.Err() != nil {
		return fmt.Errorf("the call was stopped: %w", context.Cause(watched))
	}
	return err
}

func sleep(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(duration):
		return nil
	}
}

package checks

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// An answer to one question.
type answer struct {
	found finding.Finding
	// revision and identity of the database, for Postgres.
	revision, database string
	// sameBucket says that the recorded bucket has the same objects.
	sameBucket bool
	catalog    *distributed.Catalog
}

// A key identifies a question with its credentials. Without the secret of this process, nobody can guess them from it.
type key [sha256.Size]byte

// A cache of answers, which also counts the questions that are under way.
type cache struct {
	now    func() time.Time
	limits Limits
	secret [sha256.Size]byte

	mu      sync.Mutex
	entries map[key]*entry
	// underWay are the questions that have no answer yet, by the namespace they are for, and total all of them.
	underWay map[string]int
	total    int
	// waiting has a place for each caller that may wait for an answer.
	waiting chan struct{}
}

// An entry of the cache. It is asked again when it has expired.
type entry struct {
	// done is closed when the question under way has its answer. Nil: none is under way.
	done    chan struct{}
	answer  answer
	expires time.Time
}

func newCache(now func() time.Time, limits Limits) *cache {
	c := &cache{now: now, limits: limits, entries: map[key]*entry{}, underWay: map[string]int{}, waiting: make(chan struct{}, limits.Waiting)}
	_, _ = rand.Read(c.secret[:]) // It never fails: crypto/rand ends the process instead.
	return c
}

// key of a question and the settings under which it is asked: a composition step must not learn what only another may ask.
func (c *cache) key(parts ...any) key {
	mac := hmac.New(sha256.New, c.secret[:])
	_ = json.NewEncoder(mac).Encode(parts) //nolint:errchkjson // Plain data always encodes, and a hash takes everything.
	return key(mac.Sum(nil))
}

// get the answer to a question for a namespace. It waits no longer than ctx lasts. Then it returns the previous answer, and a
// later call gets the new one.
func (c *cache) get(ctx context.Context, namespace string, of key, ask func(context.Context) answer) answer {
	if done := c.start(ctx, namespace, of, ask); done != nil {
		c.wait(ctx, done)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.entries[of]; known != nil && (known.done != nil || c.now().Before(known.expires)) {
		return known.answer
	}
	return answer{}
}

// wait for an answer, unless too many do.
func (c *cache) wait(ctx context.Context, done <-chan struct{}) {
	select {
	case c.waiting <- struct{}{}:
		defer func() { <-c.waiting }()
	default:
		return
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// start asking, unless the answer is known, or too many questions have no answer yet. The channel is closed when there is an
// answer. Nil: there is nothing to wait for.
func (c *cache) start(ctx context.Context, namespace string, of key, ask func(context.Context) answer) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	// Nobody has asked for an answer that expired long ago.
	maps.DeleteFunc(c.entries, func(_ key, known *entry) bool {
		return known.done == nil && c.now().Sub(known.expires) > c.limits.Forgotten
	})
	known := c.entries[of]
	if known != nil && (known.done != nil || c.now().Before(known.expires)) {
		return known.done
	}
	if c.total >= c.limits.Concurrent || c.underWay[namespace] >= c.limits.OfOneNamespace {
		return nil
	}
	if known == nil {
		known = &entry{}
		c.entries[of] = known
	}
	c.total++
	c.underWay[namespace]++
	known.done = make(chan struct{})
	go c.run(context.WithoutCancel(ctx), namespace, known, ask)
	return known.done
}

// run one question to its end. It has a limit of its own, because its caller may not wait for it.
func (c *cache) run(ctx context.Context, namespace string, of *entry, ask func(context.Context) answer) {
	ctx, cancel := context.WithTimeout(ctx, c.limits.Bound)
	defer cancel()
	given := survive(func() answer { return ask(ctx) })
	c.mu.Lock()
	defer c.mu.Unlock()
	life := c.limits.Bad
	if given.found.Reason == finding.CheckPassed {
		life = c.limits.Good
	}
	of.answer, of.expires = given, c.now().Add(life)
	close(of.done)
	of.done = nil
	c.total--
	c.underWay[namespace]--
	if c.underWay[namespace] == 0 {
		delete(c.underWay, namespace)
	}
}

// Package checks connects to the Postgres and the bucket of a distributed Chroma. It only reads.
//
// No other part of the function connects to hosts that users choose. It repeats nothing that a host sends, except for a
// revision of 14 digits, the identity of a database, the IDs of collections, and plain names of tenants, databases,
// collections, schemas and tables.
package checks

import (
	"context"
	"crypto/x509"
	"net"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/hosts"
)

// A Checker remembers its answers for a while. Several calls can use it at once.
type Checker struct {
	environment Environment
	limits      Limits
	cache       *cache
}

// Environment of a Checker.
type Environment struct {
	// Now is the clock by which answers expire.
	Now func() time.Time
	// Resolver of names.
	Resolver *net.Resolver
	// Search domains in which this process completes names. Those of its own namespace are replaced by the namespace of
	// the Chroma.
	Search []string
	// Roots that certificates are verified against. Nil: those of the system.
	Roots *x509.CertPool
}

// Limits of a Checker.
type Limits struct {
	// Patience is how long a call waits for its answers.
	Patience time.Duration
	// Bound is how long a question may be under way. Its answer comes with a later call.
	Bound time.Duration
	// Good and Bad are how long good and bad answers are kept.
	Good, Bad time.Duration
	// Concurrent checks of all calls, and of one namespace: a Chroma whose hosts never answer must not delay others. Further
	// checks wait for a later call.
	Concurrent, OfOneNamespace int
	// Waiting is how many calls may wait for an answer at a time. It is less than the calls that the server takes: other calls
	// must continue when a database that many Chromas share does not answer.
	Waiting int
	// Forgotten is how long an expired answer is kept. It is shown again until there is a new one.
	Forgotten time.Duration
}

// DefaultLimits hold up a call for three seconds at most.
func DefaultLimits() Limits {
	return Limits{
		Patience: 3 * time.Second, Bound: 10 * time.Second,
		Good: 20 * time.Second, Bad: 10 * time.Second,
		Concurrent: 64, OfOneNamespace: 4, Waiting: 12, Forgotten: 10 * time.Minute,
	}
}

// New Checker.
func New(environment Environment, limits Limits) *Checker {
	return &Checker{environment: environment, limits: limits, cache: newCache(environment.Now, limits)}
}

// Check the targets of a Chroma side by side. What has no answer yet is left zero, which means pending.
func (c *Checker) Check(ctx context.Context, request reconcile.Request, targets distributed.Targets) distributed.Checks {
	namespace, with := request.Namespace, request.Settings.Checks
	if with.Disabled {
		return distributed.Checks{}
	}
	policy, err := hosts.Parse(with.HostsAllowed, with.HostsDenied)
	if err != nil {
		// The function does not know which hosts are denied, so it connects to none.
		refused := notAllowed(err).With(finding.Facts{"service": "any host"})
		return distributed.Checks{Postgres: refused, ObjectStorage: refused}
	}
	ctx, cancel := context.WithTimeout(ctx, c.limits.Patience)
	defer cancel()
	through := dialer{policy: policy, resolver: c.environment.Resolver, search: c.environment.Search, namespace: namespace}

	var postgres, bucket answer
	var both sync.WaitGroup
	if target := targets.Postgres; target != nil {
		both.Go(func() {
			postgres = c.cache.get(ctx, namespace, c.cache.key("postgres", namespace, with, *target), func(ctx context.Context) answer {
				return c.checkPostgres(ctx, through, *target)
			})
		})
	}
	if target := targets.ObjectStorage; target != nil {
		both.Go(func() {
			bucket = c.cache.get(ctx, namespace, c.cache.key("bucket", namespace, with, *target), func(ctx context.Context) answer {
				return c.checkBucket(ctx, through, *target)
			})
		})
	}
	both.Wait()
	var catalog answer
	if postgres.revision != "" && postgres.found.Reason == finding.CheckPassed {
		if bucket.found.Reason != finding.CheckPassed {
			targets.ObjectStorage = nil
		}
		catalog = c.cache.get(ctx, namespace, c.cache.key("catalog", namespace, with, targets), func(ctx context.Context) answer {
			return c.checkCatalog(ctx, through, targets)
		})
	}
	return distributed.Checks{
		Catalog: catalog.catalog, CatalogUnread: catalog.found.Reason == finding.CatalogUnread,
		Postgres: postgres.found, Revision: postgres.revision, Database: postgres.database,
		ObjectStorage: bucket.found, SameBucket: bucket.sameBucket,
	}
}

// survive a panic of a client: no server that a user chooses may end this process.
func survive(ask func() answer) (given answer) {
	defer func() {
		if recover() != nil {
			given = answer{found: failed(finding.Unreachable, "Its answer cannot be read.")}
		}
	}()
	return ask()
}

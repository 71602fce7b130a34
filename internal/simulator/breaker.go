package simulator

import (
	"fmt"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Crossplane's circuit breaker drops watch events of a composite resource that gets too many. It has 100 tokens and gets one
// a second. While it is open it lets one event pass every 30 s.
const (
	breakerTokens   = 100
	breakerCooldown = 5 * time.Minute
	breakerInterval = 30 * time.Second
)

type breaker struct {
	tokens  *rate.Limiter
	open    bool
	opened  time.Time
	allowed time.Time
	// source of the event that opened it.
	source store.Key
}

// breakerAllows says whether a watch event may start a reconciliation. controller-runtime maps the old and the new object, so an
// update counts twice. Objects that are being deleted do not count.
func (c *Cluster) breakerAllows(composite, source store.Key, versions ...*unstructured.Unstructured) bool {
	b, found := c.breakers[composite]
	if !found {
		b = &breaker{tokens: rate.NewLimiter(1, breakerTokens)}
		c.breakers[composite] = b
	}
	allowed := false
	for _, object := range versions {
		switch {
		case object == nil:
		case deleting(object):
			allowed = true
		default:
			c.Faults.Counted(composite)
			allowed = b.record(c.Now(), source) || allowed
		}
	}
	return allowed
}

func (b *breaker) record(now time.Time, source store.Key) bool {
	allowed := !b.open
	if b.open && now.After(b.allowed.Add(breakerInterval)) {
		allowed, b.allowed = true, now
	}
	if b.open && now.Sub(b.opened) < breakerCooldown {
		return allowed
	}
	b.open = !b.tokens.AllowN(now, 1)
	if b.open {
		b.opened, b.allowed, b.source = now, now, source
	}
	return allowed
}

// responsive is the condition that says whether the breaker is open.
func (c *Cluster) responsive(composite store.Key) condition {
	b, found := c.breakers[composite]
	if !found || !b.open {
		return condition{kind: conditionResponsive, status: statusTrue, reason: "WatchCircuitClosed"}
	}
	source := strings.TrimSuffix(fmt.Sprintf("%s/%s (%s)", b.source.GVK.Kind, b.source.Name, b.source.Namespace), " ()")
	return condition{
		kind: conditionResponsive, status: statusFalse, reason: "WatchCircuitOpen",
		message: "Too many watch events from " + source + ". Allowing events periodically.",
	}
}

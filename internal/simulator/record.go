package simulator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Reconciliation of a composite resource by Crossplane.
type Reconciliation struct {
	Composite store.Key
	At        time.Time
	// Calls of the function, in order.
	Calls []Call
	// Writes that changed something, and refused ones of composed resources, in order.
	Writes []Write
	// Outcome is empty when all went well. Otherwise it is "conflict", "failed" or "crashed".
	Outcome string
	Err     error
	// TTL that the function asked for, 0 for none.
	TTL time.Duration
}

// Call of the function.
type Call struct {
	// Request is what Crossplane has sent, with the fields that the function does not receive.
	Request  *fnv1.RunFunctionRequest
	Response *fnv1.RunFunctionResponse
	Err      error
}

// Write of a reconciliation.
type Write struct {
	store.Change

	// Err is the API server's refusal. Nothing was changed then.
	Err error
}

// Role of the composed resource, empty for the composite resource.
func (w Write) Role() string {
	return untyped.Text(cmp.Or(w.After, w.Before), "metadata", "annotations", annotationRole)
}

// Differences between the object before and after the write, in order of paths. There are none for what was created or
// removed. Managed fields, versions and generations do not count.
func (w Write) Differences() []Difference {
	if w.Before == nil || w.After == nil {
		return nil
	}
	return compare("", w.Before.Object, w.After.Object)
}

// Difference of one field. A value is nil where the field is absent.
type Difference struct {
	Path          string
	Before, After any
}

// String is "path: before -> after", with long values cut.
func (d Difference) String() string {
	return fmt.Sprintf("%s: %s -> %s", d.Path, Short(d.Before), Short(d.After))
}

// Short form of a value, to read.
func Short(value any) string {
	const longest = 100
	if value == nil {
		return "(none)"
	}
	text := inline(value)
	if len(text) > longest {
		return strings.ToValidUTF8(text[:longest], "") + "…"
	}
	return text
}

// inline writes a value like YAML on one line.
func inline(value any) string {
	var parts []string
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			parts = append(parts, key+": "+inline(value[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		for _, item := range value {
			parts = append(parts, inline(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case nil:
		return "null"
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case string:
		if value == "" || strings.Contains(value, "\n") {
			return strconv.Quote(value)
		}
	}
	return fmt.Sprint(value)
}

func compare(path string, before, after any) []Difference {
	if slices.Contains([]string{".metadata.managedFields", ".metadata.resourceVersion", ".metadata.generation"}, path) || untyped.Same(before, after) {
		return nil
	}
	x, isMap := before.(map[string]any)
	y, areMaps := after.(map[string]any)
	if !isMap || !areMaps {
		return []Difference{{Path: path[1:], Before: before, After: after}}
	}
	all := map[string]any{}
	maps.Copy(all, x)
	maps.Copy(all, y)
	var out []Difference
	for _, name := range slices.Sorted(maps.Keys(all)) {
		out = append(out, compare(path+"."+name, x[name], y[name])...)
	}
	return out
}

// Event of an object. Events that say the same are counted.
type Event struct {
	Object  store.Key
	Type    string
	Reason  string
	Message string
	Count   int
	First   time.Time
	Last    time.Time
}

// Types of events.
const (
	EventNormal  = "Normal"
	EventWarning = "Warning"
)

// Events in the order of their first occurrence.
func (c *Cluster) Events() []Event { return c.events }

func (c *Cluster) event(object store.Key, kind, reason, message string) {
	at := slices.IndexFunc(c.events, func(e Event) bool {
		return e.Message == message && e.Reason == reason && e.Type == kind && e.Object == object
	})
	if at < 0 {
		at = len(c.events)
		c.events = append(c.events, Event{Object: object, Type: kind, Reason: reason, Message: message, First: c.Now()})
	}
	c.events[at].Count++
	c.events[at].Last = c.Now()
}

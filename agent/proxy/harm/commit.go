package harm

import (
	"cmp"
	"fmt"
)

// A commit has the rules for conditional/commit. The payload of each of its operations is the body of an add, update, upsert or delete.
type commit struct {
	found   error
	payload records
}

func (c *commit) see(path []step, token []byte) (skip bool) {
	const toPayload = 3
	if len(path) < toPayload || !path[0].is("operations", 2) || !path[2].is("payload", 1) {
		return false
	}
	if len(path) > toPayload {
		return c.payload.see(path[toPayload:], token)
	}
	if err := c.payload.harm(); err != nil { // The payload has ended.
		c.found = cmp.Or[error](c.found, Error(fmt.Sprintf("In operations[%d]: %s", path[1].index, err)))
	}
	c.payload = records{}
	return false
}

// is says whether a step leads to a field. The server also accepts the fields as a list.
func (s step) is(key string, position int) bool {
	return s.key == key || s.inList && s.index == position
}

func (c *commit) harm() error { return c.found }

package harm

import (
	"cmp"
	"fmt"
)

// A single node turns a list of conditions into a chain, ((a OR b) OR c), and follows it recursively. From about 4,500
// links on, that overflows its stack. SQLite refuses each filter beyond these limits, so none of them works.
const (
	// longestChain is SQLite's limit for the depth of an expression.
	longestChain = 1000
	// mostConditions is SQLite's limit for variables. Each condition needs at least one, and kilobytes of memory.
	mostConditions = 32766
)

// filters are the rules for the requests that select records.
type filters struct {
	found error
	// lists of $and and $or that are open, the outermost first.
	lists []list
	// conditions in the current filter, and its longest chain.
	conditions, chain int
}

// A list of conditions.
type list struct {
	// depth is the length of its path.
	depth int
	// chain is the depth of the list's SQL expression so far. inner is the depth of the condition that is being read.
	chain, inner int
}

func (f *filters) see(path []step, token []byte) (skip bool) {
	root := filterIn(path)
	if root == 0 {
		return len(path) == 3 && path[0].key == "query_embeddings"
	}
	last, open := path[len(path)-1], len(f.lists)-1
	switch {
	case len(path) == root && token[0] == '}':
		f.judge(path)
		f.conditions, f.chain = 0, 0
	case token[0] == '[' && (last.key == "$and" || last.key == "$or"):
		f.lists = append(f.lists, list{depth: len(path)})
	case open < 0:
	case token[0] == '}' && len(path) == f.lists[open].depth+1:
		current := &f.lists[open]
		current.chain, current.inner = max(current.chain, current.inner)+1, 0
		f.conditions++
	case token[0] == ']' && len(path) == f.lists[open].depth:
		chain := f.lists[open].chain
		f.chain, f.lists = max(f.chain, chain), f.lists[:open]
		if open > 0 {
			f.lists[open-1].inner = chain
		}
	}
	return false
}

// filterIn returns how many steps of a path lead to a filter. Zero: the path is in none.
func filterIn(path []step) int {
	isFilter := func(s step) bool { return s.key == "where" || s.key == "where_document" }
	switch {
	case len(path) >= 1 && isFilter(path[0]):
		return 1
	case len(path) >= 3 && path[0].is("searches", 0) && path[2].is("filter", 0):
		return 3
	case len(path) >= 4 && path[0].is("operations", 2) && path[2].is("payload", 1) && isFilter(path[3]):
		return 4
	}
	return 0
}

func (f *filters) judge(path []step) {
	field, useIn := path[len(path)-1].key, `To compare one key with many values, write {"key": {"$in": ["a", "b"]}}. `
	switch {
	case field == "where_document":
		useIn = ""
	case len(path) == 3:
		field = fmt.Sprintf("searches[%d].filter", path[1].index)
	}
	switch {
	case f.conditions > mostConditions:
		f.found = cmp.Or[error](f.found, Error(fmt.Sprintf(
			"%s has %d conditions, which Chroma cannot run, and which could crash the server. %s"+
				"Otherwise split the filter, and send at most 5000 conditions in each request.", field, f.conditions, useIn)))
	case f.chain > longestChain:
		f.found = cmp.Or[error](f.found, Error(fmt.Sprintf(
			"%s chains %d conditions with $and or $or, which Chroma cannot run, and which could crash the server. %s"+
				`To use 900 to 5000 conditions, nest them in groups of 100: {"$or": [{"$or": [...]}, {"$or": [...]}]}.`,
			field, f.chain, useIn)))
	}
}

func (f *filters) harm() error { return f.found }

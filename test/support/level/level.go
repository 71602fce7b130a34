// Package level has the one scale that says when a test runs. The variable TEST_LEVEL selects a level, which includes
// the levels below it. A test names its level with skip.Below.
package level

import (
	"fmt"
	"os"
	"slices"
)

// A Level is a set of tests.
type Level int

const (
	// Unit tests need no server and no tool. They have no mark, and make unit runs them.
	Unit Level = iota
	// Quick tests may run a server or a tool. make test runs them.
	Quick
	// Merge tests decide whether a change is merged. make test-merge runs them.
	Merge
	// All has the tests that are too slow for each change. make test-all and a plain go test run them.
	All
)

func names() []string { return []string{"unit", "quick", "merge", "all"} }

func (l Level) String() string { return names()[l] }

// Includes says whether this run includes a level. A test can choose its number of records or rounds with it.
// Call it only during a test: Go's test cache does not notice a variable that is read earlier.
func Includes(l Level) bool {
	name := os.Getenv("TEST_LEVEL")
	if name == "" {
		return true
	}
	selected := slices.Index(names(), name)
	if selected < 0 {
		panic(fmt.Sprintf("TEST_LEVEL is %q: choose one of %v", name, names()))
	}
	return Level(selected) >= l
}

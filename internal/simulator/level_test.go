package simulator_test

import "github.com/function-chroma/function-chroma/test/support/level"

var _ = level.Package(level.Merge)

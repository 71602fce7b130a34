package agent

import (
	"testing"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

func adoptOrphans(t testing.TB) {
	t.Helper()
	skip.CannotRunf(t, "needs Linux to wait for the children of a killed process")
}

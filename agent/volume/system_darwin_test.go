package volume_test

import (
	"testing"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

func mountSmall(t *testing.T, _ string) {
	t.Helper()
	skip.CannotRunf(t, "needs Linux to mount a small file system")
}

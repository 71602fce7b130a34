package watch

import (
	"errors"
	"testing"
)

const version, token = "1.5.9", "0123456789abcdef"

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

package watch

import (
	"errors"
	"net/url"
	"testing"
)

const version, token = "1.5.9", "0123456789abcdef"

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func sidecarWith(flags Watch) *sidecar { return newSidecar(flags, &url.URL{}, func(error) {}) }

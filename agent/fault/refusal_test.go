package fault

import (
	"net/http"
	"testing"
)

func TestUnavailableMeansUnchanged(t *testing.T) {
	for _, cause := range Causes() {
		if status := (Error{Cause: cause, Sent: true}).HTTPStatus(); status == http.StatusServiceUnavailable {
			t.Errorf("%s: a write that the server has got must not end with the status %d", cause, status)
		}
	}
}

// Package retry lets CI repeat a cluster test after a timeout, and after nothing else. In the first attempt of run.sh,
// a test that times out is listed and skipped. So go test fails exactly if something else is wrong, even in a cleanup.
package retry

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

// ErrTimeout marks a wait that has reached its limit. A request that times out does not have it.
var ErrTimeout = errors.New("timed out")

// All stands for all tests, if the cluster did not start.
const All = "all"

// Fatal ends a test with an error. The test fails, unless it gets a second attempt. A wait for data must not use it.
func Fatal(tb testing.TB, err error) {
	tb.Helper()
	if test, _, _ := strings.Cut(tb.Name(), "/"); Schedule(test, err) {
		tb.Skipf("%v. The second attempt decides.", err) //nolint:forbidigo // run.sh repeats the test.
	}
	tb.Fatal(err)
}

// Schedule lists a test for the second attempt, and says whether it did. It does so only for a timeout in the first.
func Schedule(test string, cause error) bool {
	path := os.Getenv("E2E_TIMEOUTS")
	if path == "" || !errors.Is(cause, ErrTimeout) {
		return false
	}
	list, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return false
	}
	_, err = fmt.Fprintln(list, test)
	return errors.Join(err, list.Close()) == nil
}

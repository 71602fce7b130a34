//go:build e2e && linux

package e2e

import (
	"fmt"
	"io"
	"sync"
)

// failures has the messages of failed checks. The run ends with them, because a dump of objects follows each failure,
// and a CI system may show only the end of the output.
var failures failureList

type failureList struct {
	mutex    sync.Mutex
	messages []string
}

// add returns the message, for the test itself.
func (f *failureList) add(test, message string) string {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.messages = append(f.messages, fmt.Sprintf("%s: %.600s", test, message))
	return message
}

func (f *failureList) print(out io.Writer) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for _, message := range f.messages {
		fmt.Fprintln(out, "Failed check in", message)
	}
}

func (s *scene) Error(args ...any) {
	s.Helper()
	s.T.Error(failures.add(s.Name(), fmt.Sprint(args...)))
}

func (s *scene) Errorf(format string, args ...any) {
	s.Helper()
	s.T.Error(failures.add(s.Name(), fmt.Sprintf(format, args...)))
}

func (s *scene) Fatal(args ...any) {
	s.Helper()
	s.T.Fatal(failures.add(s.Name(), fmt.Sprint(args...)))
}

func (s *scene) Fatalf(format string, args ...any) {
	s.Helper()
	s.T.Fatal(failures.add(s.Name(), fmt.Sprintf(format, args...)))
}

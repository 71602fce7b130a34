package commit

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/fault"
)

// A script is a server that changes SQLite's write lock and counter at exact times, which no real server can be made to
// do. Each word of a body is a step. test/agent has the same rules with the real server.
type script struct {
	shared  *os.File
	mutex   sync.Mutex
	commits uint32
}

func (s *script) lock(kind int16) error {
	return unix.FcntlFlock(s.shared.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: kind, Start: 120, Len: 1})
}

func (s *script) RoundTrip(request *http.Request) (*http.Response, error) {
	steps, err := io.ReadAll(request.Body)
	status, message := http.StatusOK, ""
	for step := range strings.FieldsSeq(string(steps)) {
		if pause, notPause := time.ParseDuration(step); notPause == nil {
			select {
			case <-time.After(pause):
			case <-request.Context().Done():
				return nil, request.Context().Err()
			}
		}
		s.mutex.Lock()
		switch step {
		case "begin":
			err = errors.Join(err, s.lock(unix.F_WRLCK))
		case "commit":
			s.commits++
			_, writeErr := s.shared.WriteAt(binary.NativeEndian.AppendUint32(nil, s.commits), 8)
			err = errors.Join(err, writeErr, s.lock(unix.F_UNLCK))
		case "ioerror":
			err = errors.Join(err, s.lock(unix.F_UNLCK))
			status, message = http.StatusInternalServerError, "Database error: error returned from database: (code: 778) disk I/O error"
		case "unapplied":
			status, message = http.StatusInternalServerError, "Error in compaction: Failed to apply logs to the metadata segment"
		case "braked":
			status, message = http.StatusInternalServerError, "Database error: error returned from database: (code: 1811) No room."
		}
		s.mutex.Unlock()
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(`{"message":"` + message + `"}`))}, err
}

func TestWriteIsConfirmed(t *testing.T) {
	type write struct {
		// at is the second of its start, and leaves that at which its client gives up.
		at, leaves        int
		collection, steps string
	}
	const unknown, refused = "may not be stored", "Nothing was written"
	for name, test := range map[string]struct {
		writes []write
		// want has the second and the kind of each answer.
		want []string
	}{
		"Committed":      {[]write{{steps: "begin 1s commit"}}, []string{"1 200"}},
		"ChangesNothing": {[]write{{steps: "1s"}}, []string{"1 200"}},
		"ChangesNothingBesideAnother": {
			[]write{{steps: "begin 3s commit"}, {at: 1}}, []string{"3 200", "3 200"},
		},
		"LockIsNeverFree": {
			[]write{{steps: "begin 1s commit begin"}, {steps: "2s commit begin 9s commit"}}, []string{"2 200", "11 200"},
		},
		"NotCommitted": {[]write{{steps: "begin"}, {at: 20}}, []string{"15 WriteLock " + unknown, "20 WriteLock " + refused}},
		"CommitOfAnotherClient": {
			[]write{{steps: "2s begin"}, {steps: "begin 1s commit"}}, []string{"17 WriteLock " + unknown, "1 200"},
		},
		"RolledBackByAnother": {
			[]write{{steps: "1s ioerror"}, {steps: "2s begin"}, {steps: "3s ioerror"}},
			[]string{"1 DiskError " + unknown, "1 DiskError " + unknown, "1 DiskError " + unknown},
		},
		"ClientLeavesBeforeError": {
			[]write{{leaves: 1, steps: "2s ioerror"}, {at: 3}}, []string{"2 DiskError " + unknown, "3 DiskError " + refused},
		},
		"HarmlessError": {[]write{{steps: "1s braked"}, {steps: "2s"}, {at: 3}}, []string{"1 500", "2 200", "3 200"}},
		"InDoubtOneAtATime": {
			[]write{{collection: "a", steps: "unapplied"}, {at: 1, collection: "b", steps: "2s"}, {at: 2, collection: "c", steps: "2s"}},
			[]string{"0 500", "3 200", "5 200"},
		},
		"AppliedBeforeFailure": {
			[]write{{collection: "a", steps: "2s"}, {at: 1, collection: "a", steps: "unapplied"}, {at: 3, collection: "b"}},
			[]string{"2 200", "1 500", "3 200"},
		},
		"AppliedAfterAll": {
			[]write{{collection: "a", steps: "unapplied"}, {at: 1, collection: "a"}, {at: 2, collection: "b"}},
			[]string{"0 500", "1 200", "2 DiskError " + refused},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				folder := t.TempDir()
				shared, err := os.Create(filepath.Join(folder, "chroma.sqlite3-shm"))
				if err != nil {
					t.Fatal(err)
				}
				defer shared.Close()
				monitor := fault.NewMonitor(fault.Options{
					Folder: folder, Servers: func() []int { return nil }, Hangs: func(context.Context) bool { return false }, Log: func(error) {},
				}, "")
				go monitor.Run(t.Context())
				useOf := func(request *http.Request) Use { return Use{Writes: true, Collection: request.URL.Path} }
				transport, began := NewTransport(&script{shared: shared}, useOf, folder, monitor), time.Now()
				got, clients := make([]string, len(test.writes)), sync.WaitGroup{}
				for i, w := range test.writes {
					clients.Go(func() {
						time.Sleep(time.Duration(w.at) * time.Second)
						ctx, leave := context.WithCancel(t.Context())
						if w.leaves > 0 {
							time.AfterFunc(time.Duration(w.leaves)*time.Second, leave)
						}
						defer leave()
						request, _ := http.NewRequestWithContext(ctx, http.MethodPost, w.collection, strings.NewReader(w.steps+" "))
						response, err := transport.RoundTrip(request)
						got[i] = fmt.Sprint(int(time.Since(began).Seconds()), " ")
						if failed, isFault := errors.AsType[fault.Error](err); isFault {
							got[i] += string(failed.Cause) + " " + map[bool]string{true: unknown, false: refused}[failed.Sent]
						} else if err != nil {
							got[i] += err.Error()
						} else {
							got[i] += fmt.Sprint(response.StatusCode)
							response.Body.Close()
						}
					})
				}
				clients.Wait()
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		})
	}
}

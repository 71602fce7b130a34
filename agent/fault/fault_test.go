package fault

import (
	"fmt"
	"io/fs"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestPhases looks once a second. Each change lasts until the next one.
func TestPhases(t *testing.T) {
	type change struct {
		disk     diskState
		lock     lockState
		silent   bool
		replaced bool
		// failure is the cause that the server has reported in this second.
		failure v1alpha1.Fault
	}
	const full, failed = v1alpha1.FaultDiskFull, v1alpha1.FaultDiskError
	for name, test := range map[string]struct {
		changes map[int]change
		want    []string
	}{
		"FullForMoment":    {map[int]change{5: {disk: diskFull}, 6: {}}, nil},
		"FullWithoutWrite": {map[int]change{5: {disk: diskFull}, 20: {}}, []string{"7 passing DiskFull", "20  "}},
		"RestartWhenRoomReturns": {
			map[int]change{5: {disk: diskFull, failure: full}, 20: {}, 30: {replaced: true}},
			[]string{"5 broken DiskFull", "22 asked DiskFull", "30  "},
		},
		"NoRestartWithoutRoom": {map[int]change{5: {disk: diskFull, failure: full}, 20: {disk: diskTight}}, []string{"5 broken DiskFull"}},
		"FullAgain": {
			map[int]change{5: {disk: diskFull, failure: full}, 20: {}, 25: {disk: diskFull}},
			[]string{"5 broken DiskFull", "22 asked DiskFull", "25 broken DiskFull"},
		},
		"NoFunction": {
			map[int]change{5: {disk: diskOverQuota, failure: v1alpha1.FaultQuotaExceeded}, 8: {}},
			[]string{"5 broken QuotaExceeded", "10 asked QuotaExceeded", "130 terminated QuotaExceeded", "160 killed QuotaExceeded"},
		},
		"UnseenErrorWaitsForAge": {map[int]change{5: {failure: failed}, 70: {replaced: true}}, []string{"5 broken DiskError", "60 asked DiskError", "70  "}},
		"WriteLargerThanDisk":    {map[int]change{5: {failure: full}, 70: {replaced: true}}, []string{"5 broken DiskFull", "60 asked DiskFull", "70  "}},
		"FailingDiskKeepsServer": {map[int]change{5: {disk: diskFailing, failure: failed}}, []string{"5 broken DiskError"}},
		"UnreadableDisk": {
			map[int]change{5: {disk: diskUnreadable, failure: failed}, 70: {replaced: true}}, []string{"5 broken DiskError", "60 asked DiskError", "70  "},
		},
		"StuckLock":      {map[int]change{90: {lock: lockStuckInServer}, 99: {replaced: true}}, []string{"90 broken WriteLock", "91 asked WriteLock", "99  "}},
		"AnotherProgram": {map[int]change{90: {lock: lockStuckElsewhere}, 250: {}}, []string{"90 passing WriteLock", "250  "}},
		"Silent": {
			map[int]change{90: {silent: true, disk: diskTight}, 99: {replaced: true}}, []string{"90 broken NoAnswer", "91 asked NoAnswer", "99  "},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			s, o := state{}, observation{servers: []int{7}}
			for second := range 600 {
				last := s
				o.age = time.Duration(second) * time.Second
				o.now, o.steady = time.Unix(int64(second), 0), o.steady+time.Second
				c, changes := test.changes[second]
				if changes && c.disk != o.disk {
					o.steady = 0
				}
				if changes {
					o.disk, o.lock, o.silent, o.replaced = c.disk, c.lock, c.silent, c.replaced
				}
				if c.failure != "" {
					s = s.brokenBy(c.failure, o)
				}
				if s = s.next(o); s.Phase != last.Phase {
					got = append(got, fmt.Sprintf("%d %s %s", second, s.Phase, s.Cause))
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestStuckLock(t *testing.T) {
	type want struct {
		Second int
		State  lockState
	}
	locked := func(int) sqlite.Activity { return sqlite.Activity{Locked: true, Holder: 7} }
	idle := func(second int) work { return work{cpu: time.Duration(second) * 5 * time.Millisecond} }
	busy := func(second int) work { return work{cpu: time.Duration(second) * 100 * time.Millisecond} }
	for name, test := range map[string]struct {
		activity func(second int) sqlite.Activity
		work     func(second int) work
		inDoubt  bool
		want     want
	}{
		"Free":    {activity: func(int) sqlite.Activity { return sqlite.Activity{} }, work: idle},
		"Commits": {activity: func(s int) sqlite.Activity { return sqlite.Activity{Locked: true, Commits: uint32(s)} }, work: idle},
		"WALGrows": {activity: func(s int) sqlite.Activity {
			return sqlite.Activity{Locked: true, WAL: sqlite.WALFile{Size: int64(s / 10)}}
		}, work: idle},
		"Idle":         {activity: locked, work: idle, want: want{15, lockStuckInServer}},
		"Computes":     {activity: locked, work: busy, want: want{300, lockStuckInServer}},
		"ReadsSlowly":  {activity: locked, work: func(s int) work { return work{bytesRead: uint64(s)} }, want: want{300, lockStuckInServer}},
		"WaitsForSync": {activity: locked, work: func(int) work { return work{waitsForDisk: true} }, want: want{300, lockStuckInServer}},
		"InDoubt":      {activity: locked, work: busy, inDoubt: true, want: want{15, lockStuckInServer}},
		"OtherProcess": {activity: func(int) sqlite.Activity { return sqlite.Activity{Locked: true} }, work: idle, want: want{15, lockStuckElsewhere}},
	} {
		t.Run(name, func(t *testing.T) {
			watch, got := lockWatch{}, want{}
			for second := 0; second < 600 && got.State == lockMoving; second++ {
				now := time.Unix(int64(second), 0)
				watch = watch.after(test.activity(second), test.work(second), now)
				if found := watch.state(now, []int{7}, test.inDoubt); found != lockMoving {
					got = want{second, found}
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestFailureIn(t *testing.T) {
	const database = "Query error: Database error: error returned from database: "
	for message, want := range map[string]failure{
		database + "(code: 13) database or disk is full":                                    failureFull,
		database + "(code: 778) disk I/O error":                                             failureIO,
		database + "(code: 1034) disk I/O error":                                            failureIO,
		database + "(code: 5) database is locked":                                           failureHarmless,
		database + "(code: 1811) The volume " + database + "(code: 13)":                     failureHarmless,
		database + "(code: 11) database disk image is malformed":                            failureUnknown,
		"Error in compaction: Failed to apply logs to the metadata segment":                 failureToApply,
		"Error in compaction: Failed to apply logs to the hnsw segment writer":              failureToApply,
		"Error executing plan: Internal error: Error finding id":                            failureUnknown,
		"Collection [" + database + "(code: 13)] does not exist":                            failureUnknown,
		"Database [Failed to apply logs to the metadata segment] not found. Are you sure ?": failureUnknown,
	} {
		if got := failureIn(fmt.Appendf(nil, `{"error":"InternalError","message":%q}`, message)); got != want {
			t.Errorf("%s: want %d, got %d", message, want, got)
		}
	}
}

func TestCauseOfError(t *testing.T) {
	for code, want := range map[syscall.Errno]v1alpha1.Fault{
		syscall.ENOSPC: v1alpha1.FaultDiskFull, syscall.EDQUOT: v1alpha1.FaultQuotaExceeded,
		syscall.EIO: v1alpha1.FaultDiskError, syscall.EROFS: v1alpha1.FaultDiskError,
		syscall.EMFILE: "", syscall.EACCES: "",
	} {
		if got := stateAfter(&fs.PathError{Err: code}).cause(); got != want {
			t.Errorf("%v: want %q, got %q", code, want, got)
		}
	}
}

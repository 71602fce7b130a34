package restic

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestWatchShowsErrorOfStore(t *testing.T) {
	skip.Below(t, level.Merge)
	type result struct{ Logged, Returned, HasSecret, IsFaultOfStore bool }
	for name, tc := range map[string]struct {
		status int
		cause  string
		want   result
	}{
		"InternalError": {http.StatusInternalServerError, "We encountered an internal error", result{Logged: true, Returned: true, IsFaultOfStore: true}},
		"WrongKey":      {http.StatusBadRequest, "The access key does not exist", result{Logged: true, Returned: true}},
	} {
		t.Run(name, func(t *testing.T) {
			store := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
				response.WriteHeader(tc.status)
				fmt.Fprintf(response, "<Error><Code>%s</Code><Message>%s: s3cret</Message></Error>", name, tc.cause)
			}))
			t.Cleanup(store.Close)
			setVariables(t, "RESTIC_REPOSITORY=s3:"+store.URL+"/backups", "RESTIC_PASSWORD=correct-horse",
				"AWS_ACCESS_KEY_ID=ROOTCHROMA", "AWS_SECRET_ACCESS_KEY=s3cret")
			log := &strings.Builder{}
			_, err := Client{Program: program.Restic(t), Scratch: t.TempDir()}.SnapshotIDs(WithWatch(t.Context(), time.Millisecond, log))
			got := result{
				Logged: strings.Contains(log.String(), tc.cause), Returned: strings.Contains(fmt.Sprint(err), tc.cause),
				HasSecret: strings.Contains(fmt.Sprint(log, err), "s3cret"), IsFaultOfStore: IsFaultOfStore(err),
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s%v", diff, log, err)
			}
		})
	}
}

func TestWatchEndsOnlyLongFailures(t *testing.T) {
	const load, again = "Load(<key/40e8f2b82f>, 0, 0)", " returned error, retrying after "
	for line, want := range map[string]bool{
		load + again + "1s: internal error\n":                        false,
		load + again + "2m: internal error\n":                        true,
		"Save(<config/0000000000>)" + again + "2m: internal error\n": false,
	} {
		stopped := false
		p := &problems{giveUp: func() { stopped = true }, watch: watch{time.Minute, io.Discard}, failingSince: map[string]time.Time{}}
		_, _ = p.Write([]byte(line))
		if diff := cmp.Diff(want, stopped); diff != "" {
			t.Errorf("%s-want, +got:\n%s", line, diff)
		}
	}
}

func TestWatchLimitsWaitAfterCreation(t *testing.T) {
	watched := watch{patience: 20 * time.Second, log: io.Discard}
	for name, tc := range map[string]struct {
		watch      watch
		took, want time.Duration
	}{
		"Quick":        {watched, time.Second, 2 * time.Second},
		"AfterRetries": {watched, 2 * time.Minute, 20 * time.Second},
		"Backup":       {watch{}, 2 * time.Minute, 4 * time.Minute},
	} {
		if diff := cmp.Diff(tc.want, tc.watch.waitForOthers(tc.took)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

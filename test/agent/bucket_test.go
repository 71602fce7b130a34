package agent

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// reported is what the Pod tells the function.
func (s *shipping) reported() (events report.ContinuousEvents) {
	text, _ := os.ReadFile(filepath.Join(s.work, "events.json")) // It is missing until the first event.
	_ = json.Unmarshal(text, &events)
	return events
}

// A lifecycle rule expires the oldest files first.
func TestExpiredKeyIsReported(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	const cause = "has lost its file config"
	s := startShipping(t, version)
	files, versions := filepath.Join(s.store.folder, "buckets", "backups", "demo"), t.TempDir()
	move := func(from, to string) {
		for _, name := range []string{"config", "keys"} {
			must(t, os.Rename(filepath.Join(from, name), filepath.Join(to, name)))
		}
	}
	move(files, versions)
	s.upsert("new", 0, 10)
	s.await("the cause", func() bool { return strings.Contains(s.reported().Problem, cause) })
	if got := describe(t, s.agent).Continuous; !got.Until.IsZero() {
		t.Errorf("want no time until which writes are backed up, got %+v", got)
	}
	if message, succeeded := s.backup(t, s.secret); succeeded || !strings.Contains(message, cause) {
		t.Errorf("want the scheduled backup to fail with %q, got: %s", cause, message)
	}

	move(versions, files)
	s.await("the end of the problem", func() bool { return s.reported().Problem == "" })
	s.awaitSaved()
	// The restore reads a copy, as in a second region.
	second := s.store.secret("second", password)
	s.store.create("second")
	plainRestic(t, append(slices.Clone(second), strings.Replace(s.secret[0], "RESTIC_", "RESTIC_FROM_", 1), "RESTIC_FROM_PASSWORD="+password),
		"copy", "--retry-lock=15m")
	s.secret = second
	s.wantRestored(contentsOf(t, s.chroma))
}

func TestRefusedDeletionsAreReported(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	const fix = "s3:DeleteObject"
	f := newFixture(t, version)
	f.continuous = true
	refuses, proxy := &atomic.Bool{}, httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: f.store.address})
	front := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if refuses.Load() && request.Method == http.MethodDelete {
			response.WriteHeader(http.StatusForbidden)
			return
		}
		proxy.ServeHTTP(response, request)
	}))
	t.Cleanup(front.Close)
	secret := append(f.store.secret("demo", password), "RESTIC_REPOSITORY=s3:"+front.URL+"/backups/demo")
	s := &shipping{fixture: f.start(500), secret: secret, interval: 200 * time.Millisecond}
	s.ship()
	s.awaitSaved()

	refuses.Store(true)
	s.upsert("new", 0, 10)
	s.await("the warning", func() bool { return strings.Contains(s.reported().Warning, fix) })
	if got := s.mustSave(t, secret); !strings.Contains(got.Message, fix) {
		t.Errorf("want the scheduled backup to name %s, got %+v", fix, got)
	}
	newRepository := append(slices.Clone(secret), "RESTIC_REPOSITORY=s3:"+front.URL+"/other/demo")
	if got := s.mustSave(t, newRepository); !strings.Contains(got.Message, fix) {
		t.Errorf("want the first backup of a repository to name %s, got %+v", fix, got)
	}
	must(t, os.RemoveAll(filepath.Join(s.store.folder, "buckets", "other")))
	s.upsert("newest", 5, 10)
	s.wantPresent()

	refuses.Store(false)
	s.kill()
	s.ship("--folder=" + s.work) // A restarted container tries at once.
	s.await("the removal of the locks", func() bool { return s.store.files("locks/*") == 0 })
}

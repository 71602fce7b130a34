//go:build e2e && linux

package e2e

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestForceDeletedPod has writes open, so the old server runs beside the new Pod.
func TestForceDeletedPod(t *testing.T) {
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	old, server := s.pod("demo").UID, s.server("demo")
	books, err := server.CreateCollection(t.Context(), client.Collection{Name: "late"})
	if err != nil {
		t.Fatal(err)
	}

	finished, stalled := s.openWrite(books.ID, "finished"), s.openWrite(books.ID, "stalled")
	defer stalled()
	time.Sleep(time.Second)

	// The kubelet kills the old server after about two seconds.
	s.kubectl("delete", "pod", chroma.PodName("demo"), "--force", "--grace-period=0")
	time.Sleep(time.Second / 2)
	if got := finished(); got != "201 Created" {
		t.Fatalf("the old server has answered %s", got)
	}
	s.wait("a new Pod", time.Minute, func() (string, bool) {
		pod := s.pod("demo")
		return "the old one, or none", pod != nil && pod.UID != old
	})
	s.waitReady("demo", "1.5.9")
	if log := s.kubectl("logs", chroma.PodName("demo"), "-c", "prepare"); !strings.Contains(log, "Waiting until no other program uses the volume") {
		t.Errorf("the agent has not waited for the old server. Unless the new Pod took seconds to start, two servers ran:\n%s", log)
	}
	s.verify("demo")
	if count, err := server.Count(t.Context(), books.ID); err != nil || count != 1 {
		t.Errorf("want the last write of the old server, got %d records: %v", count, err)
	}
}

// openWrite sends the beginning of a write. The function sends the rest, and returns the status of the answer.
func (s *scene) openWrite(collection, id string) (finish func() string) {
	s.Helper()
	body, rest := io.Pipe()
	address := fmt.Sprintf("%s/api/v1/namespaces/%s/services/%s:8000/proxy/api/v2/tenants/default_tenant/databases/default_database/collections/%s/add",
		strings.TrimSuffix(s.config.Host, "/"), s.namespace, chroma.ServiceName("demo"), collection)
	request, err := http.NewRequestWithContext(s.Context(), http.MethodPost, address, body)
	if err != nil {
		s.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	answered := make(chan string, 1)
	go func() {
		response, err := s.http.Do(request)
		if err != nil {
			answered <- err.Error()
			return
		}
		_ = response.Body.Close()
		answered <- response.Status
	}()
	fmt.Fprint(rest, `{"ids":["`+id+`"],`+strings.Repeat(" ", 64<<10)) // More than the proxies buffer.
	return func() string {
		fmt.Fprint(rest, `"embeddings":[[1,2,3]]}`)
		_ = rest.Close()
		return <-answered
	}
}

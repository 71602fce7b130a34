package twin

import (
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/traffic"
)

const version, gateway = "1.5.9", "gateway"

// The parts of ours beside a server. Without any, it is the Pod of the shortest manifest.
type parts struct {
	version                string
	alone, access, gateway bool
}

// A setup is a Chroma with some parts, as the function would run them.
type setup struct {
	*kubelet

	target traffic.Target
}

func buildAgent(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "agent")
	if output, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", path, "../../agent").
		CombinedOutput(); err != nil {
		t.Fatalf("cannot build the agent: %v: %s", err, output)
	}
	must(t, program.DependOn("../..", "agent", "apis", "internal", "go.mod"))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T, agent string, with parts) *setup {
	t.Helper()
	s := &setup{kubelet: &kubelet{
		T: t, spec: shortestPod(t), program: agent, version: with.version, folder: t.TempDir(),
		hidden: server.FreeAddress(t), address: server.FreeAddress(t),
	}}
	s.target.Transport = func() *http.Transport { return &http.Transport{} }
	if with.alone {
		s.spec.InitContainers, s.spec.Containers, s.address = nil, s.spec.Containers[:1], s.hidden
	}
	var tokenFlags []string
	if with.access {
		whole, limited, entries := t.TempDir(), t.TempDir(), map[string]string{}
		s.target.Tokens = map[string]string{}
		for _, tenant := range traffic.Tenants() {
			s.target.Tokens[tenant] = "token-" + tenant
			entries[tenant] = fmt.Sprintf("{token: token-%s, tenant: %[1]s, database: %s}", tenant, traffic.Database)
		}
		mounted.Secret(t, whole, map[string]string{"admin": "token-admin"})
		mounted.Secret(t, limited, entries)
		tokenFlags = []string{"--tokens=" + whole, "--limited-tokens=" + limited}
		s.more = tokenFlags
	}
	s.start()
	address := s.address
	if with.gateway {
		address = server.FreeAddress(t)
		flags := []string{"gateway", "--server=http://" + s.address, "--proxy=" + address, "--address=127.0.0.1:0", "--hibernated=127.0.0.1:0"}
		front := exec.CommandContext(t.Context(), agent, append(flags, tokenFlags...)...)
		front.Stderr = t.Output()
		must(t, front.Start())
		t.Cleanup(func() { front.Wait() })
		s.note(func() { s.processes[gateway] = front.Process.Pid })
	}
	s.target.URL = "http://" + address
	chroma := client.New(s.target.URL)
	must(t, retry.Policy{Timeout: time.Minute, Pause: 20 * time.Millisecond}.Do(t.Context(), func() (bool, error) { return true, chroma.Heartbeat(t.Context()) }))
	if !with.access { // The proxy creates them for its tokens.
		for _, tenant := range traffic.Tenants() {
			must(t, chroma.Call(t.Context(), http.MethodPost, "/tenants", map[string]string{"name": tenant}, nil))
			must(t, chroma.Call(t.Context(), http.MethodPost, "/tenants/"+tenant+"/databases", map[string]string{"name": traffic.Database}, nil))
		}
	}
	return s
}

// A sample of what a setup uses.
type sample struct {
	Server, Agent, Report, Gateway traffic.Usage
	// WAL and Disk are bytes. Disk has all other files.
	WAL, Disk int64
}

func (s *setup) sample() (now sample) {
	now.Server, now.Agent = traffic.UsageOf(s.process(objects.Container)), traffic.UsageOf(s.process(objects.Watch))
	now.Report, now.Gateway = traffic.UsageOf(s.process(objects.Report)), traffic.UsageOf(s.process(gateway))
	fs.WalkDir(os.DirFS(s.folder), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // The server deletes files meanwhile.
		}
		if file, err := entry.Info(); err == nil && path == "chroma.sqlite3-wal" {
			now.WAL = file.Size()
		} else if err == nil {
			now.Disk += file.Size()
		}
		return nil
	})
	return now
}

// peaks of all samples until stop.
func (s *setup) peaks() (stop func() sample) {
	end, result := make(chan struct{}), make(chan sample)
	go func() {
		var peak sample
		for {
			now := s.sample()
			peak = sample{
				Server: peak.Server.Max(now.Server), Agent: peak.Agent.Max(now.Agent), Gateway: peak.Gateway.Max(now.Gateway),
				Report: peak.Report.Max(now.Report), WAL: max(peak.WAL, now.WAL), Disk: max(peak.Disk, now.Disk),
			}
			select {
			case <-end:
				result <- peak
				return
			case <-time.After(200 * time.Millisecond):
			}
		}
	}()
	return func() sample { close(end); return <-result }
}

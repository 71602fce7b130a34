package twin

import (
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/traffic"
)

const version = "1.5.9"

// The parts of ours beside Chroma.
type parts struct{ agent, access, gateway bool }

// A setup is a Chroma with some parts, as the function would run them.
type setup struct {
	*testing.T
	parts

	// program is the built agent.
	program string
	folder  string
	// hidden is the address of the server, and pod that of its Pod.
	hidden, pod string
	tokenFlags  []string
	target      traffic.Target

	mutex sync.Mutex
	// The running processes. They can be nil.
	server       *server.Server
	watch, front *exec.Cmd
}

func buildAgent(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "agent")
	if output, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", path, "../../agent").CombinedOutput(); err != nil {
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
	s := &setup{T: t, parts: with, program: agent, folder: t.TempDir(), hidden: server.FreeAddress(t)}
	s.pod, s.target.Transport = s.hidden, func() *http.Transport { return &http.Transport{} }
	if with.access {
		whole, limited, entries := t.TempDir(), t.TempDir(), map[string]string{}
		s.pod, s.target.Tokens = server.FreeAddress(t), map[string]string{}
		for _, tenant := range traffic.Tenants() {
			s.target.Tokens[tenant] = "token-" + tenant
			entries[tenant] = fmt.Sprintf("{token: token-%s, tenant: %[1]s, database: %s}", tenant, traffic.Database)
		}
		mounted.Secret(t, whole, map[string]string{"admin": "token-admin"})
		mounted.Secret(t, limited, entries)
		s.tokenFlags = []string{"--tokens=" + whole, "--limited-tokens=" + limited}
	}
	s.startPod()
	address := s.pod
	if with.gateway {
		address = server.FreeAddress(t)
		s.front = s.run(append([]string{"gateway", "--server=http://" + s.pod, "--proxy=" + address, "--address=127.0.0.1:0", "--hibernated=127.0.0.1:0"}, s.tokenFlags...)...)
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

// run a command of the agent until the test ends.
func (s *setup) run(arguments ...string) *exec.Cmd {
	command := exec.CommandContext(s.Context(), s.program, arguments...)
	command.Stderr = s.Output()
	must(s.T, command.Start())
	s.Cleanup(func() { command.Wait() })
	return command
}

func (s *setup) startPod() {
	var watch *exec.Cmd
	if s.agent {
		own := s.TempDir()
		files := []string{"--folder=" + s.folder, "--termination-log=" + filepath.Join(own, "message"), "--relayed=" + filepath.Join(own, "relayed")}
		must(s.T, s.run(append([]string{"prepare", "--pvc=1", "--version=chroma=" + version}, files...)...).Wait())
		flags := []string{"watch", "--server=http://" + s.hidden, "--proxy=" + s.pod, "--address=127.0.0.1:0", "--backups=127.0.0.1:0"}
		flags = append(flags, "--exact-search="+strconv.FormatBool(s.access))
		watch = s.run(append(append(flags, files...), s.tokenFlags...)...)
	}
	_, text, _ := net.SplitHostPort(s.hidden)
	port, _ := strconv.Atoi(text)
	running := server.Start(s.T, server.Require(s.T, version), server.Options{Volume: s.folder, Port: port, Environment: []string{server.OneIndexThread}})
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.server, s.watch = running, watch
}

// restart as the kubelet does: the sidecar gets its signal after the server has ended.
func (s *setup) restart() {
	server.StopClean(s.T, s.server)
	must(s.T, s.watch.Process.Signal(syscall.SIGTERM))
	must(s.T, s.watch.Wait())
	s.startPod()
}

// A sample of what a setup uses.
type sample struct {
	Server, Agent, Gateway traffic.Usage
	// WAL and Disk are bytes. Disk has all other files.
	WAL, Disk int64
}

func (s *setup) sample() (now sample) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	now.Server = traffic.UsageOf(s.server.PID())
	if s.watch != nil {
		now.Agent = traffic.UsageOf(s.watch.Process.Pid)
	}
	if s.front != nil {
		now.Gateway = traffic.UsageOf(s.front.Process.Pid)
	}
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
				WAL: max(peak.WAL, now.WAL), Disk: max(peak.Disk, now.Disk),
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

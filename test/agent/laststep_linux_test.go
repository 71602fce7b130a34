package agent

import (
	"bytes"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A stoppable server has its agent as in a Pod, and a continuous backup whose next step is an hour away.
type stoppable struct {
	*shipping

	// service is how the continuous backup reaches the agent. Its open connections outlive it.
	service net.Listener
	// stopPod signals the server and the agent together, as the kubelet does. It returns the log of the agent.
	stopPod func(meanwhile func()) string
}

func startStoppable(t *testing.T, version string, withTokens bool) stoppable {
	t.Helper()
	f, message := newFixture(t, version), filepath.Join(t.TempDir(), "message")
	must(t, os.WriteFile(message, nil, 0o600))
	prepare(t, f.folder, version)
	running, address := server.Start(t, server.Require(t, version), server.Options{Volume: f.folder}), server.FreeAddress(t)
	f.agent, f.chroma = "http://"+address, client.New(running.URL)
	command, log := agent(t, "watch", "--continuous", "--folder="+f.folder, "--address="+address, "--backups="+f.backups,
		"--password="+f.password, "--server="+running.URL, "--termination-log="+message, "--relayed="+message+".last"), &bytes.Buffer{}
	if withTokens {
		tokens, proxy := t.TempDir(), server.FreeAddress(t)
		must(t, os.WriteFile(filepath.Join(tokens, "app"), []byte(token), 0o600))
		command.Args, f.chroma = append(command.Args, "--tokens="+tokens, "--proxy="+proxy), clientWith("http://"+proxy, token)
	}
	command.Stdout, command.Stderr = log, log
	must(t, command.Start())
	awaitListener(t, address)
	awaitListener(t, f.backups)
	collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	must(t, err)
	service := forwardTo(t, f.backups)
	f.collection, f.backups = collection.ID, service.Addr().String()
	s := &shipping{fixture: f, secret: f.store.secret("demo", password), interval: time.Hour}
	s.ship()
	s.awaitSaved()
	return stoppable{shipping: s, service: service, stopPod: func(meanwhile func()) string {
		must(t, command.Process.Signal(syscall.SIGTERM))
		server.StopClean(t, running)
		meanwhile()
		must(t, command.Wait())
		return log.String()
	}}
}

func forwardTo(t *testing.T, address string) net.Listener {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	pass := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	go func() {
		for front, err := listener.Accept(); err == nil; front, err = listener.Accept() {
			back, dialErr := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
			if dialErr != nil {
				front.Close()
				continue
			}
			go pass(front, back)
			go pass(back, front)
		}
	}()
	return listener
}

// writeUntilStop returns after the first write. The channel gets the number of acknowledged records.
func (s stoppable) writeUntilStop() <-chan int {
	add(s, s.chroma, s.collection, 0, 10)
	acknowledged := make(chan int, 1)
	go func() {
		for next := 10; ; next++ {
			record := client.Records{IDs: []string{strconv.Itoa(next)}, Embeddings: [][]float32{vectorOf(next)}}
			if s.chroma.Add(s.Context(), s.collection, record) != nil {
				acknowledged <- next
				return
			}
		}
	}()
	return acknowledged
}

func TestLastStepSavesAcknowledgedWrites(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct {
		version string
		tokens  bool
		stop    func(s stoppable) (log string)
	}{
		"HibernationAfterScheduledBackup": {version, false, func(s stoppable) string {
			s.mustBackup(s, s.secret)
			return s.stopPod(func() {})
		}},
		"Deletion": {version, true, func(s stoppable) string {
			must(s, s.service.Close())
			s.evict()
			return s.stopPod(func() {})
		}},
		"NextPodOfContinuousBackup": {server.VecturaDB, false, func(s stoppable) string {
			s.kill()
			return s.stopPod(func() { s.ship() })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startStoppable(t, tc.version, tc.tokens)
			acknowledged := s.writeUntilStop()
			if log := tc.stop(s); !strings.Contains(log, "The last step has saved all writes.") {
				t.Errorf("want a last step, got:\n%s", log)
			}
			s.kill()
			folder := t.TempDir()
			if message, succeeded := run(t, s.secret, "restore", "--folder="+folder, "--of=demo"); !succeeded {
				t.Fatal(message)
			}
			prepare(t, folder, s.version)
			s.wantRecords(t, folder, <-acknowledged)
		})
	}
}

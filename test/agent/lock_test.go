package agent

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// waiting starts an init container of the next Pod, and returns when it says that it waits. The channel gets its end.
func waiting(t *testing.T, arguments ...string) (*exec.Cmd, <-chan error) {
	t.Helper()
	command := agent(t, append(arguments, "--termination-log="+filepath.Join(t.TempDir(), "message"))...)
	output, input, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = output.Close() })
	command.Stdout = input
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	_ = input.Close()
	if line, _ := bufio.NewReader(output).ReadString('\n'); !strings.HasPrefix(line, "Waiting until no other program") {
		t.Fatalf("want an agent that waits, got %q", line)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	return command, ended
}

func nextPrepare(folder string) []string {
	return []string{"prepare", "--folder=" + folder, "--pvc=1", "--version=chroma=1.5.9"}
}

func stillWaits(t *testing.T, ended <-chan error) {
	t.Helper()
	select {
	case err := <-ended:
		t.Fatalf("the agent has ended while the volume is in use: %v", err)
	case <-time.After(500 * time.Millisecond):
	}
}

func TestPrepareWaitsForServerWithoutAgent(t *testing.T) {
	folder := t.TempDir()
	prepare(t, folder, "1.5.9")
	running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: folder})
	if err := keeper.Keep(t.Context(), folder); err != nil {
		t.Fatal(err)
	}
	if _, err := client.New(running.URL).CreateCollection(t.Context(), client.Collection{Name: "documents"}); err != nil {
		t.Fatal(err)
	}
	_, ended := waiting(t, nextPrepare(folder)...)
	stillWaits(t, ended)
	if err := running.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestInitContainersWaitForEachOther(t *testing.T) {
	folder := t.TempDir()
	unlock, err := volume.Lock(t.Context(), folder, func() { t.Error("nothing uses the volume yet") })
	if err != nil {
		t.Fatal(err)
	}
	for _, arguments := range [][]string{nextPrepare(folder), {"restore", "--folder=" + folder, "--of=default/demo"}} {
		command, ended := waiting(t, arguments...)
		if err := command.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		if <-ended == nil {
			t.Errorf("%s has ended well without the lock, so the server would start", arguments[0])
		}
	}
	_, ended := waiting(t, nextPrepare(folder)...)
	unlock()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// The server has other data than the agents, so that only the lock of watch can hold the next agent. So it is with an idle server, which has
// closed its database.
func TestWatchKeepsItsLockUntilServerHasEnded(t *testing.T) {
	if runtime.GOOS != "linux" {
		skip.CannotRunf(t, "needs the list of sockets of Linux")
	}
	folder, message := t.TempDir(), filepath.Join(t.TempDir(), "message")
	if err := os.WriteFile(message, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: t.TempDir()})
	address := server.FreeAddress(t)
	old := agent(t, "watch", "--folder="+folder, "--address="+address, "--backups=127.0.0.1:0", "--server="+running.URL,
		"--termination-log="+message, "--relayed="+message+".json")
	if err := old.Start(); err != nil {
		t.Fatal(err)
	}
	connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
	for ; err != nil && t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
		connection, err = (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
	}
	_ = connection.Close()

	const body = `{"name":"late"}`
	slow, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(running.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close()
	fmt.Fprintf(slow,
		"POST /api/v2/tenants HTTP/1.1\r\nHost: demo\r\nContent-Type: application/json\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", len(body))
	answers := bufio.NewReader(slow)
	want := func(status int) {
		t.Helper()
		response, err := http.ReadResponse(answers, nil)
		if err != nil || response.StatusCode != status {
			t.Fatalf("want %d, got %v: %v", status, response, err)
		}
		_ = response.Body.Close()
	}
	want(http.StatusContinue)

	for _, err := range []error{running.Signal(syscall.SIGTERM), old.Process.Signal(syscall.SIGTERM)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	_, ended := waiting(t, nextPrepare(folder)...)
	stillWaits(t, ended)
	fmt.Fprint(slow, body)
	want(http.StatusOK)
	for _, err := range []error{old.Wait(), <-ended} {
		if err != nil {
			t.Error(err)
		}
	}
}

//go:build e2e && linux

package cluster

import (
	"errors"
	"net"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// TestReusedPortReachesNewPod connects to a Service from the port of an earlier connection, whose Pod is deleted.
func TestReusedPortReachesNewPod(t *testing.T) {
	const service, oldPod, newPod = "10.96.0.5", "10.244.0.2", "10.244.0.3"
	must(t, Prepare(t.Context()))
	runtime.LockOSThread() // The thread stays locked, so its network ends with the test.
	must(t, unix.Unshare(unix.CLONE_NEWNET))
	must(t, prepareNetwork(t.Context()))
	shell := func(command string) {
		if output, err := exec.CommandContext(t.Context(), "sh", "-c", command).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", command, err, output)
		}
	}
	routeTo := func(pod string) {
		shell("ip address add " + pod + "/32 dev lo")
		shell("iptables -t nat -I OUTPUT -d " + service + " -j DNAT --to " + pod)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp4", ":8000")
	must(t, err)
	defer listener.Close()

	routeTo(oldPod)
	client, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", service+":8000")
	must(t, err)
	server, err := listener.Accept()
	must(t, err)
	resetTogether(t, client.(*net.TCPConn), server.(*net.TCPConn))

	routeTo(newPod)
	shell("ip address delete " + oldPod + "/32 dev lo")
	time.Sleep(11 * time.Second) // Linux tracks a connection for 10 s after a usual reset.
	again, err := (&net.Dialer{LocalAddr: client.LocalAddr()}).DialContext(t.Context(), "tcp", service+":8000")
	must(t, err)
	must(t, again.Close())
}

// resetTogether lets both ends send a last message and a reset. They receive nothing, as if their packets crossed.
func resetTogether(t *testing.T, client, server *net.TCPConn) {
	t.Helper()
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
	for _, end := range []*net.TCPConn{client, server} {
		socket, err := end.SyscallConn()
		must(t, err)
		must(t, socket.Control(func(descriptor uintptr) {
			err = unix.SetsockoptSockFprog(int(descriptor), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll)
		}))
		must(t, errors.Join(err, end.SetLinger(0)))
	}
	for _, end := range []*net.TCPConn{client, server} {
		_, err := end.Write([]byte("close_notify"))
		must(t, err)
	}
	must(t, errors.Join(client.Close(), server.Close()))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

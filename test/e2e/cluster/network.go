//go:build linux

package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// bridgeFilter is the setting that Services need to reach Pods on the same bridge.
const bridgeFilter = "/proc/sys/net/bridge/bridge-nf-call-iptables"

// unacknowledgedTimeout is how long Linux tracks a silent connection with unacknowledged data, by default 300 s.
// If both ends of TLS close at once, Linux can miss the reset. A new connection from the same port then goes to the old
// Pod, even if that is deleted. With 10 s, such a connection is forgotten as soon as one with a usual reset.
const unacknowledgedTimeout = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_unacknowledged"

// prepareNetwork gives the node an interface with one address. The interface has no connection to other networks.
func prepareNetwork(ctx context.Context) error {
	err := ip(ctx, ownNetwork,
		"link set lo up",
		"link add node0 type veth peer name node0-peer",
		"address add "+Address+"/24 dev node0",
		"link set node0 up",
		"link set node0-peer up",
		"route add default dev node0 src "+Address,
	)
	if err != nil {
		return err
	}
	return forwardForPods()
}

const ownNetwork = "/proc/self/ns/net"

func networkOf(pid int) string { return fmt.Sprintf("/proc/%d/ns/net", pid) }

// ip runs commands of the program ip in a network namespace.
func ip(ctx context.Context, network string, commands ...string) error {
	for _, command := range commands {
		arguments := append([]string{"--net=" + network, "ip"}, strings.Fields(command)...)
		if output, err := exec.CommandContext(ctx, "nsenter", arguments...).CombinedOutput(); err != nil {
			return fmt.Errorf("cannot run ip %s: %w: %s", command, err, output)
		}
	}
	return nil
}

func forwardForPods() error {
	if err := os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0o644); err != nil {
		return fmt.Errorf("cannot forward between Pods: %w", err)
	}
	if err := os.WriteFile(bridgeFilter, []byte("1"), 0o644); err != nil {
		return fmt.Errorf("cannot filter bridges: %w", err)
	}
	if err := os.WriteFile(unacknowledgedTimeout, []byte("10"), 0o644); err != nil {
		return fmt.Errorf("cannot set the timeout of tracked connections: %w", err)
	}
	return nil
}

// DialContext opens a connection from the node's network, which has the IP addresses of Services and Pods. Names do not work.
func (c *Cluster) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return inNetworkOf(c.init, func() (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, network, address) })
}

// DialBeside a process, in the network of its Pod.
func DialBeside(ctx context.Context, pid int, address string) (net.Conn, error) {
	return inNetworkOf(pid, func() (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, "tcp", address) })
}

// Listen on a free port of the node's loopback address, which the API server can reach.
func (c *Cluster) Listen(ctx context.Context) (net.Listener, error) {
	return inNetworkOf(c.init, func() (net.Listener, error) { return (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0") })
}

// ListenForPods listens at the address of the node, which Pods reach.
func (c *Cluster) ListenForPods(ctx context.Context) (net.Listener, error) {
	return inNetworkOf(c.init, func() (net.Listener, error) { return (&net.ListenConfig{}).Listen(ctx, "tcp", Address+":0") })
}

// inNetworkOf a process, open a socket. The socket stays in that network.
func inNetworkOf[T any](pid int, open func() (T, error)) (socket T, err error) {
	namespace, err := os.Open(networkOf(pid))
	if err != nil {
		return socket, fmt.Errorf("cannot find the node's network: %w", err)
	}
	defer namespace.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		// The thread stays locked, so it ends with the goroutine. Another goroutine must not use the node's network.
		runtime.LockOSThread()
		if err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
			err = fmt.Errorf("cannot enter the node's network: %w", err)
			return
		}
		socket, err = open()
	}()
	<-done
	return socket, err
}

// Transport of HTTP clients in the node's network.
func (c *Cluster) Transport() *http.Transport {
	return &http.Transport{DialContext: c.DialContext, DisableKeepAlives: true}
}

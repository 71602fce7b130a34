package server

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"syscall"
)

// FreePort on localhost. It ends a connection on the port, which then stays in TIME_WAIT: for a minute, the system gives it to no program
// that asks for any port, but a server may still ask for this one. Otherwise a test could talk to the server of another test.
func FreePort(ctx context.Context) (int, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return 0, fmt.Errorf("cannot find a free port: %w", err)
	}
	defer stopListening(listener)
	address, err := netip.ParseAddrPort(listener.Addr().String())
	if err != nil {
		return 0, fmt.Errorf("cannot read the free port: %w", err)
	}
	caller, err := (&net.Dialer{}).DialContext(ctx, "tcp", address.String())
	if err != nil {
		return 0, fmt.Errorf("cannot reserve the free port: %w", err)
	}
	defer caller.Close()
	accepted, err := listener.Accept()
	if err != nil {
		return 0, fmt.Errorf("cannot reserve the free port: %w", err)
	}
	return int(address.Port()), accepted.Close()
}

// stopListening also in a program that another test is starting. It shares the socket until it has started, and a test
// would take it for its own server.
func stopListening(listener net.Listener) {
	defer listener.Close()
	if socket, is := listener.(syscall.Conn); is {
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RDWR) }) // macOS refuses it.
		}
	}
}

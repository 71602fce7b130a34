//go:build linux

// Command relay connects a loopback port of this machine to an address in the network of a node:
//
//	relay PID ADDRESS
//
// PID is a process of the node. The command prints the local address and returns. The relay ends with the node.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"syscall"
)

// inside replaces the PID in the arguments of the process that runs in the node.
const inside = "inside"

func main() {
	var err error
	switch ctx := context.Background(); {
	case len(os.Args) != 3:
		err = errors.New("usage: relay PID ADDRESS")
	case os.Args[1] == inside:
		err = serve(ctx, os.Args[2])
	default:
		err = start(ctx, os.Args[1], os.Args[2])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// start this program again in the node. The socket that it inherits stays in the machine's network.
func start(ctx context.Context, pid, address string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find this program: %w", err)
	}
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return fmt.Errorf("cannot open a local port: %w", err)
	}
	socket, err := listener.File()
	if err != nil {
		return fmt.Errorf("cannot pass on the local port: %w", err)
	}
	cmd := exec.CommandContext(ctx, "nsenter", "-t", pid, "-n", "-p", "--", self, inside, address)
	cmd.ExtraFiles, cmd.Stderr = []*os.File{socket}, os.Stderr
	// In its own session, the relay does not get the signals of the user's terminal.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot enter the node: %w", err)
	}
	fmt.Fprintln(os.Stdout, listener.Addr())
	return nil
}

func serve(ctx context.Context, address string) error {
	listener, err := net.FileListener(os.NewFile(3, "listener"))
	if err != nil {
		return fmt.Errorf("cannot use the local port: %w", err)
	}
	for {
		client, err := listener.Accept()
		if err != nil {
			return fmt.Errorf("cannot accept a connection: %w", err)
		}
		go relay(ctx, client, address)
	}
}

// relay a connection until one side closes it.
func relay(ctx context.Context, client net.Conn, address string) {
	defer client.Close()
	server, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}

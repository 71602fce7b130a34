package server

import (
	"context"
	"net"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestFreePortIsGivenToNoOtherProgram(t *testing.T) {
	if runtime.GOOS != "linux" {
		skip.CannotRunf(t, "only Linux is known to keep ports in TIME_WAIT from other programs")
	}
	listen := func(port int) int {
		listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		address, _ := listener.Addr().(*net.TCPAddr)
		return address.Port
	}
	reserved := map[int]bool{}
	for range 100 {
		port, err := FreePort(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		reserved[listen(port)] = true
	}
	for range 3000 {
		if port := listen(0); reserved[port] {
			t.Fatalf("a program that asked for any port got %d", port)
		}
	}
}

func TestFreeAddressIsClosedWhileProgramsStart(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var starters sync.WaitGroup
	defer starters.Wait()
	defer cancel()
	for range 4 {
		starters.Go(func() {
			for ctx.Err() == nil {
				_ = exec.CommandContext(ctx, "true").Run() // The end of the test kills it.
			}
		})
	}
	for range 300 {
		address := FreeAddress(t)
		if connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", address); err == nil {
			connection.Close()
			t.Fatalf("want no listener on %s, got one", address)
		}
	}
}

package server

import (
	"context"
	"net"
	"os/exec"
	"sync"
	"testing"
)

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

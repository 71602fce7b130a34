// Package server stands in for the library of the API server. The controllers use one function of it, but would compile all.
package server

import (
	"context"
	"os/signal"
	"syscall"
)

// SetupSignalHandler returns a channel that is closed when the process has to end.
func SetupSignalHandler() <-chan struct{} {
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	return ctx.Done()
}

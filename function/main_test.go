package main

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed/checks"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// An unusable default must stop only the Chromas that need it.
func TestServesWithUnusableDefaultImage(t *testing.T) {
	for _, image := range []string{"docker.io/chromadb/chroma:latest", "docker.io/chromadb/chroma:0.6.3", "mirror.example.org/chroma", "no image"} {
		t.Run(image, func(t *testing.T) {
			t.Setenv("CHROMA_DEFAULT_IMAGE", image)
			address := server.FreeAddress(t)
			cli, err := parse([]string{"--insecure", "--address=" + address, "--metrics-address="})
			if err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			ended := make(chan error, 1)
			go func() {
				ended <- cli.serve(ctx)
				stop()
			}()

			retry := backoff.Config{BaseDelay: time.Millisecond, MaxDelay: 10 * time.Millisecond, Multiplier: 2}
			connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: time.Minute}))
			if err != nil {
				t.Fatal(err)
			}
			defer connection.Close()
			_, err = grpc_health_v1.NewHealthClient(connection).Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.WaitForReady(true))
			stop()
			if err := errors.Join(err, <-ended); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestPodNamesRevision(t *testing.T) {
	for pod, want := range map[string]string{
		"function-chroma-function-chroma-0a1b2c3d4e5f-5c6d7e8f9a-x1y2z": "function-chroma-function-chroma-0a1b2c3d4e5f",
		"laptop": "",
	} {
		if got := revisionOf(pod); got != want {
			t.Errorf("revisionOf(%q): want %q, got %q", pod, want, got)
		}
	}
}

// TestDatabaseChecksLeaveCallsFree: those of single-node Chromas must not stand behind a Postgres that is down.
func TestDatabaseChecksLeaveCallsFree(t *testing.T) {
	if waiting := checks.DefaultLimits().Waiting; waiting >= maxConcurrentCalls {
		t.Errorf("%d may wait for an answer, and no more than %d calls are taken at a time", waiting, maxConcurrentCalls)
	}
}

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/function-chroma/function-chroma/test/support/requests"
)

// BenchmarkGRPC is one call over gRPC for a settled single-node Chroma, to the function as it is served: the median, the CPU time, and
// what the process holds in memory afterwards. PEER names the program of another function, which gets the same request in turn.
func BenchmarkGRPC(b *testing.B) {
	binary := filepath.Join(b.TempDir(), "function")
	if out, err := exec.CommandContext(b.Context(), "go", "build", "-o", binary, ".").CombinedOutput(); err != nil {
		b.Fatalf("cannot build the function: %v\n%s", err, out)
	}
	req := requests.Settled(b)
	own := serveProgram(b, binary, req)
	functions := []*program{own}
	if peer := os.Getenv("PEER"); peer != "" {
		functions = append(functions, serveProgram(b, peer, req))
	}
	for b.Loop() {
		for _, f := range functions {
			start := time.Now()
			if _, err := f.client.RunFunction(context.Background(), req); err != nil {
				b.Fatal(err)
			}
			f.took = append(f.took, time.Since(start))
		}
	}
	b.ReportMetric(own.median(), "median-ns")
	b.ReportMetric(resident(b, own.Process.Pid), "MB-resident")
	cpu := own.end()
	b.ReportMetric(cpu, "server-cpu-ns")
	for _, peer := range functions[1:] {
		b.ReportMetric(own.median()/peer.median(), "x-peer")
		b.ReportMetric(cpu/peer.end(), "x-peer-cpu")
	}
}

// A program of a function, with the durations of its calls.
type program struct {
	*exec.Cmd

	client fnv1.FunctionRunnerServiceClient
	took   []time.Duration
}

// serveProgram starts a function, and waits until it has answered a request without a fatal result.
func serveProgram(b *testing.B, binary string, req *fnv1.RunFunctionRequest) *program {
	b.Helper()
	address := freeAddress(b)
	p := &program{Cmd: exec.CommandContext(b.Context(), binary, "--insecure", "--address", address, "--metrics-address", "")}
	if err := p.Start(); err != nil {
		b.Fatal(err)
	}
	connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = connection.Close() })
	p.client = fnv1.NewFunctionRunnerServiceClient(connection)
	response, err := p.client.RunFunction(context.Background(), req, grpc.WaitForReady(true))
	if err != nil || slices.ContainsFunc(response.GetResults(), func(r *fnv1.Result) bool { return r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL }) {
		b.Fatal(err, response.GetResults())
	}
	return p
}

func (p *program) median() float64 {
	slices.Sort(p.took)
	return float64(p.took[len(p.took)/2].Nanoseconds())
}

// end the program, and return its CPU time for each call.
func (p *program) end() float64 {
	_ = p.Process.Kill()
	_ = p.Wait()
	return float64((p.ProcessState.UserTime() + p.ProcessState.SystemTime()).Nanoseconds()) / float64(len(p.took))
}

func freeAddress(b *testing.B) string {
	b.Helper()
	listener, err := (&net.ListenConfig{}).Listen(b.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}

// resident memory of a process in MB.
func resident(b *testing.B, pid int) float64 {
	b.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0 // Only Linux tells.
	}
	for line := range strings.Lines(string(status)) {
		if value, ok := strings.CutPrefix(line, "VmRSS:"); ok {
			kilobytes, err := strconv.ParseFloat(strings.Fields(value)[0], 64)
			if err != nil {
				b.Fatal(err)
			}
			return kilobytes / 1024
		}
	}
	return 0
}

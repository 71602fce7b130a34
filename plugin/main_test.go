//go:build linux

package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// asPlugin makes the test program run as the plugin.
const asPlugin = "RUN_AS_KUBECTL_CHROMA"

func TestMain(m *testing.M) {
	if os.Getenv(asPlugin) != "" {
		main()
		return
	}
	m.Run()
}

func plugin(t testing.TB, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = []string{asPlugin + "=1", "HOME=" + t.TempDir()}
	return cmd
}

// repository of Chromas that all differ. A tenth is distributed. Of the others, a third has access control and half has backups.
// Each has a Secret beside it.
func repository(count int) []string {
	random := rand.New(rand.NewPCG(1, 0))
	files := make([]string, count)
	for i := range files {
		namespace := fmt.Sprintf("team-%d", random.IntN(20))
		spec := fmt.Sprintf("  storage: {size: %dGi}\n  resources: {requests: {cpu: %dm}, limits: {memory: %dGi}}\n", 1+i, 100+random.IntN(900), 1+random.IntN(16))
		if i%3 == 0 {
			spec += fmt.Sprintf("  access: {tokensSecret: {name: secret-%d}}\n", i)
		}
		if i%2 == 0 {
			spec += fmt.Sprintf("  backup: {schedule: '%d %d * * *', repositorySecret: {name: secret-%d}}\n", random.IntN(60), random.IntN(24), i)
		}
		if i%10 == 9 {
			namespace = fmt.Sprintf("distributed-%d", i)
			spec = fmt.Sprintf("  mode: distributed\n  distributed:\n    version: 93652ec\n    postgres: {host: postgres-%d, credentialsSecret: {name: postgres}}\n"+
				"    objectStorage: {s3: {bucket: bucket-%[1]d, region: eu-west-1, credentialsSecret: {name: s3}}}\n    queryService: {replicas: %d}\n",
				i, 1+random.IntN(5))
		}
		files[i] = fmt.Sprintf("---\napiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: db-%d, namespace: %s}\nspec:\n%s"+
			"---\napiVersion: v1\nkind: Secret\nmetadata: {name: secret-%[1]d, namespace: %[2]s}\n", i, namespace, spec)
	}
	return files
}

// A busyCommand waits for its input or for the API server, or computes for seconds.
type busyCommand struct {
	args       []string
	stdin      string
	closeStdin bool
}

func busyCommands() map[string]busyCommand {
	// The write of more than a pipe holds returns only when the command reads.
	comment := strings.Repeat("# padding\n", 20_000)
	many := strings.Join(repository(3000), "")
	return map[string]busyCommand{
		"LintReads":      {args: []string{"lint", "-f", "-"}, stdin: comment},
		"LintComputes":   {args: []string{"lint", "-f", "-"}, stdin: many, closeStdin: true},
		"RenderComputes": {args: []string{"render", "-f", "-"}, stdin: many, closeStdin: true},
		"CheckReads":     {args: []string{"check", "-f", "-"}, stdin: comment},
		"UpgradeReads":   {args: []string{"upgrade", "check", "-f", "-"}, stdin: comment},
		"StatusWaits":    {args: []string{"status"}},
		"CheckWaits":     {args: []string{"check", "demo"}},
	}
}

// interrupt the command once it is busy. It must end with code 1 and without a result. The time counts from the signal.
func (c busyCommand) interrupt(tb testing.TB, signal syscall.Signal) time.Duration {
	tb.Helper()
	asked := make(chan struct{}, 100)
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		asked <- struct{}{}
		<-r.Context().Done()
	}))
	defer silent.Close()
	cmd, result := plugin(tb, append(c.args, "--server", silent.URL, "--request-timeout", "1h")...), &strings.Builder{}
	cmd.Stdout = result
	stdin, err := cmd.StdinPipe()
	if err != nil {
		tb.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	watchdog := time.AfterFunc(2*time.Minute, func() { cmd.Process.Kill(); asked <- struct{}{} })
	defer watchdog.Stop()
	if c.stdin == "" {
		<-asked
	} else if _, err := io.WriteString(stdin, c.stdin); err != nil {
		tb.Fatal(err)
	}
	if c.closeStdin {
		stdin.Close()
	}
	sent := time.Now()
	cmd.Process.Signal(signal)
	cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != 1 || result.Len() > 0 {
		tb.Errorf("want exit code 1 and no result, got %d and %.200q", code, result)
	}
	return time.Since(sent)
}

func TestSignalsEndCommands(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, command := range busyCommands() {
		for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
			t.Run(name+"/"+signal.String(), func(t *testing.T) { command.interrupt(t, signal) })
		}
	}
}

func BenchmarkInterrupt(b *testing.B) {
	const limit = 2 * time.Second
	for name, command := range busyCommands() {
		b.Run(name, func(b *testing.B) {
			var longest time.Duration
			for b.Loop() {
				longest = max(longest, command.interrupt(b, syscall.SIGINT))
			}
			b.ReportMetric(longest.Seconds(), "longest-s")
			if longest > limit {
				b.Errorf("the command ended after %s, want at most %s", longest, limit)
			}
		})
	}
}

func BenchmarkLint(b *testing.B) {
	b.Run("1000InOneFile", func(b *testing.B) { measure(b, "lint", strings.Join(repository(1000), "")) })
	b.Run("1000Files", func(b *testing.B) { measure(b, "lint", repository(1000)...) })
	b.Run("4000Files", func(b *testing.B) { measure(b, "lint", repository(4000)...) })
}

func BenchmarkRender(b *testing.B) {
	b.Run("100Files", func(b *testing.B) { measure(b, "render", repository(100)...) })
}

// measure the CPU time and the peak memory of the whole process.
func measure(b *testing.B, command string, files ...string) {
	b.Helper()
	folder := b.TempDir()
	for i, file := range files {
		if err := os.WriteFile(filepath.Join(folder, fmt.Sprint(i, ".yaml")), []byte(file), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	var cpu time.Duration
	var peak int64
	for b.Loop() {
		cmd := plugin(b, command, "-f", folder)
		if out, err := cmd.Output(); err != nil {
			b.Fatalf("%v: %.1000s", err, out)
		}
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		peak = max(peak, cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
	}
	b.ReportMetric(cpu.Seconds()/float64(b.N), "CPU-s/op")
	b.ReportMetric(float64(peak)*1024/1e6, "peak-MB")
}

package history

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
)

const (
	password              = "correct-horse"
	storeKey, storeSecret = "ROOTCHROMA", "R00t.s3cret~c0de"
	stepInterval          = 300 * time.Millisecond
)

var currentAgent = sync.OnceValues(func() (string, error) {
	if err := program.DependOn("../..", "agent", "apis", "internal", "go.mod"); err != nil {
		return "", err
	}
	return compileAgent("../..", "current")
})

// A container is a program with its children.
type container struct{ running *exec.Cmd }

func (c *container) kill() {
	if c.running != nil {
		_ = syscall.Kill(-c.running.Process.Pid, syscall.SIGKILL)
		_ = c.running.Wait() // It was killed.
		// restic removes the lock of a killed child only after init has collected it. A backup would wait for minutes.
		for range 100 {
			if syscall.Kill(-c.running.Process.Pid, 0) != nil {
				break
			}
			time.Sleep(50 * time.Millisecond)
		}
		c.running = nil
	}
}

// pods run the real programs of a continuous backup, and a store that speaks S3.
type pods struct {
	t                     *testing.T
	agent, restic, folder string
	watch, shipper, store container
	address               struct{ plugin, backups, probe, store string }
}

func newPods(t *testing.T) *pods {
	t.Helper()
	agent, err := currentAgent()
	must(t, err)
	p := &pods{t: t, agent: agent, restic: program.Restic(t), folder: t.TempDir()}
	for _, address := range []*string{&p.address.plugin, &p.address.backups, &p.address.probe, &p.address.store} {
		*address = server.FreeAddress(t)
	}
	must(t, errors.Join(os.WriteFile(p.path("password"), []byte(password), 0o600),
		os.Mkdir(p.path("buckets"), 0o700), os.Mkdir(p.path("sidecar"), 0o700)))
	t.Cleanup(func() {
		p.shipper.kill()
		p.watch.kill()
		p.store.kill()
	})
	p.startStore()
	// With a strong key, each command of restic takes half a second.
	must(t, p.command(t.Context(), p.restic, "init", "--insecure-kdf", "--no-cache", "--quiet").Run())
	return p
}

func (p *pods) path(name string) string { return filepath.Join(p.folder, name) }

func (p *pods) command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, program, arguments...)
	command.Env = append(os.Environ(), "TMPDIR="+p.t.TempDir(), "RESTIC_PASSWORD="+password,
		"RESTIC_REPOSITORY="+p.repository(),
		"AWS_ACCESS_KEY_ID="+storeKey, "AWS_SECRET_ACCESS_KEY="+storeSecret, "GOMAXPROCS=1")
	command.Stderr, command.WaitDelay = p.t.Output(), time.Second
	return command
}

// start a container unless it runs, and wait until it listens.
func (p *pods) start(c *container, address, program string, arguments ...string) {
	if c.running != nil {
		return
	}
	command := p.command(context.WithoutCancel(p.t.Context()), program, arguments...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if program == p.agent {
		command.Stdout = command.Stderr
	}
	must(p.t, command.Start())
	c.running = command
	p.await(program, func() bool {
		connection, err := (&net.Dialer{}).DialContext(p.t.Context(), "tcp", address)
		return err == nil && connection.Close() == nil
	})
}

func (p *pods) await(what string, done func() bool) {
	for began := time.Now(); !done(); time.Sleep(min(20*time.Millisecond+time.Since(began)/2, time.Second/2)) {
		if time.Since(began) > 2*time.Minute {
			p.t.Fatal("timed out waiting for " + what)
		}
	}
}

// repository is only a folder below the level all, because the build of the S3 server takes minutes.
func (p *pods) repository() string {
	if !level.Includes(level.All) {
		return p.path("buckets")
	}
	return "s3:http://" + p.address.store + "/backups/demo"
}

func (p *pods) startStore() {
	if !level.Includes(level.All) {
		return
	}
	p.start(&p.store, p.address.store, program.S3Server(p.t), "--port", p.address.store, "--quiet",
		"--access", storeKey, "--secret", storeSecret, "posix", "--sidecar", p.path("sidecar"), p.path("buckets"))
}

func (p *pods) startWatch(s *served) {
	p.start(&p.watch, p.address.plugin, p.agent, "watch", "--continuous", "--folder="+s.folder, "--server="+s.running.URL,
		"--proxy=127.0.0.1:0",
		"--address="+p.address.plugin, "--backups="+p.address.backups, "--password="+p.path("password"),
		"--termination-log="+p.path("none"))
}

func (p *pods) startShipper(version string) {
	p.start(&p.shipper, p.address.probe, p.agent, append(p.backupArguments("continuous", version), "--restic="+p.restic,
		"--address="+p.address.probe, "--interval="+stepInterval.String(), "--secret="+p.path("none"))...)
}

func (p *pods) backupArguments(command, version string) []string {
	product := string(versionOf(p.t, version).Product)
	return []string{
		command, "--agent=https://" + p.address.backups, "--folder=" + p.path(command), "--uid=demo", "--namespace=apps",
		"--name=demo", "--product=" + product, "--image=example.org/" + product + ":" + version, "--keep=last=1",
	}
}

// startJob of the agent. The result waits for its success, and returns its message.
func (p *pods) startJob(arguments ...string) (wait func() string) {
	ctx, cancel := context.WithTimeout(p.t.Context(), 3*time.Minute)
	file := filepath.Join(p.t.TempDir(), "message")
	arguments = slices.Concat(arguments, []string{"--restic=" + p.restic, "--termination-log=" + file})
	command := p.command(ctx, p.agent, arguments...)
	end := sync.OnceValue(command.Wait)
	p.t.Cleanup(func() {
		cancel()
		_ = end() // Only a failed test has not waited.
	})
	must(p.t, command.Start())
	return func() string {
		err := end()
		message, unread := os.ReadFile(file)
		p.t.Logf("%s: %s", arguments[0], message)
		must(p.t, errors.Join(err, unread))
		return string(message)
	}
}

// savedUntil is what the agent beside the server tells users.
func (p *pods) savedUntil() time.Time {
	url := "http://" + p.address.plugin + report.PathVolume
	request, err := http.NewRequestWithContext(p.t.Context(), http.MethodGet, url, nil)
	must(p.t, err)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	must(p.t, err)
	defer response.Body.Close()
	found := report.Volume{}
	must(p.t, json.NewDecoder(response.Body).Decode(&found))
	return found.Continuous.Until
}

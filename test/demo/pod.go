package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// version of the real server.
const version = "1.5.9"

// A pod runs the real Chroma server and the real agent, for the simulated Pod of a Chroma.
type pod struct {
	*cluster

	name string
	// folder of all pods.
	folder  string
	program server.Program
	restic  built
	running *server.Server
	// address of the agent for the plugin, and for backups.
	address, backups string
	// continuous is a flag of the agent.
	continuous bool
	watch      *exec.Cmd
}

// newPod downloads the server and builds the agent.
func newPod(ctx context.Context, of *cluster, folder string) (*pod, error) {
	program, err := server.Install(ctx, version)
	if err != nil {
		return nil, err
	}
	p := &pod{cluster: of, name: "demo", folder: folder, program: program}
	return p, errors.Join(os.MkdirAll(p.volume(), 0o750), os.WriteFile(p.password(), []byte(repositoryPassword), 0o600),
		command(ctx, "go", "build", "-o", p.agent(), "./agent").Run())
}

func (p *pod) volume() string      { return filepath.Join(p.folder, chroma.PVCName(p.name)) }
func (p *pod) agent() string       { return filepath.Join(p.folder, "bin", "agent") }
func (p *pod) termination() string { return filepath.Join(p.folder, "termination-log") }

// start the server, and the agent beside it.
func (p *pod) start(ctx context.Context) (err error) {
	p.running, err = server.Run(ctx, p.program, server.Options{Volume: p.volume()})
	if err != nil {
		return err
	}
	port, err := server.FreePort(ctx)
	if err != nil {
		return err
	}
	address := "127.0.0.1:" + strconv.Itoa(port)
	p.address, p.backups = address, "127.0.0.2:"+strconv.Itoa(port)
	p.watch = command(ctx, p.agent(), objects.Watch, "--folder="+p.volume(), "--address="+address, "--backups="+p.backups, "--server="+p.running.URL,
		"--proxy=127.0.0.3:"+strconv.Itoa(port), "--password="+p.password(), "--continuous="+strconv.FormatBool(p.continuous))
	if err := p.watch.Start(); err != nil {
		return fmt.Errorf("cannot start the agent: %w", err)
	}
	err = wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return false, nil
		}
		return true, connection.Close()
	})
	if err != nil {
		return fmt.Errorf("cannot reach the agent: %w", err)
	}
	p.lock.Lock()
	p.servers[chroma.PodName(p.name)] = strings.TrimPrefix(p.running.URL, "http://")
	p.lock.Unlock()
	return p.forward("/"+p.name+"-1:"+strconv.Itoa(report.Port)+"/proxy", "http://"+address)
}

// restart the simulated Pod. Its init containers are real from now on.
func (p *pod) restart(ctx context.Context) error {
	p.lock.Lock()
	p.Simulation.Agent = func(pvc types.UID, arguments []string) (int32, string) {
		return p.run(ctx, arguments, objects.DataPath, filepath.Join(p.folder, p.Store().ByUID(pvc).GetName()))
	}
	old := p.live()
	err := p.Store().Delete(store.KeyOf(old), store.DeleteOptions{Actor: simulator.ActorUser})
	p.lock.Unlock()
	if err != nil {
		return err
	}
	return p.follow(ctx, old.GetUID())
}

// follow the simulated Pod: its server starts after the init containers. Then wait until the Chroma is ready.
func (p *pod) follow(ctx context.Context, old types.UID) error {
	running := func() bool {
		live := p.live()
		return live != nil && live.GetUID() != old && untyped.At[string](live, "status", "phase") == string(corev1.PodRunning)
	}
	ready := func() bool {
		demo := p.Get(chroma.GroupVersionKind(), "default", p.name)
		return untyped.At[string](demo, "status", "phase") == string(chroma.PhaseReady) && untyped.At[string](demo, "status", "podUID") == string(p.live().GetUID())
	}
	if err := p.until(ctx, running); err != nil {
		return err
	}
	return errors.Join(p.start(ctx), p.until(ctx, ready))
}

// until something happens in the simulated cluster.
func (p *pod) until(ctx context.Context, happened func() bool) error {
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 10*time.Minute, true, func(context.Context) (bool, error) {
		p.lock.Lock()
		defer p.lock.Unlock()
		p.catchUp()
		return happened(), nil
	})
	if err != nil {
		return fmt.Errorf("cannot start the Pod of Chroma %s: %w", p.name, err)
	}
	return nil
}

func (p *pod) live() *unstructured.Unstructured {
	return p.Get(corev1.SchemeGroupVersion.WithKind("Pod"), "default", chroma.PodName(p.name))
}

// run the agent with the arguments of a container, in another folder. It returns the exit code and the termination message.
func (p *pod) run(ctx context.Context, arguments []string, folder, instead string) (int32, string) {
	if err := os.MkdirAll(instead, 0o750); err != nil {
		return 1, err.Error()
	}
	local := []string{"--termination-log=" + p.termination()}
	for _, argument := range arguments {
		local = append(local, strings.Replace(argument, "--folder="+folder, "--folder="+instead, 1))
	}
	if arguments[0] == objects.Prepare {
		local = append(local, "--relayed="+filepath.Join(p.folder, "relayed"))
	} else {
		local = append(local, "--restic="+p.restic.path)
	}
	if err := p.withRepository(ctx, append(local[1:], local[0])).Run(); err != nil {
		return 1, err.Error()
	}
	message, err := os.ReadFile(p.termination())
	if err != nil {
		return 1, err.Error()
	}
	return 0, string(message)
}

// forward requests of the plugin, as the API server does.
func (p *pod) forward(path, to string) error {
	target, err := url.Parse(to)
	if err != nil {
		return fmt.Errorf("cannot forward requests: %w", err)
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	p.proxies[path] = httputil.NewSingleHostReverseProxy(target)
	return nil
}

// write records to a new collection.
func (p *pod) write(ctx context.Context, name string) error {
	chroma := client.New(p.running.URL)
	collection, err := chroma.CreateCollection(ctx, client.Collection{Name: name})
	if err != nil {
		return err
	}
	const batches, size = 10, 200
	for i := range batches {
		records := client.Records{}
		for j := range size {
			records.IDs = append(records.IDs, strconv.Itoa(i*size+j))
			records.Embeddings = append(records.Embeddings, []float32{float32(i), float32(j), 1})
			records.Metadatas = append(records.Metadatas, map[string]any{"odd": j%2 == 1})
		}
		if err := chroma.Add(ctx, collection.ID, records); err != nil {
			return err
		}
	}
	return nil
}

// deleteHalf of the records.
func (p *pod) deleteHalf(ctx context.Context) error {
	chroma := client.New(p.running.URL)
	collection, err := chroma.Collection(ctx, "documents")
	if err != nil {
		return err
	}
	return chroma.Delete(ctx, collection.ID, client.Selection{Where: map[string]any{"odd": true}})
}

// cutPower kills the server. Of the indexes, which Chroma never syncs to the disk, only the names of the files are left.
func (p *pod) cutPower() error {
	if err := p.stop(); err != nil {
		return err
	}
	files, err := filepath.Glob(filepath.Join(p.volume(), "*", "*.bin"))
	for _, file := range files {
		err = errors.Join(err, os.Truncate(file, 0))
	}
	return err
}

func (p *pod) stop() error {
	if p.running == nil {
		return nil
	}
	err := errors.Join(p.running.Kill(), p.watch.Process.Kill())
	_ = p.watch.Wait() // It was killed.
	return err
}

func command(ctx context.Context, name string, arguments ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, arguments...)
	c.Stderr = os.Stderr
	return c
}

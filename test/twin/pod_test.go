package twin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// gracePeriod of the Pod, and backOff of a container that has ended. The kubelet waits longer.
const gracePeriod, backOff = objects.GracePeriodSeconds * time.Second, 200 * time.Millisecond

// shortestPod is what the function creates for a manifest that has only a size.
func shortestPod(t *testing.T) corev1.PodSpec {
	t.Helper()
	kind := v1alpha1.GroupVersionKind()
	cluster, err := preview.New(preview.Setting{Inputs: map[schema.GroupVersionKind]map[string]any{kind: {
		"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "agent": map[string]any{"image": "example.org/agent:v1"},
	}}})
	must(t, err)
	defaults, err := definition.NewDefaults()
	must(t, err)
	manifest := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "demo", "namespace": simulator.Namespace},
		"spec":     map[string]any{"storage": map[string]any{"size": "1Gi"}},
	}}
	manifest.SetGroupVersionKind(kind)
	defaults.Default(manifest.Object)
	must(t, errors.Join(cluster.Apply(manifest), cluster.Settle(1000)))
	pod := reconcile.Convert[corev1.Pod](cluster.Get(corev1.SchemeGroupVersion.WithKind("Pod"), simulator.Namespace, v1alpha1.PodName("demo")).Object)
	if objects.AgentOf(pod) == nil {
		t.Fatal("the Pod has no agent")
	}
	return pod.Spec
}

// A kubelet runs the containers of a Pod as processes. It changes only their folders and their addresses. As the
// function does, it replaces the Pod when a report asks for that.
type kubelet struct {
	*testing.T

	spec             corev1.PodSpec
	program, version string
	folder           string
	server           server.Program
	// hidden is the address of the server, and address that of the Pod.
	hidden, address string
	// more flags for watch.
	more []string
	// at is called at each moment of a start. It can be nil.
	at func(moment)

	// replacing is locked while a Pod stops or starts.
	replacing sync.Mutex
	stop      func()

	mutex sync.Mutex
	// processes by the name of their container. reports has each termination message.
	processes map[string]int
	reports   []v1alpha1.VolumeStatus
	pods      int
}

// A moment in the start of a Pod.
type moment string

const beforePrepare, beforeServer, afterServer moment = "before prepare", "before the server", "after the server"

func (k *kubelet) reached(now moment) {
	if k.at != nil {
		k.at(now)
	}
}

func (k *kubelet) process(container string) int {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	return k.processes[container]
}

func (k *kubelet) reported() (all []v1alpha1.VolumeStatus) {
	k.note(func() { all = slices.Clone(k.reports) })
	return all
}

func (k *kubelet) note(change func()) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	change()
}

// start the first Pod. The last one ends with the test.
func (k *kubelet) start() {
	k.processes, k.server = map[string]int{}, server.Require(k.T, k.version)
	k.replace()
	k.Cleanup(func() {
		k.replacing.Lock()
		defer k.replacing.Unlock()
		k.stop()
		k.stop = func() {}
	})
}

// replace the Pod. All containers of the old one get their signal together.
func (k *kubelet) replace() {
	k.replacing.Lock()
	defer k.replacing.Unlock()
	if k.Context().Err() != nil {
		return
	}
	if k.stop != nil {
		k.stop()
	}
	k.note(func() { k.pods++ })
	ctx, end := context.WithCancel(context.WithoutCancel(k.Context()))
	tmp, containers := k.TempDir(), &sync.WaitGroup{}
	k.stop = func() { end(); containers.Wait() }
	k.reached(beforePrepare)
	for _, container := range k.spec.InitContainers {
		k.runAgent(ctx, container, tmp)
	}
	k.reached(beforeServer)
	for _, container := range k.spec.Containers {
		containers.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(backOff) {
				if container.Name == objects.Container {
					k.runServer(ctx, container)
				} else if status := k.runAgent(ctx, container, tmp); asksForNewPod(status) && ctx.Err() == nil {
					go k.replace() //nolint:contextcheck // The next Pod outlives this one.
					<-ctx.Done()
				}
			}
		})
	}
}

// asksForNewPod says whether the function would replace the Pod after a report.
func asksForNewPod(status v1alpha1.VolumeStatus) bool {
	return status.Restart || status.Needs != nil && status.Needs.RestartBuildsIndex
}

// runAgent until it ends, and return its termination message.
func (k *kubelet) runAgent(ctx context.Context, container corev1.Container, tmp string) (status v1alpha1.VolumeStatus) {
	message, socket := filepath.Join(tmp, container.Name), "--socket=@twin-"+k.address
	product := map[bool]string{false: "chroma", true: "vecturadb"}[server.IsVecturaDB(k.version)]
	flags := map[string][]string{
		objects.Prepare: {"--folder=" + k.folder, "--version=" + product + "=" + k.version},
		objects.Report:  {socket},
		objects.Watch: append([]string{
			"--folder=" + k.folder, "--server=http://" + k.hidden, "--proxy=" + k.address, socket,
			"--address=127.0.0.1:0", "--backups=127.0.0.1:0",
		}, k.more...),
	}[container.Name]
	files := []string{"--termination-log=" + message, "--relayed=" + filepath.Join(tmp, "relayed")}
	command := exec.CommandContext(ctx, k.program, slices.Concat(container.Args, flags, files)...)
	command.Cancel, command.WaitDelay = func() error { return command.Process.Signal(syscall.SIGTERM) }, gracePeriod
	command.Stdout, command.Stderr = logOf{k.T, container.Name}, logOf{k.T, container.Name}
	if err := cmp.Or(os.WriteFile(message, nil, 0o600), command.Start()); err != nil {
		if ctx.Err() == nil {
			k.Error(err)
		}
		return status
	}
	k.note(func() { k.processes[container.Name] = command.Process.Pid })
	if command.Wait(); ctx.Err() == nil && (container.Name == objects.Watch || !command.ProcessState.Success()) {
		k.Errorf("the container %s has ended: %s", container.Name, command.ProcessState)
	}
	if text, _ := os.ReadFile(message); json.Unmarshal(text, &status) == nil && ctx.Err() == nil {
		k.note(func() { k.reports = append(k.reports, status) })
	}
	return status
}

// runServer until it ends. It cannot start on a full disk.
func (k *kubelet) runServer(ctx context.Context, container corev1.Container) {
	_, text, _ := net.SplitHostPort(k.hidden)
	port, _ := strconv.Atoi(text)
	environment := []string{server.OneIndexThread}
	for _, variable := range container.Env {
		environment = append(environment, variable.Name+"="+variable.Value)
	}
	running, err := server.Run(ctx, k.server, server.Options{
		Volume: k.folder, Port: port, Arguments: container.Args, Environment: append(environment, "CHROMA_PORT="+text),
	})
	if err != nil {
		k.Logf("%.100s", err)
		return
	}
	defer running.Kill()
	k.note(func() { k.processes[container.Name] = running.PID() })
	k.reached(afterServer)
	if code, err := running.Wait(ctx); err == nil {
		k.Logf("the server has exited with %d", code)
		return
	}
	stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), gracePeriod)
	defer cancel()
	running.Stop(stopping)
}

// logOf a container, without its lines about requests.
type logOf struct {
	t         *testing.T
	container string
}

func (l logOf) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		if !strings.Contains(line, `"msg":"request"`) && !strings.HasPrefix(line, `{"step"`) {
			fmt.Fprintf(l.t.Output(), "%s %s: %.200s\n", time.Now().Format("04:05.0"), l.container, strings.TrimSpace(line))
		}
	}
	return len(text), nil
}

package main

import (
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	// podIP does not reach a server that listens only on 127.0.0.1, like the address of a real Pod.
	podIP = "127.0.0.2"
	token = "0123456789abcdef"
)

// A node runs the real server and agent exactly while the simulated Pod of the Chroma demo runs, with that Pod's version, variables and
// arguments. Unlike the demo, it does not wait for the real clock.
type node struct {
	*cluster

	t             *testing.T
	agent, folder string
	// running Pod. Empty: there is none.
	running types.UID
	// started has the version of each server so far.
	started []string
	// urls of the server and its proxy, for other Pods. The last one is for clients.
	urls []string
	kill func()
	// withoutAgent is true if the last Pod has no agent.
	withoutAgent bool
}

// An outcome is what a user finds after a change.
type outcome struct {
	// Started has the version of each server that has opened a volume.
	Started []string
	PVC     types.UID
	Records client.Records
	// Reason of a condition.
	Reason string
	// Open says whether another Pod can read without a token.
	Open bool
	// WithoutAgent says that the function has removed the agent from the Pod.
	WithoutAgent bool
}

func buildAgent(t *testing.T) string {
	t.Helper()
	const source = "../../agent"
	// Go repeats a cached test only if a file or folder has changed that the test itself has opened.
	if err := filepath.WalkDir(source, func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
		t.Fatal(err)
	}
	agent := filepath.Join(t.TempDir(), "agent")
	if err := command(t.Context(), "go", "build", "-ldflags=-s -w", "-o", agent, source).Run(); err != nil {
		t.Fatal(err)
	}
	return agent
}

func newNode(t *testing.T, agent string) *node {
	t.Helper()
	c, err := newCluster()
	if err != nil {
		t.Fatal(err)
	}
	n := &node{cluster: c, t: t, agent: agent, folder: t.TempDir(), kill: func() {}}
	t.Cleanup(func() {
		n.kill()
		c.Close()
	})
	c.Simulation.Agent = n.prepare
	c.Watch(func(store.Change) { n.follow() })
	return n
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) applyManifest(manifest string) {
	_, err := n.apply(manifest)
	n.must(err)
	n.must(n.Run())
}

// applyChroma with a version, and more fields of the spec.
func (n *node) applyChroma(version, more string) {
	n.applyManifest(fmt.Sprintf(`{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {name: demo, namespace: default},
  spec: {image: "docker.io/chromadb/chroma:%s", storage: {size: 10Gi}, %s}}`, version, more))
}

func (n *node) deletePod() {
	n.must(n.Delete(corev1.SchemeGroupVersion.WithKind("Pod"), "default", chroma.PodName("demo"), metav1.DeletePropagationBackground))
	n.must(n.Run())
}

func (n *node) pvc() types.UID {
	pvc := n.Get(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), "default", chroma.PVCName("demo"))
	if pvc == nil {
		n.t.Fatal("there is no PVC")
	}
	return pvc.GetUID()
}

// volume of a PVC. A new PVC with the same name gets an empty one.
func (n *node) volume(pvc types.UID) string {
	folder := filepath.Join(n.folder, string(pvc))
	n.must(os.MkdirAll(folder, 0o750))
	return folder
}

// container of the agent, and the file for its termination message.
func (n *node) container(words ...string) (c *exec.Cmd, message string) {
	folder := n.t.TempDir()
	message = filepath.Join(folder, "termination-log")
	return command(n.t.Context(), n.agent, append(words, "--termination-log="+message, "--relayed="+filepath.Join(folder, "relayed"))...), message
}

// prepare runs the init container.
func (n *node) prepare(pvc types.UID, words []string) (code int32, message string) {
	prepare, _ := arguments.Parse[arguments.Prepare](words)
	prepare.Folder = n.volume(pvc)
	c, file := n.container(arguments.Write(&prepare)...)
	_ = c.Run()                  // The kubelet reports the exit code.
	text, _ := os.ReadFile(file) // A crash leaves no message.
	return int32(c.ProcessState.ExitCode()), string(text)
}

// follow a change of the simulated Pod.
func (n *node) follow() {
	pod := &corev1.Pod{}
	if live := n.Get(corev1.SchemeGroupVersion.WithKind("Pod"), "default", chroma.PodName("demo")); live != nil {
		n.must(runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, pod))
	}
	var running types.UID
	if statuses := pod.Status.ContainerStatuses; len(statuses) > 0 && statuses[0].State.Running != nil {
		running = pod.UID
	}
	if running == n.running {
		return
	}
	n.kill()
	if n.running, n.urls = running, nil; running != "" {
		n.start(pod)
	}
}

// start the server and the container watch. Only their ports and folders differ from those in the Pod.
func (n *node) start(pod *corev1.Pod) {
	_, tag, _ := strings.Cut(pod.Spec.Containers[0].Image, ":")
	// The Pod's variables must decide where the server listens, so the configuration has Chroma's defaults.
	options := server.Options{Volume: n.volume(n.pvc()), Config: []byte("{}")}
	for _, variable := range pod.Spec.Containers[0].Env {
		if variable.Name != "CHROMA_PORT" {
			options.Environment = append(options.Environment, variable.Name+"="+variable.Value)
		}
	}
	running := server.Start(n.t, server.Require(n.t, tag), options)
	n.started, n.urls = append(n.started, tag), []string{strings.Replace(running.URL, "127.0.0.1", podIP, 1)}
	n.kill = func() { n.must(running.Kill()) }
	if n.withoutAgent = objects.AgentOf(pod) == nil; n.withoutAgent {
		return
	}

	var watch arguments.Watch
	for _, container := range pod.Spec.Containers {
		if container.Name == objects.Watch {
			watch, _ = arguments.Parse[arguments.Watch](container.Args)
		}
	}
	watch.Folder, watch.Server, watch.Address, watch.Backups = options.Volume, running.URL, "127.0.0.1:0", "127.0.0.1:0"
	proxy := strings.Replace(server.FreeAddress(n.t), "127.0.0.1", podIP, 1)
	n.urls = append(n.urls, "http://"+proxy)
	if watch.Tokens != "" {
		watch.Tokens, watch.LimitedTokens = n.t.TempDir(), n.t.TempDir()
		mounted.Secret(n.t, watch.Tokens, map[string]string{"app": token})
	}
	beside, _ := n.container(append(arguments.Write(&watch), "--proxy="+proxy, "--password="+filepath.Join(n.folder, "password"))...)
	n.must(beside.Start())
	n.kill = func() {
		_, _ = beside.Process.Kill(), beside.Wait() // It may have ended before.
		n.must(running.Kill())
	}
}

// bearer sends the token with each request.
type bearer struct{}

func (bearer) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("Authorization", "Bearer "+token)
	return http.DefaultTransport.RoundTrip(request)
}

// client with the token, once the Pod answers.
func (n *node) client() *client.Client {
	if n.running == "" {
		n.t.Fatal("no server runs")
	}
	c := client.NewVia(n.urls[len(n.urls)-1], &http.Client{Transport: bearer{}, Timeout: time.Minute})
	n.must(wait.PollUntilContextTimeout(n.t.Context(), 20*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		return c.Heartbeat(ctx) == nil, nil
	}))
	return c
}

// write records, and return them.
func (n *node) write() (records client.Records) {
	for i := range 50 {
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	c := n.client()
	collection, err := c.CreateCollection(n.t.Context(), client.Collection{Name: "documents"})
	n.must(err)
	n.must(c.Add(n.t.Context(), collection.ID, records))
	return records
}

// outcome with the reason of this condition.
func (n *node) outcome(condition string) outcome {
	c, found := n.client(), outcome{Started: n.started, PVC: n.pvc(), WithoutAgent: n.withoutAgent}
	collection, err := c.Collection(n.t.Context(), "documents")
	n.must(err)
	found.Records, err = c.Get(n.t.Context(), collection.ID, client.Selection{Include: []string{"embeddings"}})
	n.must(err)
	for _, url := range n.urls {
		_, err := client.New(url).Collections(n.t.Context())
		found.Open = found.Open || err == nil
	}
	for one := range untyped.Items(n.Get(chroma.GroupVersionKind(), "default", "demo"), "status", "conditions") {
		if one["type"] == condition {
			found.Reason, _ = one["reason"].(string)
		}
	}
	return found
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// A cluster is simulated, with the real function in it. The plugin reaches it as it reaches a real one. Its clock runs with the real clock.
type cluster struct {
	*preview.Simulation
	*fakeapi.Server

	lock sync.Mutex
	// proxies to real servers, by the part of the path that names them.
	proxies map[string]http.Handler
	// servers has the address of the real server of each Pod.
	servers map[string]string
	// created starts what a command has created: the Job of a backup, or a Chroma. It must not wait, because its caller has the lock.
	created func(*unstructured.Unstructured)
}

// input of the composition: the simulated cluster has no Function whose image the agent could use.
func input() map[string]any {
	return map[string]any{"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "agent": map[string]any{"image": "example.org/function-chroma:v0.1.0"}}
}

func newCluster() (*cluster, error) {
	kind := chroma.GroupVersionKind()
	simulated, err := preview.New(preview.Setting{
		Inputs: map[schema.GroupVersionKind]map[string]any{kind: input()}, Start: time.Now(), Environment: settings.Environment{ChecksDisabled: true},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot simulate a cluster: %w", err)
	}
	c := &cluster{Simulation: simulated, Server: fakeapi.New(), proxies: map[string]http.Handler{}, servers: map[string]string{}}
	c.Fault, c.Chroma = c.serve, c.serverOf
	return c, nil
}

// serverOf a Pod. The simulated Pod can be ready before its real server has started, so it waits for that.
func (c *cluster) serverOf(pod string) (address string) {
	_ = wait.PollUntilContextTimeout(context.Background(), 50*time.Millisecond, 10*time.Minute, true, func(context.Context) (bool, error) {
		c.lock.Lock()
		defer c.lock.Unlock()
		address = c.servers[pod]
		return address != "", nil
	}) // The command reports that it cannot connect.
	return address
}

// apply a manifest like kubectl, and return what kubectl prints.
func (c *cluster) apply(manifest string) (string, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.catchUp()
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), &object.Object); err != nil {
		return "", fmt.Errorf("cannot read the manifest: %w", err)
	}
	defaults, err := definition.NewDefaults()
	if err != nil {
		return "", err
	}
	defaults.Default(object.Object)
	done := "created"
	if c.Get(object.GroupVersionKind(), object.GetNamespace(), object.GetName()) != nil {
		done = "configured"
	}
	resource := store.KeyOf(object).Resource()
	return fmt.Sprintf("%s/%s %s\n", strings.ToLower(object.GetKind())+"."+resource.Group, object.GetName(), done), c.Apply(object)
}

// catchUp with the real clock.
func (c *cluster) catchUp() { c.Advance(time.Since(c.Now())) }

// serve a request from the current state of the simulation. It returns false for the requests that the server can answer from its objects.
func (c *cluster) serve(w http.ResponseWriter, r *http.Request) bool {
	if strings.HasSuffix(r.URL.Path, "/portforward") {
		return false
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	for part, proxy := range c.proxies {
		if _, rest, found := strings.Cut(r.URL.Path, part); found {
			r.URL.Path = rest
			proxy.ServeHTTP(w, r)
			return true
		}
	}
	if strings.HasSuffix(r.URL.Path, "/subjectaccessreviews") {
		_, _ = io.WriteString(w, `{"status": {"allowed": true}}`) // Every component may do everything.
		return true
	}
	// A command reads the Chroma first. What it reads next is from the same moment.
	if r.Method != http.MethodGet || strings.Contains(r.URL.Path, "/chromas/") || c.isBeingDeleted(path.Base(r.URL.Path)) {
		c.catchUp()
	}
	if r.Method != http.MethodGet && r.URL.Query().Get("dryRun") == "" {
		reply, err := c.write(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return true
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(reply.Object)
		return true
	}
	objects, err := fakeapi.Objects(c.Simulation, chroma.GroupVersionKind(), input())
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return true
	}
	c.Become(objects)
	return false
}

// isBeingDeleted is true for a PVC that a command waits for.
func (c *cluster) isBeingDeleted(name string) bool {
	pvc := c.Get(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), "default", name)
	return pvc != nil && pvc.GetDeletionTimestamp() != nil
}

// write a new object, annotations, a server-side apply, or a deletion.
func (c *cluster) write(r *http.Request) (*unstructured.Unstructured, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(body, &object.Object); err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	if r.Method == http.MethodDelete {
		live := c.Store().ByUID(types.UID(untyped.At[string](object, "preconditions", "uid")))
		if live == nil {
			return object, nil
		}
		return live, c.Store().Delete(store.KeyOf(live), store.DeleteOptions{Actor: simulator.ActorUser})
	}
	options := store.Options{Actor: simulator.ActorUser, Manager: r.URL.Query().Get("fieldManager")}
	if r.Header.Get("Content-Type") == string(types.MergePatchType) {
		live := c.Store().ByUID(object.GetUID())
		for key, value := range object.GetAnnotations() {
			err = errors.Join(err, faults.Of(c.Cluster).Annotate(live.GroupVersionKind(), live.GetNamespace(), live.GetName(), key, value))
		}
		return c.Store().ByUID(object.GetUID()), err
	}
	if r.Method == http.MethodPatch {
		return c.Store().Apply(object, options)
	}
	created, err := c.Store().Create(object, options)
	if err == nil {
		c.created(created)
	}
	return created, err
}

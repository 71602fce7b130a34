package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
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
	// runJob of a backup.
	runJob func(*unstructured.Unstructured)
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
	c := &cluster{Simulation: simulated, Server: fakeapi.New(), proxies: map[string]http.Handler{}}
	c.Fault = c.serve
	return c, nil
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
	c.lock.Lock()
	defer c.lock.Unlock()
	for part, proxy := range c.proxies {
		if _, path, found := strings.Cut(r.URL.Path, part); found {
			r.URL.Path = path
			proxy.ServeHTTP(w, r)
			return true
		}
	}
	if strings.HasSuffix(r.URL.Path, "/subjectaccessreviews") {
		_, _ = io.WriteString(w, `{"status": {"allowed": true}}`) // Every component may do everything.
		return true
	}
	// A command reads the Chroma first. What it reads next is from the same moment.
	if r.Method != http.MethodGet || strings.Contains(r.URL.Path, "/chromas/") {
		c.catchUp()
	}
	if (r.Method == http.MethodPatch || r.Method == http.MethodPost) && r.URL.Query().Get("dryRun") == "" {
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

// write a new object, annotations, or a server-side apply.
func (c *cluster) write(r *http.Request) (*unstructured.Unstructured, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(body, &object.Object); err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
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
	if err == nil && object.GetKind() == "Job" {
		go c.runJob(created)
	}
	return created, err
}

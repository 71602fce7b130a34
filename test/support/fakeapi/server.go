// Package fakeapi serves the objects of a simulated cluster.
package fakeapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/report"
)

// A Fault decides what happens to a request before it is served. It returns false to serve it.
type Fault func(http.ResponseWriter, *http.Request) bool

// A Server of some objects. It knows reads, lists, merge patches, applies, creations and deletions, and keeps no managed
// fields: what a real API server makes of a write is tested against one.
type Server struct {
	*httptest.Server
	// Fault of every request. Nil: none.
	Fault Fault
	// Agent is what the agents of all Pods report. Nil: they do not answer.
	Agent *report.Volume
	// Vald answers on the forwarded ports of Vald's Pods, and needs RealTime. Nil: the kubelet cannot be reached.
	Vald *Vald
	// ValdAddress replaces Vald with the address of a server for each Pod.
	ValdAddress func(pod string) string
	// Chroma returns the address of the server behind the forwarded port of a Pod, and needs RealTime. Nil: no port is forwarded.
	Chroma func(pod string) string
	// AgentAddress is like Chroma, for the port of the agent in all Pods. Empty: this port is not forwarded.
	AgentAddress string
	// MetricsStatus is the HTTP status of the metrics API. Default: 200.
	MetricsStatus int
	// RealTime is for commands that also connect to other servers: Run then uses the network and the real clock.
	RealTime bool
	// Interrupt the command that runs, as Ctrl-C does.
	Interrupt func()

	lock     sync.Mutex
	objects  []*unstructured.Unstructured
	requests []string
	writes   []Write
}

// New of some objects. Close it.
func New(objects ...*unstructured.Unstructured) *Server {
	s := &Server{objects: objects}
	s.Server = httptest.NewServer(http.HandlerFunc(s.serve))
	return s
}

// Requests so far, as "GET /path".
func (s *Server) Requests() []string {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.Clone(s.requests)
}

// Writes so far.
func (s *Server) Writes() []Write {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.Clone(s.writes)
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/version" { // Every user may read it.
		reply(w, version.Info{GitVersion: "v1.35.4"})
		return
	}
	if r.URL.Path == "/apis/metrics.k8s.io/v1beta1" { // Every user may read this too.
		w.WriteHeader(cmp.Or(s.MetricsStatus, http.StatusOK))
		return
	}
	// A port-forward always uses the network, so a Fault would run outside the simulated time of its test.
	if !s.RealTime && s.Chroma == nil && s.AgentAddress == "" && !strings.Contains(r.URL.Path, "/pods/vald-") &&
		s.forward(w, r) { //nolint:contextcheck // It only refuses.
		return
	}
	s.lock.Lock()
	s.requests = append(s.requests, r.Method+" "+r.URL.Path)
	s.lock.Unlock()
	if s.Fault != nil && s.Fault(w, r) || s.agent(w, r) || s.proxy(w, r) || s.forward(w, r) { //nolint:contextcheck // Each gRPC call has its own context.
		return
	}
	where, err := Parse(r.URL.Path)
	if err != nil {
		Fail(w, apierrors.NewNotFound(schema.GroupResource{}, ""))
		return
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	if r.Method != http.MethodGet {
		body, _ := io.ReadAll(r.Body)
		s.writes = append(s.writes, Write{Method: r.Method, Path: r.URL.Path, Query: r.URL.RawQuery, Body: string(body)})
		s.write(w, r, where, body)
		return
	}
	if where.Name == "" {
		s.list(w, r, where)
		return
	}
	if i := s.index(where); i >= 0 {
		reply(w, s.objects[i].Object)
		return
	}
	Fail(w, apierrors.NewNotFound(where.Resource.GroupResource(), where.Name))
}

func (s *Server) list(w http.ResponseWriter, r *http.Request, where Location) {
	selector, err := labels.Parse(r.URL.Query().Get("labelSelector"))
	if err != nil {
		Fail(w, apierrors.NewBadRequest(err.Error()))
		return
	}
	chosen, err := fields.ParseSelector(r.URL.Query().Get("fieldSelector"))
	if err != nil {
		Fail(w, apierrors.NewBadRequest(err.Error()))
		return
	}
	first, _ := strconv.Atoi(r.URL.Query().Get("continue"))
	limit, _ := strconv.Atoi(r.URL.Query().Get("limit"))
	items, count, more := []any{}, 0, ""
	for _, object := range s.objects {
		if where.matches(object) && selector.Matches(labels.Set(object.GetLabels())) && chosen.Matches(texts{object}) {
			count++
			if count <= first {
				continue
			}
			if limit > 0 && len(items) == limit {
				more = strconv.Itoa(first + limit)
				break
			}
			items = append(items, object.Object)
		}
	}
	reply(w, map[string]any{"apiVersion": where.Resource.GroupVersion().String(), "kind": "List", "metadata": map[string]any{"continue": more}, "items": items})
}

func (s *Server) write(w http.ResponseWriter, r *http.Request, where Location, body []byte) {
	dry := r.URL.Query().Get("dryRun") != ""
	content, err := yaml.YAMLToJSON(body)
	if err != nil {
		Fail(w, apierrors.NewBadRequest(err.Error()))
		return
	}
	if r.Method == http.MethodPost {
		object := &unstructured.Unstructured{}
		_ = json.Unmarshal(content, &object.Object)
		if !dry {
			s.objects = append(s.objects, object)
		}
		reply(w, object.Object)
		return
	}
	i := s.index(where)
	switch {
	case i < 0 && r.Method == http.MethodPatch && strings.Contains(r.Header.Get("Content-Type"), "apply"):
		object := &unstructured.Unstructured{}
		_ = json.Unmarshal(content, &object.Object)
		if !dry {
			s.objects = append(s.objects, object)
		}
		reply(w, object.Object)
	case i < 0:
		Fail(w, apierrors.NewNotFound(where.Resource.GroupResource(), where.Name))
	case r.Method == http.MethodDelete:
		object := s.objects[i]
		options := metav1.DeleteOptions{}
		_ = json.Unmarshal(content, &options)
		if of := options.Preconditions; of != nil && of.UID != nil && *of.UID != object.GetUID() {
			Fail(w, apierrors.NewConflict(where.Resource.GroupResource(), where.Name, fmt.Errorf("the UID in the precondition (%s) does not match", *of.UID)))
			return
		}
		if !dry && len(options.DryRun) == 0 {
			s.objects = slices.Delete(slices.Clone(s.objects), i, i+1)
		}
		reply(w, object.Object)
	default:
		old, _ := json.Marshal(s.objects[i].Object)
		merged, err := jsonpatch.MergePatch(old, content)
		if err != nil {
			Fail(w, apierrors.NewBadRequest(err.Error()))
			return
		}
		object := &unstructured.Unstructured{}
		_ = json.Unmarshal(merged, &object.Object)
		if object.GetUID() != s.objects[i].GetUID() {
			Fail(w, apierrors.NewInvalid(object.GroupVersionKind().GroupKind(), where.Name, field.ErrorList{
				field.Invalid(field.NewPath("metadata", "uid"), object.GetUID(), "field is immutable"),
			}))
			return
		}
		if object.GetResourceVersion() != s.objects[i].GetResourceVersion() {
			Fail(w, apierrors.NewConflict(where.Resource.GroupResource(), where.Name, errors.New("the object has been modified")))
			return
		}
		if !dry {
			s.objects[i] = object
		}
		reply(w, object.Object)
	}
}

func (s *Server) index(where Location) int {
	return slices.IndexFunc(s.objects, func(o *unstructured.Unstructured) bool { return where.matches(o) && o.GetName() == where.Name })
}

// Edit an object while a command runs. A nil edit deletes it.
func (s *Server) Edit(kind, name string, edit func(*unstructured.Unstructured)) {
	s.lock.Lock()
	defer s.lock.Unlock()
	i := slices.IndexFunc(s.objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == kind && o.GetName() == name })
	if edit == nil {
		s.objects = slices.Delete(slices.Clone(s.objects), i, i+1)
		return
	}
	s.objects = slices.Clone(s.objects)
	s.objects[i] = s.objects[i].DeepCopy()
	edit(s.objects[i])
}

// Add an object while a command runs.
func (s *Server) Add(object *unstructured.Unstructured) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.objects = append(slices.Clone(s.objects), object)
}

// Become another cluster, as one does in which time passes.
func (s *Server) Become(objects []*unstructured.Unstructured) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.objects = objects
}

// Has an object of a kind and name.
func (s *Server) Has(kind, name string) bool {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.ContainsFunc(s.objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == kind && o.GetName() == name })
}

// texts of an object by their path, for field selectors.
type texts struct{ of *unstructured.Unstructured }

// Has a text at a path.
func (t texts) Has(path string) bool { return t.Get(path) != "" }

// Get the text at a path.
func (t texts) Get(path string) string {
	text, _, _ := unstructured.NestedString(t.of.Object, strings.Split(path, ".")...)
	return text
}

// Location of a request.
type Location struct {
	Resource        schema.GroupVersionResource
	Namespace, Name string
}

// Parse /api/v1/namespaces/x/pods/y and its kin.
func Parse(path string) (Location, error) {
	parts := strings.Split(strings.Trim(path, "/"), "/")
	var out Location
	switch {
	case len(parts) > 2 && parts[0] == "api":
		out.Resource.Version, parts = parts[1], parts[2:]
	case len(parts) > 3 && parts[0] == "apis":
		out.Resource.Group, out.Resource.Version, parts = parts[1], parts[2], parts[3:]
	default:
		return out, fmt.Errorf("cannot parse %s", path)
	}
	if parts[0] == "namespaces" && len(parts) > 2 {
		out.Namespace, parts = parts[1], parts[2:]
	}
	out.Resource.Resource = parts[0]
	if len(parts) > 1 {
		out.Name = parts[1]
	}
	return out, nil
}

func (l Location) matches(object *unstructured.Unstructured) bool {
	plural, _ := meta.UnsafeGuessKindToResource(object.GroupVersionKind())
	return plural == l.Resource && (l.Namespace == "" || object.GetNamespace() == l.Namespace)
}

func reply(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(value)
}

// Fail a request with an error of the API server.
func Fail(w http.ResponseWriter, err apierrors.APIStatus) {
	status := err.Status()
	status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(int(status.Code))
	_ = json.NewEncoder(w).Encode(status)
}

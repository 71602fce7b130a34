package root_test

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

// world answers for the API server's authorization and for the Chroma server behind its proxy.
type world struct {
	// forgetful servers acknowledge a record, and do not return it.
	forgetful bool
	// denied resource, * for all.
	denied string
	// mute is the end of the path of requests to the server that it carries out, and never answers.
	mute string
	// readOnly and lasting: it refuses records, and the removal of collections.
	readOnly, lasting bool
	requests          []string
	// collections that exist, and users whose permissions were checked.
	collections, users map[string]bool
	lock               sync.Mutex
}

func (w *world) fault(response http.ResponseWriter, request *http.Request) bool {
	w.lock.Lock()
	defer w.lock.Unlock()
	body, _ := io.ReadAll(request.Body)
	switch {
	case strings.HasSuffix(request.URL.Path, "/subjectaccessreviews"):
		review := struct {
			Spec struct {
				User               string
				ResourceAttributes struct{ Resource string }
			}
		}{}
		_ = json.Unmarshal(body, &review)
		if w.users == nil {
			w.users = map[string]bool{}
		}
		w.users[review.Spec.User] = true
		allowed := w.denied != "*" && w.denied != review.Spec.ResourceAttributes.Resource
		_ = json.NewEncoder(response).Encode(map[string]any{"status": map[string]any{"allowed": allowed}})
		return true
	case strings.HasSuffix(request.URL.Path, "/pre-flight-checks"):
		_, _ = io.WriteString(response, `{"max_batch_size":5461,"supports_base64_encoding":true}`)
		return true
	case strings.Contains(request.URL.Path, "/proxy/"):
		w.serve(response, request, body)
		return true
	}
	return false
}

// serve as Chroma does, as far as collections go.
func (w *world) serve(response http.ResponseWriter, request *http.Request, body []byte) {
	_, collection, _ := strings.Cut(request.URL.Path, "/collections")
	w.requests = append(w.requests, request.Method+" /collections"+collection)
	if w.collections == nil {
		w.collections = map[string]bool{}
	}
	answer := func(code int, text string) {
		response.WriteHeader(code)
		_, _ = io.WriteString(response, text)
	}
	name := strings.TrimPrefix(collection, "/")
	created := struct{ Name string }{}
	switch {
	case request.Method == http.MethodDelete && w.lasting:
		answer(http.StatusInternalServerError, "disk I/O error")
	case request.Method == http.MethodDelete && !w.collections[name]:
		answer(http.StatusNotFound, `{"error":"NotFoundError"}`)
	case request.Method == http.MethodDelete:
		delete(w.collections, name)
		answer(http.StatusOK, "{}")
	case collection == "":
		_ = json.Unmarshal(body, &created)
		w.collections[created.Name] = true
		if w.mute == "/collections" {
			<-request.Context().Done()
			return
		}
		answer(http.StatusOK, `{"id":"abc"}`)
	case w.mute != "" && strings.HasSuffix(collection, w.mute):
		<-request.Context().Done()
	case w.readOnly:
		answer(http.StatusInternalServerError, "attempt to write a readonly database")
	case strings.HasSuffix(collection, "/get") && !w.forgetful:
		answer(http.StatusOK, `{"ids":["one"]}`)
	default:
		answer(http.StatusCreated, "{}")
	}
}

func TestCheck(t *testing.T) {
	cases := map[string]struct {
		state string
		world *world
		args  []string
	}{
		"healthy":       {state: "ready"},
		"adopted":       {state: "adopted"},
		"read-only":     {state: "ready", world: &world{readOnly: true}},
		"lasting":       {state: "ready", world: &world{lasting: true}},
		"no-permission": {state: "ready", world: &world{denied: "persistentvolumeclaims"}},
		"no-account":    {state: "ready", world: &world{denied: "*"}},
		"no-function":   {state: "no-function"},
		"no-server":     {state: "pvc-lost"},
		"replaced":      {state: "object-replaced"},
		"distributed":   {state: "distributed-ready"},
		"forgetful":     {state: "distributed-ready", world: &world{forgetful: true}},
		"no-probe":      {state: "ready", args: []string{"--write=false"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			w := tc.world
			if w == nil {
				w = &world{}
			}
			server.Fault = w.fault
			if name != "no-account" {
				account := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ServiceAccount"}}
				account.SetNamespace("crossplane-system")
				account.SetName("crossplane")
				server.Add(account)
			}
			got := fixture.Run(t, server, "", append([]string{"check", "demo", "-n", "default"}, tc.args...)...)
			golden.Compare(t, "check/"+name+".txt", got.String())
			if n := len(w.requests); n > 0 && !strings.HasPrefix(w.requests[n-1], "DELETE ") {
				t.Errorf("the scratch collection is removed last: %v", w.requests)
			}
		})
	}
}

func TestCheckOfAFile(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = (&world{}).fault
	file := "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: next}\nspec: {storage: {size: 1Gi, storageClass: slow}}\n"
	got := fixture.Run(t, server, file, "check", "-f", "-", "-n", "default")
	if got.Code != exit.Unhealthy || !strings.Contains(got.Out, "StorageClass slow does not exist") {
		t.Errorf("a missing class is found before the Chroma is created: %s", got)
	}
}

func TestBrokenServiceFailsCheck(t *testing.T) {
	for fields, want := range map[string]exit.Code{
		"ports: [{port: 8000}], endpoints: [{addresses: [10.0.0.1]}]": exit.Fine,
		"ports: [{port: 9999}], endpoints: [{addresses: [10.0.0.1]}]": exit.Unhealthy,
		"ports: [{port: 8000}], endpoints: []":                        exit.Unhealthy,
	} {
		t.Run(fields, func(t *testing.T) {
			server := fixture.Serve(t, append(fixture.Load(t, "ready"), parsed(`{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, `+fields+`,
  metadata: {name: a, namespace: default, labels: {kubernetes.io/service-name: demo-rw}}}`))...)
			server.Fault = (&world{}).fault
			if got := fixture.Run(t, server, "", "check", "demo", "-n", "default"); got.Code != want {
				t.Errorf("want exit code %d, got %s", want, got)
			}
		})
	}
}

func TestHangingProbeIsReported(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		return fixture.Hang("/proxy/")(w, r) || (&world{}).fault(w, r)
	}
	got := fixture.Run(t, server, "", "check", "demo", "-n", "default", "--request-timeout", "200ms")
	if got.Code != exit.Unhealthy || !strings.Contains(got.Out, "no answer within 200ms") || !strings.Contains(got.Out, "StorageClass") {
		t.Errorf("the rest of the report is there: %s", got)
	}
}

func TestScratchCollectionIsDeleted(t *testing.T) {
	cases := map[string]struct {
		reason string
		world  *world
		// interrupt the check at the first request to the server.
		interrupt bool
		want      string
		stays     bool
	}{
		"Creation": {reason: "A creation that is not answered can have been one.", world: &world{mute: "/collections"}, want: "no answer within"},
		"Record":   {reason: "A record that is not answered changes nothing about it.", world: &world{mute: "/add"}, want: "no answer within"},
		"Interrupted": {
			reason: "Who interrupts the check leaves nothing either.", world: &world{mute: "/add"}, interrupt: true, want: "interrupted. The test collection is deleted",
		},
		"Refused": {reason: "Neither does a refusal.", world: &world{readOnly: true}, want: "readonly database"},
		"Stays": {
			reason: "One that cannot be removed is named, also where the write failed.",
			world:  &world{readOnly: true, lasting: true}, want: "can still exist", stays: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if tc.interrupt && strings.HasSuffix(r.URL.Path, "/add") {
					time.AfterFunc(50*time.Millisecond, server.Interrupt)
				}
				return tc.world.fault(w, r)
			}
			got := fixture.Run(t, server, "", "check", "demo", "-n", "default", "--request-timeout", "300ms")
			if flat := strings.Join(strings.Fields(got.Out), " "); !strings.Contains(flat, tc.want) {
				t.Errorf("\n%s\nwant %q, got:\n%s", tc.reason, tc.want, got)
			}
			tc.world.lock.Lock()
			defer tc.world.lock.Unlock()
			if stays := len(tc.world.collections) > 0; stays != tc.stays {
				t.Errorf("\n%s\ncollections that stay: %v", tc.reason, tc.world.collections)
			}
		})
	}
}

func TestPermissionsAreThoseOfNamedAccount(t *testing.T) {
	server, w := fixture.Serve(t, fixture.Load(t, "ready")...), &world{}
	server.Fault = w.fault
	got := fixture.Run(t, server, "", "check", "demo", "-n", "default", "--crossplane-namespace", "platform", "--crossplane-account", "core")
	if want := map[string]bool{"system:serviceaccount:platform:core": true}; !maps.Equal(want, w.users) ||
		!strings.Contains(got.Out, "system:serviceaccount:platform:core has them") {
		t.Errorf("want %v, asked for %v:\n%s", want, w.users, got)
	}
}

func TestMissingPermissionIsReported(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		return fixture.Forbid("/proxy/")(w, r) || (&world{}).fault(w, r)
	}
	got := fixture.Run(t, server, "", "check", "demo", "-n", "default")
	if got.Code != exit.Fine || !strings.Contains(strings.Join(strings.Fields(got.Out), " "), "skipped Write") {
		t.Errorf("that a user lacks a permission is no failure of the server: %s", got)
	}
}

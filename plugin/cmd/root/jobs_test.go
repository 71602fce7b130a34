package root_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// parsed is an object in YAML.
func parsed(text string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	content, err := yaml.YAMLToJSON([]byte(text))
	if err == nil {
		err = object.UnmarshalJSON(content)
	}
	if err != nil {
		panic(err)
	}
	return object
}

// set merges fields in YAML into an object.
func set(kind, name, fields string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Edit(kind, name, func(u *unstructured.Unstructured) {
			old, _ := u.MarshalJSON()
			change, _ := yaml.YAMLToJSON([]byte(fields))
			merged, err := jsonpatch.MergePatch(old, change)
			if err != nil {
				panic(err)
			}
			*u = *parsed(string(merged))
		})
	}
}

// with objects in YAML.
func with(objects ...string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		for _, object := range objects {
			s.Add(parsed(object))
		}
	}
}

func inTurn(steps ...func(*fixture.Server)) func(*fixture.Server) {
	return func(s *fixture.Server) {
		for _, step := range steps {
			if step != nil {
				step(s)
			}
		}
	}
}

// An ending of the Pod of a Job.
type ending struct {
	code         int
	message, log string
}

// A jobCase is a change whose Jobs end at once.
type jobCase struct {
	fixture.Change

	// ending is nil if the Job gets no Pod.
	ending *ending
}

func (c jobCase) Test(t *testing.T) {
	var server *fixture.Server
	change := c.Change
	change.Before = inTurn(c.Before, func(s *fixture.Server) { server = s })
	change.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case len(server.Requests()) > 1000: // The command would wait forever.
			server.Interrupt()
		case c.Fault != nil && c.Fault(w, r):
			return true
		case c.ending == nil:
		case r.Method == http.MethodPost && path.Base(r.URL.Path) == "jobs":
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(body))
			server.Add(podOfJob(parsed(string(body)), "x", *c.ending))
		case strings.HasSuffix(r.URL.Path, "/log"):
			_, _ = io.WriteString(w, c.ending.log)
			return true
		default:
			return backupJobOf(map[bool]string{true: "Complete", false: "Failed"}[c.ending.code == 0])(w, r)
		}
		return false
	}
	change.Test(t)
	if len(server.Writes()) == 0 {
		return
	}
	command := strings.Join(c.Args[:map[bool]int{true: 2, false: 1}[c.Args[0] == "backup"]], " ")
	for _, request := range beyond(t, command, server.Requests()) {
		t.Errorf("%s asks for %q, which the table of permissions does not name", command, request)
	}
}

func podOfJob(job *unstructured.Unstructured, suffix string, end ending) *unstructured.Unstructured {
	containers, _, _ := unstructured.NestedSlice(job.Object, "spec", "template", "spec", "containers")
	message, _ := json.Marshal(end.message)
	return parsed(fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: %[1]s-%[2]s, labels: {batch.kubernetes.io/job-name: %[1]s}},`+
		` status: {containerStatuses: [{name: %[3]s, state: {terminated: {exitCode: %d, reason: Error, message: %s}}}]}}`,
		job.GetName(), suffix, containers[0].(map[string]any)["name"], end.code, message))
}

package fakeapi

import (
	"net/http"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
)

// agent answers requests to the agent of a Pod. It returns false for other requests.
func (s *Server) agent(w http.ResponseWriter, r *http.Request) bool {
	pod, path, found := strings.Cut(r.URL.Path, ":"+strconv.Itoa(report.Port)+"/proxy")
	if !found || s.Agent == nil {
		return false
	}
	where, err := Parse(pod)
	s.lock.Lock()
	defer s.lock.Unlock()
	if err != nil || s.index(where) < 0 {
		return false
	}
	switch r.Method + " " + path {
	case "GET " + report.PathVolume:
		reply(w, s.Agent)
	case "GET " + report.PathHistory:
		reply(w, history.Line{End: &history.End{}})
	case "POST " + report.PathCheck:
		s.writes = append(s.writes, Write{Method: r.Method, Path: r.URL.Path})
		w.WriteHeader(http.StatusNoContent)
	default:
		return false
	}
	return true
}

// AddAgent to the Pod of a server.
func (s *Server) AddAgent(pod string) {
	s.Edit("Pod", pod, func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": "prepare"}}, "spec", "initContainers")
	})
}

package fakeapi

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// A Write that a command sent.
type Write struct {
	Method, Path, Query string
	Body                string
}

// Changes are the writes that were no dry run.
func (s *Server) Changes() []Write {
	return slices.DeleteFunc(s.Writes(), Write.Dry)
}

// Dry tells whether a write changes nothing. A deletion says so in its body.
func (w Write) Dry() bool {
	return strings.Contains(w.Query, "dryRun=All") || strings.Contains(w.Body, `"dryRun":["All"]`)
}

// String is a write as a golden file has it. Of a dry run it is enough that it was tried.
func (w Write) String() string {
	head := w.Method + " " + w.Path
	if w.Query != "" {
		head += "?" + w.Query
	}
	switch {
	case w.Dry():
		return head + "\n  a dry run\n"
	case w.Body == "":
		return head + "\n"
	}
	body, err := yaml.JSONToYAML([]byte(w.Body))
	if err != nil {
		body = []byte(w.Body)
	}
	return head + "\n  " + strings.ReplaceAll(strings.TrimSpace(string(body)), "\n", "\n  ") + "\n"
}

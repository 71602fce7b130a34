package root_test

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/permission"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// asked of the API server by a request: verb, group and resource.
func asked(request string) permission.Rule {
	method, path, _ := strings.Cut(request, " ")
	parts := strings.Split(strings.Trim(path, "/"), "/")
	rule := permission.Rule{}
	if parts[0] == "apis" {
		rule.Group, parts = parts[1], parts[3:]
	} else {
		parts = parts[2:]
	}
	if parts[0] == "namespaces" && len(parts) > 2 {
		parts = parts[2:]
	}
	rule.Resource = parts[0]
	if len(parts) > 2 {
		rule.Resource += "/" + parts[2]
	}
	rule.Verb = map[string]string{http.MethodGet: "get", http.MethodPatch: "patch", http.MethodPost: "create", http.MethodDelete: "delete"}[method]
	if rule.Verb == "get" && len(parts) == 1 {
		rule.Verb = "list"
	}
	return rule
}

// needs tells whether a request needs the permission of a rule.
func needs(request string, rule permission.Rule) bool {
	return asked(request) == permission.Rule{Verb: rule.Verb, Group: rule.Group, Resource: rule.Resource}
}

// rulesOf a command in the table.
func rulesOf(t *testing.T, command string) []permission.Rule {
	t.Helper()
	i := slices.IndexFunc(permission.Commands(), func(c permission.Command) bool { return c.Name == command })
	if i < 0 {
		t.Fatalf("the table does not have %s", command)
	}
	return permission.Commands()[i].Rules
}

// invocations of the commands, also of those whose end is no answer of this server, and about all kinds of objects.
func invocations() map[string]fixture.Invocation {
	out := fixture.Invocations()
	maps.Copy(out, map[string]fixture.Invocation{
		"report vectors":      {State: "distributed-ready", Command: "report", Args: []string{"report", "demo", "-f", "-"}},
		"report vor":          {State: "vald-completed", Command: "report", Args: []string{"report", "vor/demo", "-f", "-"}},
		"report claim":        {State: "claim-backed", Command: "report", Args: []string{"report", "demo", "-f", "-"}},
		"explain vor":         {State: "vald-completed", Command: "explain", Args: []string{"explain", "vor/demo"}},
		"port-forward":        {State: "ready", Command: "port-forward", Args: []string{"port-forward", "demo", "--port", "0"}},
		"port-forward vector": {State: "distributed-ready", Command: "port-forward", Args: []string{"port-forward", "demo", "--port", "0"}},
		"delete vectors":      {State: "distributed-ready", Command: "delete", Args: []string{"delete", "demo", "--keep-data", "-y"}},
		"delete and wait":     {State: "distributed-ready", Command: "delete", Args: []string{"delete", "demo", "--keep-data", "-y", "--wait", "--timeout", "1s"}},
		"upgrade check claim": {
			State: "claim-backed", Command: "upgrade check", Args: []string{"upgrade", "check", "demo", "--image", "docker.io/chromadb/chroma:1.5.9"},
		},
		"restore":       {State: "backup", Command: "restore", Args: []string{"restore", "latest", "--of", "demo", "--name", "copy"}},
		"copy":          {State: "tokens", Command: "copy", Args: []string{"copy", "demo", "demo", "--collection", "a", "--to-collection", "b"}},
		"install":       {State: "ready", Command: "install", Args: []string{"install", "--apply", "-y", "--version", "v0.1.0", "--timeout=1s"}},
		"check cluster": {State: "ready", Command: "check", Args: []string{"check"}},
		"create":        {State: "ready", Command: "create", Args: []string{"create", "team", "--tokens", "--tls-secret", "tls", "--apply"}},
		"logs":          {State: "ready", Command: "logs", Args: []string{"logs", "demo"}},
		"logs vectors":  {State: "distributed-ready", Command: "logs", Args: []string{"logs", "demo"}},
		"version":       {State: "ready", Command: "version", Args: []string{"version"}},
	})
	return out
}

// beyond the table is what a command has asked for and the table does not name.
func beyond(t *testing.T, command string, requests []string) []string {
	t.Helper()
	rules := rulesOf(t, command)
	return slices.DeleteFunc(slices.Clone(requests), func(request string) bool {
		return slices.ContainsFunc(rules, func(rule permission.Rule) bool { return needs(request, rule) })
	})
}

func TestCommandsNeedOnlyTheirPermissions(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := invocations()
	// These Chromas are composed of more kinds.
	for _, state := range []string{"access", "backup"} {
		for _, name := range []string{"status", "check", "repair", "restart", "upgrade plan", "hibernate"} {
			tc := cases[name]
			tc.State = state
			cases[name+" with "+state] = tc
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.State)...)
			args := tc.Args
			if tc.Command != "install" {
				args = append(args, "-n", "default")
			}
			got := fixture.Run(t, server, "", args...)
			if len(server.Requests()) == 0 {
				t.Fatalf("no request was made: %s", got)
			}
			for _, request := range beyond(t, tc.Command, server.Requests()) {
				t.Errorf("%s asks for %q, which the table does not name", tc.Command, request)
			}
		})
	}
}

func TestCompletionNeedsOnlyItsPermissions(t *testing.T) {
	for _, words := range [][]string{{"status", ""}, {"status", "vor/"}, {"volume", "adopt", ""},
		{"upgrade", "check", "demo", "--image", ""}, {"status", "--namespace", ""},
		{"token", "revoke", "demo", ""}} {
		server := fixture.Serve(t, fixture.Load(t, "tokens")...)
		fixture.Complete(t, server, words...)
		if len(server.Requests()) == 0 {
			t.Errorf("%v: no request was made", words)
		}
		for _, request := range beyond(t, "completion", server.Requests()) {
			t.Errorf("completion asks for %q, which the table does not name", request)
		}
	}
}

func TestInstallNeedsAllItsPermissions(t *testing.T) {
	server := fixture.Serve(t, healthyPackages("v0.1.0")...)
	fixture.Run(t, server, "", "install", "--apply", "-y", "--version", "v0.1.0")
	var unused []string
	for _, rule := range rulesOf(t, "install") {
		if rule.Verb != "escalate" && rule.Verb != "bind" && !slices.ContainsFunc(server.Requests(), func(request string) bool { return needs(request, rule) }) {
			unused = append(unused, rule.Resource)
		}
	}
	if len(unused) > 0 {
		t.Errorf("the table names what is not used: %v", unused)
	}
}

package root_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const withLimits = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"

// serverAnswers by the end of the path.
func serverAnswers(answers map[string]string) fixture.Fault {
	return func(response http.ResponseWriter, request *http.Request) bool {
		for end, text := range answers {
			if strings.Contains(request.URL.Path, "/proxy/api/v2/") && strings.HasSuffix(request.URL.Path, end) {
				_, _ = io.WriteString(response, text)
				return true
			}
		}
		return false
	}
}

// unwrapped output of a command.
func unwrapped(got fixture.Result) string {
	return strings.Join(strings.Fields(got.Out+" "+got.Err), " ")
}

func TestUpgradeRefusesSettingsOutsideLimits(t *testing.T) {
	skip.Below(t, level.Merge)
	const refusal = "Collection docs has sync_threshold 10000: set it to a value from 2 to 4096"
	listing := func(threshold string) fixture.Fault {
		return serverAnswers(map[string]string{
			"/databases": `[{"name":"default_database"}]`, "/collections": `[{"name":"docs","configuration_json":{"hnsw":{"sync_threshold":` + threshold + `}}}]`,
		})
	}
	cases := map[string]struct {
		reason string
		agent  *report.Settings
		server fixture.Fault
		code   exit.Code
		want   string
	}{
		"Agent": {
			reason: "The agent sees all tenants.", code: exit.Refused, want: refusal,
			agent: &report.Settings{Outside: []compatibility.Setting{{Collection: "docs", Name: "sync_threshold", Value: 10000}}},
		},
		"Within":           {reason: "Nothing is outside the limits.", agent: &report.Settings{}},
		"OlderAgent":       {reason: "The server shows the default tenant.", server: listing("10000"), code: exit.Refused, want: refusal},
		"OlderAgentWithin": {reason: "Other tenants are not seen.", server: listing("1000"), want: "only the configurations in tenant default_tenant"},
		"NoAnswer":         {reason: "The agent in the new Pod still checks.", want: "cannot compare the settings"},
	}
	commands := map[string]string{
		"Check": "check demo", "Plan": "plan demo", "Apply": "apply demo --dry-run=server --check-registry=false",
		"FleetPlan": "plan --all -o json", "FleetApply": "apply --all --dry-run=server --check-registry=false",
	}
	for name, tc := range cases {
		for kind, command := range commands {
			t.Run(name+"/"+kind, func(t *testing.T) {
				server := fixture.Serve(t, fixture.Load(t, "ready")...)
				server.AddAgent("demo-1")
				server.Agent.Settings, server.Fault = tc.agent, tc.server
				got := fixture.Run(t, server, "", strings.Fields("upgrade "+command+" -n default --image "+withLimits)...)
				if got.Code != tc.code || !strings.Contains(unwrapped(got), tc.want) || len(server.Changes()) > 0 {
					t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
				}
			})
		}
	}
}

func TestRestartTriesRefusedImageAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, state := range []string{"blocked-settings", "blocked-sparse-writes", "blocked-tuning"} {
		server := fixture.Serve(t, fixture.Load(t, state)...)
		if got := fixture.Run(t, server, "", "restart", "demo", "-n", "default", "--yes"); got.Code != exit.Fine || len(server.Changes()) != 1 {
			t.Errorf("%s: want the Pod deleted, got %v:\n%s", state, server.Changes(), got)
		}
	}
}

func TestUnknownFormatShowsNoFigures(t *testing.T) {
	unchecked := &chroma.VolumeStatus{State: chroma.VolumeNotChecked}
	agents := map[string]*report.Volume{
		"Agent":      {Size: 10 << 30, Free: 4 << 30, Prepared: &chroma.VolumeStatus{State: chroma.VolumeIntact}, ContentUnknown: true},
		"OlderAgent": {Size: 10 << 30, Free: 4 << 30, Prepared: unchecked},
	}
	cases := map[string]struct{ command, want, not string }{
		"Status": {command: "status demo", want: "Content unknown: the agent cannot read this data format Indexes not checked", not: "0 records"},
		"JSON":   {command: "status demo -o json", want: `"contentUnknown": true`, not: `"records"`},
		"Repair": {command: "repair demo --dry-run=client", want: "neither check nor repair", not: "The check will add"},
	}
	for agent, volume := range agents {
		for name, tc := range cases {
			t.Run(agent+"/"+name, func(t *testing.T) {
				server := fixture.Serve(t, fixture.Load(t, "ready")...)
				server.AddAgent("demo-1")
				server.Agent = volume
				got := fixture.Run(t, server, "", strings.Fields(tc.command+" -n default")...)
				if text := unwrapped(got); !strings.Contains(text, tc.want) || strings.Contains(text, tc.not) {
					t.Errorf("want %q without %q, got:\n%s", tc.want, tc.not, got)
				}
			})
		}
	}
}

func TestUnknownFormatNamesPromises(t *testing.T) {
	skip.Below(t, level.Merge)
	const promises = "to a second, erasure, the guard against inherited data and the protection against power failures may end"
	const backup, backups = `, backup: {schedule: "0 3 * * *", repositorySecret: {name: backups}}`, "backups read the records through the API"
	cases := map[string]struct {
		image, more       string
		promises, backups bool
	}{
		"Unknown":    {image: "docker.io/chromadb/chroma:1.5.10", promises: true},
		"WithBackup": {image: "ghcr.io/vecturadb/vecturadb:1.0.0-preview.9", more: backup, promises: true, backups: true},
		"Known":      {image: withLimits, more: backup},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			file := "{apiVersion: " + chroma.Group + "/v1alpha1, kind: Chroma, metadata: {name: demo}, spec: {storage: {size: 1Gi}, image: '" + tc.image + "'" +
				tc.more + "}}"
			lint := fixture.Run(t, server, "---\n"+file, "lint", "-f", "-")
			if text := unwrapped(lint); lint.Code != exit.Fine || strings.Contains(text, promises) != tc.promises || strings.Contains(text, backups) != tc.backups {
				t.Errorf("want the promises: %t, and the backups: %t, got:\n%s", tc.promises, tc.backups, lint)
			}
			plan := fixture.Run(t, server, "", "upgrade", "plan", "demo", "-n", "default", "--image", tc.image)
			if strings.Contains(unwrapped(plan), promises) != tc.promises {
				t.Errorf("want the promises: %t, got:\n%s", tc.promises, plan)
			}
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, tc.image, "spec", "image")
			})
			if status := fixture.Run(t, server, "", "status", "demo", "-n", "default"); strings.Contains(unwrapped(status), promises) != tc.promises {
				t.Errorf("want the promises: %t, got:\n%s", tc.promises, status)
			}
		})
	}
}

func TestCheckComparesVersionWithRecord(t *testing.T) {
	const vectura = "blocked-product-change"
	says := func(version string) string { return `{"server":{"name":"VecturaDB","version":"` + version + `"}}` }
	cases := map[string]struct{ reason, state, answer, want string }{
		"Silent":       {reason: "Chroma names no version.", state: "ready", answer: `{"max_batch_size":5461}`},
		"Same":         {reason: "The tag is right.", state: vectura, answer: says("1.0.0-preview.3"), want: "passed"},
		"OtherVersion": {reason: "The tag names another version.", state: vectura, answer: says("1.0.0-preview.9"), want: "failed"},
		"OtherProduct": {reason: "A mirror has the wrong product.", state: "ready", answer: says("1.0.0-preview.3"), want: "failed"},
		"Unreadable":   {reason: "A development build.", state: vectura, answer: says("dev"), want: "warning"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.Fault = serverAnswers(map[string]string{"/pre-flight-checks": tc.answer})
			got := fixture.Run(t, server, "", "check", "demo", "-n", "default", "--write=false")
			result := ""
			for line := range strings.Lines(got.Out) {
				if words := strings.Fields(line); len(words) > 1 && words[1] == "Version" {
					result = words[0]
				}
			}
			if result != tc.want {
				t.Errorf("\n%s\nwant %q, got:\n%s", tc.reason, tc.want, got)
			}
		})
	}
}

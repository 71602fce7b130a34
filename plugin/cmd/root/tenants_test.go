package root_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/job/tenants"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantList of the Chroma demo: its two tenants, or an error with a text.
func wantList(t *testing.T, server *fixture.Server, with tenants.Options, failure string) {
	t.Helper()
	client, err := cluster.New(&rest.Config{Host: server.URL})
	must(t, err)
	object, err := client.Get(t.Context(), cluster.Chroma(), "default", "demo")
	must(t, err)
	view, err := live.Basis(t.Context(), client, object, fixture.Now())
	must(t, err)
	got, err := tenants.List(t.Context(), client, view, with)
	if failure != "" {
		if got != nil || !strings.Contains(fmt.Sprint(err), failure) {
			t.Errorf("want an error with %q, got %q and %v", failure, got, err)
		}
	} else if diff := cmp.Diff([]string{"acme", "default_tenant"}, got); diff != "" || err != nil {
		t.Fatalf("%v: -want, +got:\n%s", err, diff)
	}
}

func TestAgentListsTenants(t *testing.T) {
	for name, tc := range map[string]struct {
		state, token, failure string
		fault                 fixture.Fault
		agent                 http.HandlerFunc
	}{
		"Open":          {state: "gateway"},
		"TokenOfSecret": {state: "tokens", fault: fixture.Forbid("/proxy")},
		"Claim":         {state: "claim-backed-tokens"},
		"TokenOfUser":   {state: "tokens", token: "own", fault: fixture.Forbid("secrets")},
		"LimitedToken":  {state: "tokens", token: "limited", failure: "whole server"},
		"NoSecret":      {state: "tokens", fault: fixture.Forbid("secrets"), failure: "cannot read a token"},
		"NoForwarding":  {state: "tokens", fault: fixture.Forbid("portforward")},
		"NoPermission":  {state: "tokens", fault: fixture.Forbid("/pods/demo-1"), failure: "is forbidden"},
		"NoAgent":       {state: "gateway-without-agent", failure: "has no agent"},
		"NoRoute":       {state: "tokens", agent: http.NotFound, failure: "cannot list the tenants"},
		"AgentEnds": {
			state: "tokens", failure: "does not answer",
			agent: func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			accepted := map[string]bool{history.Token("own"): true, history.Token(""): tc.state == "gateway"}
			for _, token := range server.SecretData("demo-tokens") {
				accepted[history.Token(strings.TrimSpace(string(token)))] = true
			}
			routes := http.NewServeMux()
			routes.HandleFunc("GET "+report.PathTenants, func(w http.ResponseWriter, r *http.Request) {
				switch {
				case tc.agent != nil:
					tc.agent(w, r)
				case accepted[r.Header.Get(chroma.TokenHeader)]:
					fmt.Fprintln(w, `["default_tenant","acme"]`)
				default:
					http.Error(w, "the list of tenants needs a token for the whole server", http.StatusUnauthorized)
				}
			})
			agent := httptest.NewServer(routes)
			defer agent.Close()
			server.AgentAddress = agent.Listener.Addr().String()
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if tc.fault != nil && tc.fault(w, r) {
					return true
				}
				pod, _, isProxied := strings.Cut(r.URL.Path, "/proxy")
				if isProxied {
					http.StripPrefix(pod+"/proxy", routes).ServeHTTP(w, r)
				}
				return isProxied
			}
			wantList(t, server, tenants.Options{Token: tc.token}, tc.failure)
		})
	}
}

const tenantsAnswer = `{"tenants":["default_tenant","acme"]}` + "\n"

// withPostgresTenants returns a cluster whose Jobs end at once with a log. Without a log, they get no Pod.
func withPostgresTenants(t *testing.T, log string, fault fixture.Fault) *fixture.Server {
	t.Helper()
	server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		switch name := path.Base(r.URL.Path); {
		case fault != nil && fault(w, r):
			return true
		case name == "log":
			_, _ = io.WriteString(w, log)
			return true
		case log != "" && strings.Contains(r.URL.Path, "/jobs/demo-tenants-"):
			condition, code := "Complete", 0
			if strings.HasPrefix(log, "agent: error") {
				condition, code = "Failed", 1
			}
			server.Edit("Job", name, func(job *unstructured.Unstructured) {
				job.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": condition, "status": "True"}}}
			})
			pod := &unstructured.Unstructured{}
			if err := pod.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "Pod",
				"metadata": {"namespace": "default", "name": %q, "labels": {"batch.kubernetes.io/job-name": %[1]q}},
				"status": {"containerStatuses": [{"name": "tenants", "state": {"terminated": {"exitCode": %d}}}]}}`,
				name, code)); err != nil {
				t.Error(err)
			}
			server.Add(pod)
		}
		return false
	}
	return server
}

func TestJobListsTenants(t *testing.T) {
	for name, tc := range map[string]struct {
		log, failure string
		fault        fixture.Fault
		timeout      time.Duration
	}{
		"NeedsNoSecret": {log: tenantsAnswer, fault: fixture.Forbid("secrets")},
		"BrokenOnce":    {log: tenantsAnswer, fault: fixture.Once("/log", 0, fixture.Break("/log"))},
		"NoJobs":        {fault: fixture.Forbid("/jobs"), failure: "jobs"},
		"NoLog":         {log: tenantsAnswer, fault: fixture.Forbid("/log"), failure: "cannot read the log"},
		"NoPod":         {timeout: time.Second, failure: "timed out: waiting for the Pod"},
		"NoPostgres":    {log: "agent: error: cannot connect to Postgres at pg\n", failure: "connect to Postgres at pg"},
		"CutAnswer":     {log: tenantsAnswer[:28], failure: "cannot read the answer"},
		"Empty":         {log: "{}\n", failure: "has no tenant"},
	} {
		t.Run(name, func(t *testing.T) {
			with := tenants.Options{AgentImage: "agent:1", Timeout: tc.timeout}
			wantList(t, withPostgresTenants(t, tc.log, tc.fault), with, tc.failure)
		})
	}
}

func TestJobReadsDatabaseInUseAndExpires(t *testing.T) {
	server := withPostgresTenants(t, tenantsAnswer, nil)
	server.Edit("Chroma", "demo", func(object *unstructured.Unstructured) {
		must(t, unstructured.SetNestedField(object.Object, "refused", "spec", "distributed", "postgres", "host"))
	})
	for range 2 { // In the same second.
		wantList(t, server, tenants.Options{AgentImage: "agent:1", Timeout: time.Minute}, "")
	}
	var job batchv1.Job
	must(t, json.Unmarshal([]byte(server.Writes()[0].Body), &job))
	container := job.Spec.Template.Spec.Containers[0]
	got := container.Args
	for _, variable := range container.Env {
		got = append(got, variable.Name+"="+variable.ValueFrom.SecretKeyRef.Name+"/"+variable.ValueFrom.SecretKeyRef.Key)
	}
	want := []string{
		"tenants", "--postgres=postgres://postgres:5432/sysdb?sslmode=disable",
		"SYSDB_USERNAME=pg/username", "SYSDB_PASSWORD=pg/password",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if s := job.Spec; *s.BackoffLimit != 0 || *s.ActiveDeadlineSeconds > 60 || *s.TTLSecondsAfterFinished != 60 {
		t.Errorf("want one attempt, which ends with the timeout and is deleted, got %s", server.Writes()[0].Body)
	}
}

func TestJobHasAuthorityAndPullSecrets(t *testing.T) {
	server := withPostgresTenants(t, tenantsAnswer, nil)
	server.Edit("Chroma", "demo", func(object *unstructured.Unstructured) {
		must(t, unstructured.SetNestedSlice(object.Object, []any{map[string]any{"name": "pull"}}, "spec", "imagePullSecrets"))
	})
	for _, pod := range fixture.Load(t, "distributed-ready") {
		if pod.GetKind() == "Pod" && pod.GetLabels()["app"] == "sysdb" {
			server.Edit("Pod", pod.GetName(), func(object *unstructured.Unstructured) {
				volume := map[string]any{"name": "postgres-ca", "secret": map[string]any{"secretName": "ca"}}
				must(t, unstructured.SetNestedSlice(object.Object, []any{volume}, "spec", "volumes"))
			})
		}
	}
	wantList(t, server, tenants.Options{AgentImage: "agent:1", Timeout: time.Minute}, "")
	for _, want := range []string{`"imagePullSecrets":[{"name":"pull"}]`, `"secretName":"ca"`, "PGSSLROOTCERT"} {
		if got := server.Writes()[0].Body; !strings.Contains(got, want) {
			t.Errorf("want %s in %s", want, got)
		}
	}
}

package root_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/valdagent"
)

// addGreen adds the Vald of vald-saved in the namespace green.
func addGreen(t *testing.T, server *fixture.Server) {
	for _, object := range fixture.Load(t, "vald-saved") {
		if object.GetNamespace() == "default" {
			object.SetNamespace("green")
			object.SetUID("green-" + object.GetUID())
			server.Add(object)
		}
	}
}

func TestValdArguments(t *testing.T) {
	skip.Below(t, level.Merge)
	const saved, toGreen, fromGreen = "vald-saved", "copy vor/demo green/vor/demo", "copy green/vor/demo vor/demo"
	restores := setField("ValdOperatorRelease", "demo", "New", "status", "restore", "data")
	withTLS := setField("ValdRelease", "default-blue", true, "spec", "defaults", "server_config", "tls", "enabled")
	elsewhere := inTurn(setField("ValdRelease", "default-blue", "a", "metadata", "uid"),
		setField("ValdRelease", "default-red", "b", "metadata", "uid"))
	forbids := func(s *fixture.Server) { s.Fault = fixture.Forbid("/portforward") }
	inVor := setField("Chroma", "demo", "vor", "metadata", "namespace")
	otherAgents := setField("StatefulSet", "vald-agent", "old", "metadata", "labels", "app.kubernetes.io/instance")
	shrank := inTurn(func(s *fixture.Server) { s.Vald = &fakeapi.Vald{} },
		setField("ValdRelease", "default-blue", true, "spec", "agent", "ngt", "enable_in_memory_mode"),
		setField("ValdOperatorRelease", "demo", map[string]any{
			"time": "2025-01-01T00:00:00Z", "agents": map[string]any{"vald-agent-0": int64(90000)},
		}, "status", "backup"),
		setField("Pod", "vald-agent-0", []any{map[string]any{
			"name": "vald-agent", "state": map[string]any{"running": map[string]any{"startedAt": "2026-01-01T00:00:00Z"}},
		}}, "status", "containerStatuses"))
	cases := map[string]struct {
		state, args string
		before      func(*fixture.Server)
		code        exit.Code
		want        string
	}{
		"IntoChroma":   {saved, "copy vor/demo demo", nil, exit.Usage, "Give the target as vor/NAME"},
		"FromURL":      {saved, "copy http://a.invalid vor/demo", nil, exit.Usage, "Give the source as vor/NAME"},
		"Collection":   {saved, toGreen + " --collection a", nil, exit.Usage, "--collection is only for Chroma"},
		"Tenants":      {saved, toGreen + " --all-tenants", nil, exit.Usage, "--all-tenants is only for Chroma"},
		"Token":        {saved, toGreen + " --target-token-file a", nil, exit.Usage, "file is only for Chroma"},
		"JobElsewhere": {saved, toGreen + " --job --target-context a", nil, exit.Usage, "omit --job"},
		"Itself":       {saved, "copy vor/demo default/vrs/default-blue", nil, exit.Refused, "the same Vald"},
		"Typo":         {saved, "copy vor/demo vor/typo", nil, exit.Error, "cannot find the target"},
		"Restore":      {saved, toGreen, restores, exit.Refused, "restore is not finished"},
		"RestoreOfVrs": {saved, "copy green/vor/demo vrs/default-blue", restores, exit.Refused, "restore is not"},
		"TLS":          {saved, fromGreen, withTLS, exit.Refused, "it uses TLS"},
		"OtherAgents":  {saved, fromGreen, otherAgents, exit.Refused, "belong to vrs/old"},
		"LostIndex":    {saved, toGreen + " --delete --yes", shrank, exit.Refused, "lost its index: vald-agent-0"},
		"Forbidden":    {saved, toGreen, forbids, exit.Error, "cannot reach the source default/vor/demo"},
		"NoAgent":      {"vald-no-class", toGreen, nil, exit.Unhealthy, "kubectl chroma status vor/demo -n default"},
		"NoRelease":    {"vald-waiting", toGreen, nil, exit.Unhealthy, "has no ValdRelease yet"},
		"Elsewhere":    {"vald-delivered", toGreen, elsewhere, exit.Usage, "--source-context: vrs/default-blue (Prov"},
		"NamespaceVor": {"ready", "copy vor/demo vor/demo", inVor, exit.Refused, "the same server"}, //nolint:dupword // Both sides.

		"Logs":          {saved, "logs vor/demo", nil, exit.Fine, "vald-agent-0 of vald-agent vald-agent-1 of"},
		"LogsOfGateway": {saved, "logs vrs/default-blue --component gateway", nil, exit.Fine, "of vald-lb-gateway"},
		"LogsOfNoPod":   {saved, "logs vor/demo --component indexer", nil, exit.Unhealthy, "has no such Pod"},
		"LogsOfSysDB":   {saved, "logs vor/demo --component sysdb", nil, exit.Usage, "agent, gateway, discoverer"},
		"LogsElsewhere": {"vald-delivered", "logs vor/demo", elsewhere, exit.Usage, "with --context"},
		"Forward":       {saved, "port-forward vor/demo --port 0", forbids, exit.Error, "to Pod vald-lb-gateway"},
		"NoGateway":     {"vald-starting", "port-forward vor/demo --port 0", nil, exit.Unhealthy, "no Pod of vald-lb"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server, args := fixture.Serve(t, fixture.Load(t, tc.state)...), strings.Fields(tc.args+" -n default")
			server.RealTime = true
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if container := r.URL.Query().Get("container"); container != "" {
					fmt.Fprintln(w, "of", container)
				}
				return r.URL.Query().Has("container")
			}
			if tc.before != nil {
				tc.before(server)
			}
			addGreen(t, server)
			wantWords(t, fixture.Run(t, server, "", args...), tc.code, tc.want)
			for _, request := range beyond(t, args[0], server.Requests()) {
				t.Errorf("the table of permissions lacks %q", request)
			}
		})
	}
}

func TestValdCopyJob(t *testing.T) {
	jobCase{fixture.Change{
		Reason: "The Job reaches each agent.", State: "vald-saved", Writes: 1,
		Before: func(s *fixture.Server) { addGreen(t, s) }, Want: "the Job failed: no connection", Code: exit.Error,
		Args: strings.Fields("copy green/vor/demo vor/demo --job --agent-image example.org/agent"),
	}, &ending{code: 1, message: "no connection"}}.Test(t)
}

// A valdCluster has one delivered Vald with two agents, and no ValdOperatorRelease.
type valdCluster struct {
	*fixture.Server

	agents []*valdclient.Client
}

func newValdCluster(t *testing.T, name string, dimension int64, ids ...string) valdCluster {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	serve := func(answer standin.Answer) string {
		listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
		must(err)
		go standin.Serve(t.Context(), listener, answer)
		return listener.Addr().String()
	}
	c := valdCluster{Server: fixture.Serve(t, deliveredTo(t, name)...)}
	setField("ValdRelease", "default-"+name, dimension, "spec", "agent", "ngt", "dimension")(c.Server)
	var agents []string
	for i := range 2 {
		config := standin.Config{Dimension: dimension, DistanceType: "l2", ObjectType: "float", IndexPath: t.TempDir()}
		agent, err := standin.NewAgent(fmt.Sprint("vald-agent-", i), config)
		must(err)
		agents = append(agents, serve(agent.Answer))
		client, err := valdclient.New(agents[i])
		must(err)
		t.Cleanup(client.Close)
		c.agents = append(c.agents, client)
	}
	for i, id := range ids {
		_, err := c.agents[i%2].Insert(t.Context(), valdclient.Vector{ID: id, Values: []float32{float32(i), 1}})
		must(err)
	}
	discover := func(context.Context) ([]string, error) { return agents, nil }
	gateway := serve(standin.Gateway{Replicas: 1, Discover: discover}.Answer)
	c.ValdAddress = func(pod string) string {
		if ordinal, isAgent := strings.CutPrefix(pod, "vald-agent-"); isAgent {
			return agents[ordinal[0]-'0']
		}
		return gateway
	}
	return c
}

// deliveredTo returns what one of the clusters of vald-delivered has.
func deliveredTo(t *testing.T, name string) (objects []*unstructured.Unstructured) {
	for _, object := range fixture.Load(t, "vald-delivered") {
		if object.GetKind() == "ValdRelease" && object.GetName() == "default-"+name {
			objects = append(objects, object)
		}
	}
	for _, object := range fixture.Load(t, "vald-saved") {
		if labels := object.GetLabels(); object.GetKind() == "Pod" || object.GetKind() == "StatefulSet" {
			labels["app.kubernetes.io/instance"] = "default-" + name
			object.SetLabels(labels)
			objects = append(objects, object)
		}
	}
	return objects
}

// firstNumbers of all vectors, by their IDs.
func (c valdCluster) firstNumbers(t *testing.T) map[string]float32 {
	numbers := map[string]float32{}
	for _, agent := range c.agents {
		vectors, err := valdagent.Vectors(t.Context(), agent)
		if err != nil {
			t.Fatal(err)
		}
		for _, vector := range vectors {
			numbers[vector.ID] = vector.Values[0]
		}
	}
	return numbers
}

func TestValdCopyBetweenClusters(t *testing.T) {
	type numbers = map[string]float32
	unchanged := numbers{"b": 0, "x": 1}
	const fromRed = "--source-context red --target-context blue "
	// An agent of red has started with this log. Without one, the user may not read it.
	started := func(at string, restarts int64, log string) func(*fixture.Server) {
		return inTurn(
			setField("ValdRelease", "default-red", map[string]any{"enable_copy_on_write": true, "enable_in_memory_mode": false,
				"index_path": "/var/ngt/index", "dimension": int64(2)}, "spec", "agent", "ngt"),
			setField("Pod", "vald-agent-0", []any{map[string]any{
				"name": "vald-agent", "restartCount": restarts, "state": map[string]any{"running": map[string]any{"startedAt": at}},
			}}, "status", "containerStatuses"),
			func(s *fixture.Server) {
				s.Fault = func(w http.ResponseWriter, r *http.Request) bool {
					if log == "" || !r.URL.Query().Has("container") {
						return fixture.Forbid("/log")(w, r)
					}
					fmt.Fprintln(w, log)
					return true
				}
			})
	}
	const beforeVectors, afterVectors = "2020-01-01T00:00:00Z", "2200-01-01T00:00:00Z"
	damaged := started(beforeVectors, 0, "failed to load vald primary index: unexpected EOF")
	emptied := started(beforeVectors, 1, standin.LogWithoutIndex)
	handled := inTurn(emptied,
		setField("ValdRelease", "default-red", beforeVectors, "metadata", "annotations", "vald.vdaas.org/loss-handled"))
	answersLate := func(s *fixture.Server) {
		var failed atomic.Bool
		address := s.ValdAddress
		s.ValdAddress = func(pod string) string {
			if pod == "vald-agent-1" && !failed.Swap(true) {
				return address("gateway") // It does not answer the calls for an agent.
			}
			return address(pod)
		}
	}
	const deletes, covered = fromRed + "--delete --dry-run", "Compared 2 records."
	cases := map[string]struct {
		args   string
		before func(*fixture.Server)
		code   exit.Code
		want   string
		has    numbers
	}{
		"Delete":      {"--delete --yes", nil, exit.Fine, "The copy is verified.", numbers{"a": 0, "b": 1}},
		"OnlyMissing": {"--only-missing", nil, exit.Fine, "The copy is verified.", numbers{"a": 0, "b": 0, "x": 1}},
		"Asks":        {"", nil, exit.Usage, `to overwrite in vectors: "b"`, unchanged},
		"DryRun":      {"--dry-run", nil, exit.Fine, "Compared 2 records.\n", unchanged},
		"Dimension":   {"--target-context wide", nil, exit.Refused, "cannot hold the vectors", unchanged},
		"OneCluster":  {"--target-context blue", nil, exit.Refused, "the same Vald", unchanged},
		"Stranger": {
			"--yes", setField("ValdRelease", "default-red", "other", "metadata", "uid"),
			exit.Usage, "no Vald in the chosen cluster", unchanged,
		},
		"PendingDimension": {
			"--yes", setField("ValdRelease", "default-red", int64(3), "spec", "agent", "ngt", "dimension"),
			exit.Refused, "vald-agent-0 has dimension 2 instead of 3", unchanged,
		},
		"MissingAgent": {
			"--yes", setField("StatefulSet", "vald-agent", int64(3), "spec", "replicas"),
			exit.Unhealthy, "vald-agent-2 is not ready. To see why: kubectl get pods -n default --context red", unchanged,
		},
		"DamagedSource":      {fromRed + "--delete --yes", damaged, exit.Refused, "annotate valdrelease default-red", unchanged},
		"NoSuccessAfterLoss": {fromRed + "--dry-run", damaged, exit.Unhealthy, "the source may lack vectors", unchanged},
		"EmptiedSource":      {deletes, emptied, exit.Refused, "loss-handled=" + beforeVectors, unchanged},
		"SuspectOnlyAdds":    {fromRed + "--yes", emptied, exit.Unhealthy, "Wrote 1 record", unchanged},
		"HandledLoss":        {deletes, handled, exit.Fine, covered, unchanged},
		"FirstStart":         {deletes, started(beforeVectors, 0, standin.LogWithoutIndex), exit.Fine, covered, unchanged},
		"EmptiedWithoutLog":  {deletes, started(beforeVectors, 1, ""), exit.Refused, "vald-agent-0 started empty", unchanged},
		"LoadedWithoutLog":   {deletes, started(afterVectors, 1, ""), exit.Fine, covered, unchanged},
		"AgentReturns":       {deletes, answersLate, exit.Unhealthy, "did not answer at the start", unchanged},
		"NoVolumes": {
			"--dry-run", setField("ValdRelease", "default-red", false, "spec", "agent", "persistentVolume", "enabled"),
			exit.Fine, "a restart loses the vectors", unchanged,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if name != "Delete" {
				skip.Below(t, level.Merge)
			}
			if !cmp.Equal(tc.has, unchanged) {
				skip.Below(t, level.Merge) // Each save waits.
			}
			t.Parallel()
			red := newValdCluster(t, "red", 2, "b", "x")
			if tc.before != nil {
				tc.before(red.Server)
			}
			var clusters, contexts strings.Builder
			for name, url := range map[string]string{
				"home": fixture.Serve(t, fixture.Load(t, "vald-delivered")...).URL, "red": red.URL,
				"blue": newValdCluster(t, "blue", 2, "a", "b").URL, "wide": newValdCluster(t, "red", 3).URL,
			} {
				fmt.Fprintf(&clusters, "{name: %s, cluster: {server: %q}},", name, url)
				fmt.Fprintf(&contexts, "{name: %s, context: {cluster: %[1]s}},", name)
			}
			config := fmt.Sprintf("{current-context: home, clusters: [%s], contexts: [%s]}", &clusters, &contexts)
			args := strings.Fields("vor/demo vor/demo --source-context blue --target-context red " + tc.args) //nolint:dupword // Both sides.
			endsWith(t, copyWith(t.Context(), nil, append(args, "--kubeconfig", fileWith(t, config))...), tc.code, tc.want)
			if diff := cmp.Diff(tc.has, red.firstNumbers(t)); diff != "" {
				t.Errorf("the target: -want, +got:\n%s", diff)
			}
		})
	}
}

//go:build e2e && linux && bench

package e2e

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/searches"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

type fields = map[string]any

// rivals are two Chromas with the same data: "alone" has no agent, and "shortest" has the shortest manifest.
type rivals struct {
	*scene

	records int
}

func newSceneOfRivals(t *testing.T, volumes int) *scene {
	t.Helper()
	if world.node == nil {
		skip.CannotRunf(t, "make bench runs this measurement on its own node")
	}
	return newScene(t, volumes)
}

func newRivals(s *scene) rivals {
	s.Helper()
	records, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	s.must(err)
	s.apply(manifest("shortest", "1.5.9", nil))
	s.waitReady("shortest", "1.5.9") // Later, Crossplane could choose the second Composition for it.
	bare := s.copyComposition("chromas."+chroma.Group, "bare", fields{"agent": fields{"mode": "Disabled"}})
	s.apply(manifest("alone", "1.5.9", func(spec map[string]any) { spec["crossplane"] = fields{"compositionRef": fields{"name": bare}} }))
	s.waitReady("alone", "1.5.9")
	if objects.AgentOf(s.pod("alone")) != nil || objects.AgentOf(s.pod("shortest")) == nil {
		s.Fatal("want an agent in the Pod of the shortest manifest only")
	}
	return rivals{s, records}
}

// load some corpora once, and copy the volume. So both have the same vector index.
func (r rivals) load(all ...*searches.Corpus) {
	for _, corpus := range all {
		r.must(corpus.Load(r.Context(), r.clientOf("alone")))
	}
	r.whileStopped("shortest", func() {
		r.whileStopped("alone", func() {
			r.inside("", "sh", "-ec", `rm -r "$1"/*; cp -a "$0"/* "$1"`, r.folderOf("alone"), r.folderOf("shortest"))
		})
	})
	for _, name := range []string{"alone", "shortest"} {
		r.kubectl("wait", "--for=create", "pod/"+chroma.PodName(name), "--timeout=2m")
		r.kubectl("wait", "--for=condition=Ready", "pod/"+chroma.PodName(name), "--timeout=20m")
	}
	time.Sleep(15 * time.Second) // The Services get their endpoints.
}

func (r rivals) clientOf(name string) *client.Client {
	address := read[corev1.Service](r.scene, kindService, chroma.ServiceName(name)).Spec.ClusterIP
	via := &http.Client{Transport: &http.Transport{DialContext: r.node.DialContext, MaxIdleConnsPerHost: 100}}
	return client.NewVia("http://"+net.JoinHostPort(address, strconv.Itoa(workload.Port)), via)
}

func (r rivals) serversOf(corpus *searches.Corpus) (both []searches.Server) {
	for _, name := range []string{"alone", "shortest"} {
		server, err := corpus.Chroma(r.Context(), r.clientOf(name))
		r.must(err)
		both = append(both, server)
	}
	return both
}

// measure some cases on both Chromas, and on more servers.
func (r rivals) measure(cases []searches.Case, rounds int, more ...searches.Server) (rows []searches.Row) {
	for _, one := range cases {
		results, err := one.Measure(r.Context(), rounds, append(r.serversOf(one.In), more...)...)
		r.must(err)
		line := fmt.Sprintf("%s, %s: %.2f times as fast.", one.In.Name, one.Name, results[0].Median/results[1].Median)
		for _, result := range results {
			line += fmt.Sprintf(" | %s, recall %.3f", searches.Milliseconds(result.Median), result.Recall)
		}
		r.logf("RESULT %s", line)
		rows = append(rows, searches.Row{Name: one.Name, Results: results})
	}
	return rows
}

// TestMeasureSearches also runs pgvector. With UPDATE=1, it draws the picture of the README.
func TestMeasureSearches(t *testing.T) {
	r := newRivals(newSceneOfRivals(t, 2))
	large, small := searches.New("large", r.records, 384, false), searches.New("small", 500, 384, false)
	r.load(small, large)
	rows := r.measure(slices.Concat(large.Filtered(), []searches.Case{large.Far(), large.Unfiltered()}), 41, r.startPgvector(large))
	if os.Getenv("UPDATE") != "" {
		title := fmt.Sprintf("Median time of a search for 10 of %d,000 records, on a logarithmic scale", r.records/1000)
		picture := searches.Picture(title, []string{"Chroma alone", "function-chroma", "pgvector"}, rows)
		r.must(os.WriteFile(filepath.Join(r.root, "docs/searches.svg"), []byte(picture), 0o600))
	}
	r.measure(append(small.Ends(), small.Unfiltered()), 201)
	for _, clients := range []int{16, 100} {
		var perSecond []float64
		for _, server := range r.serversOf(large) {
			rate, err := searches.Throughput(r.Context(), server, large.Filtered(), clients, 15*time.Second)
			r.must(err)
			perSecond = append(perSecond, rate)
		}
		r.logf("RESULT %d clients: %.1f times as many. | %.0f a second | %.0f a second", clients, perSecond[1]/perSecond[0], perSecond[0], perSecond[1])
	}
	agent, err := r.processWith(string(r.pod("shortest").UID), "watch").NewStatus()
	r.must(err)
	r.logf("RESULT the agent has had at most %d MiB", agent.VmHWM>>20)
	for _, container := range r.pod("shortest").Status.ContainerStatuses {
		if container.Name == objects.Watch && container.RestartCount > 0 {
			t.Errorf("the proxy has ended: %+v", container.LastTerminationState)
		}
	}
}

// TestMeasureProxy has searches without a filter, so it shows what the proxy costs.
func TestMeasureProxy(t *testing.T) {
	r := newRivals(newSceneOfRivals(t, 2))
	large, small := searches.New("large", r.records, 384, false), searches.New("small", 500, 384, false)
	r.load(small, large)
	r.measure([]searches.Case{small.Unfiltered(), large.Unfiltered()}, 1001)
}

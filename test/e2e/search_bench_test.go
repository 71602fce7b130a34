//go:build e2e && linux && bench

package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

type fields = map[string]any

// A corpus has the chunks of files. A file has 20, a user 200, and a team 1,000.
type corpus struct {
	name             string
	count, dimension int
}

// vector has all digits of a float32, because the agent reads them as text.
func (c corpus) vector(random *rand.Rand) []float32 {
	vector := make([]float32, c.dimension)
	for i := range vector {
		vector[i] = float32(random.NormFloat64() / 20)
	}
	return vector
}

func (c corpus) load(s *scene, into *client.Client) {
	collection, err := into.CreateCollection(s.Context(), client.Collection{
		Name: c.name, Configuration: []byte(`{"hnsw": {"space": "cosine", "ef_construction": 16, "sync_threshold": 10000}}`),
	})
	s.must(err)
	random := rand.New(rand.NewPCG(1, 1))
	for first := 0; first < c.count; first += 2000 {
		var records client.Records
		for i := first; i < min(c.count, first+2000); i++ {
			metadata := fields{"source": fmt.Sprintf("/manuals/file-%d.pdf", i/20)}
			if c.dimension > 4 {
				metadata["user"], metadata["team"] = fmt.Sprint("user-", i%max(1, c.count/200)), fmt.Sprint("team-", i%max(1, c.count/1000))
				metadata["lang"], metadata["created"], metadata["page"] = []string{"de", "en"}[i%2], 1_700_000_000+i, i%20
				records.Documents = append(records.Documents, new(strings.Repeat(fmt.Sprintf("word%05d ", random.IntN(20_000)), 50)))
			}
			records.IDs, records.Metadatas = append(records.IDs, fmt.Sprint("chunk-", i)), append(records.Metadatas, metadata)
			records.Embeddings = append(records.Embeddings, c.vector(random))
		}
		s.must(into.Add(s.Context(), collection.ID, records))
	}
}

// A filtered search has another vector in each round, and can have another filter.
type filtered struct {
	name  string
	in    corpus
	where func(round int) any
}

func oneOf(key, format string, values int) func(int) any {
	return func(round int) any { return fields{key: fmt.Sprintf(format, round*7%max(1, values))} }
}

func (c corpus) oneFile() filtered {
	return filtered{fmt.Sprintf("20 matches of %d", c.count), c, oneOf("source", "/manuals/file-%d.pdf", c.count/20)}
}

// A contestant is one of the two Chromas.
type contestant struct {
	*client.Client

	// processes are the server and the agent beside it.
	processes []int
}

// cpu of its processes, in milliseconds.
func (c contestant) cpu() (server, agent float64) {
	of := func(pid int) float64 {
		process, err := procfs.NewProc(pid)
		if err != nil { // Chroma alone has no agent.
			return 0
		}
		stat, _ := process.Stat()
		return 1000 * stat.CPUTime()
	}
	return of(c.processes[0]), of(c.processes[1])
}

// send a search, and return its milliseconds.
func (f filtered) send(s *scene, to contestant, id string, round int) float64 {
	body := fields{"query_embeddings": [][]float32{f.in.vector(rand.New(rand.NewPCG(uint64(round), 2)))}, "n_results": 10, "where": f.where(round)}
	var answer struct{ IDs [][]string }
	began := time.Now()
	err := to.Call(s.Context(), http.MethodPost, "/tenants/default_tenant/databases/default_database/collections/"+id+"/query", body, &answer)
	if err != nil || len(answer.IDs[0]) != 10 {
		s.Errorf("%s: want 10 results, got %v: %v", f.name, answer.IDs, err)
	}
	return time.Since(began).Seconds() * 1000
}

// measure the median time and the mean CPU time. The two Chromas take turns.
func (f filtered) measure(s *scene, tuning string, both [2]contestant, rounds int) {
	var ids [2]string
	for i := range both {
		collection, err := both[i].Collection(s.Context(), f.in.name)
		s.must(err)
		ids[i] = collection.ID
	}
	const warmUp = 5
	var took [2][]float64
	var server, agent [2]float64
	for round := range warmUp + rounds {
		for _, i := range []int{round % 2, 1 - round%2} {
			if round == warmUp {
				server[i], agent[i] = both[i].cpu()
			}
			took[i] = append(took[i], f.send(s, both[i], ids[i], round))
		}
	}
	var medians, means [2]float64
	for i := range both {
		nowServer, nowAgent := both[i].cpu()
		server[i], agent[i] = (nowServer-server[i])/float64(rounds), (nowAgent-agent[i])/float64(rounds)
		medians[i] = slices.Sorted(slices.Values(took[i][warmUp:]))[rounds/2]
		for _, one := range took[i][warmUp:] {
			means[i] += one / float64(rounds)
		}
	}
	s.logf("RESULT %s, %s: alone %.1f ms, exact %.1f ms, %.2f times as fast (mean %.2f). CPU: alone %.1f ms, server %.1f ms, agent %.1f ms",
		tuning, f.name, medians[0], medians[1], medians[0]/medians[1], means[0]/means[1], server[0], server[1], agent[1])
}

// throughput of 16 clients, each with its own filter.
func (f filtered) throughput(s *scene, tuning string, both [2]contestant) {
	collection, err := both[0].Collection(s.Context(), f.in.name)
	s.must(err)
	var perSecond [2]float64
	for i, to := range both {
		var clients sync.WaitGroup
		var searches atomic.Int64
		began := time.Now()
		for own := range 16 {
			clients.Go(func() {
				for ofOwn := (filtered{f.name, f.in, func(int) any { return f.where(own) }}); time.Since(began) < 8*time.Second; {
					ofOwn.send(s, to, collection.ID, int(searches.Add(1)))
				}
			})
		}
		clients.Wait()
		perSecond[i] = float64(searches.Load()) / time.Since(began).Seconds()
	}
	s.logf("RESULT %s, 16 clients with %s: alone %.0f a second, exact %.0f, %.1f times as many",
		tuning, f.name, perSecond[0], perSecond[1], perSecond[1]/perSecond[0])
}

// TestMeasureSearches compares exactSearch with a Chroma that has neither the proxy nor a tuning, on copies of one volume.
func TestMeasureSearches(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=searches runs this measurement on its own node")
	}
	records, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	s := newScene(t, 4)
	s.must(err)
	s.secret("tokens", map[string]any{"admin": adminToken})
	large, small := corpus{"large", records, 384}, corpus{"small", 500, 384}
	s.compareSearches("chunks", []corpus{small, large}, func(tuning string, both [2]contestant) {
		user := filtered{"200 matches", large, oneOf("user", "user-%d", records/200)}
		for _, f := range []filtered{large.oneFile(), user, {"1,000 matches", large, oneOf("team", "team-%d", records/1000)}} {
			f.measure(s, tuning, both, 41)
		}
		filtered{"half of the records", large, func(int) any { return fields{"lang": "en"} }}.measure(s, tuning, both, 21)
		filtered{"a new broad filter each time", large, func(round int) any {
			return fields{"created": fields{"$gt": 1_700_000_000 + records*9/10 - round}}
		}}.measure(s, tuning, both, 101)
		filtered{"no filter", large, func(int) any { return nil }}.measure(s, tuning, both, 501)
		small.oneFile().measure(s, tuning, both, 501)
		large.oneFile().throughput(s, tuning, both)
		user.throughput(s, tuning, both)
	})
}

// TestMeasureProxy compares the Pod of the shortest manifest with one that has no agent. Both get the same records.
func TestMeasureProxy(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "this measurement runs on its own node")
	}
	records, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	s := newScene(t, 2)
	s.must(err)
	s.apply(manifest("shortest", "1.5.9", nil))
	s.waitReady("shortest", "1.5.9") // Later, Crossplane could choose the second Composition for it.
	bare := s.copyComposition("chromas."+chroma.Group, "bare", fields{"agent": fields{"mode": "Disabled"}})
	s.apply(manifest("alone", "1.5.9", func(spec map[string]any) { spec["crossplane"] = fields{"compositionRef": fields{"name": bare}} }))
	s.waitReady("alone", "1.5.9")
	both := [2]contestant{s.contestant("alone"), s.contestant("shortest")}
	if both[0].processes[1] != 0 || both[1].processes[1] == 0 {
		t.Fatal("want an agent in the Pod of the shortest manifest only")
	}
	for _, c := range []corpus{{"small", 500, 384}, {"large", records, 384}} {
		for _, one := range both {
			c.load(s, one.Client)
		}
		filtered{fmt.Sprint("no filter in ", c.count), c, func(int) any { return nil }}.measure(s, "Standard", both, 1001)
	}
}

// TestMeasureSearchesGrow has ten times the records, with small vectors.
func TestMeasureSearchesGrow(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=searches runs this measurement on its own node")
	}
	records, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	s := newScene(t, 4)
	s.must(err)
	s.secret("tokens", map[string]any{"admin": adminToken})
	for _, count := range []int{records, 10 * records} {
		bare := corpus{"bare", count, 4}
		s.compareSearches(fmt.Sprint("bare", count), []corpus{bare}, func(tuning string, both [2]contestant) {
			bare.oneFile().measure(s, tuning, both, 21)
		})
	}
}

// compareSearches loads the collections once, and measures with each tuning.
func (s *scene) compareSearches(name string, all []corpus, measure func(tuning string, both [2]contestant)) {
	alone, exact := name+"-alone", name+"-exact"
	apply := func(name, tuning string, more fields) {
		s.apply(manifest(name, "1.5.9", func(spec map[string]any) {
			spec["storage"], spec["resources"] = fields{"size": "10Gi", "tuning": tuning}, fields{"limits": fields{"memory": "4Gi"}}
			maps.Copy(spec, more)
		}))
		s.waitReady(name, "1.5.9")
	}
	bare := s.copyComposition("chromas."+chroma.Group, name, fields{"agent": fields{"mode": "Disabled"}})
	apply(alone, "None", fields{"crossplane": fields{"compositionRef": fields{"name": bare}}})
	for _, collection := range all {
		collection.load(s, s.contestant(alone).Client)
	}
	for i, tuning := range []string{"Standard", "LargeCollection"} {
		apply(exact, tuning, fields{
			"exactSearch": true, "access": fields{"tokensSecret": fields{"name": "tokens"}},
			"crossplane": fields{"compositionRef": fields{"name": "chromas." + chroma.Group}},
		})
		s.whileStopped(exact, func() {
			if i == 0 {
				s.whileStopped(alone, func() {
					s.inside("", "sh", "-ec", `rm -r "$1"/*; cp -a "$0"/* "$1"`, s.folderOf(alone), s.folderOf(exact))
				})
			}
		})
		for _, one := range []string{alone, exact} {
			s.kubectl("wait", "--for=create", "pod/"+chroma.PodName(one), "--timeout=2m")
			s.kubectl("wait", "--for=condition=Ready", "pod/"+chroma.PodName(one), "--timeout=20m")
		}
		time.Sleep(15 * time.Second) // The agent tunes the database, and the Service gets its endpoint.
		measure(tuning, [2]contestant{s.contestant(alone), s.contestant(exact)})
	}
	s.kubectl("delete", "chroma", alone, exact)
}

func (s *scene) contestant(name string) contestant {
	address := read[corev1.Service](s, kindService, chroma.ServiceName(name)).Spec.ClusterIP
	via := &http.Client{Transport: bearer{&http.Transport{DialContext: s.node.DialContext, MaxIdleConnsPerHost: 16}}}
	uid := string(s.pod(name).UID)
	processes := []int{s.processWith(uid, "/usr/local/bin/chroma").PID, 0}
	if objects.AgentOf(s.pod(name)) != nil {
		processes[1] = s.processWith(uid, "watch").PID
	}
	return contestant{
		Client:    client.NewVia("http://"+net.JoinHostPort(address, strconv.Itoa(workload.Port)), via),
		processes: processes,
	}
}

type bearer struct{ http.RoundTripper }

func (b bearer) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("Authorization", "Bearer "+adminToken)
	return b.RoundTripper.RoundTrip(request)
}

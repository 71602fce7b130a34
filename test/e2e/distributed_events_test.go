//go:build e2e && linux

package e2e

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
)

// startLoad runs Chroma's Python client on the node. The result runs a command of distributed_load.py, and returns its complaints.
func (in *installation) startLoad() func(command string) []string {
	python := cmp.Or(os.Getenv("PYTHON"), "python3")
	script := filepath.Join(in.root, "test", "e2e", "distributed_load.py")
	process := in.node.Inside(in.Context(), python, script, in.addressOf("rust-frontend-service"), adminToken)
	process.Stderr = in.Output()
	commands, err := process.StdinPipe()
	in.must(err)
	output, err := process.StdoutPipe()
	in.must(err)
	in.must(process.Start())
	in.Cleanup(func() { _ = process.Wait() }) // The end of the test kills it.
	answers := bufio.NewReader(output)
	return func(command string) (complaints []string) {
		in.Helper()
		_, err := fmt.Fprintln(commands, command)
		in.must(err)
		line, err := answers.ReadBytes('\n')
		in.must(err)
		in.must(json.Unmarshal(line, &complaints))
		return complaints
	}
}

// surviveBadDay plays a rollout and 30 events under load. Afterwards, nobody helps.
func (in *installation) surviveBadDay() {
	document, metadata := in.writeAndDelete()
	load := in.startLoad()
	in.chromaCommand(fine, "restart", "demo", "--yes", "--wait", "--timeout=8m")
	if failures := load("report"); len(failures) > 0 {
		in.Errorf("requests failed during a rollout:\n%s", strings.Join(failures, "\n"))
	}

	random := rand.New(rand.NewPCG(in.firstSeed()+1, 2))
	events := in.events(random, load)
	for i, event := range events {
		in.logf("event %d of %d: %s", i+1, len(events), event())
		time.Sleep(time.Duration(random.IntN(8)) * time.Second)
	}
	// The collector must miss Postgres last, because any later restart would repair it by chance.
	in.waitSettled(8 * time.Minute)
	in.stopPostgres()
	began := time.Now()
	in.waitUnready("PostgresUnavailable")
	in.chromaCommand(unhealthy, "check", "demo", "--write=false")
	time.Sleep(70*time.Second - time.Since(began))
	in.stopPostgres = in.owner.runPostgres()
	in.waitSettled(3 * time.Minute)
	time.Sleep(20 * time.Second)
	load("stop")
	failures := load("report")
	in.Logf("%d requests failed during the events, among them:\n%s", len(failures), strings.Join(failures[:min(len(failures), 40)], "\n"))

	largest := in.bucketFiles()
	collections, err := in.query("sysdb", "SELECT id FROM collections WHERE NOT is_deleted AND name ~ '^(load|fork)-'")
	in.must(err)
	for _, collection := range collections {
		in.waitIndexed(collection)
	}
	in.wait("a restart of the garbage collector", 9*time.Minute, func() (string, bool) {
		repairs := in.chroma("demo").Status.Repairs
		restarted := repairs["garbageCollector"].Restarted
		return fmt.Sprint(repairs), restarted != nil && restarted.After(began)
	})
	in.wait("only two versions of each collection", 4*time.Minute, func() (string, bool) {
		left, err := in.query("sysdb", "SELECT name FROM collections WHERE NOT is_deleted AND num_versions > 2")
		return fmt.Sprint(left, err), err == nil && len(left) == 0
	})
	now := in.bucketFiles()
	in.logf("the bucket had %d files, and has %d", largest, now)
	if now >= largest {
		in.Error("the bucket has not shrunk")
	}
	if files := in.filesWith(document); files != "" {
		in.Errorf("a deleted document is still in the bucket:\n%s", files)
	}
	if files := in.filesWith(metadata); files == "" || strings.Contains(files, "/logs/") {
		in.Errorf("docs/guides/distributed.md says that a deleted metadata value stays in the index, and only there. It is in:\n%s", files)
	}
	// New query services have no caches, so they read each file from the bucket.
	in.kubectl("delete", "pods", "-l", "app=query-service", "--grace-period=1")
	in.waitMembersReady()
	if differences := load("verify"); len(differences) > 0 {
		in.Errorf("acknowledged writes are lost:\n%s", strings.Join(differences, "\n"))
	}
	in.waitCondition("demo", "Indexing", "True", "IndexingWorks")
	in.waitCondition("demo", "GarbageCollected", "True", "GarbageCollectionWorks")
}

func (in *installation) waitMembersReady() {
	in.kubectl("rollout", "status", "statefulset/query-service", "--timeout=2m")
	in.waitSettled(3 * time.Minute)
}

// events returns 29 in a random order. Each says what it has done.
func (in *installation) events(random *rand.Rand, load func(string) []string) (events []func() string) {
	components := distributed.Versions()[0].Components
	add := func(times int, event func() string) {
		for range times {
			events = append(events, event)
		}
	}
	add(13, func() string {
		pods := strings.Fields(in.kubectl("get", "pods", "-l", "app="+components[random.IntN(len(components))].Workload, "-o", "name"))
		if len(pods) == 0 {
			return "no Pod to kill"
		}
		return in.kubectl("delete", pods[random.IntN(len(pods))], "--grace-period=1", "--wait=false", "--ignore-not-found")
	})
	add(3, func() string {
		component := components[random.IntN(len(components))]
		return in.kubectl("rollout", "restart", component.Kind+"/"+component.Workload)
	})
	add(6, func() string {
		component := []string{"logService", "queryService", "compactionService", "frontend"}[random.IntN(4)]
		patch := fmt.Sprintf(`{"spec": {"distributed": {%q: {"replicas": %d}}}}`, component, 1+random.IntN(3))
		in.kubectl("patch", "chroma", "demo", "--type=merge", "-p", patch)
		return patch
	})
	add(4, func() string { return fmt.Sprint("fork ", load("fork")) })
	add(1, func() string {
		in.stopPostgres()
		time.Sleep(15 * time.Second)
		in.stopPostgres = in.owner.runPostgres()
		return "Postgres was away for 15 s"
	})
	for _, outage := range []time.Duration{10 * time.Second, 2 * time.Minute} {
		add(1, func() string {
			in.stopStore()
			began := time.Now()
			if outage > time.Minute {
				in.waitUnready("ObjectStorageUnavailable")
			}
			time.Sleep(outage - time.Since(began))
			in.stopStore = in.owner.startStore()
			return fmt.Sprint("the store was away for ", outage)
		})
	}
	random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	return events
}

// writeAndDelete a record, and write until no version that the collector keeps has it.
func (in *installation) writeAndDelete() (document, metadata string) {
	collection := in.collection("forgotten")
	document, metadata = strconv.FormatUint(rand.Uint64(), 36), strconv.FormatUint(rand.Uint64(), 36)
	records := batch(metadata)
	records["documents"] = append([]string{document}, slices.Repeat([]string{"kept"}, 9)...)
	in.must(in.admin().Call(in.Context(), http.MethodPost, recordsPath(collection, "add"), records, nil))
	in.waitIndexed(collection)
	if in.filesWith(document) == "" {
		in.Fatal("the bucket does not show the document, so the test could not see that it is gone")
	}
	in.deleteFirst(collection)
	in.waitIndexed(collection)
	in.must(in.add(in.admin(), collection, ""))
	in.waitIndexed(collection)
	return document, metadata
}

func (in *installation) bucketFolder() string { return "/run/" + in.namespace + "-store/buckets" }

func (in *installation) bucketFiles() int {
	return strings.Count(in.inside("", "find", in.bucketFolder(), "-ignore_readdir_race", "-type", "f"), "\n")
}

func (in *installation) filesWith(text string) string {
	return in.inside("", "sh", "-c", `grep -rlsF "$0" "$1" || true`, text, in.bucketFolder())
}

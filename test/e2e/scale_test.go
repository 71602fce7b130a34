//go:build e2e && linux

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/yaml"
)

// TestScale creates ever more Chromas with unschedulable Pods, each number in a namespace of its own, and prints the time, CPU and memory.
// Crossplane must stay within the memory limit of its chart, and the steady state must have no writes.
func TestScale(t *testing.T) {
	// Deleting its Chromas keeps provider-kubernetes busy for minutes, and a later test would time out.
	runLast(t)
	counts, set := os.LookupEnv("E2E_SCALE")
	if !set {
		counts = "10,100,300"
	}
	var s *scene
	count, total := 0, 0
	for text := range strings.SplitSeq(counts, ",") {
		if s != nil {
			time.Sleep(25 * time.Second) // The last Pods cause some more reconciliations.
		}
		var err error
		if count, err = strconv.Atoi(text); err != nil {
			t.Fatalf("cannot read E2E_SCALE: %v", err)
		}
		s, total = newScene(t, 0), total+count
		s.createMany(count)
	}

	// After five minutes, each Chroma says that no node takes its Pod.
	s.wait("Unschedulable", 15*time.Minute, func() (string, bool) {
		time.Sleep(5 * time.Second)
		reasons := s.kubectl("get", "chromas", "-o", `jsonpath={.items[*].status.conditions[?(@.type=="ServerReady")].reason}`)
		found := strings.Count(reasons, "Unschedulable")
		return fmt.Sprintf("%d Chromas", found), found == count
	})
	versions := s.ownVersions()
	s.wait("settled", 15*time.Minute, func() (string, bool) {
		time.Sleep(20 * time.Second)
		last := versions
		versions = s.ownVersions()
		return fmt.Sprintf("%d objects changed within 20 s", changed(last, versions)), changed(last, versions) == 0
	})
	function, crossplane := s.useOf(functionPods), s.useOf(crossplanePods)

	time.Sleep(time.Minute)
	now := s.ownVersions()
	settled, core := s.useOf(functionPods), s.useOf(crossplanePods)
	s.logf("TestScale: a settled minute of %d Chromas: %d writes, %.0f reconciliations; the function: %.1f s of CPU, %.0f MB; Crossplane: %.1f s, %.0f MB",
		total, changed(versions, now), core.reconciliations-crossplane.reconciliations, settled.seconds-function.seconds, settled.bytes/1e6,
		core.seconds-crossplane.seconds, core.bytes/1e6)
	if diff := cmp.Diff(versions, now); diff != "" {
		t.Errorf("objects change in the steady state: -before, +after:\n%s", diff)
	}
	if settled.bytes > 60e6 {
		t.Errorf("the function has %.0f MB, more than 60", settled.bytes/1e6)
	}
}

// createMany Chromas, and print what it costs until all have their Pods.
func (s *scene) createMany(count int) {
	s.Helper()
	all := &bytes.Buffer{}
	for i := range count {
		object := &unstructured.Unstructured{Object: manifest(fmt.Sprintf("demo-%d", i), "1.5.9", func(spec map[string]any) {
			spec["nodeSelector"] = map[string]any{"no": "such-node"}
		})}
		object.SetNamespace(s.namespace)
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			s.Fatal(err)
		}
		fmt.Fprintf(all, "---\n%s", text)
	}
	pods, err := s.client.Resource(kindPod.resource).Namespace(s.namespace).Watch(s.Context(), metav1.ListOptions{TimeoutSeconds: new(int64(900))})
	if err != nil {
		s.Fatal(err)
	}
	defer pods.Stop()
	restarts := func() string {
		return s.kubectl("-n", crossplaneNamespace, "get", "pod", "-l", crossplanePods, "-o", "jsonpath={.items[*].status.containerStatuses[*].restartCount}")
	}
	restartsBefore, function, crossplane, began := restarts(), s.useOf(functionPods), s.useOf(crossplanePods), time.Now()
	applied := make(chan error, 1)
	go func() { applied <- s.applyText(s.Context(), all.Bytes()) }() // The API server ends a watch that nobody reads.
	for created := 0; created < count; {
		event, open := <-pods.ResultChan()
		if !open {
			s.Fatalf("only %d of %d Chromas have their Pods: %v", created, count, <-applied)
		}
		if event.Type == watch.Added {
			created++
		}
	}
	took, core := time.Since(began), s.useOf(crossplanePods)
	s.logf("TestScale: %d Chromas have their Pods after %.1f s and %.0f reconciliations; Crossplane: %.1f s of CPU, %.0f MB; the function: %.1f s",
		count, took.Seconds(), core.reconciliations-crossplane.reconciliations, core.seconds-crossplane.seconds, core.bytes/1e6,
		s.useOf(functionPods).seconds-function.seconds)
	if err := <-applied; err != nil {
		s.Fatal(err)
	}
	if diff := cmp.Diff(restartsBefore, restarts()); diff != "" {
		s.Fatalf("Crossplane has restarted, perhaps at its memory limit: -before, +after:\n%s", diff)
	}
}

// versions of all objects of the Chromas in the scene.
func (s *scene) versions() map[string]string {
	s.Helper()
	out := map[string]string{}
	for _, of := range []kind{kindChroma, kindObject, kindPod, kindPVC, kindOf("", "v1", "configmaps", "ConfigMap"), kindOf("", "v1", "services", "Service")} {
		err := retry.OnError(retry.DefaultBackoff, func(error) bool { return true }, func() error {
			list, err := s.client.Resource(of.resource).Namespace(s.namespace).List(s.Context(), listAll)
			if err != nil {
				return fmt.Errorf("cannot list %s: %w", of.resource.Resource, err)
			}
			for _, object := range list.Items {
				out[of.name+" "+object.GetName()] = object.GetResourceVersion()
			}
			return nil
		})
		if err != nil {
			s.Fatal(err)
		}
	}
	return out
}

// ownVersions ignores the status of Objects, which provider-kubernetes writes every ten minutes.
func (s *scene) ownVersions() map[string]string {
	s.Helper()
	out := s.versions()
	list, err := s.client.Resource(kindObject.resource).Namespace(s.namespace).List(s.Context(), listAll)
	if err != nil {
		s.Fatalf("cannot list Objects: %v", err)
	}
	for _, object := range list.Items {
		out[kindObject.name+" "+object.GetName()] = strconv.FormatInt(object.GetGeneration(), 10)
	}
	return out
}

func changed(before, after map[string]string) int {
	count := 0
	for name, version := range after {
		if before[name] != version {
			count++
		}
	}
	return count
}

// use of some Pods: the sum of their CPU time and of their reconciliations of Chromas, and the memory of the largest one.
type use struct{ seconds, reconciliations, bytes float64 }

func (s *scene) useOf(selector string) (out use) {
	s.Helper()
	for name := range strings.FieldsSeq(s.kubectl("-n", crossplaneNamespace, "get", "pod", "-l", selector, "-o", "jsonpath={.items[*].metadata.name}")) {
		metrics := s.kubectl("get", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/pods/%s:8080/proxy/metrics", crossplaneNamespace, name))
		for line := range strings.Lines(metrics) {
			series, text, _ := strings.Cut(strings.TrimSpace(line), " ")
			value, _ := strconv.ParseFloat(text, 64) // Only comments have no value.
			switch {
			case series == "process_cpu_seconds_total":
				out.seconds += value
			case series == "process_resident_memory_bytes":
				out.bytes = max(out.bytes, value)
			case strings.HasPrefix(series, `controller_runtime_reconcile_total{controller="composite/chromas.`):
				out.reconciliations += value
			}
		}
	}
	if out.seconds == 0 {
		s.Fatalf("the Pods with %s have no metrics", selector)
	}
	return out
}

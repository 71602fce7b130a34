//go:build e2e && linux

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// valdPatience covers Vald's large chart, its init containers, and the growing delay after each crash.
const valdPatience = 4 * time.Minute

// Paths in a valdSpec.
const (
	atMachines  = "entry.nodePools.general.replicas"
	atMemory    = "entry.nodePools.general.machineResource.memory"
	atDimension = "vald.agent.ngt.dimension"
	atVolumes   = "vald.agent.persistentVolume.enabled"
	atClass     = "vald.agent.persistentVolume.storageClass"
	atSaves     = "vald.indexer.saveDuration"
	atOverlay   = "vald.overlay.spec"
	atAgents    = atOverlay + ".agent.minReplicas"
	atTag       = atOverlay + ".defaults.image.tag"
)

// In a valdSpec, entry is the only one of spec.infrastructure, vald is spec.vectorEngine.vald, and backup is spec.backup.
type valdSpec = values.Values

// A valdScene has the ValdOperatorRelease "small", with Vald's real servers or with the stand-in.
type valdScene struct {
	*scene
	// spec is the last one that was meant to take effect.
	spec valdSpec
	// agentsCrash is set while a test makes the agents fail at each start.
	agentsCrash bool
	// vectors must not be lost.
	vectors map[string][]float32
}

// newValdScene starts the Helm operator, but applies nothing. The spec is that of vald-one-pool.yaml: two agents with volumes.
func newValdScene(t *testing.T) *valdScene {
	t.Helper()
	s := newValdSceneWithoutOperator(t)
	s.installValdRelease(s.config.Host, s.chosenChart())
	s.Cleanup(s.removeVald)
	return s
}

func newValdSceneWithoutOperator(t *testing.T) *valdScene {
	t.Helper()
	s := &valdScene{scene: newScene(t, 0), vectors: map[string][]float32{}}
	if s.node == nil {
		skip.CannotRunf(t, "the test kills processes and reads volumes on its own node")
	}
	example := s.readValues("examples/vald-one-pool.yaml")
	s.spec = valdSpec{"entry": example.At("spec.infrastructure").([]any)[0], "vald": example.At("spec.vectorEngine.vald")}.
		With(atOverlay, map[string]any(s.readValues("test/e2e/manifests/vald-overlay.yaml"))).
		With(atSaves, "2s").With(atClass, s.namespace)
	s.makeClass(s.namespace, "2Gi", 4)
	return s
}

func (s *scene) readValues(file string) (out values.Values) {
	s.Helper()
	text, err := os.ReadFile(filepath.Join(s.root, file))
	if err == nil {
		err = yaml.Unmarshal(text, &out)
	}
	if err != nil {
		s.Fatal(err)
	}
	return out
}

// removeVald must run while the operator does, which has a finalizer.
func (s *valdScene) removeVald() {
	if s.needsLogs() {
		for _, command := range []string{"get vor -o jsonpath={..status}", "get pods,pvc -o wide", "logs -l app --prefix --ignore-errors"} {
			s.Log(s.run(contextOf(s.T), nil, "kubectl", strings.Fields(command+" -n "+s.namespace)...))
		}
	}
	if _, err := s.run(contextOf(s.T), nil, "kubectl", "-n", s.namespace, "delete", "vor,valdreleases", "--all"); err != nil {
		s.Error(err)
	}
}

func (s *valdScene) manifestOf(spec valdSpec) map[string]any {
	spec = marked(spec)
	fields := map[string]any{"infrastructure": []any{spec["entry"]}, "vectorEngine": map[string]any{"name": "small", "vald": spec["vald"]}}
	if backup, has := spec["backup"]; has {
		fields["backup"] = backup
	}
	return map[string]any{
		"apiVersion": valdv1.GroupVersion().String(), "kind": valdv1.Kind,
		"metadata": map[string]any{"name": "small", "namespace": s.namespace}, "spec": fields,
	}
}

// propose applies a spec that may be held, and waits until the function has seen it.
func (s *valdScene) propose(spec valdSpec) {
	s.Helper()
	s.apply(s.manifestOf(spec))
	applied := s.vor().Generation
	s.waitState("a status for the spec", patience, func() (string, bool) {
		vor := s.vor()
		synced := meta.FindStatusCondition(vor.Status.Conditions, "Synced") // Crossplane writes the conditions after the other fields.
		// Synced has the generation after Crossplane's own write, which can include a spec that the function has not seen.
		seen := vor.Status.ObservedGeneration >= applied
		return fmt.Sprint(synced), seen && synced != nil && synced.Status == metav1.ConditionTrue && synced.ObservedGeneration == vor.Generation
	})
}

// change applies a spec that must not be held, and waits until Vald serves with it.
func (s *valdScene) change(spec valdSpec) {
	s.Helper()
	s.propose(spec)
	s.spec = spec
	s.waitServing() // The old Vald serves during a hold too. The condition can follow the other fields, so it is read last.
	if held := s.condition("UpgradeBlocked"); held.Status == metav1.ConditionTrue {
		s.Fatalf("a safe change is held: %s", held.Message)
	}
}

// hold applies a spec that must be held. It returns the message, and leaves the spec applied.
func (s *valdScene) hold(spec valdSpec, reason string) string {
	s.Helper()
	before := s.running()
	s.propose(spec)
	// If the reconciliation before has already given Synced this generation, the conditions can follow a moment later.
	message := s.waitFor("UpgradeBlocked", metav1.ConditionTrue, reason)
	// Crossplane writes the status after the ValdRelease.
	if diff := cmp.Diff(before, s.running()); diff != "" {
		s.Fatalf("a held change has changed Vald: -before, +after:\n%s", diff)
	}
	return message
}

// allow applies a spec that must be held, and then runs the command in the message.
func (s *valdScene) allow(spec valdSpec, reason string) {
	s.Helper()
	s.runPrinted(s.hold(spec, reason), "kubectl chroma allow change", "--yes")
	s.waitFor("UpgradeBlocked", "False", "NotBlocked")
	s.spec = spec
}

// runPrinted finds a command by its first words, and runs the rest of that line in a shell.
func (s *valdScene) runPrinted(output, beginning string, more ...string) {
	s.Helper()
	s.must(s.shell("timeout 120 " + s.printed(output, beginning) + " " + strings.Join(more, " ")))
}

func (s *scene) printed(output, beginning string) string {
	s.Helper()
	command := regexp.MustCompile(regexp.QuoteMeta(beginning) + ".*").FindString(output)
	if command == "" {
		s.Fatalf("the output lacks the command %q:\n%s", beginning, output)
	}
	return command
}

func (s *valdScene) vor() *valdv1.ValdOperatorRelease {
	s.Helper()
	vor := read[valdv1.ValdOperatorRelease](s.scene, kindValdOperatorRelease, "small")
	if vor == nil {
		s.Fatal("cannot read the ValdOperatorRelease")
	}
	return vor
}

func (s *valdScene) condition(name string) metav1.Condition {
	s.Helper()
	if found := meta.FindStatusCondition(s.vor().Status.Conditions, name); found != nil {
		return *found
	}
	return metav1.Condition{}
}

// poll is wait with fewer requests, which leaves the cores to Vald.
func (s *valdScene) poll(what string, check func() (seen string, done bool)) {
	s.Helper()
	s.wait(what, valdPatience, eachSecond(check))
}

// pollState is waitState with fewer requests.
func (s *valdScene) pollState(what string, check func() (seen string, done bool)) {
	s.Helper()
	s.waitState(what, valdPatience, eachSecond(check))
}

func eachSecond(check func() (string, bool)) func() (string, bool) {
	return func() (string, bool) {
		seen, done := check()
		if !done {
			time.Sleep(time.Second)
		}
		return seen, done
	}
}

// waitFor returns the message of a condition, once it has this state and these texts.
func (s *valdScene) waitFor(name string, status metav1.ConditionStatus, reason string, texts ...string) (message string) {
	s.Helper()
	poll := s.pollState
	if isVerdict(name) {
		poll = s.poll
	}
	poll(fmt.Sprint(name, "=", status, " ", reason), func() (string, bool) {
		found := s.condition(name)
		message = found.Message
		done := found.Status == status && found.Reason == reason
		for _, text := range texts {
			done = done && strings.Contains(message, text)
		}
		return fmt.Sprint(found.Status, " ", found.Reason, " ", message), done
	})
	return message
}

// reconcile saves the time until the function next reads the Pods, which Crossplane does not watch.
func (s *valdScene) reconcile() {
	s.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"test":"%d"}}}`, time.Now().UnixNano())
	vors := s.client.Resource(kindValdOperatorRelease.resource).Namespace(s.namespace)
	if _, err := vors.Patch(s.Context(), "small", types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		s.Fatal(err)
	}
}

// listed returns the objects of a kind that have these labels.
func listed[T any](s *scene, of kind, selector string) []T {
	s.Helper()
	list, err := s.client.Resource(of.resource).Namespace(s.namespace).List(s.Context(), metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		s.Fatal(err)
	}
	out := make([]T, len(list.Items))
	for i := range out {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[i].Object, &out[i]); err != nil {
			s.Fatal(err)
		}
	}
	return out
}

func (s *scene) valdAgents() []corev1.Pod { return listed[corev1.Pod](s, kindPod, "app=vald-agent") }

// agentProcesses differs after each restart of an agent. While agents crash, it differs only when their Pods are replaced.
func (s *valdScene) agentProcesses() map[string]string {
	out := map[string]string{}
	for _, pod := range s.valdAgents() {
		out[pod.Name] = fmt.Sprint(pod.UID, pod.DeletionTimestamp)
		for _, container := range pod.Status.ContainerStatuses {
			if !s.agentsCrash {
				out[pod.Name] += container.ContainerID
			}
		}
	}
	return out
}

// A valdRelease has the fields of a ValdRelease that the tests read.
type valdRelease struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     values.Values     `json:"spec"`
}

func (s *valdScene) releases() []valdRelease {
	return listed[valdRelease](s.scene, kindValdRelease, "")
}

// running differs after a restart of an agent, and after any change to the spec of the ValdRelease.
func (s *valdScene) running() map[string]string {
	out := s.agentProcesses()
	for _, release := range s.releases() {
		out[release.Metadata.Name] = fmt.Sprint(release.Metadata.UID, release.Metadata.Generation)
	}
	return out
}

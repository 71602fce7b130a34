// Package backups_test plays backups and restores through the API in the simulator.
package backups_test

import (
	"strings"
	"testing"
	"time"

	"github.com/crossplane/function-sdk-go/logging"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/requests"
	"github.com/function-chroma/function-chroma/test/support/workloads"
)

const (
	name, namespace = "demo", simulator.Namespace
	withAgent       = "agent: {image: 'registry.example.org/agent:1'}"
	scheduled       = "{schedule: '@daily', repositorySecret: {name: repository}, keep: {daily: 7}}"
)

// A system is a kind of composite with its spec.
type system struct {
	kind    schema.GroupVersionKind
	cronJob string
	spec    string
}

var (
	distributed = system{chroma.GroupVersionKind(), "demo-backup", `
mode: distributed
distributed:
  version: 52ce844
  profile: Production
  postgres: {host: postgres, sslMode: require, credentialsSecret: {name: postgres}}
  objectStorage: {s3: {endpoint: "http://10.0.0.1:9000", credentialsSecret: {name: bucket}}}`}
	vald = system{valdv1.GroupVersionKind(), "demo-vald-backup", `
infrastructure:
- {role: green, type: any, active: true, clusters: [{name: a, id: a}], nodePools: {general: {replicas: 1, machineResource: {cpu: "8", memory: 16Gi}}}}
vectorEngine:
  name: demo
  vald: {agent: {ngt: {dimension: 3}}, gateway: {indexReplica: 1}, overlay: {spec: {agent: {minReplicas: 2}}}}`}
)

// A world is a simulated cluster with one composite.
type world struct {
	*simulator.Cluster
	system

	t    *testing.T
	file values.Values
}

func newWorld(t *testing.T, of system, input string) *world {
	t.Helper()
	w := emptyWorld(t, of, input)
	w.set("spec", of.spec)
	return w
}

func emptyWorld(t *testing.T, of system, input string) *world {
	t.Helper()
	w := &world{system: of, t: t}
	function, err := composition.New(logging.NewNopLogger(), settings.Environment{ChecksDisabled: true}, func() time.Time { return w.Now() })
	w.must(err)
	w.Cluster, err = simulator.New(simulator.Config{
		Crossplane: crossplane.New(crossplane.Line23),
		Composites: []simulator.Composite{{Kind: of.kind, Function: function, Input: requests.Struct(t, w.parse(input).(map[string]any))}},
	})
	w.must(err)
	if of == distributed { // The simulator itself runs the Pods of Vald.
		workloads.Add(w.Cluster)
	}
	for _, secret := range []string{"postgres", "bucket", "repository", "tokens", "tls"} {
		w.must(w.Apply(store.Key{GVK: cluster.Secret(), Namespace: namespace, Name: secret}.Object(map[string]any{
			"data": map[string]any{"username": "YQ==", "password": "YQ==", "accessKeyId": "YQ==", "secretAccessKey": "YQ=="},
		})))
	}
	w.file = store.Key{GVK: of.kind, Namespace: namespace, Name: name}.Object(nil).Object
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) parse(text string) any {
	w.t.Helper()
	var object unstructured.Unstructured
	content, err := yaml.YAMLToJSON([]byte("kind: Value\nvalue:\n  " + strings.ReplaceAll(text, "\n", "\n  ")))
	w.must(err)
	w.must(object.UnmarshalJSON(content))
	return object.Object["value"]
}

// set a field of the composite to a value in YAML, and let the cluster follow.
func (w *world) set(path, value string) {
	w.t.Helper()
	w.file = w.file.With(path, w.parse(value))
	w.apply()
}

func (w *world) removeBackup() {
	w.t.Helper()
	unstructured.RemoveNestedField(w.file, "spec", "backup")
	w.apply()
}

func (w *world) apply() {
	w.t.Helper()
	w.send()
	w.wait()
}

func (w *world) send() {
	w.t.Helper()
	w.must(w.Apply((&unstructured.Unstructured{Object: w.file}).DeepCopy()))
}

// wait for longer than the function does between two reconciliations.
func (w *world) wait() { w.Advance(2 * time.Minute) }

func (w *world) composite() *unstructured.Unstructured { return w.Get(w.kind, namespace, name) }

// expect a condition with a status and a reason, like "True BackupSucceeded", whose message has some texts.
func (w *world) expect(kind finding.ConditionType, want string, texts ...string) {
	w.t.Helper()
	status, reason, message := simulator.Condition(w.composite(), string(kind))
	if got := strings.TrimSpace(status + " " + reason); got != want || strings.Contains(message, "<") {
		w.t.Fatalf("%s: want %q, got %q: %s", kind, want, got, message)
	}
	for _, text := range texts {
		if !strings.Contains(message, text) {
			w.t.Errorf("%s: want %q in: %s", kind, text, message)
		}
	}
}

// job returns the CronJob, or nil.
func (w *world) job() (job *batchv1.CronJob) {
	w.t.Helper()
	w.must(reconcile.DecodeOptional(w.Get(cluster.CronJob(), namespace, w.cronJob), &job))
	return job
}

// pod returns the template in the CronJob, which must meet the Pod Security level restricted.
func (w *world) pod() corev1.PodTemplateSpec {
	w.t.Helper()
	job := w.job()
	if job == nil {
		w.t.Fatalf("CronJob %s does not exist: %v", w.cronJob, w.composite().Object["status"])
	}
	pod := job.Spec.JobTemplate.Spec.Template
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	w.must(err)
	restricted := api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}
	if result := policy.AggregateCheckResults(evaluator.EvaluatePod(restricted, &pod.ObjectMeta, &pod.Spec)); !result.Allowed {
		w.t.Errorf("the Pod of a backup is not restricted: %s", result.ForbiddenDetail())
	}
	return pod
}

// command of a backup, with the word UID for that of the composite.
func (w *world) command() string {
	w.t.Helper()
	return strings.ReplaceAll(strings.Join(w.pod().Spec.Containers[0].Args, " "), string(w.composite().GetUID()), "UID")
}

// running returns the UIDs of all Pods by name.
func (w *world) running() map[string]types.UID {
	pods := map[string]types.UID{}
	for _, pod := range w.Store().List(cluster.Pod(), namespace) {
		pods[pod.GetName()] = pod.GetUID()
	}
	return pods
}

// backUp lets a Pod of the CronJob end, and deletes it afterwards as Kubernetes does. The simulator runs no CronJobs.
func (w *world) backUp(phase corev1.PodPhase, message string) {
	w.t.Helper()
	pod := store.Key{GVK: cluster.Pod(), Namespace: namespace, Name: "backup"}.Object(map[string]any{
		"spec": map[string]any{"containers": []any{map[string]any{"name": chroma.ComponentBackup, "image": "agent"}}},
	})
	pod.SetLabels(w.pod().Labels)
	w.must(w.Apply(pod))
	pod = w.Get(cluster.Pod(), namespace, "backup")
	ended := map[string]any{"message": strings.Replace(message, "NOW", w.Now().UTC().Format(time.RFC3339), 1)}
	pod.Object["status"] = map[string]any{"phase": string(phase), "containerStatuses": []any{map[string]any{
		"name": chroma.ComponentBackup, "state": map[string]any{"terminated": ended},
	}}}
	_, err := w.Store().Update(pod, store.Options{Manager: "kubelet", Subresource: "status"})
	w.must(err)
	w.wait()
	w.must(w.Delete(cluster.Pod(), namespace, "backup", metav1.DeletePropagationBackground))
	w.wait()
}

package distributed_test

import (
	"encoding/base64"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/test/support/model"
	"github.com/function-chroma/function-chroma/test/support/wire"
)

const (
	namespace = "vectors"
	xrUID     = "11111111-1111-1111-1111-111111111111"
)

// A cluster adds provider-kubernetes, the workloads and Chroma to the model of Crossplane. Workloads roll out when a test says so.
type cluster struct {
	model.Crossplane

	t      testing.TB
	checks distributed.Checks
	// held workloads do not roll out.
	held map[string]bool
}

func newCluster(t testing.TB, version string) *cluster {
	t.Helper()
	good := finding.Finding{Reason: finding.CheckPassed}
	c := &cluster{
		t: t, held: map[string]bool{}, checks: distributed.Checks{Postgres: good, ObjectStorage: good},
		Crossplane: model.New(map[string]any{
			"apiVersion": v1alpha1.GroupVersion().String(), "kind": v1alpha1.Kind,
			"metadata": map[string]any{"name": "demo", "namespace": namespace, "uid": xrUID},
			"spec": map[string]any{"mode": "distributed", "distributed": map[string]any{
				"version":       version,
				"postgres":      map[string]any{"host": "postgres", "credentialsSecret": map[string]any{"name": "pg"}},
				"objectStorage": map[string]any{"s3": map[string]any{"endpoint": "http://10.0.0.1:9000", "credentialsSecret": map[string]any{"name": "s3"}}},
			}},
		}, time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC)),
	}
	c.allow(image.DefaultRepositories()...)
	c.secret("pg", map[string]string{"username": "chroma", "password": "s3cret"})
	c.secret("s3", map[string]string{"accessKeyId": "AKIA", "secretAccessKey": "a/b+c"})
	return c
}

// objectsOfNewest is the number of composed objects for the shortest manifest with the version 52ce844.
const objectsOfNewest = 67

// revised is the revision of a database that a version known here has migrated.
const revised = "20250101000000"

// settledClusters by version. To get one ready takes most of a test's time.
var settledClusters sync.Map

// running is a cluster whose system runs, settled.
func running(t testing.TB, version string) *cluster {
	t.Helper()
	known, settled := settledClusters.Load(version)
	if !settled {
		known, _ = settledClusters.LoadOrStore(version, getReady(t, version))
	}
	return known.(*cluster).copyFor(t)
}

func (c *cluster) copyFor(t testing.TB) *cluster {
	return &cluster{Crossplane: c.Copy(), t: t, checks: c.checks, held: map[string]bool{}}
}

func getReady(t testing.TB, version string) *cluster {
	t.Helper()
	c := newCluster(t, version)
	for range 20 {
		if c.pass(); c.Last.Ready {
			c.checks.Revision = revised // As its migration Job leaves it.
			c.pass()
			return c
		}
		c.settle()
	}
	t.Fatalf("the system does not get ready: %v", c.Last.Conditions)
	return nil
}

func (c *cluster) allow(repositories ...string) {
	c.t.Helper()
	allowed, err := image.ParseAllowList(repositories)
	if err != nil {
		c.t.Fatal(err)
	}
	c.Settings.Images.Allowed = allowed
}

func (c *cluster) spec() map[string]any {
	return c.XR.Object["spec"].(map[string]any)["distributed"].(map[string]any)
}

func (c *cluster) secret(name string, values map[string]string) {
	data := map[string]any{}
	for key, value := range values {
		data[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	c.add("v1", "Secret", name, map[string]any{"data": data})
}

// add an object that only a question shows.
func (c *cluster) add(apiVersion, kind, name string, content map[string]any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: map[string]any{}}
	maps.Copy(object.Object, content)
	object.SetAPIVersion(apiVersion)
	object.SetKind(kind)
	object.SetName(name)
	object.SetNamespace(namespace)
	c.Objects[model.Key(object)] = object
	return object
}

// placeholder of a message that has no fact.
var placeholder = regexp.MustCompile(`<[a-z/-]+>`)

// pass reconciles once, and then creates and deletes the MemberLists as provider-kubernetes does.
func (c *cluster) pass() reconcile.Result {
	c.t.Helper()
	var calls []map[string]reconcile.Requirement
	c.Reconcile(c.t, func(request reconcile.Request) (reconcile.Result, error) {
		result, err := distributed.Decide(request, c.checks)
		calls = append(calls, maps.Clone(result.Requirements))
		return result, err
	})
	c.checkRequirements(calls)
	for _, condition := range c.Last.Conditions {
		if placeholder.MatchString(condition.Message) {
			c.t.Errorf("%s lacks a fact: %s", condition.Reason, condition.Message)
		}
	}
	for _, object := range c.Deleted {
		if object.GetKind() == "Object" {
			delete(c.Objects, "MemberList/"+object.GetName())
		}
	}
	for role, object := range c.Resources() {
		if object.GetKind() == "Object" && c.Objects["MemberList/"+object.GetName()] == nil && (c.Lost == nil || !c.Lost(role)) {
			list, _, _ := unstructured.NestedMap(object.Object, "spec", "forProvider", "manifest")
			c.add("chroma.cluster/v1", "MemberList", object.GetName(), list)
		}
	}
	return c.Last
}

// checkRequirements wants the same requirements in each call. Only the Pods name their Nodes, so Nodes take a third call.
func (c *cluster) checkRequirements(calls []map[string]reconcile.Requirement) {
	c.t.Helper()
	for _, asked := range calls {
		maps.DeleteFunc(asked, func(_ string, wanted reconcile.Requirement) bool { return wanted.Kind == "Node" })
		if len(calls) > 3 || !reflect.DeepEqual(calls[0], asked) {
			c.t.Errorf("one of %d calls asks for other objects than the first: %v, then %v", len(calls), calls[0], asked)
		}
	}
	for name, wanted := range calls[0] {
		if wanted.Namespace != namespace {
			c.t.Errorf("%s is asked for in namespace %q, which Crossplane answers with no items", name, wanted.Namespace)
		}
	}
}

// settle lets everything that is not held roll out, the Job complete, and the sysdb list the ready Pods.
func (c *cluster) settle() {
	for role, object := range c.Resources() {
		if c.held[role] {
			continue
		}
		switch object.GetKind() {
		case "Job":
			object.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Complete", "status": "True"}}}
		case "Deployment", "StatefulSet":
			c.rollOut(object)
		}
	}
}

func (c *cluster) rollOut(object *unstructured.Unstructured) {
	count, _, _ := unstructured.NestedNumberAsFloat64(wire.Object(object.Object), "spec", "replicas")
	object.Object["status"] = map[string]any{
		"observedGeneration": object.GetGeneration(), "replicas": count, "updatedReplicas": count, "readyReplicas": count, "availableReplicas": count,
		"currentRevision": fmt.Sprint(object.GetGeneration()), "updateRevision": fmt.Sprint(object.GetGeneration()),
	}
	labels, _, _ := unstructured.NestedStringMap(object.Object, "spec", "template", "metadata", "labels")
	for name, other := range c.Objects {
		if other.GetKind() == "Pod" && other.GetLabels()["app"] == labels["app"] {
			delete(c.Objects, name)
		}
	}
	for i := range int(count) {
		c.pod(fmt.Sprintf("%s-%d", object.GetName(), i), labels, true)
	}
	c.listMembers()
}

func (c *cluster) pod(name string, labels map[string]string, ready bool) *unstructured.Unstructured {
	status := "False"
	if ready {
		status = "True"
	}
	pod := c.add("v1", "Pod", name, map[string]any{"status": map[string]any{
		"phase": "Running", "conditions": []any{map[string]any{"type": "Ready", "status": status}},
	}})
	pod.SetLabels(labels)
	owner := name[:strings.LastIndex(name, "-")]
	pod.SetOwnerReferences([]metav1.OwnerReference{{Name: owner, Controller: new(true)}})
	return pod
}

// listMembers is what the sysdb does every 100 ms.
func (c *cluster) listMembers() {
	for _, component := range distributed.Versions()[1].Components {
		list := c.Objects["MemberList/"+component.MemberList]
		if list == nil {
			continue
		}
		members := []any{}
		for _, key := range slices.Sorted(maps.Keys(c.Objects)) {
			if object := c.Objects[key]; object.GetKind() == "Pod" && object.GetLabels()["app"] == component.Workload {
				members = append(members, map[string]any{"member_id": object.GetName()})
			}
		}
		_ = unstructured.SetNestedSlice(list.Object, members, "spec", "members")
	}
}

func (c *cluster) condition(kind finding.ConditionType) reconcile.Condition {
	return model.Condition(c.Last, kind)
}

// annotate the Chroma.
func (c *cluster) annotate(key, value string) {
	_ = unstructured.SetNestedField(c.XR.Object, value, "metadata", "annotations", key)
}

// allowDataChange after a reconciliation that refuses another database or bucket.
func (c *cluster) allowDataChange() {
	c.t.Helper()
	c.pass()
	blocked := c.condition(finding.UpgradeBlocked)
	if blocked.Reason != finding.DataChange {
		c.t.Fatalf("another database or bucket needs a permission, got %+v", blocked)
	}
	c.annotate(v1alpha1.AnnotationAllowDataChange, v1alpha1.DataChange(blocked.Finding.Facts["from"], blocked.Finding.Facts["to"]))
}

// fixes says whether a command is among the fixes of a condition.
func fixes(condition reconcile.Condition, command string) bool {
	return slices.ContainsFunc(condition.Finding.Fixes(), func(fix finding.Fix) bool { return fix.Line() == command })
}

func (c *cluster) status() *v1alpha1.ChromaStatus {
	return c.Last.Status.(*v1alpha1.ChromaStatus)
}

// has says whether an object of the role is composed.
func (c *cluster) has(role string) bool { return c.Resource(role) != nil }

// images of the workloads by role.
func (c *cluster) commit(role string) string {
	containers, _, _ := unstructured.NestedSlice(c.Resource(role).Object, "spec", "template", "spec", "containers")
	text := containers[0].(map[string]any)["image"].(string)
	return text[strings.LastIndex(text, ":")+1:]
}

func workloadRole(name string) string {
	component, _ := distributed.Versions()[0].Component(name)
	return chart.RoleOf(component.Kind, component.Workload)
}

package distributed_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/model"
)

const manager = previous.ManagerPrefix + "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

// managed gives an object as the API server keeps it: with a record of who applied which field.
func managed(t *testing.T, c *cluster, role string, change func(*unstructured.Unstructured), hand func(*unstructured.Unstructured)) {
	t.Helper()
	s := store.New(store.Config{Now: func() time.Time { return c.Now }})
	intent := c.Resource(role).DeepCopy()
	status := intent.Object["status"]
	delete(intent.Object, "status")
	intent.SetGeneration(0)
	intent.SetUID("")
	change(intent)
	live, err := s.Apply(intent, store.Options{Actor: "crossplane", Manager: manager})
	if err != nil {
		t.Fatal(err)
	}
	if hand != nil {
		edited := live.DeepCopy()
		hand(edited)
		if live, err = s.Update(edited, store.Options{Actor: "user", Manager: "kubectl-edit"}); err != nil {
			t.Fatal(err)
		}
	}
	live = live.DeepCopy()
	live.Object["status"] = status
	live.SetGeneration(c.Resource(role).GetGeneration())
	c.Put(live)
}

func container(t *testing.T, object *unstructured.Unstructured) map[string]any {
	t.Helper()
	containers, _, err := unstructured.NestedFieldNoCopy(object.Object, "spec", "template", "spec", "containers")
	if err != nil {
		t.Fatal(err)
	}
	return containers.([]any)[0].(map[string]any)
}

// otherRelease is what another release of the function would have composed.
func otherRelease(t *testing.T) func(*unstructured.Unstructured) {
	return func(intent *unstructured.Unstructured) {
		annotations := intent.GetAnnotations()
		annotations["chroma.chromadotnet.org/rendering"] = "other"
		intent.SetAnnotations(annotations)
		c := container(t, intent)
		c["terminationMessagePolicy"] = "FallbackToLogsOnError"
	}
}

// Its template applies when the user changes something.
func TestNewReleaseRestartsNothing(t *testing.T) {
	for _, name := range []string{chart.SysDB, chart.QueryService} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			role := workloadRole(name)
			managed(t, c, role, otherRelease(t), nil)
			for range 2 {
				c.pass()
			}
			if container(t, c.Resource(role))["terminationMessagePolicy"] != "FallbackToLogsOnError" {
				t.Fatal("the template of the other release stays")
			}
			if !c.Last.Ready {
				t.Errorf("and the system is ready")
			}
			c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any)["bucket"] = "other"
			c.allowDataChange()
			for range 8 {
				c.pass()
				c.settle()
			}
			if _, there := container(t, c.Resource(role))["terminationMessagePolicy"]; there {
				t.Errorf("with something new of the user the new template is taken")
			}
		})
	}
}

func TestManualImageEditIsReverted(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.SysDB)
	managed(t, c, role, otherRelease(t), func(live *unstructured.Unstructured) {
		container(t, live)["image"] = "docker.io/chromadb/sysdb-service:0000000"
	})
	c.pass()
	if got := c.commit(role); got != "52ce844" {
		t.Errorf("the image is that of the spec, got %s", got)
	}
}

func TestKeptWorkQueueIsRestarted(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	managed(t, c, role, func(*unstructured.Unstructured) {}, nil)
	c.unready(role, workQueuePod)
	c.spec()["version"] = "0123456"
	c.pass()
	c.after(180 * time.Second)
	if c.replicas(role) != 0 || !strings.Contains(c.Resource(role).GetAnnotations()["chroma.chromadotnet.org/restarted-at"], "12:03:00Z") {
		t.Errorf("got %d replicas, annotations %v", c.replicas(role), c.Resource(role).GetAnnotations())
	}
}

// To send them back would undo what another step of the pipeline changes.
func TestObjectsOfOtherStepsAreLeftOut(t *testing.T) {
	for name, version := range map[string]string{"Settled": "52ce844", "Updating": "93652ec", "Held": "0123456"} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			other := c.add("s3.aws.upbound.io/v1beta1", "Bucket", "vectors", map[string]any{"spec": map[string]any{"forProvider": map[string]any{"region": "eu"}}})
			c.Refs["bucket"] = model.Key(other)
			other.SetAnnotations(map[string]string{"crossplane.io/external-name": "of-before"})
			// Ours, although a user took the label off, and of a version that this release does not know.
			c.Resource("service-sysdb").SetLabels(nil)
			c.Refs["job-sysdb-migration-fffffff"] = model.Key(c.add("batch/v1", "Job", "sysdb-migration-fffffff", nil))
			later := c.add("v1", "ConfigMap", "of-a-later-version", nil)
			later.SetLabels(map[string]string{v1alpha1.LabelChroma: "demo"})
			c.Refs["configmap-of-a-later-version"] = model.Key(later)
			c.spec()["version"] = version
			c.held[workloadRole(chart.SysDB)] = true
			request := c.Request(c.Last.Requirements)
			answer, err := distributed.Decide(request, c.checks)
			if err != nil {
				t.Fatal(err)
			}
			sent := map[string]bool{}
			for _, object := range answer.Resources {
				sent[object.Role] = true
			}
			if sent["bucket"] {
				t.Error("the Bucket is of another step")
			}
			if !sent["service-sysdb"] {
				t.Error("a Service of ours is dropped")
			}
			if name != "Settled" && (!sent["configmap-of-a-later-version"] || !sent["job-sysdb-migration-fffffff"]) {
				t.Error("what another version of ours has is dropped")
			}
		})
	}
}

package releases_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// stored are the objects that a release left in a real cluster. TestUpgradeFromRelease in test/e2e records them.
type stored []*unstructured.Unstructured

// forEachStored runs a test on the objects of each release.
func forEachStored(t *testing.T, test func(*testing.T, stored)) {
	t.Helper()
	commits, err := filepath.Glob(filepath.Join("testdata", "*", "commit.txt"))
	if err != nil || len(commits) == 0 {
		t.Fatalf("cannot find the releases: %v", err)
	}
	for _, commit := range commits {
		folder := filepath.Dir(commit)
		t.Run(filepath.Base(folder), func(t *testing.T) {
			if release := filepath.Base(folder); release != releases.A && release != releases.G {
				skip.Below(t, level.Merge)
			}
			objects, err := releases.ReadObjects(folder)
			if err != nil {
				t.Fatal(err)
			}
			for _, object := range objects {
				dropFieldRefVersions(object)
			}
			test(t, objects)
		})
	}
}

// isEarly says whether a test of forEachStored is for release A or B.
func isEarly(t *testing.T) bool {
	t.Helper()
	return slices.Contains([]string{releases.A, releases.B}, path.Base(t.Name()))
}

// dropFieldRefVersions of a workload. The API server sets this default with each apply. The simulator does not, and would see a change.
func dropFieldRefVersions(workload *unstructured.Unstructured) {
	for container := range untyped.Items(workload, "spec", "template", "spec", "containers") {
		for variable := range untyped.Items(&unstructured.Unstructured{Object: container}, "env") {
			unstructured.RemoveNestedField(variable, "valueFrom", "fieldRef", "apiVersion")
		}
	}
}

func isComposite(object *unstructured.Unstructured) bool {
	return object.GetKind() == "Chroma" || object.GetKind() == "ValdOperatorRelease"
}

func (s stored) composite(name string) *unstructured.Unstructured {
	return s[slices.IndexFunc(s, func(o *unstructured.Unstructured) bool { return isComposite(o) && o.GetName() == name })]
}

// without some objects.
func (s stored) without(drops func(*unstructured.Unstructured) bool) stored {
	return slices.DeleteFunc(slices.Clone(s), drops)
}

// withOwners adds a placeholder for each missing owner, such as a ReplicaSet. The garbage collector then deletes nothing.
func (s stored) withOwners() stored {
	out := slices.Clone(s)
	for _, object := range s {
		for _, owner := range object.GetOwnerReferences() {
			if !slices.ContainsFunc(out, func(o *unstructured.Unstructured) bool { return o.GetUID() == owner.UID }) {
				placeholder := store.Key{GVK: store.Kind("example.org/v1", "Owner"), Namespace: object.GetNamespace(), Name: string(owner.UID)}.Object(nil)
				placeholder.SetUID(owner.UID)
				out = append(out, placeholder)
			}
		}
	}
	return out
}

// withValds adds ready agents and a gateway for each ValdRelease. The recordings of A to C have no such workloads.
func (s stored) withValds() stored {
	if slices.ContainsFunc(s, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Pod" && o.GetLabels()[values.LabelName] == values.ChartName
	}) {
		return s
	}
	out := slices.Clone(s)
	for _, release := range s.without(func(o *unstructured.Unstructured) bool { return o.GetKind() != "ValdRelease" }) {
		add := func(apiVersion, kind, app string, spec, status map[string]any) {
			key := store.Key{GVK: store.Kind(apiVersion, kind), Namespace: release.GetNamespace(), Name: release.GetName() + "-" + app}
			object := key.Object(map[string]any{"spec": spec, "status": status})
			object.SetUID(types.UID(key.String()))
			object.SetLabels(map[string]string{values.LabelName: values.ChartName, values.LabelInstance: release.GetName(), values.LabelApp: app})
			out = append(out, object)
		}
		v := values.Of(release.Object)
		for _, workload := range []values.Workload{v.Agents(), v.Gateway()} {
			spec := map[string]any{"replicas": workload.Replicas}
			if volume := v.Volume(); volume.Exists() && workload.Kind == values.KindStatefulSet {
				spec["volumeClaimTemplates"] = []any{map[string]any{"spec": map[string]any{
					"storageClassName": volume.StorageClass, "accessModes": []any{volume.AccessMode},
					"resources": map[string]any{"requests": map[string]any{"storage": volume.Size}},
				}}}
			}
			add("apps/v1", workload.Kind, workload.Name, spec, map[string]any{"readyReplicas": workload.Replicas})
		}
		ready := map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "True"}}}
		add("v1", "Pod", v.Gateway().Name, map[string]any{"nodeName": "node-1"}, ready)
	}
	return out
}

// A restored cluster is simulated. It has one stored composite with its Composition, and today's function.
type restored struct {
	*simulator.Cluster
	t   *testing.T
	key store.Key
	// around the function is the rest of the pipeline. It may change the request, and the response of its call.
	around func(request *fnv1.RunFunctionRequest, call func() *fnv1.RunFunctionResponse) *fnv1.RunFunctionResponse
	fn     simulator.Function
	// changes since the objects were restored.
	changes []store.Change
}

func (r *restored) RunFunction(ctx context.Context, request *fnv1.RunFunctionRequest) (response *fnv1.RunFunctionResponse, err error) {
	call := func() *fnv1.RunFunctionResponse {
		response, err = r.fn.RunFunction(ctx, request)
		return response
	}
	if r.around == nil {
		return call(), err
	}
	return r.around(request, call), err
}

// restore one composite. Pods and workloads stay as they were recorded, because their controllers do not run.
func (s stored) restore(t *testing.T, name string) *restored {
	t.Helper()
	xr := s.composite(name)
	r := &restored{t: t, key: store.KeyOf(xr)}
	var err error
	environment := settings.Environment{ChecksDisabled: true, FunctionRevision: "function-chroma"}
	if r.fn, err = composition.New(logging.NewNopLogger(), environment, func() time.Time { return r.Now() }); err != nil {
		t.Fatal(err)
	}
	r.Cluster, err = simulator.New(simulator.Config{
		Crossplane: crossplane.New(crossplane.Line23),
		Composites: []simulator.Composite{{Kind: xr.GroupVersionKind(), Function: r, Input: s.inputOf(t, xr)}},
		Start:      xr.GetCreationTimestamp().Add(time.Hour),
		Changed:    func(change store.Change) { r.changes = append(r.changes, change) },
		Reconciled: func(done *simulator.Reconciliation) {
			if done.Outcome == "failed" {
				t.Errorf("Crossplane cannot reconcile %s: %v", done.Composite, done.Err)
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.AddNamespace(xr.GetNamespace()); err != nil {
		t.Fatal(err)
	}
	for _, controller := range []string{simulator.ActorKubelet, simulator.ActorWorkloads, simulator.ActorBinder, simulator.ActorHelm} {
		r.Handle(controller, func(store.Key) {})
	}
	r.Restore(append(r.Objects(), s.without(func(o *unstructured.Unstructured) bool {
		return isComposite(o) && o != xr || o.GetKind() == "Object" && !metav1.IsControlledBy(o, xr)
	}).withValds().withOwners()...))
	r.changes = nil
	return r
}

func (s stored) inputOf(t *testing.T, xr *unstructured.Unstructured) *structpb.Struct {
	t.Helper()
	name := untyped.Text(xr, "spec", "crossplane", "compositionRef", "name")
	step, err := pipeline.Find(s[slices.IndexFunc(s, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Composition" && o.GetName() == name })])
	if err != nil {
		t.Fatal(err)
	}
	if step.Input == nil {
		return nil
	}
	settings := maps.Clone(step.Input)
	if section, found := settings["claims"]; found { // The changelog asks for this step before the upgrade.
		settings["pvcs"] = section
		delete(settings, "claims")
	}
	input, err := structpb.NewStruct(settings)
	if err != nil {
		t.Fatal(err)
	}
	return input
}

// settle for longer than the function waits for anything.
func (r *restored) settle() {
	r.t.Helper()
	r.Advance(90 * time.Second)
	if err := r.Settle(5000); err != nil {
		r.t.Fatal(err)
	}
}

func (r *restored) xr() *unstructured.Unstructured { return r.Store().Peek(r.key) }

func (r *restored) get(apiVersion, kind, name string) *unstructured.Unstructured {
	return r.Get(store.Kind(apiVersion, kind), r.key.Namespace, name)
}

func (r *restored) edit(change func(*unstructured.Unstructured)) {
	r.t.Helper()
	if err := r.Edit(r.key.GVK, r.key.Namespace, r.key.Name, simulator.ManagerEdit, change); err != nil {
		r.t.Fatal(err)
	}
	r.settle()
}

// condition of the composite, as its status and reason.
func (r *restored) condition(kind string) string {
	status, reason, _ := simulator.Condition(r.xr(), kind)
	return status + " " + reason
}

// disturbances are the writes that create, delete or restart something. The Objects of provider-kubernetes do not count, only
// what they write.
func (r *restored) disturbances() []string {
	var out []string
	for _, change := range r.changes {
		changes := change.Outcome != store.OutcomeUpdated || !untyped.Same(contentOf(change.Before), contentOf(change.After))
		if changes && change.Key != r.key && change.Key.GVK.Kind != "Object" && !isProtection(change) {
			out = append(out, fmt.Sprintf("%s %s", change.Outcome, change.Key))
		}
	}
	return out
}

// isProtection says whether a write only takes away what a distributed Chroma or a Vald never needed. No Pod restarts for that.
func isProtection(change store.Change) bool {
	switch name := change.Key.Name; change.Key.GVK.Kind {
	case "RoleBinding": // It was for the ServiceAccount default, which no component has.
		return strings.HasSuffix(name, "-service-memberlist-readerwriter-binding")
	case "PodDisruptionBudget", "NetworkPolicy", "ClusterRole":
		return change.Outcome == store.OutcomeCreated &&
			slices.Contains([]string{"query-service", "compaction-service", "chroma-components", valdv1.DiscovererRole}, name)
	case valdv1.KindValdRelease:
		return change.Outcome == store.OutcomeUpdated &&
			untyped.Same(map[string]any(values.Of(change.Before.Object).WithNarrowRole(change.Key.Namespace)), change.After.Object["spec"])
	}
	return false
}

// contentOf an object. A Service of release A begins to publish unready Pods, which interrupts no client.
// A NetworkPolicy gains exactly one rule, for the Jobs of its namespace. Its port for backups now admits only the backups of its Chroma.
func contentOf(object *unstructured.Unstructured) []any {
	spec := maps.Clone(untyped.At[map[string]any](object, "spec"))
	delete(spec, "publishNotReadyAddresses")
	if rules, has := spec["ingress"].([]any); has {
		spec["ingress"] = slices.DeleteFunc(slices.Clone(rules), func(rule any) bool {
			text, _ := json.Marshal(rule)
			return slices.Contains([]string{
				`{"from":[{"podSelector":{"matchLabels":{"app.kubernetes.io/component":"transfer",` +
					`"app.kubernetes.io/managed-by":"function-chroma"}}}],"ports":[{"port":8000,"protocol":"TCP"}]}`,
				`{"ports":[{"port":8001,"protocol":"TCP"},{"port":8003,"protocol":"TCP"}]}`,
				`{"ports":[{"port":8001,"protocol":"TCP"}]}`,
				`{"from":[{"podSelector":{"matchLabels":{"app.kubernetes.io/component":"backup","` + chroma.LabelChroma + `":"` +
					object.GetLabels()[chroma.LabelChroma] + `"}}}],"ports":[{"port":8003,"protocol":"TCP"}]}`,
			}, string(text))
		})
	}
	return []any{spec, object.Object["data"]}
}

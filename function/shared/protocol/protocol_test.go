package protocol

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// object that exists, changed in some ways.
func object(name string, changes ...func(*unstructured.Unstructured)) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.org/v1", "kind": "Thing"}}
	o.SetName(name)
	for _, change := range changes {
		change(o)
	}
	return o
}

func deleting(o *unstructured.Unstructured) {
	o.SetDeletionTimestamp(&metav1.Time{Time: time.Unix(1000, 0)})
}

func marked(o *unstructured.Unstructured) { o.SetLabels(map[string]string{"of": "demo"}) }

// ownedBy an object: "Kind/name/uid", with a * behind it for the controller.
func ownedBy(owner string) func(*unstructured.Unstructured) {
	return func(o *unstructured.Unstructured) {
		text, controls := strings.CutSuffix(owner, "*")
		part := strings.Split(text, "/")
		o.SetOwnerReferences([]metav1.OwnerReference{{
			APIVersion: "example.org/v2", Kind: part[0], Name: part[1], UID: types.UID(part[2]), Controller: &controls,
		}})
	}
}

func demo() Owner {
	return Owner{
		APIVersion: "example.org/v1", Kind: "Database", Name: "demo", UID: "1",
		Marks: func(o metav1.Object) bool { return o.GetLabels()["of"] == "demo" },
	}
}

func found(objects ...*unstructured.Unstructured) reconcile.Found {
	return reconcile.Found{Answered: true, Objects: objects}
}

func TestObstacleIn(t *testing.T) {
	cases := map[string]struct {
		found reconcile.Found
		want  Obstacle
	}{
		"Unanswered":          {reconcile.Found{}, NameUnanswered},
		"Free":                {found(), None},
		"Composed":            {found(object("a", ownedBy("Database/demo/1*"))), None},
		"ComposedAndDeleting": {found(object("a", ownedBy("Database/demo/1*"), deleting)), Deleting},
		"Orphan":              {found(object("a", marked)), None},
		"DeletingOrphan":      {found(object("a", marked, deleting)), HeldByPredecessor},
		"Unmarked":            {found(object("a")), HeldByAnother},
		"DeletedComposite":    {found(object("a", ownedBy("Database/demo/0*"), marked)), HeldByPredecessor},
		"DeletedOwner":        {found(object("a", ownedBy("Database/demo/0"))), HeldByPredecessor},
		"OtherComposite":      {found(object("a", ownedBy("Database/other/2*"), marked)), HeldByAnother},
		"OtherKind":           {found(object("a", ownedBy("Table/demo/2*"))), HeldByAnother},
		"OtherAndDeleting":    {found(object("a", ownedBy("Table/demo/2*"), deleting)), HeldByPredecessor},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := demo().ObstacleIn(tc.found); got != tc.want {
				t.Errorf("want %d, got %d", tc.want, got)
			}
		})
	}
}

// TestClaimBackedPredecessor: the names of composites behind a claim are generated.
func TestClaimBackedPredecessor(t *testing.T) {
	owner, before := demo(), object("a", ownedBy("Database/demo-x7k2p/0*"), marked)
	if got := owner.ObstacleOf(before); got != HeldByAnother {
		t.Errorf("without a claim: want another owner, got %d", got)
	}
	owner.ClaimBacked = true
	if got := owner.ObstacleOf(before); got != HeldByPredecessor {
		t.Errorf("behind a claim: want a predecessor, got %d", got)
	}
}

const refusedA = `cannot compose resources: cannot apply composed resource "a": exceeded quota`

func synced(message string) []metav1.Condition {
	return []metav1.Condition{{Type: "Synced", Status: metav1.ConditionFalse, Message: message}}
}

func TestObstacle(t *testing.T) {
	now := time.Unix(1000, 0)
	waits := []chroma.Retry{{Role: "a", Attempts: 1, Last: metav1.NewTime(now), Refused: "new"}}
	observed := map[string]*unstructured.Unstructured{"a": object("a")}
	cases := map[string]struct {
		in   Input
		want Obstacle
	}{
		"Observed":      {Input{Observed: observed}, None},
		"Free":          {Input{Names: map[string]reconcile.Found{"a": found()}}, None},
		"Orphan":        {Input{Names: map[string]reconcile.Found{"a": found(object("a", marked))}}, None},
		"Unanswered":    {Input{}, NameUnanswered},
		"Deleting":      {Input{Observed: map[string]*unstructured.Unstructured{"a": object("a", deleting)}}, Deleting},
		"StillDeleting": {Input{Names: map[string]reconcile.Found{"a": found(object("a", ownedBy("Database/demo/1*"), deleting))}}, Deleting},
		"Predecessor":   {Input{Names: map[string]reconcile.Found{"a": found(object("a", ownedBy("Database/demo/0*")))}}, HeldByPredecessor},
		"Another":       {Input{Names: map[string]reconcile.Found{"a": found(object("a"))}}, HeldByAnother},
		"Refused":       {Input{Observed: observed, Retries: waits}, Refused},
		"Interrupted":   {Input{Observed: observed, Conditions: synced(refusedA)}, Interrupted},
		"OtherStep":     {Input{Observed: observed, Conditions: synced(strings.Replace(refusedA, `"a"`, `"x"`, 1))}, None},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.in.Owner, tc.in.Now, tc.in.Content = demo(), now, map[string]string{"a": "new"}
			if got := Observe(tc.in).Obstacle("a"); got != tc.want {
				t.Errorf("want %d, got %d", tc.want, got)
			}
		})
	}
}

func TestPlan(t *testing.T) {
	now := time.Unix(1000, 0).UTC()
	refused := func(ago time.Duration) []chroma.Retry {
		return []chroma.Retry{{Role: "a", Attempts: 1, Last: metav1.NewTime(now.Add(-ago)), Refused: "new"}}
	}
	tried := refused(10 * time.Second)
	tried[0].Tried = true
	observed := map[string]*unstructured.Unstructured{"a": object("old"), "b": object("old")}
	apply := []Resource{{Role: "a", Policy: Apply, Manifest: "new", Ready: true}}
	cases := map[string]struct {
		reason string
		in     Input
		wanted []Resource
		// want is what is sent by role: new is the manifest, old what was sent before.
		want    map[string]string
		retries []chroma.Retry
		again   time.Duration
	}{
		"Unnamed": {
			"An observed resource that the decider does not name is kept.", Input{Observed: observed}, nil, map[string]string{"a": "old", "b": "old"}, nil, 0,
		},
		"Keep": {
			"Keep is the default policy.", Input{Observed: observed}, []Resource{{Role: "a", Manifest: "new"}}, map[string]string{"a": "old", "b": "old"}, nil, 0,
		},
		"KeepNothing": {"A resource that does not exist cannot be kept.", Input{}, []Resource{{Role: "a"}}, map[string]string{}, nil, 0},
		"Apply":       {"The manifest is sent.", Input{Observed: observed}, apply, map[string]string{"a": "new", "b": "old"}, nil, 0},
		"Create":      {"The name is free.", Input{Names: map[string]reconcile.Found{"a": found()}}, apply, map[string]string{"a": "new"}, nil, 0},
		"Obstacle":    {"Another owner has the name.", Input{Names: map[string]reconcile.Found{"a": found(object("a"))}}, apply, map[string]string{}, nil, 0},
		"Delete": {
			"Crossplane deletes what is left out.", Input{Observed: observed}, []Resource{{Role: "a", Policy: Delete}}, map[string]string{"b": "old"}, nil, 0,
		},
		"Deleting": {
			"An object that is being deleted would be created again.",
			Input{Observed: map[string]*unstructured.Unstructured{"a": object("old", deleting), "b": object("old", deleting)}}, apply, map[string]string{}, nil, 0,
		},
		"Refused": {
			"A refused write keeps the object.", Input{Observed: observed, Retries: refused(4 * time.Second)}, apply,
			map[string]string{"a": "old", "b": "old"}, refused(4 * time.Second), 6 * time.Second,
		},
		"Due": {
			"The write is tried again.", Input{Observed: observed, Retries: refused(10 * time.Second)}, apply, map[string]string{"a": "new", "b": "old"}, tried, soon,
		},
		"DueUntried": {
			"A refusal that is due is forgotten when the write is not tried.",
			Input{Observed: observed, Retries: refused(10 * time.Second)}, nil, map[string]string{"a": "old", "b": "old"}, nil, 0,
		},
		"Interrupted": {"Only the status is written. It has the refusals.",
			Input{
				Observed: observed, Retries: refused(10 * time.Second), Content: map[string]string{"a": "new", "b": "new"},
				Conditions: synced(strings.Replace(refusedA, `"a"`, `"b"`, 1)),
			},
			apply, map[string]string{"a": "old", "b": "old"},
			append(refused(10*time.Second), chroma.Retry{Role: "b", Attempts: 1, Last: metav1.NewTime(now), Refused: "new", Message: "exceeded quota"}), soon},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.in.Owner, tc.in.Now = demo(), now
			if tc.in.Content == nil {
				tc.in.Content = map[string]string{"a": "new"}
			}
			plan, err := Observe(tc.in).Plan(tc.wanted)
			if err != nil {
				t.Fatal(err)
			}
			got := map[string]string{}
			for _, resource := range plan.Resources {
				if text, isNew := resource.Manifest.(string); isNew {
					got[resource.Role] = text
					continue
				}
				got[resource.Role] = (&unstructured.Unstructured{Object: resource.Manifest.(map[string]any)}).GetName()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nresources: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.retries, plan.Retries); diff != "" {
				t.Errorf("\n%s\nretries: -want, +got:\n%s", tc.reason, diff)
			}
			if plan.Again != tc.again {
				t.Errorf("\n%s\nagain: want %s, got %s", tc.reason, tc.again, plan.Again)
			}
		})
	}
}

func TestEventsForChangedReasons(t *testing.T) {
	condition := func(kind finding.ConditionType, why finding.Reason) reconcile.Condition {
		return Condition(kind, metav1.ConditionTrue, finding.New(why, nil))
	}
	cases := map[string]struct {
		before finding.Reason
		now    reconcile.Condition
		want   []bool // Whether each event is a warning.
	}{
		"Same":         {finding.PodReady, condition(finding.ServerReady, finding.PodReady), nil},
		"Asking":       {finding.PodReady, condition(finding.ServerReady, finding.Observing), nil},
		"Problem":      {finding.PodReady, condition(finding.ServerReady, finding.OOMKilled), []bool{true}},
		"Recovered":    {finding.OOMKilled, condition(finding.ServerReady, finding.PodReady), []bool{false}},
		"FirstServer":  {"", condition(finding.ServerReady, finding.PodStarting), []bool{false}},
		"FirstGood":    {"", condition(finding.UpgradeBlocked, finding.NotBlocked), nil},
		"FirstProblem": {"", condition(finding.UpgradeBlocked, finding.InvalidSpec), []bool{true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var in Input
			if tc.before != "" {
				in.Conditions = []metav1.Condition{{Type: string(tc.now.Type), Reason: string(tc.before)}}
			}
			var got []bool
			for _, event := range Observe(in).Events([]reconcile.Condition{tc.now}) {
				got = append(got, event.Warning)
				if event.Reason != tc.now.Reason || event.Message != tc.now.Message || event.Message == "" {
					t.Errorf("the event does not match the condition: %+v", event)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("warnings: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestObjectAroundManifest(t *testing.T) {
	manifest := map[string]any{"kind": "Thing"}
	got := Object{
		Name: "demo-thing", Namespace: "apps", Labels: map[string]string{"of": "demo"}, Manifest: manifest,
		Policies: []string{"Observe", "Create"}, ReconcileRequest: "2",
	}.Resource()
	want := map[string]any{
		"apiVersion": ObjectAPIVersion, "kind": ObjectKind,
		"metadata": map[string]any{
			"name": "demo-thing", "namespace": "apps", "labels": map[string]any{"of": "demo"}, "annotations": map[string]any{AnnotationReconcileRequest: "2"},
		},
		"spec": map[string]any{
			"managementPolicies": []any{"Observe", "Create"}, "providerConfigRef": map[string]any{"kind": "", "name": ""},
			"forProvider": map[string]any{"manifest": manifest},
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if read := Manifest(&unstructured.Unstructured{Object: got}); read.GetKind() != "Thing" {
		t.Errorf("Manifest(...) = %v", read)
	}
}

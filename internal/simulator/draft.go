package simulator

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// draft is a controller's copy of an object. It can have conditions that are not written yet.
type draft struct {
	cluster *Cluster
	object  *unstructured.Unstructured
	by      store.Options
}

func (c *Cluster) draftOf(object *unstructured.Unstructured, actor, manager string) *draft {
	return &draft{cluster: c, object: store.Copy(object), by: store.Options{Actor: actor, Manager: manager}}
}

// mark the object with conditions.
func (d *draft) mark(conditions ...condition) {
	for _, c := range conditions {
		c.generation = d.object.GetGeneration()
		setCondition(d.object, d.cluster.Now(), c)
	}
}

// update everything but the status. The draft keeps its own.
func (d *draft) update() error {
	stored, err := d.cluster.store.Update(d.object, d.by)
	if err != nil {
		return err
	}
	status := d.object.Object["status"]
	d.object = store.Copy(stored)
	if status != nil {
		d.object.Object["status"] = status
	}
	return nil
}

// updateStatus alone.
func (d *draft) updateStatus() error {
	by := d.by
	by.Subresource = "status"
	_, err := d.cluster.store.Update(d.object, by)
	return err
}

func (d *draft) addFinalizer(finalizer string) error {
	if slices.Contains(d.object.GetFinalizers(), finalizer) {
		return nil
	}
	d.object.SetFinalizers(append(d.object.GetFinalizers(), finalizer))
	return d.update()
}

func (d *draft) removeFinalizer(finalizer string) error {
	if !slices.Contains(d.object.GetFinalizers(), finalizer) {
		return nil
	}
	d.object.SetFinalizers(slices.DeleteFunc(d.object.GetFinalizers(), func(f string) bool { return f == finalizer }))
	return d.update()
}

// condition of a status.
type condition struct {
	kind    string
	status  string
	reason  string
	message string
	// generation that the controller has observed. It is left out when 0.
	generation int64
}

// Conditions of Crossplane and their reasons.
const (
	conditionReady      = "Ready"
	conditionSynced     = "Synced"
	conditionResponsive = "Responsive"

	statusTrue    = "True"
	statusFalse   = "False"
	statusUnknown = "Unknown"

	reasonCreating = "Creating"
	reasonDeleting = "Deleting"
)

func synced() condition {
	return condition{kind: conditionSynced, status: statusTrue, reason: "ReconcileSuccess"}
}

func notSynced(message string) condition {
	return condition{kind: conditionSynced, status: statusFalse, reason: "ReconcileError", message: message}
}

func ready() condition {
	return condition{kind: conditionReady, status: statusTrue, reason: "Available"}
}

func notReady(reason string) condition {
	return condition{kind: conditionReady, status: statusFalse, reason: reason}
}

// crossplanesOwn conditions cannot be set by a function.
func crossplanesOwn(kind string) bool {
	return slices.Contains([]string{conditionReady, conditionSynced, conditionResponsive, "Healthy", "UpToDate", "LastAsyncOperation", "AsyncOperation"}, kind)
}

// setCondition of an object that is not shared. A condition that says the same keeps its time.
func setCondition(object *unstructured.Unstructured, now time.Time, c condition) {
	set := map[string]any{"type": c.kind, "status": c.status, "lastTransitionTime": now.UTC().Format(time.RFC3339)}
	for field, value := range map[string]string{"reason": c.reason, "message": c.message} {
		if value != "" {
			set[field] = value
		}
	}
	if c.generation != 0 {
		set["observedGeneration"] = c.generation
	}
	// The list may be shared with a stored object.
	conditions := slices.Clone(untyped.At[[]any](object, "status", "conditions"))
	at := slices.IndexFunc(conditions, func(existing any) bool { return typeOf(existing) == c.kind })
	switch {
	case at < 0:
		conditions = append(conditions, set)
	case !saysTheSame(conditions[at], c):
		conditions[at] = set
	}
	statusOf(object)["conditions"] = conditions
}

func typeOf(condition any) string {
	fields, _ := condition.(map[string]any)
	kind, _ := fields["type"].(string)
	return kind
}

func saysTheSame(existing any, c condition) bool {
	fields, _ := existing.(map[string]any)
	reason, _ := fields["reason"].(string)
	message, _ := fields["message"].(string)
	generation, _ := fields["observedGeneration"].(int64)
	return fields["status"] == c.status && reason == c.reason && message == c.message && (generation == 0 || c.generation == 0 || generation == c.generation)
}

// Condition is the status, reason and message of one of the object's conditions. All are empty when it is absent.
func Condition(object *unstructured.Unstructured, kind string) (status, reason, message string) {
	for condition := range untyped.Items(object, "status", "conditions") {
		if condition["type"] == kind {
			status, _ = condition["status"].(string)
			reason, _ = condition["reason"].(string)
			message, _ = condition["message"].(string)
		}
	}
	return status, reason, message
}

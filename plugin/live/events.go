package live

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// envelope is what Crossplane writes before the messages of a function, but only in the events of a composite.
var envelope = regexp.MustCompile(`^Pipeline step "[^"]*": `)

// readEvents about the object and its parts, oldest first. Events about a cluster-scoped composite are in namespace default.
// The error is about the object's own namespace.
func (v *View) readEvents(ctx context.Context, client *cluster.Client) error {
	list, unread := client.List(ctx, cluster.Event(), v.Namespace(), "")
	if v.XR != nil && v.XR != v.Object && v.Namespace() != corev1.NamespaceDefault {
		of := fields.Set{"involvedObject.kind": v.XR.GetKind(), "involvedObject.name": v.XR.GetName()}
		more, err := client.ListWhere(ctx, cluster.Event(), corev1.NamespaceDefault, of.String())
		v.note(err)
		list = append(list, more...)
	}
	parts, offspring := v.parts(), v.offspring()
	all := []v1.Event{}
	for _, item := range list {
		event := corev1.Event{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &event); err != nil {
			v.note(fmt.Errorf("cannot read Event %s: %w", item.GetName(), err))
			continue
		}
		name := event.InvolvedObject.Kind + " " + event.InvolvedObject.Name
		uid, known := parts[name]
		// Kubernetes warns of every Job that a user creates from a CronJob.
		if (known || offspring.MatchString(name)) && v.isAbout(uid, event.InvolvedObject.UID, lastSeen(&event)) &&
			event.Reason != "UnexpectedJob" {
			all, v.rawEvents = append(all, describeEvent(&event)), append(v.rawEvents, &event)
		}
	}
	slices.SortStableFunc(all, func(a, b v1.Event) int { return strings.Compare(a.Last, b.Last) })
	// The function reports to the composite and to its claim.
	v.Events = slices.DeleteFunc(slices.Clone(all), func(e v1.Event) bool {
		return v.IsClaim() && v.XR != nil && e.Object == nameOf(v.XR) && slices.ContainsFunc(all, func(other v1.Event) bool {
			return other.Object == nameOf(v.Object) && other.Reason == e.Reason && other.Message == e.Message
		})
	})
	return unread
}

func describeEvent(event *corev1.Event) v1.Event {
	return v1.Event{
		Object: event.InvolvedObject.Kind + " " + event.InvolvedObject.Name, Warning: event.Type == corev1.EventTypeWarning,
		Reason: event.Reason, Message: envelope.ReplaceAllString(event.Message, ""),
		Count: max(1, int64(event.Count)), Last: Timestamp(lastSeen(event)),
	}
}

func lastSeen(event *corev1.Event) time.Time {
	return cmp.Or(event.LastTimestamp.Time, event.EventTime.Time, event.FirstTimestamp.Time)
}

func nameOf(object *unstructured.Unstructured) string {
	return object.GetKind() + " " + object.GetName()
}

// isAbout tells whether an event is about an object, and not about a deleted object of the same name. All Pods of a Chroma
// have the same name, so the UID of a part is unknown.
func (v *View) isAbout(uid, event types.UID, last time.Time) bool {
	return event == "" || event == uid || uid == "" && !last.Before(v.Object.GetCreationTimestamp().Time)
}

// parts of the object by kind and name, with the UIDs of those that never change.
func (v *View) parts() map[string]types.UID {
	parts := map[string]types.UID{nameOf(v.Object): v.Object.GetUID()}
	if v.XR != nil {
		parts[nameOf(v.XR)] = v.XR.GetUID()
		for _, reference := range References(v.XR, v.Namespace()) {
			parts[reference.Kind+" "+reference.Name] = ""
		}
	}
	if v.SingleNode() {
		// The PVC is not a composed resource, and neither is a Pod that the function deletes.
		parts["PersistentVolumeClaim "+chroma.PVCName(v.Name())] = ""
		parts["Pod "+chroma.PodName(v.Name())] = ""
	}
	return parts
}

// offspring matches the Pods and ReplicaSets of composed workloads, by the names that Kubernetes gives them. Their events say
// why a component has no ready Pod.
func (v *View) offspring() *regexp.Regexp {
	var workloads []string
	for _, reference := range References(v.XR, v.Namespace()) {
		if isWorkload(reference.Kind) {
			workloads = append(workloads, regexp.QuoteMeta(reference.Name))
		}
	}
	names := "(" + strings.Join(workloads, "|") + ")"
	return regexp.MustCompile(`^(Pod ` + names + `(-[0-9]+|(-[a-z0-9]{1,10})?-[a-z0-9]{5})|ReplicaSet ` + names + `-[a-z0-9]{1,10})$`)
}

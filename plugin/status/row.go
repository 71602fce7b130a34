package status

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// summary of an object for the table. Fields of an unexpected type stay empty.
func summary(object *unstructured.Unstructured, machinery finding.Reason) v1.Summary {
	status := func(field string) string { return live.Text(object, "status", field) }
	out := v1.Summary{
		Of: object.GetKind(), Namespace: object.GetNamespace(), Name: object.GetName(), Created: live.Timestamp(object.GetCreationTimestamp().Time),
		Mode: live.Text(object, "spec", "mode"), Phase: phase(object), Image: cmp.Or(status("image"), status("version")),
		Product: status("dataProduct"), Data: status("dataVersion"), Incident: status("dataVersionUnknownIncident"), Endpoint: status("endpoint"),
	}
	attention, _ := situation{
		deleting: object.GetDeletionTimestamp() != nil, paused: object.GetAnnotations()[annotationPaused] == "true", machinery: machinery,
		incident: out.Incident != "", cutOff: isCutOff(live.Conditions(object)), conditions: live.Conditions(object),
	}.attention()
	out.Attention = attention.Reason
	out.RestartPending = live.ConditionOf(object, string(finding.RestartPending)).Status == statusTrue
	return out
}

// phase of an object. If Crossplane's last reconciliation failed, the state of the server is unknown, and the phase in the status old.
func phase(object *unstructured.Unstructured) string {
	server := live.ConditionOf(object, string(finding.ServerReady))
	remote := server.Reason == string(finding.ValdNotObserved) || server.Reason == string(finding.ValdNotObservable)
	if server.Status == statusUnknown && !remote {
		return statusUnknown
	}
	return live.Text(object, "status", "phase")
}

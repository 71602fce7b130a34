package live

import (
	"cmp"
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// RestoreOf returns the last restore of a Chroma or a ValdOperatorRelease, or nil.
func RestoreOf(object *unstructured.Unstructured) *chroma.RestoreStatus {
	return decodeAt[*chroma.RestoreStatus](object, "status", "restore")
}

// Reported is the object with the newest status: the composite, or the claim if only that can be read.
func (v *View) Reported() *unstructured.Unstructured { return cmp.Or(v.XR, v.Object) }

// Restore is the last restore, or nil.
func (v *View) Restore() *chroma.RestoreStatus { return RestoreOf(v.Reported()) }

// LastRestoreRequest is what the last restore has asked for. It is empty if the function has chosen an own backup.
func (v *View) LastRestoreRequest() chroma.RestoreRequest {
	if Text(v.Reported(), "status", "restore", "id") != chroma.RestoreFromSource {
		return RestoreRequest(Text(v.Reported(), "status", "restore", "request"))
	}
	source := decodeAt[chroma.BackupSource](v.Object, "spec", "storage", "source", "backup")
	return chroma.RestoreRequest{
		Of: source.Of, Snapshot: source.Snapshot,
		RepositorySecret: source.RepositorySecret.Name, ServiceAccountName: source.ServiceAccountName,
	}
}

// NextRestoreID is the id that a request needs. It is empty before the first reconciliation.
func (v *View) NextRestoreID() string { return Text(v.Reported(), "status", "nextRestoreID") }

// PendingRestore is the request that the function has yet to accept, or nil.
func (v *View) PendingRestore() *chroma.RestoreRequest {
	request := RestoreRequest(v.Object.GetAnnotations()[chroma.AnnotationRestore])
	if request.ID == "" || request.ID != v.NextRestoreID() {
		return nil
	}
	return &request
}

// RestoreRequest decodes a request. Any other text gives an empty one.
func RestoreRequest(text string) (request chroma.RestoreRequest) {
	if json.Unmarshal([]byte(text), &request) != nil {
		return chroma.RestoreRequest{}
	}
	return request
}

package v1beta1

import "k8s.io/apimachinery/pkg/runtime/schema"

// This file has the names of earlier releases. They keep working.

// Claims is the old name of PVCs.
//
// Deprecated: use PVCs.
type Claims = PVCs

// GroupVersionKind of an Input.
//
// Deprecated: use Group, Version and Kind.
func GroupVersionKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: Group, Version: Version, Kind: Kind}
}

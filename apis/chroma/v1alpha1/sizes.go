package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Sizes of a single-node Chroma that can grow. They replace smaller ones in the spec.
type Sizes struct {
	// Storage that the PVC requests. A PVC that replaces it gets this size too.
	// +optional
	Storage *resource.Quantity `json:"storage,omitempty"`
	// Memory is the limit of the server. Not set: it is that of the spec.
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`
	// PreviousMemory is the limit that returns if the larger Pod cannot start. It is removed when that Pod has a Node.
	// +optional
	PreviousMemory *resource.Quantity `json:"previousMemory,omitempty"`
	// RefusedMemory is a limit whose Pod did not start. It is tried again after six hours.
	// +optional
	RefusedMemory *RefusedLimit `json:"refusedMemory,omitempty"`
}

// A RefusedLimit is a memory limit whose Pod found no Node, or was refused by the API server.
type RefusedLimit struct {
	// Time of the try.
	Time metav1.Time `json:"time"`
	// Limit that was tried.
	Limit resource.Quantity `json:"limit"`
	// Message with the cause.
	// +optional
	Message string `json:"message,omitempty"`
}

// A Kill of a container for lack of memory.
type Kill struct {
	// Time of the kill.
	Time metav1.Time `json:"time"`
	// Limit of the container. Zero: it had none, so its Node ran out of memory.
	Limit resource.Quantity `json:"limit"`
}

// Needs are what the agent reports about the space and the memory. Sizes are in bytes.
type Needs struct {
	// Size that the volume should get. The agent last raised it when two thirds of the volume were used.
	// +optional
	Size int64 `json:"size,omitempty"`
	// FileSystem is the size that the volume had then. It can be a shared disk that is much larger than the PVC.
	// +optional
	FileSystem int64 `json:"fileSystem,omitempty"`
	// Full: the server refuses additions and updates until the volume has room.
	// +optional
	Full bool `json:"full,omitempty"`
	// IndexLacksRoom: an index was not built, because it does not fit on the volume.
	// +optional
	IndexLacksRoom bool `json:"indexLacksRoom,omitempty"`
	// RestartBuildsIndex: the volume has grown since.
	// +optional
	RestartBuildsIndex bool `json:"restartBuildsIndex,omitempty"`
	// Memory that the server uses, or will use for its indexes. It is set only above 80 % of the limit.
	// +optional
	Memory int64 `json:"memory,omitempty"`
	// RestartFreesMemory: deleted collections hold much of the memory.
	// +optional
	RestartFreesMemory bool `json:"restartFreesMemory,omitempty"`
	// RestartFreesSpace: the volume is full, and its indexes have many deleted vectors.
	// +optional
	RestartFreesSpace bool `json:"restartFreesSpace,omitempty"`
}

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
	// RefusedStorage is a size that the volume needed, and that its driver could not provide. The PVC asks for less instead.
	// +optional
	RefusedStorage *resource.Quantity `json:"refusedStorage,omitempty"`
	// StorageWait is set while the volume lacks the size that the PVC requests.
	// +optional
	StorageWait *StorageWait `json:"storageWait,omitempty"`
	// Memory is the limit of the server. Not set: it is that of the spec.
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`
	// PreviousMemory is the limit that returns if the larger Pod cannot start. It is removed when that Pod has a Node.
	// +optional
	PreviousMemory *resource.Quantity `json:"previousMemory,omitempty"`
	// RefusedMemory is a limit whose Pod did not start. It is tried again after six hours, or sooner after a kill.
	// +optional
	RefusedMemory *RefusedLimit `json:"refusedMemory,omitempty"`
}

// A StorageWait says since when a PVC has had its present sizes, without the volume getting the requested one.
type StorageWait struct {
	// Since is the time at which the wait began.
	Since metav1.Time `json:"since"`
	// Request of the PVC.
	Request resource.Quantity `json:"request"`
	// Capacity of the PVC.
	Capacity resource.Quantity `json:"capacity"`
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
	// NodeDisk: that file system is the Node's own, so the kubelet evicts Pods when it fills.
	// +optional
	NodeDisk bool `json:"nodeDisk,omitempty"`
	// Full: the server refuses additions and updates until the volume has room.
	// +optional
	Full bool `json:"full,omitempty"`
	// IndexLacksRoom: an index was not built, because it does not fit on the volume.
	// +optional
	IndexLacksRoom bool `json:"indexLacksRoom,omitempty"`
	// RestartBuildsIndex: the volume now has room for that index.
	// +optional
	RestartBuildsIndex bool `json:"restartBuildsIndex,omitempty"`
	// Memory that the server uses, or will use for its indexes. It is set only above 80 % of the limit, or if the limit is only seconds away.
	// +optional
	Memory int64 `json:"memory,omitempty"`
	// KilledAt is the Unix time at which the agent last saw the kernel kill the server for lack of memory.
	// +optional
	KilledAt int64 `json:"killedAt,omitempty"`
	// RestartFreesMemory: deleted collections hold much of the memory.
	// +optional
	RestartFreesMemory bool `json:"restartFreesMemory,omitempty"`
	// RestartFreesSpace: the volume is full, and its indexes have many deleted vectors.
	// +optional
	RestartFreesSpace bool `json:"restartFreesSpace,omitempty"`
}

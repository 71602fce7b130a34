package fault

import (
	"net/http"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Causes returns all causes of a fault.
func Causes() []v1alpha1.Fault {
	return []v1alpha1.Fault{
		v1alpha1.FaultDiskFull, v1alpha1.FaultQuotaExceeded, v1alpha1.FaultDiskError,
		v1alpha1.FaultWriteLock, v1alpha1.FaultNoAnswer,
	}
}

// An Error is the answer to a write during a fault.
type Error struct {
	Cause v1alpha1.Fault
	// Volume is the PVC, as NAMESPACE/NAME, or the folder.
	Volume string
	// Sent says that the server had got the write.
	Sent bool
}

// HTTPStatus of the answer. The manual promises that a request with the status 503 has changed nothing.
func (e Error) HTTPStatus() int {
	switch {
	case e.Cause != v1alpha1.FaultWriteLock && e.Cause != v1alpha1.FaultNoAnswer:
		return http.StatusInsufficientStorage
	case e.Sent:
		return http.StatusBadGateway
	}
	return http.StatusServiceUnavailable
}

func (e Error) Error() string {
	var cause, end string
	switch e.Cause {
	case v1alpha1.FaultDiskFull:
		cause, end = "The disk of the volume "+e.Volume+" is full.", "when it has room, with a restart if necessary"
	case v1alpha1.FaultQuotaExceeded:
		cause = "The volume " + e.Volume + " has reached a quota of its file system."
		end = "with a restart, when it has room"
	case v1alpha1.FaultDiskError:
		cause = "The server has failed to write to the volume " + e.Volume + "."
		end = "with a restart, when the disk works again"
	case v1alpha1.FaultWriteLock:
		cause, end = "A transaction keeps the write lock of the database on "+e.Volume+".", "when it has ended"
	case v1alpha1.FaultNoAnswer:
		cause, end = "The server on "+e.Volume+" no longer answers.", "after its restart"
	}
	effect := " Nothing was written."
	if e.Sent {
		effect = " This write may not be stored, so repeat it."
	}
	return cause + effect + " Writes return by themselves " + end + ". To see the next step: kubectl chroma status"
}

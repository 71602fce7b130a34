package v1

// Restore of an object in its Status.
type Restore struct {
	// The ID of the request, source for spec.storage.source, on-create for spec.backup.restoreOnCreate, emptied for a
	// volume that has lost its data, or interrupted for a restore that a deleted object has left unfinished.
	ID string `json:"id"`
	// Choosing, Filling, Checking or Writing, and in the end Succeeded, StartedEmpty, KeptData, Refused, Failed or
	// Cancelled.
	Phase string `json:"phase"`
	// InUse, Partial or New. With the last two, the object is not Ready and has no backups.
	Data string `json:"data"`
	// The ID of the backup whose records are written.
	Snapshot string `json:"snapshot,omitempty"`
	// The Pod that works on the phase, or did so last.
	Pod string `json:"pod,omitempty"`
	// The number of errors in this phase.
	Failures int32 `json:"failures,omitempty"`
	// The last result or error of the agent.
	Message string `json:"message,omitempty"`
	// The time of the last change of the phase, or of the last failure.
	Time string `json:"time"`
	// If the restore replaces the data of a single node: Restoring, then BackingUp, and in the end BackedUp or
	// NotBackedUp.
	Replacement string `json:"replacement,omitempty"`
}

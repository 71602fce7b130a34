package ledger

import (
	"encoding/json"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// An AttemptState says how far an attempt has come.
type AttemptState string

const (
	// NoAttempt means that every recorded version may have opened the data.
	NoAttempt AttemptState = ""
	// Recorded means that the version is in the record, and no Pod has it. The status has the attempt.
	Recorded AttemptState = "Recorded"
	// Sent means that the function has sent the Pod to Crossplane, and has not seen it yet. The status has the attempt.
	Sent AttemptState = "Sent"
	// Waiting means that the Pod exists, and no server has started in it. Only the Pod has the attempt, so that it ends if
	// the Pod vanishes.
	Waiting AttemptState = "Waiting"
)

// An Attempt to start a server with a version that is recorded but has not started. The versions of a Record include
// it, so a program that reads only them is on the safe side.
type Attempt struct {
	State AttemptState
	// Opened is the record without the versions of the attempt.
	Opened Record
}

// Pending says whether there is an attempt.
func (a Attempt) Pending() bool { return a.State != NoAttempt }

// SameOpened says whether two attempts began with the same record.
func (a Attempt) SameOpened(other Attempt) bool {
	return a.Pending() && other.Pending() && a.Opened.Equal(other.Opened) &&
		a.Opened.RecoveryImage == other.Opened.RecoveryImage
}

// AttemptOfPod reads the attempt that a Pod belongs to. The annotation is created with the Pod, so it does not depend
// on a later write.
func AttemptOfPod(annotations map[string]string) Attempt {
	return attemptOf(Waiting, Parse(annotations[v1alpha1.AnnotationDataBefore]))
}

// PodAnnotations of the Pod that the function sends for the attempt.
func (a Attempt) PodAnnotations() map[string]string {
	if !a.Pending() {
		return nil
	}
	return map[string]string{v1alpha1.AnnotationDataBefore: a.Opened.Text()}
}

// AttemptInStatus reads the attempt in the status of a Chroma.
func AttemptInStatus(status v1alpha1.ChromaStatus) Attempt {
	stored := status.DataAttempt
	if stored == nil {
		return Attempt{}
	}
	return attemptOf(AttemptState(stored.State), FromStatus(v1alpha1.ChromaStatus{
		DataRecord: stored.Record, DataProduct: stored.Product, DataVersion: stored.Versions[stored.Product],
		DataVersions: stored.Versions,
		DataAhead:    stored.Ahead, DataIncidentsSettled: stored.IncidentsSettled, RecoveryImage: stored.RecoveryImage,
	}))
}

// WriteStatus writes the attempt into a status. In another state than Recorded or Sent, it removes the attempt.
func (a Attempt) WriteStatus(status *v1alpha1.ChromaStatus) {
	status.DataAttempt = nil
	if opened := a.Opened; a.State == Recorded || a.State == Sent {
		status.DataAttempt = &v1alpha1.DataAttempt{
			State: string(a.State), Record: opened.number(), Product: opened.Last, Versions: opened.versions(),
			Ahead: opened.Ahead, IncidentsSettled: opened.Settled, RecoveryImage: opened.RecoveryImage,
		}
	}
}

func attemptOf(state AttemptState, opened *Record) Attempt {
	if opened == nil {
		return Attempt{}
	}
	return Attempt{State: state, Opened: *opened}
}

// Text of the record, for Parse.
func (r Record) Text() string {
	var status v1alpha1.ChromaStatus
	r.WriteStatus(&status)
	text, err := json.Marshal(status)
	if err != nil {
		return "" // A status always encodes.
	}
	return string(text)
}

// Parse the text of a record. It is nil when the text has none.
func Parse(written string) *Record {
	var status v1alpha1.ChromaStatus
	if written == "" || json.Unmarshal([]byte(written), &status) != nil {
		return nil
	}
	return FromStatus(status)
}

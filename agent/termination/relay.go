package termination

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// PollInterval is how often a container that only reports looks for a new status.
const PollInterval = 2 * time.Second

// RepeatInterval is the usual time until a status is repeated. After ten minutes, the kubelet forgets a container's back-off.
const RepeatInterval = 11 * time.Minute

// A Relay passes a changing status to the function. The kubelet reads the message when the container ends, and then
// starts the container again.
type Relay struct {
	TerminationLog string `default:"/dev/termination-log"             help:"File for the status, which the kubelet copies into the status of the Pod."`
	Relayed        string `default:"/tmp/function-chroma-status.json" help:"File that remembers the last status while a container restarts."`
}

// relayed is the last status of the volume that needs no further report.
type relayed struct {
	Message string `json:"message"`
	// Passed says that a container has ended for the message. Otherwise, prepare left the message on the volume.
	Passed bool `json:"passed,omitempty"`
	// PassedOnceAt is the time of that end. It is zero after the repetition.
	PassedOnceAt time.Time `json:"passedOnceAt,omitzero"`
}

// Begin with the status that prepare left on the volume. If prepare failed, that status is an earlier one, and must not
// be reported.
func (r Relay) Begin(message []byte) error {
	if !r.InPod() {
		return nil
	}
	return store(r.Relayed, relayed{Message: string(message)})
}

// unstoredSuffix names the file with a status that prepare could not leave on the volume.
const unstoredSuffix = ".unstored"

// KeepUnstored keeps the status of a prepare that has failed. Nil: it has not.
func (r Relay) KeepUnstored(status *v1alpha1.VolumeStatus) error {
	if !r.InPod() {
		return nil
	}
	return store(r.Relayed+unstoredSuffix, status)
}

// Unstored returns the status of KeepUnstored.
func (r Relay) Unstored() (status *v1alpha1.VolumeStatus) {
	if text, err := os.ReadFile(r.Relayed + unstoredSuffix); err != nil || json.Unmarshal(text, &status) != nil {
		return nil
	}
	return status
}

// Pass a new status to the kubelet, and say whether the container must end for it. It ends once for each status, and
// never after an error: the kubelet would restart it without end.
func (r Relay) Pass(message []byte, changed bool, log func(error)) (end bool) {
	last := r.last()
	isNew := message != nil && string(message) != last.Message && (changed || last.Passed)
	if isNew {
		last = relayed{Message: string(message), Passed: true, PassedOnceAt: time.Now()}
	}
	// The kubelet keeps only the message of a container's last end. So a crash must leave the status again.
	if written, _ := os.ReadFile(r.TerminationLog); last.Passed && string(written) != last.Message {
		if err := os.WriteFile(r.TerminationLog, []byte(last.Message), 0o600); err != nil {
			log(fmt.Errorf("cannot report the status of the volume: %w", err))
			return false
		}
	}
	if !isNew {
		return false
	}
	if err := store(r.Relayed, last); err != nil {
		log(err)
		return false
	}
	return true
}

// Repeat a status that was passed once, and that is still the last one after some time. It says whether the container must end for
// that. The kubelet's garbage collection can remove an ended container with its message, before the function has read it.
func (r Relay) Repeat(message []byte, after time.Duration, log func(error)) (end bool) {
	last := r.last()
	if last.Message != string(message) || last.PassedOnceAt.IsZero() || time.Since(last.PassedOnceAt) < after {
		return false
	}
	last.PassedOnceAt = time.Time{}
	if err := errors.Join(os.WriteFile(r.TerminationLog, message, 0o600), store(r.Relayed, last)); err != nil {
		log(fmt.Errorf("cannot repeat the report: %w", err))
		return false
	}
	return true
}

// InPod says whether a kubelet has created the file for the termination message.
func (r Relay) InPod() bool {
	_, err := os.Stat(r.TerminationLog)
	return err == nil
}

func (r Relay) last() relayed {
	last := relayed{}
	if text, err := os.ReadFile(r.Relayed); err != nil || json.Unmarshal(text, &last) != nil {
		return relayed{} // At worst, the status is reported once more.
	}
	return last
}

func store(path string, value any) error {
	text, err := json.Marshal(value)
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("cannot remember the status of the volume: %w", err)
	}
	return nil
}

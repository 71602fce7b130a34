package state

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Stall is a running server that fails to apply its log, or may apply it to torn indexes.
type Stall struct {
	Collections []string `json:"collections"`
	// Restart asks the function for a new Pod, whose agent repairs the log and the indexes.
	Restart bool `json:"restart,omitempty"`
	// Torn says that the indexes may be torn. Only the check of a new Pod ends such a stall.
	Torn bool `json:"torn,omitempty"`
}

// IsTorn says whether there is a stall with indexes that may be torn.
func (s *Stall) IsTorn() bool { return s != nil && s.Torn }

// EndStall in a new Pod. If its check fails, its server must not count as restarted, or each Pod would ask for the next one.
// The indexes still need the full check.
func (s *State) EndStall() {
	if s.Stall.IsTorn() {
		s.FirstStart, s.Host.Boot, s.Synced = 0, "", ""
		if !s.Log.HasVectors() { // The restarted server can have finished the index, and only the log would show its wrong vectors.
			s.Suspicion = Suspicion{SuspectVectors: true}
		}
	}
	s.Stall = nil
}

// report the stall in a status.
func (s *Stall) report(status v1alpha1.VolumeStatus) v1alpha1.VolumeStatus {
	if s != nil {
		status.State, status.Collections, status.Message, status.Restart = v1alpha1.VolumeServerStalled, s.Collections, "", s.Restart
		if s.Torn {
			status.Message = "The server's container has restarted during writes. If it lacked memory, raise spec.resources.limits.memory."
		}
	}
	return status
}

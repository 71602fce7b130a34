package state

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Stall is a running server that fails to apply its log.
type Stall struct {
	Collections []string `json:"collections"`
	// Restart asks the function for a new Pod, whose agent repairs the log.
	Restart bool `json:"restart,omitempty"`
}

// report the stall in a status.
func (s *Stall) report(status v1alpha1.VolumeStatus) v1alpha1.VolumeStatus {
	if s != nil {
		status.State, status.Collections, status.Message, status.Restart = v1alpha1.VolumeServerStalled, s.Collections, "", s.Restart
	}
	return status
}

package volume

import "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// A stall is a running server that fails to apply its log.
type stall struct {
	Collections []string `json:"collections"`
	// Restart asks the function for a new Pod, whose agent repairs the log.
	Restart bool `json:"restart,omitempty"`
}

// stalledAt these lags. The state asks for one restart for each entry, because a second one would not help. Without lags, the stall ends.
func (s state) stalledAt(lags []Lag, canStart bool) state {
	if len(lags) == 0 {
		s.Stall = nil
		return s
	}
	next, first := &stall{Restart: s.Stall != nil && s.Stall.Restart}, lags[0].Entry
	for i := range lags {
		next.Collections, first = append(next.Collections, lags[i].Name), min(first, lags[i].Entry)
	}
	if canStart && !next.Restart && first != s.RestartedFor {
		next.Restart, s.RestartedFor = true, first
	}
	s.Stall = next
	return s
}

// report the stall in a status.
func (s *stall) report(status v1alpha1.VolumeStatus) v1alpha1.VolumeStatus {
	if s != nil {
		status.State, status.Collections, status.Message, status.Restart = v1alpha1.VolumeServerStalled, s.Collections, "", s.Restart
	}
	return status
}

// ReportStall remembers the collections whose log the running server fails to apply. Without any, it ends an earlier report.
func ReportStall(folder string, lags []Lag) error {
	before, err := readState(folder)
	if err != nil {
		return err
	}
	disk, err := readDisk(folder)
	if err != nil {
		return err
	}
	next := before.stalledAt(lags, !disk.exhausted()) // Chroma cannot start on a full volume.
	if string(next.message()) == string(before.message()) {
		return nil
	}
	next.Changed = true
	return writeState(folder, next)
}

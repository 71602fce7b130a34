package state

// A Suspicion remembers that vectors can be old, because they are from a damaged index or the log has lost later ones. Afterwards the
// data looks intact, so no check could find that out again.
type Suspicion struct {
	// SuspectVectors lets each status of the volume warn.
	SuspectVectors bool `json:"suspectVectors,omitempty"`
	// WarnUntil is the number of the server start that ends the warning. The kubelet reads the status before it starts a
	// server, so only that start proves that the warning has arrived. 0: no check has finished since.
	WarnUntil int `json:"warnUntil,omitempty"`
}

// UntilNextStart is the Suspicion after a finished check.
func UntilNextStart(suspect bool, starts int) Suspicion {
	if !suspect {
		return Suspicion{}
	}
	return Suspicion{SuspectVectors: true, WarnUntil: starts + 1}
}

// Warns says whether the next status must have the warning, after this total number of server starts.
func (s Suspicion) Warns(starts int) bool {
	return s.SuspectVectors && (s.WarnUntil == 0 || starts < s.WarnUntil)
}

// Suspect the vectors of a volume. Call it before such vectors are written.
func Suspect(folder string) error {
	return Update(folder, func(s *State) { s.Suspicion = Suspicion{SuspectVectors: true} })
}

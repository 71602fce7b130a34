package volume

// Changed returns the Message of a volume's present status, and says whether the status has changed since Prepare. The message is nil if
// the volume has no status. Changed only reads the state file, so it works on a read-only mount.
func Changed(folder string) (message []byte, changed bool) {
	s, err := readState(folder)
	if err != nil {
		return nil, false
	}
	return s.message(), s.Changed
}

// message with the status. Nil: there is none.
func (s state) message() []byte {
	if s.Prepared == nil {
		return nil
	}
	return Message(*s.status())
}

package state

// ChangeLineage of a volume, and return the new one. A log without a history has none.
func ChangeLineage(folder string, change func(present string) string) (string, error) {
	s, err := Read(folder)
	if err != nil || !s.Log.HasHistory() {
		return "", err
	}
	before := s.Lineage
	if s.Lineage = change(before); s.Lineage == before {
		return before, nil
	}
	return s.Lineage, Write(folder, s)
}

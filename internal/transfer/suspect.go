package transfer

// suspicion says why the source of the collection may be damaged. Empty: it is not suspect.
func (t *task) suspicion() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.source.Suspect
}

// onlyAdds says that the target keeps each record and each value of metadata that it has.
func (t *task) onlyAdds() bool { return t.options.OnlyMissing || t.suspicion() != "" }

// spareTarget takes the overwrites of some IDs, and all deletions, out of the plan of a suspect collection.
func (t *task) spareTarget(ids []string) {
	if t.suspicion() == "" {
		return
	}
	t.ledger.set(kept, t.ledger.in(ids, different)...)
	t.surplus = nil
}

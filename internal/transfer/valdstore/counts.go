package valdstore

// AgentCounts says how many vectors each agent has listed to the last reader, by the name of its Pod.
func (s *Store) AgentCounts() map[string]int64 {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.compared == nil || s.compared.listed.Load() == nil {
		return nil
	}
	counts := map[string]int64{}
	for _, m := range s.compared.members {
		counts[m.name] = m.vectors.Load()
	}
	return counts
}

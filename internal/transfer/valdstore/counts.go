package valdstore

import "context"

// StoredCounts says how many indexed vectors each agent has, by the name of its Pod. It omits agents that fail.
func (s *Store) StoredCounts(ctx context.Context) map[string]int64 {
	counts := map[string]int64{}
	for _, a := range s.findAgents(ctx).agents {
		count, err := a.count(ctx)
		if err == nil {
			counts[a.name] = count.Stored
		}
	}
	return counts
}

package termination

import (
	"encoding/json"
	"maps"
	"slices"
)

// AbridgeAgents deletes agents of Vald from the counts in a result until the result fits. The kubelet shares 12 KB
// among all containers of a Pod, and a service mesh adds some.
func AbridgeAgents(result any, counts map[string]int64) {
	const room = 3000
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(counts))) {
		text, err := json.Marshal(result)
		if err != nil || len(text) <= room {
			return
		}
		delete(counts, name)
	}
}

package finding

import (
	"slices"
	"testing"
)

func TestEveryProblemOfDataChoosesItsDamage(t *testing.T) {
	for _, entry := range Table() {
		isOfData := slices.Contains(entry.Conditions, DataIntact) || slices.Contains(entry.Conditions, DataRestored)
		if _, isListed := Damages()[entry.Reason]; entry.Level == Problem && isOfData && !isListed {
			t.Errorf("%s needs a place in Damages", entry.Reason)
		}
	}
}

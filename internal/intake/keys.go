package intake

import (
	"encoding/json"
	"hash/maphash"
)

const (
	// LargestDescription of a collection, which has its metadata and each key that a record ever had. No component can
	// read more than 4 MiB from the sysdb, and no setting changes that.
	LargestDescription = 3 << 20
	// aroundKey is the most that a description needs for a key with values of one type, beside its name.
	aroundKey = 110
)

// ErrDescription refuses a request that would exceed LargestDescription.
const ErrDescription = Error("The collection's own metadata and the different keys of its records would need more " +
	"than 3 MiB, which is about 25,000 short keys. Distributed Chroma could soon read the collection no more. " +
	"Nothing was written. Put what varies into values, not into keys.")

var seed = maphash.MakeSeed() //nolint:gochecknoglobals // It never changes.

// keys of records, with the size that each needs in a description.
type keys struct {
	sizes map[uint64]int
	total int
}

func (k *keys) add(key string) {
	// More than a description can have would only take memory.
	if hash := maphash.String(seed, key); k.sizes[hash] == 0 && k.total <= 4*LargestDescription {
		quoted, _ := json.Marshal(key) //nolint:errchkjson // It is a string.
		k.put(hash, len(quoted)+aroundKey)
	}
}

func (k *keys) put(hash uint64, size int) {
	if k.sizes == nil {
		k.sizes = map[uint64]int{}
	}
	k.total += size - k.sizes[hash]
	k.sizes[hash] = size
}

// growth is the size of those other keys that are new.
func (k *keys) growth(other keys) (sum int) {
	for hash, size := range other.sizes {
		sum += size - k.sizes[hash]
	}
	return sum
}

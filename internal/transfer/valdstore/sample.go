package valdstore

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// sampleSize is small, because each sample is a tag of the backup.
const sampleSize = 16

// A sample has the vectors of an agent whose IDs have the lowest hashes, in that order.
type sample []sampled

// A sampled vector is stored in backups with this layout.
type sampled struct {
	Hash uint64
	// Version changes with the timestamp. It is only compared with itself, so no clock matters.
	Version  uint16
	Replicas uint16
}

func hashOf(id string) uint64 {
	sum := sha256.Sum256([]byte(id))
	return binary.BigEndian.Uint64(sum[:])
}

func sampledOf(vector valdclient.Vector) sampled {
	// The timestamps of a client can all end in zeros.
	const prime = 65521
	return sampled{Hash: hashOf(vector.ID), Version: uint16(vector.Timestamp % prime)} //nolint:gosec // It is a checksum.
}

func (s sample) has(vector valdclient.Vector) bool {
	now := sampledOf(vector)
	return slices.ContainsFunc(s, func(then sampled) bool { return then.Hash == now.Hash && then.Version == now.Version })
}

func (s sample) String() string {
	raw, _ := binary.Append(nil, binary.BigEndian, s) // All fields have a fixed size.
	return base64.RawURLEncoding.EncodeToString(raw)
}

// parseSample returns an empty sample for a text that is none.
func parseSample(text string) sample {
	size := binary.Size(sampled{})
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw)%size != 0 {
		return nil
	}
	parsed := make(sample, len(raw)/size)
	_, _ = binary.Decode(raw, binary.BigEndian, parsed) // The length is checked.
	return parsed
}

// A tally sums up what one agent has listed. Its sample has no numbers of replicas.
type tally struct {
	count, oldest int64
	sample        sample
}

func (t *tally) add(vector valdclient.Vector) {
	if t.count == 0 || vector.Timestamp < t.oldest {
		t.oldest = vector.Timestamp
	}
	t.count++
	one := sampledOf(vector)
	at, known := slices.BinarySearchFunc(t.sample, one, func(a, b sampled) int { return cmp.Compare(a.Hash, b.Hash) })
	if !known && at < sampleSize {
		t.sample = slices.Insert(t.sample[:min(len(t.sample), sampleSize-1)], at, one)
	}
}

func (t *tally) hasVectorBefore(moment time.Time) bool {
	return t.count > 0 && t.oldest < moment.UnixNano()
}

// entriesOf the vectors of some samples, by their hashes. The entry of a vector that no agent has is empty.
func (l *listing) entriesOf(samples []sample) map[uint64]entry {
	found := map[uint64]entry{}
	for _, one := range slices.Concat(samples...) {
		found[one.Hash] = entry{}
	}
	for _, e := range l.entries {
		hash := hashOf(e.id)
		if _, wanted := found[hash]; wanted {
			found[hash] = e
		}
	}
	return found
}

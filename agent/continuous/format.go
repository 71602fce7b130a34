// Package continuous saves the writes of a running server in steps, and adds them to a restored full backup.
// docs/development/continuous.md describes the design and the format.
package continuous

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"time"

	"github.com/function-chroma/function-chroma/internal/receipt"
)

// Version of the format of steps and cursors.
const Version = 1

// A kind of frame. A step is a header, any changes, and a checksum.
type kind byte

const (
	kindHeader     kind = 'H'
	kindRow        kind = 'R'
	kindRowRemoved kind = 'D'
	kindPosition   kind = 'P'
	kindLogRemoved kind = 'X'
	kindEntry      kind = 'E'
	kindCounts     kind = 'C'
	kindChecksum   kind = 'S'
	// kindRefusal ends an answer of the agent at any point. It is never stored.
	kindRefusal kind = 'F'
)

// largestFrame keeps a damaged length from taking all memory.
const largestFrame = 4 * largestRow

var errDamaged = errors.New("its content is damaged")

type header struct {
	Version int `json:"version"`
	// Previous is the checksum of the step before, or the origin of the full backup.
	Previous string `json:"previous"`
	// Time before which the step has all writes. At Unchanged, the server still had the state of the step before.
	Time      time.Time `json:"time"`
	Unchanged time.Time `json:"unchanged"`
	// Reading and BackedUp matter only while the steps are saved.
	Reading  reading   `json:"reading"`
	BackedUp time.Time `json:"backedUp,omitzero"`
}

type counts struct {
	Collections int `json:"collections"`
	Records     int `json:"records"`
	// Receipt comes with the counts, because a further frame would need a new version of the format.
	Receipt receipt.Receipt `json:"receipt,omitzero"`
}

// An encoder writes one step.
type encoder struct {
	to       io.Writer
	checksum hash.Hash
}

func newEncoder(to io.Writer) encoder {
	checksum := sha256.New()
	return encoder{to: io.MultiWriter(to, checksum), checksum: checksum}
}

func frameStart(k kind, size int) []byte {
	return binary.AppendUvarint([]byte{byte(k)}, uint64(size)) //nolint:gosec // It is a length.
}

func (e encoder) frame(k kind, content []byte) error {
	_, err := e.to.Write(frameStart(k, len(content)))
	if err == nil {
		_, err = e.to.Write(content)
	}
	return err
}

func (e encoder) json(k kind, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return e.frame(k, text)
}

func (e encoder) end() error { return e.frame(kindChecksum, e.checksum.Sum(nil)) }

// A step without its entries, which can have gigabytes.
type step struct {
	header
	counts

	checksum    string
	rows        [][]byte
	removedRows []digest
	positions   []position
	removedLogs []string
}

// A decoder reads steps that follow each other.
type decoder struct {
	from     *bufio.Reader
	checksum hash.Hash
}

func newDecoder(from io.Reader) decoder {
	return decoder{from: bufio.NewReaderSize(from, 1<<16), checksum: sha256.New()}
}

// begin the step that follows a checksum.
func (d decoder) begin(previous string) (h header, err error) {
	d.checksum.Reset()
	k, content, err := d.frame()
	switch {
	case err != nil:
		return h, err
	case k != kindHeader || json.Unmarshal(content, &h) != nil:
		return h, errDamaged
	case h.Version != Version:
		return h, fmt.Errorf("it has the format %d, and this agent knows only %d: upgrade function-chroma",
			h.Version, Version)
	case h.Previous != previous:
		return h, errors.New("it is missing, and another step has its place")
	}
	return h, nil
}

// finish a step. Its entries are verified only at the end, so discard them after an error.
func (d decoder) finish(h header, entry func([]byte) error) (step, error) {
	s := step{header: h}
	for {
		k, content, err := d.frame()
		if err != nil {
			return s, err
		}
		switch {
		case k == kindEntry:
			err = entry(content)
		case k == kindChecksum && bytes.Equal(content, d.checksum.Sum(nil)):
			s.checksum = hex.EncodeToString(content)
			return s, nil
		case !s.add(k, content):
			err = errDamaged
		}
		if err != nil {
			return s, err
		}
	}
}

// verify the next step.
func (d decoder) verify(previous string) (step, error) {
	h, err := d.begin(previous)
	if err != nil {
		return step{}, err
	}
	return d.finish(h, func([]byte) error { return nil })
}

func (s *step) add(k kind, content []byte) (valid bool) {
	switch {
	case k == kindRow:
		s.rows = append(s.rows, content)
	case k == kindRowRemoved && len(content) == len(digest{}):
		s.removedRows = append(s.removedRows, digest(content))
	case k == kindLogRemoved:
		s.removedLogs = append(s.removedLogs, string(content))
	case k == kindPosition:
		s.positions = append(s.positions, position{})
		return json.Unmarshal(content, &s.positions[len(s.positions)-1]) == nil
	default:
		return k == kindCounts && json.Unmarshal(content, &s.counts) == nil
	}
	return true
}

func (d decoder) frame() (kind, []byte, error) {
	first, err := d.from.ReadByte()
	k, size := kind(first), uint64(0)
	if err == nil {
		size, err = binary.ReadUvarint(d.from)
	}
	if size > largestFrame {
		return k, nil, errDamaged
	}
	content := make([]byte, size)
	if err == nil {
		_, err = io.ReadFull(d.from, content)
	}
	switch refused := new(refusal); {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return k, nil, errors.New("it is missing, or ends too early")
	case err != nil:
		return k, nil, fmt.Errorf("cannot read it: %w", err)
	case k == kindRefusal && json.Unmarshal(content, refused) == nil:
		return k, nil, refused
	case k != kindChecksum:
		d.checksum.Write(frameStart(k, len(content)))
		d.checksum.Write(content)
	}
	return k, content, nil
}

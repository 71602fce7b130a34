package hnsw

import (
	"bufio"
	"errors"
	"io"
	"slices"
)

// The operations of pickle that Chroma writes. Chroma 1.x uses protocol 3. Chroma 0.x uses Python's protocol 4 or 5, and wraps the same
// dictionary in an object.
const (
	opProtocol    = 0x80
	opFrame       = 0x95
	opEmptyDict   = '}'
	opMark        = '('
	opSetItem     = 's'
	opSetItems    = 'u'
	opNone        = 'N'
	opString      = 'X'
	opShortString = 0x8c
	opByte        = 'K'
	opShort       = 'M'
	opInt         = 'J'
	opLong        = 0x8a
	opMemoize     = 0x94
	opGet         = 'h'
	opLongGet     = 'j'
	opGlobal      = 0x93
	opEmptyTuple  = ')'
	opNewObject   = 0x81
	opBuild       = 'b'
	opStop        = '.'
)

// errPickle says that the file is no pickle, or not a whole one.
var errPickle = errors.New("unexpected content")

// ids is the content of index_metadata.pickle.
type ids struct {
	// labels of the records. Nil: the pickle has no such item.
	labels map[string]uint32
	// items of that dictionary. An ID that a damaged file repeats counts each time.
	items uint64
	// onlyCount leaves the labels empty, which saves most of the time.
	onlyCount bool
	// total is the last label that was given away. Chroma 0.x counts some labels that it never uses.
	total uint64
	// position in the log that the index has reached at least.
	position uint64
	// checkpoint is the exact position, and dimension that of the vectors. 0: the pickle has none.
	checkpoint, dimension uint64
	// legacy is the position that Chroma up to 0.5 kept in the pickle instead of the database.
	legacy uint64
	// pairs is 0 if the dictionaries of both directions have the same items. A sum of hashes needs no memory for the second dictionary.
	pairs uint64
}

// parseIDs returns ErrUnknown for a whole pickle with other operations or items than Chroma writes.
func parseIDs(from io.Reader, wanted ids) (ids, error) {
	p, m := &pickle{from: bufio.NewReaderSize(from, 1<<16)}, machine{found: wanted}
	for first := true; ; first = false {
		op, argument, err := p.operation()
		switch {
		case err != nil:
			return ids{}, err
		case first && op != opProtocol:
			return ids{}, errPickle
		case op == opStop:
			return m.result(p)
		case !m.unknown:
			m.unknown = !m.run(op, argument)
		}
	}
}

type pickle struct {
	from *bufio.Reader
	// rest is the unread end of the reader's buffer. Asking the reader for each argument would double the time.
	rest []byte
}

// ReadByte returns the next byte.
func (p *pickle) ReadByte() (byte, error) {
	text, err := p.take(1)
	if err != nil {
		return 0, err
	}
	return text[0], nil
}

func (p *pickle) skipLine() (err error) {
	for last := byte(0); err == nil && last != '\n'; {
		last, err = p.ReadByte()
	}
	return err
}

// operation reads the next operation of any binary protocol. Its argument is valid until the next one.
func (p *pickle) operation() (op byte, argument []byte, err error) {
	if op, err = p.ReadByte(); err != nil {
		return 0, nil, err
	}
	switch op {
	case opProtocol, opByte, opGet, 'q', 0x82:
		argument, err = p.take(1)
	case opShort, 0x83:
		argument, err = p.take(2)
	case opInt, opLongGet, 'r', 0x84:
		argument, err = p.take(4)
	case opFrame, 'G':
		argument, err = p.take(8)
	case opShortString, opLong, 'U', 'C':
		argument, err = p.counted(1)
	case opString, 'T', 'B', 0x8b:
		argument, err = p.counted(4)
	case 0x8d, 0x8e, 0x96:
		argument, err = p.counted(8)
	case 'c': // The names of a module and of a class.
		if err = p.skipLine(); err == nil {
			err = p.skipLine()
		}
	case opEmptyDict, opMark, opSetItem, opSetItems, opNone, opMemoize, opGlobal, opEmptyTuple, opNewObject, opBuild, opStop,
		']', 'a', 'e', 't', 'R', 0x85, 0x86, 0x87, 0x88, 0x89, 0x8f, 0x90, 0x91, 0x92:
	default:
		err = errPickle
	}
	return op, argument, err
}

// counted reads an argument that begins with its length.
func (p *pickle) counted(size uint64) ([]byte, error) {
	length, err := p.take(size)
	if err != nil {
		return nil, err
	}
	return p.take(littleEndian(length))
}

// take the next bytes.
func (p *pickle) take(size uint64) (text []byte, err error) {
	if size <= uint64(len(p.rest)) {
		text, p.rest = p.rest[:size], p.rest[size:]
		return text, nil
	}
	_, _ = p.from.Discard(p.from.Buffered() - len(p.rest)) // Buffered bytes cannot fail.
	text, err = p.read(size)
	p.rest, _ = p.from.Peek(p.from.Buffered())
	return text, err
}

// read the next bytes from the reader. A damaged size does not allocate more than the file has.
func (p *pickle) read(size uint64) ([]byte, error) {
	const longest = 1 << 31
	if size >= longest {
		return nil, errPickle
	}
	if int(size) > p.from.Size() {
		text, err := io.ReadAll(io.LimitReader(p.from, int64(size)))
		if err == nil && len(text) < int(size) {
			err = io.ErrUnexpectedEOF
		}
		return text, err
	}
	text, err := p.from.Peek(int(size))
	if err != nil {
		return nil, err
	}
	_, err = p.from.Discard(int(size))
	return text, err
}

func littleEndian(text []byte) (number uint64) {
	for _, b := range slices.Backward(text) {
		number = number<<8 | uint64(b)
	}
	return number
}

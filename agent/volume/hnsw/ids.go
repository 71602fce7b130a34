package hnsw

import (
	"bufio"
	"encoding/binary"
)

// batch is the number of items that pickle writes at once.
const batch = 1000

// writeIDs writes index_metadata.pickle with the items that Chroma writes.
func (b *builder) writeIDs() error {
	return b.write(fileIDs, func(to *bufio.Writer) error {
		text := appendText([]byte{opProtocol, 3, opEmptyDict, opMark}, "dimensionality")
		text = appendText(append(text, opNone), "total_elements_added")
		text = appendText(appendNumber(text, len(b.ids)), "max_seq_id")
		text = appendText(append(text, opNone), "id_to_label")
		text = b.writeDictionary(to, text, func(text []byte, id string, label int) []byte { return appendNumber(appendText(text, id), label) })
		text = appendText(text, "label_to_id")
		text = b.writeDictionary(to, text, func(text []byte, id string, label int) []byte { return appendText(appendNumber(text, label), id) })
		text = append(appendText(text, "id_to_seq_id"), opEmptyDict, opSetItems, opStop)
		_, err := to.Write(text)
		return err
	})
}

// writeDictionary writes the text before it and an item for each element. It returns the end that is not yet written.
func (b *builder) writeDictionary(to *bufio.Writer, text []byte, item func(text []byte, id string, label int) []byte) []byte {
	text = append(text, opEmptyDict, opMark)
	for i, id := range b.ids {
		if i%batch == batch-1 {
			_, _ = to.Write(append(text, opSetItems)) // The writer returns its first error at the end.
			text = append(text[:0], opMark)
		}
		text = item(text, id, i+1)
	}
	return append(text, opSetItems)
}

func appendText(text []byte, value string) []byte {
	text = binary.LittleEndian.AppendUint32(append(text, opString), uint32(len(value))) //nolint:gosec // IDs are short.
	return append(text, value...)
}

func appendNumber(text []byte, value int) []byte {
	return binary.LittleEndian.AppendUint32(append(text, opInt), uint32(value)) //nolint:gosec // An index has fewer than 2^32 elements.
}

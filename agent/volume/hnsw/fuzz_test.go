package hnsw

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
)

// pickled is the file of an index with the records a (label 1) and b (label 2).
func pickled() []byte {
	text := []byte{opProtocol, 3, opEmptyDict, opMark}
	add := func(s string) {
		text = append(text, opString)
		text = binary.LittleEndian.AppendUint32(text, uint32(len(s)))
		text = append(text, s...)
	}
	add("dimensionality")
	text = append(text, opNone)
	add("total_elements_added")
	text = append(text, opByte, 2)
	add("id_to_label")
	text = append(text, opEmptyDict, opMark)
	add("a")
	text = append(text, opByte, 1)
	add("b")
	text = append(text, opShort, 2, 0, opSetItems)
	add("label_to_id")
	text = append(text, opEmptyDict, opMark, opByte, 1)
	add("a")
	text = append(text, opByte, 2)
	add("b")
	return append(text, opSetItems, opSetItems, opStop)
}

// python is the same file as Chroma 0.x writes it: an object, with texts that refer to earlier ones.
const python = "\x80\x05\x95\x00\x00\x00\x00\x00\x00\x00\x00\x8c\x01m\x94\x8c\x01C\x94\x93\x94)\x81\x94}\x94(" +
	"\x8c\x14total_elements_added\x94K\x05\x8c\x0clabel_to_id_\x94}\x94K\x01\x8c\x01a\x94s" +
	"\x8c\x0bid_to_label\x94}\x94(h\x08K\x01\x8c\x01b\x94K\x05u\x8c\x0cid_to_seq_id\x94}\x94j\x08\x00\x00\x00M\x00\x01sub."

func TestParseIDs(t *testing.T) {
	rust, long := string(pickled()), strings.Repeat("x", 2<<16)
	for name, tc := range map[string]struct {
		text string
		want ids
		err  error
	}{
		"Rust":          {text: rust, want: ids{labels: map[string]uint32{"a": 1, "b": 2}, items: 2, total: 2}},
		"Python":        {text: python, want: ids{labels: map[string]uint32{"a": 1, "b": 5}, items: 2, total: 5, position: 256}},
		"LongID":        {text: "\x80\x03}(\x8c\x0bid_to_label}X\x00\x00\x02\x00" + long + "K\x01su.", want: ids{labels: map[string]uint32{long: 1}, items: 1}},
		"NoRecords":     {text: "\x80\x03}(\x8c\x0bid_to_label}u.", want: ids{labels: map[string]uint32{}}},
		"Truncated":     {text: python[:60], err: io.EOF},
		"Zeros":         {text: rust[:20] + strings.Repeat("\x00", 20) + rust[40:], err: errPickle},
		"NoPickle":      {text: "The memory limit is too small.", err: io.ErrUnexpectedEOF},
		"BytesAfterEnd": {text: rust + "\x00", err: errPickle},
		"OtherItems":    {text: "\x80\x03}(\x8c\x03idsK\x01u.", err: ErrUnknown},
		"List":          {text: "\x80\x03}(\x8c\x0bid_to_label](\x8c\x01aeu.", err: ErrUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			for _, from := range []io.Reader{strings.NewReader(tc.text), iotest.OneByteReader(strings.NewReader(tc.text))} {
				got, err := parseIDs(from, ids{})
				got.pairs = 0 // Most of these files have only one direction.
				if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(ids{})); diff != "" || !errors.Is(err, tc.err) {
					t.Errorf("parseIDs(...): want the error %v, got %v; -want, +got:\n%s", tc.err, err, diff)
				}
			}
		})
	}
}

func FuzzParseIDs(f *testing.F) {
	f.Add(pickled())
	f.Add([]byte(python))
	f.Fuzz(func(t *testing.T, text []byte) {
		found, err := parseIDs(bytes.NewReader(text), ids{})
		if err == nil && len(found.labels) > len(text) {
			t.Errorf("%d labels in %d bytes", len(found.labels), len(text))
		}
		counted, failed := parseIDs(bytes.NewReader(text), ids{onlyCount: true})
		if !errors.Is(failed, err) || counted.items != found.items || counted.total != found.total {
			t.Errorf("counting: want %+v and %v, got %+v and %v", found, err, counted, failed)
		}
	})
}

// valid files of an index with two elements that link to each other.
func valid(t testing.TB) (head, elements, links []byte) {
	t.Helper()
	head, err := binary.Append(nil, binary.LittleEndian, header{
		Version: 1, Capacity: 2, Elements: 2, ElementSize: 28, LabelOffset: 20, VectorOffset: 12, MaxLinks: 1, MaxLinks0: 2, M: 1, EFConstruction: 100,
	})
	if err != nil {
		t.Fatal(err)
	}
	for element := range uint32(2) {
		elements = append(elements, 1, 0, 0, 0)
		for _, value := range []uint32{1 - element, 0, 0, 0, element + 1, 0} {
			elements = binary.LittleEndian.AppendUint32(elements, value)
		}
	}
	return head, elements, make([]byte, 8)
}

func folderWith(t *testing.T, head, elements, links []byte) string {
	t.Helper()
	folder := t.TempDir()
	for name, text := range map[string][]byte{fileHeader: head, fileVectors: elements, fileLinks: links, fileLengths: make([]byte, 8), fileIDs: pickled()} {
		if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

func open(t *testing.T, head, elements, links []byte) error {
	t.Helper()
	index, err := Open(folderWith(t, head, elements, links), 2, true)
	if err != nil {
		return err
	}
	defer index.Close()
	err = index.Verify()
	if vectors := index.Vectors(true); vectors.Has(vectors.Find("a")) && len(vectors.Read(vectors.Find("a"))) != 8 {
		t.Errorf("want a vector of 8 bytes, got %v", vectors.Read(vectors.Find("a")))
	}
	return err
}

func TestOpenValidIndex(t *testing.T) {
	head, elements, links := valid(t)
	if err := open(t, head, elements, links); err != nil {
		t.Error(err)
	}
}

// TestDamagedIndexKeepsWholeVectors: the server returns them too.
func TestDamagedIndexKeepsWholeVectors(t *testing.T) {
	head, elements, links := valid(t)
	for name, tc := range map[string]struct {
		head, elements, links []byte
		want                  []string
	}{
		"EndOfHeader":   {head[:60], elements, links, []string{"a", "b"}},
		"Links":         {head, elements, nil, []string{"a", "b"}},
		"EndOfElements": {head, elements[:40], links, []string{"a"}},
	} {
		t.Run(name, func(t *testing.T) {
			index, err := Open(folderWith(t, tc.head, tc.elements, tc.links), 2, true)
			if err != nil {
				t.Fatal(err)
			}
			defer index.Close()
			var damage Damage
			if err := index.Verify(); !errors.As(err, &damage) || index.Finished() {
				t.Errorf("want damage in both checks, got %v", err)
			}
			got := slices.DeleteFunc([]string{"a", "b"}, func(id string) bool { return index.Vectors(false).Find(id) == 0 })
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// FuzzOpen writes any header beside valid IDs. Damaged files give an error, never a panic.
func FuzzOpen(f *testing.F) {
	head, elements, links := valid(f)
	f.Add(head, elements, links)
	f.Fuzz(func(t *testing.T, head, elements, links []byte) {
		var damage Damage
		if err := open(t, head, elements, links); err != nil && !errors.As(err, &damage) && !errors.Is(err, ErrUnknown) {
			t.Errorf("want damage or an unknown format, got %v", err)
		}
	})
}

package history

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// secrets are values that occur only once, so that a search of the bytes finds them. Each has a kind, which says how it was deleted.
type secrets struct {
	*rand.Rand

	// texts by their kind. The trigrams are those of documents.
	texts, trigrams map[string][][]byte
	vectors         []secretVector
}

type secretVector struct {
	kind  string
	begin [4]float32
}

func newSecrets() *secrets {
	return &secrets{Rand: rand.New(rand.NewPCG(1, 2)), texts: map[string][][]byte{}, trigrams: map[string][][]byte{}}
}

// public is the kind of the values that stay.
const public = ""

func (s *secrets) text(kind, what string) string {
	text := fmt.Sprintf("%016x", s.Uint64())
	if kind != public {
		s.texts[kind+": "+what] = append(s.texts[kind+": "+what], []byte(text))
	}
	return text
}

// integer is a text in the log, and has eight bytes in the tables.
func (s *secrets) integer(kind string) int64 {
	number := s.Int64() | 1<<60
	if kind != public {
		s.texts[kind+": integer"] = append(s.texts[kind+": integer"], strconv.AppendInt(nil, number, 10), binary.BigEndian.AppendUint64(nil, uint64(number)))
	}
	return number
}

// document with a rare trigram. The full-text index leaves out the first bytes that a trigram shares with the one before it.
func (s *secrets) document(kind string) *string {
	letter := func() string { return string(rune(0x4e00 + s.IntN(0x5000))) }
	first, rest := letter(), letter()+letter()
	if kind != public {
		s.trigrams[kind+": trigram"] = append(s.trigrams[kind+": trigram"], []byte(rest))
	}
	return new("apple " + s.text(kind, "document") + first + rest + pick(s.Rand, " ", " ", "\x00") + s.text(kind, "document"))
}

func (s *secrets) vector(kind string) []float32 {
	vector := make([]float32, 8)
	for i := range vector {
		vector[i] = float32(s.NormFloat64())
	}
	if kind != public {
		s.addVector(kind+": ", vector)
	}
	return vector
}

// addVector as it is, and as a cosine index stores it.
func (s *secrets) addVector(prefix string, vector []float32) {
	s.vectors = append(s.vectors, secretVector{prefix + "vector", [4]float32(vector)}, secretVector{prefix + "normalized vector", [4]float32(normalized(vector))})
}

// request with new values of one kind in all columns.
func (s *secrets) request(p place, verb, kind string, ids []string, lists bool) request {
	r := request{place: p, verb: verb, ids: ids}
	for range ids {
		metadata := map[string]any{"text": s.text(kind, "metadata"), "integer": s.integer(kind)}
		if lists {
			metadata["list"] = []any{s.text(kind, "list"), s.text(kind, "list")}
		}
		r.vectors, r.documents, r.metadatas = append(r.vectors, s.vector(kind)), append(r.documents, s.document(kind)), append(r.metadatas, metadata)
	}
	return r
}

// kinds of all secrets.
func (s *secrets) kinds() []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(s.texts)), maps.Keys(s.trigrams))
	for _, v := range s.vectors {
		all = append(all, v.kind)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// search all files in a folder. It returns a file for each kind that it finds.
func (s *secrets) search(t *testing.T, folder string) map[string]string {
	t.Helper()
	found, everywhere := map[string]string{}, maps.Clone(s.texts)
	maps.Copy(everywhere, s.trigrams)
	must(t, filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		for _, kind := range append(textsIn(content, everywhere), s.vectorsIn(content)...) {
			found[kind] = path[len(folder):]
		}
		return err
	}))
	return found
}

// searchFullText returns the kinds of the trigrams that the blocks of the full-text index have.
func (s *secrets) searchFullText(t *testing.T, folder string) []string {
	t.Helper()
	database, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database))
	must(t, err)
	defer database.Close()
	var blocks []byte
	must(t, database.QueryRowContext(t.Context(), `SELECT unhex(group_concat(hex(block), '')) FROM embedding_fulltext_search_data`).Scan(&blocks))
	return textsIn(blocks, s.trigrams)
}

// textsIn returns the kinds of the texts that occur. It reads the content once.
func textsIn(content []byte, texts map[string][][]byte) (kinds []string) {
	type secret struct {
		kind string
		text []byte
	}
	byBegin := make([][]secret, 1<<16)
	for kind, all := range texts {
		for _, text := range all {
			begin := binary.BigEndian.Uint16(text)
			byBegin[begin] = append(byBegin[begin], secret{kind, text})
		}
	}
	for ; len(content) >= 2; content = content[1:] {
		for _, one := range byBegin[binary.BigEndian.Uint16(content)] {
			if bytes.HasPrefix(content, one.text) {
				kinds = append(kinds, one.kind)
			}
		}
	}
	return kinds
}

// vectorsIn returns the kinds of the vectors that occur at any offset. The server can round a normalized vector differently.
func (s *secrets) vectorsIn(content []byte) (kinds []string) {
	byBegin := make([][]secretVector, 1<<16)
	for _, v := range s.vectors {
		for _, begin := range slices.Compact([]uint32{math.Float32bits(v.begin[0]*0.9999) >> 16, math.Float32bits(v.begin[0]*1.0001) >> 16}) {
			byBegin[begin] = append(byBegin[begin], v)
		}
	}
	for ; len(content) >= 16; content = content[1:] {
		for _, v := range byBegin[binary.LittleEndian.Uint16(content[2:])] {
			near := true
			for i, want := range v.begin {
				near = near && math.Abs(float64(math.Float32frombits(binary.LittleEndian.Uint32(content[4*i:]))/want-1)) < 1e-5
			}
			if near {
				kinds = append(kinds, v.kind)
			}
		}
	}
	return kinds
}

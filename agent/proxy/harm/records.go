package harm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/internal/intake"
)

// Chroma writes the metadata of a record with a few SQL statements, and SQLite allows 32,766 variables in each.
const (
	// mostElements of all lists. Each takes six variables.
	mostElements = 32766 / 6
	// mostValues that are neither null, lists nor sparse vectors. Chroma stores the document and the URI as two more.
	mostValues = mostElements - 2
	// mostKeys of any kind. The record's ID takes a variable too.
	mostKeys = 32766 - 3
)

// mostIndices of a sparse vector. VecturaDB compares each index with each value, and serves no collection meanwhile: this many take two
// minutes, a million more than a day. It starts again after each restart. The whole vocabulary of SPLADE still fits.
const mostIndices = 1 << 15

// mostRemembered records of one request. Chroma's clients send at most 5,461.
const mostRemembered = 1 << 15

// documentKey is where Chroma's log has the document. Any other value than a string ends the compactor, which all collections share.
const documentKey = "chroma:document"

// A documentState of a record. A document replaces the value of documentKey, and can come before or after the metadata.
type documentState uint8

const (
	noDocument documentState = iota
	invalidDocument
	validDocument
)

// records are the rules for add, update and upsert.
type records struct {
	found     error
	documents []documentState
	// metadata of the current record.
	metadata metadata
	// emptyVector is true until the current vector has a number.
	emptyVector bool
}

type metadata struct {
	keys, values, elements int
	// indices of the longest sparse vector.
	indices         int
	invalidDocument bool
}

func (r *records) see(path []step, token []byte) (skip bool) {
	if len(path) < 2 {
		return false
	}
	switch record, inside := path[1].index, path[2:]; fieldOf(path[0]) {
	case "embeddings":
		r.seeVector(record, inside, token)
		return len(inside) == 1
	case "documents":
		if token[0] == '"' {
			r.remember(record, validDocument)
		}
	case "metadatas":
		r.seeMetadata(record, inside, token[0])
	}
	return false
}

// fieldOf the body. Chroma also accepts the fields as a list.
func fieldOf(first step) string {
	if first.inList {
		return intake.FieldAt(first.index)
	}
	return first.key
}

// seeVector finds an empty one. Chroma 1.1 takes its length as the dimension of a new collection. Chroma 1.5 refuses it too.
func (r *records) seeVector(record int, inside []step, token []byte) {
	if string(token) == `""` || token[0] == ']' && r.emptyVector {
		r.refusef("embeddings[%d] is empty. Send a vector with at least one dimension.", record)
	}
	r.emptyVector = len(inside) == 0 && token[0] == '['
}

func (r *records) seeMetadata(record int, inside []step, first byte) {
	closes := first == '}' || first == ']'
	switch m := &r.metadata; {
	case len(inside) == 0 && closes:
		r.judge(record)
		*m = metadata{}
	case closes:
	case len(inside) == 1:
		m.keys++
		if first != 'n' && first != '[' && first != '{' {
			m.values++
		}
		if inside[0].key == documentKey { // Of two equal keys, the last one counts.
			m.invalidDocument = first != '"'
		}
	case len(inside) == 2 && inside[1].inList:
		m.elements++
	case len(inside) == 3 && inside[1].is("indices", 1):
		m.indices = max(m.indices, inside[2].index+1)
	}
}

func (r *records) judge(record int) {
	const tooMany = "metadatas[%d] has %d %s, which would break the collection. Send at most %d for each record."
	switch m := r.metadata; {
	case m.elements > mostElements:
		r.refusef(tooMany, record, m.elements, "elements in its lists", mostElements)
	case m.values > mostValues:
		r.refusef(tooMany, record, m.values, "values", mostValues)
	case m.keys > mostKeys:
		r.refusef(tooMany, record, m.keys, "keys", mostKeys)
	case m.indices > mostIndices:
		r.refusef("A sparse vector in metadatas[%d] has %d indices, which would block the server. Send at most %d in each vector.",
			record, m.indices, mostIndices)
	case m.invalidDocument && record >= mostRemembered:
		r.refuseDocument(record)
	case m.invalidDocument:
		r.remember(record, invalidDocument)
	}
}

func (r *records) remember(record int, state documentState) {
	if record >= mostRemembered {
		return
	}
	for len(r.documents) <= record {
		r.documents = append(r.documents, noDocument)
	}
	r.documents[record] = max(r.documents[record], state)
}

func (r *records) refuseDocument(record int) {
	r.refusef("The key %q in metadatas[%d] is not a string, which would stop all writes to the server. "+
		"Remove the key, and send the text in documents.", documentKey, record)
}

func (r *records) refusef(format string, arguments ...any) {
	r.found = cmp.Or[error](r.found, Error(fmt.Sprintf(format, arguments...)))
}

func (r *records) harm() error {
	if record := slices.Index(r.documents, invalidDocument); record >= 0 {
		r.refuseDocument(record)
	}
	return r.found
}

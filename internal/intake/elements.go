package intake

import (
	"encoding/json"
	"io"
	"iter"
)

// An element of one of the lists in a body. Its value is valid until the next element.
type element struct {
	field string
	index int
	value []byte
}

// UnmarshalJSON makes no copy.
func (e *element) UnmarshalJSON(value []byte) error {
	e.value = value
	return nil
}

// FieldAt returns the field at a position of a write's body, which Chroma also accepts as a list. It is empty beyond the last field.
func FieldAt(position int) string {
	if order := [...]string{"ids", "embeddings", "documents", "uris", "metadatas"}; position < len(order) {
		return order[position]
	}
	return ""
}

// elements of a body, up to its first error. Chroma ignores unknown keys, and also reads the fields from a list.
func elements(body io.Reader) iter.Seq[element] {
	return func(yield func(element) bool) {
		decoder := json.NewDecoder(body)
		decoder.UseNumber()
		first, _ := decoder.Token()
		for i := 0; (first == json.Delim('{') || first == json.Delim('[')) && decoder.More(); i++ {
			field := FieldAt(i)
			if first == json.Delim('{') {
				key, _ := decoder.Token() // The value finds an error.
				field, _ = key.(string)
			}
			if !readField(decoder, field, yield) {
				return
			}
		}
	}
}

// readField reads one value, and says whether to continue. Only a list has elements.
func readField(decoder *json.Decoder, field string, yield func(element) bool) bool {
	opening, err := decoder.Token()
	if _, isNested := opening.(json.Delim); !isNested {
		return err == nil
	}
	for next := (element{field: field}); decoder.More(); next.index++ {
		if opening == json.Delim('{') {
			_, _ = decoder.Token() // The value finds an error.
		}
		if decoder.Decode(&next) != nil || opening == json.Delim('[') && !yield(next) {
			return false
		}
	}
	_, err = decoder.Token()
	return err == nil
}

package brake

import (
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"io"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

// This file has the cost of a write twice: in SQL for the triggers, and in Go for a request that they have refused.

// bytesOf an SQL value. The function octet_length is younger than the SQLite of some servers.
func bytesOf(value string) string { return "coalesce(length(CAST(" + value + " AS BLOB)), 0)" }

// costOfRow with these texts, in SQL.
func costOfRow(texts ...string) string {
	sizes := make([]string, len(texts))
	for i, text := range texts {
		sizes[i] = bytesOf(text)
	}
	return fmt.Sprintf("%d + %d * (%s)", perEntry, perTextByte, strings.Join(sizes, " + "))
}

// costOfEntry in the log with the name new, in SQL. The metadata includes the document. If it is no JSON, it counts as
// one text.
func costOfEntry() string {
	return fmt.Sprintf(`%s + %d * coalesce(length(new.vector), 0) + (
		SELECT coalesce(sum(max(%d * (k + v), %d + n * (%d + %d * k + (k > %d) * %d) + %[6]d * v)), 0) FROM (
			SELECT %[9]s AS k, %[10]s AS v, CASE type WHEN 'array' THEN json_array_length(value)
				WHEN 'object' THEN coalesce(json_array_length(value, '$.indices'), 1) ELSE 1 END AS n
			FROM json_each(iif(json_valid(new.metadata), new.metadata, json_quote(CAST(new.metadata AS TEXT))))))`,
		costOfRow("new.id"), perVectorByte, perTextByte, perKey, perRow, perRowByte, longKey, perLongRow,
		bytesOf("key"), bytesOf("value"))
}

// costOfKey of the metadata, given the bytes of the key and of its whole value, and the number of its rows.
func costOfKey(key, value, rows int64) int64 {
	return max(perTextByte*(key+value), perKey+rows*costOfListRow(key)+perRowByte*value)
}

func costOfListRow(key int64) int64 {
	if key > longKey {
		return perRow + perRowByte*key + perLongRow
	}
	return perRow + perRowByte*key
}

// sizeOfElement of an index without its vector, in SQL. The settings are the collection's schema or configuration.
// Searching their text is much faster than parsing it, and works for both.
func sizeOfElement(settings string) string {
	const name = `'"max_neighbors":'`
	neighbors := fmt.Sprintf("CAST(substr(%s, instr(%[1]s, %s) + length(%[2]s), 10) AS INTEGER)", settings, name)
	return fmt.Sprintf("(%d + %d * max(0, coalesce(%s, 0) - %d))", perElement, perNeighbor, neighbors, usualNeighbors)
}

// A Demand is what a request needs of the budget.
type Demand struct{ Bytes, Records int64 }

// DemandOf the body of a request that writes. It needs memory for only one value at a time.
func DemandOf(body io.Reader) (d Demand, err error) {
	decoder := jsontext.NewDecoder(body, jsontext.AllowDuplicateNames(true))
	if _, err = decoder.ReadToken(); err == nil {
		err = d.addFields(decoder)
	}
	if err != nil {
		return Demand{}, fmt.Errorf("cannot read the request: %w", err)
	}
	return d, nil
}

//nolint:wrapcheck // DemandOf wraps the error.
func (d *Demand) addFields(decoder *jsontext.Decoder) error {
	for decoder.PeekKind() != '}' {
		field := ""
		if err := json.UnmarshalDecode(decoder, &field); err != nil {
			return err
		}
		// A column has a value for each record. The fields of a collection have only one value.
		if decoder.PeekKind() != '[' {
			if err := d.addValue(decoder, field); err != nil {
				return err
			}
			continue
		}
		_, err := decoder.ReadToken()
		for err == nil && decoder.PeekKind() != ']' {
			err = d.addValue(decoder, field)
		}
		if err == nil {
			_, err = decoder.ReadToken()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addValue reads the next value of a field.
//
//nolint:wrapcheck // DemandOf wraps the error.
func (d *Demand) addValue(decoder *jsontext.Decoder, field string) error {
	value, err := decoder.ReadValue()
	if err != nil || value.Kind() == 'n' {
		return err
	}
	size, rows := measure(value)
	switch field {
	case "ids":
		d.Records, d.Bytes = d.Records+1, d.Bytes+perEntry+perTextByte*size
	case "embeddings":
		vector := perDimension * rows
		if value.Kind() == '"' {
			vector = int64(base64.StdEncoding.DecodedLen(int(size)))
		}
		d.Bytes += perVectorByte * vector
	case "documents", "uris":
		d.Bytes += costOfKey(int64(len(chromadb.KeyDocument)), size, 1)
	case "metadatas":
		var metadata map[string]jsontext.Value
		err = json.Unmarshal(value, &metadata, jsontext.AllowDuplicateNames(true))
		for key, value := range metadata {
			size, rows := measure(value)
			d.Bytes += costOfKey(int64(len(key)), size, rows)
		}
	default:
		d.Bytes += perEntry + perTextByte*size
	}
	return err
}

// measure the bytes of a value as the log has it, and count its rows. Python's client sends spaces and escapes, which
// the log does not have.
func measure(value jsontext.Value) (size, rows int64) {
	var list struct {
		Indices []jsontext.Value `json:"indices"`
	}
	switch value.Kind() { //nolint:exhaustive // All other values are as long as their text.
	case '"':
		text, _ := jsontext.AppendUnquote(nil, value) // The decoder has checked the value.
		return int64(len(text)), 1
	case '[':
		_ = json.Unmarshal(value, &list.Indices)
	case '{':
		_ = json.Unmarshal(value, &list) // Only a sparse vector has indices.
	}
	value = value.Clone()
	_ = value.Compact()
	return int64(len(value)), max(1, int64(len(list.Indices)))
}

package chromadb

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"hash/maphash"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// KeyDocument is the key under which the log and the tables have the document of a record.
const KeyDocument = "chroma:document"

// Metadata of a record with its document, as JSON. Values keep their text, because 1 and 1.0 have different types.
type Metadata map[string]json.RawMessage

// ErrMetadata says that the metadata of an entry is not what Chroma writes.
var ErrMetadata = errors.New("unreadable metadata in the log")

// ParseMetadata of an entry of the log.
func ParseMetadata(text []byte) (Metadata, error) {
	parsed := Metadata{}
	if len(text) > 0 && json.Unmarshal(text, &parsed) != nil {
		return nil, ErrMetadata // The error of the parser could show a part of a document.
	}
	return parsed, nil
}

// HashOfKeys of the metadata in a text, in any order. 0: the text is no metadata.
func HashOfKeys(seed maphash.Seed, text []byte) (hash uint64) {
	keys := map[string]ignored{}
	if len(text) == 0 || json.Unmarshal(text, &keys) != nil {
		return 0
	}
	for key := range keys {
		hash += maphash.String(seed, key)
	}
	return hash
}

// An ignored value is not copied.
type ignored struct{}

func (*ignored) UnmarshalJSON([]byte) error { return nil }

// Apply a change as the server does. It keeps the keys that the change does not have, and removes those with null or an empty list.
func (m Metadata) Apply(change Metadata) {
	for key, value := range change {
		if text := string(value); text == "null" || text == "[]" {
			delete(m, key)
		} else {
			m[key] = value
		}
	}
}

// Text for the log.
func (m Metadata) Text() string {
	text := &bytes.Buffer{}
	encoder := json.NewEncoder(text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(m) //nolint:errchkjson // All values were parsed or written as JSON.
	return strings.TrimSuffix(text.String(), "\n")
}

// LoggedMetadata of one change.
func LoggedMetadata(ctx context.Context, db sqlite.Reader, c Change) (parsed Metadata, err error) {
	parsed, text := Metadata{}, sql.RawBytes{}
	if c.Bare() {
		return parsed, nil
	}
	err = db.Each(ctx, func(row sqlite.Scanner) (err error) {
		if err = row.Scan(&text); err == nil {
			parsed, err = ParseMetadata(text)
		}
		return err
	}, `SELECT metadata FROM embeddings_queue WHERE seq_id = ?`, c.Number)
	return parsed, err
}

// MetadataAfter the changes of a record's life.
func MetadataAfter(ctx context.Context, db sqlite.Reader, life []Change) (Metadata, error) {
	all := Metadata{}
	for _, c := range life {
		one, err := LoggedMetadata(ctx, db, c)
		if err != nil {
			return nil, err
		}
		all.Apply(one)
	}
	return all, nil
}

// A value of metadata as the tables have it. Each item is a string, an int64, a float64 or a bool.
type value struct {
	Items  []any
	IsList bool
}

// ParseValue as the server does: a number without a fraction or an exponent is an integer if it fits, and one float makes a list of floats.
func ParseValue(text json.RawMessage) (value, error) {
	return parseValueWith(text, filter.NearestFloat)
}

// asStored returns the value that Chroma stores for a text in the log. Its floats can differ in the last digit.
func asStored(text json.RawMessage) json.RawMessage {
	parsed, err := parseValueWith(text, ServerFloat)
	if err != nil || !slices.ContainsFunc(parsed.Items, func(item any) bool { return columnOf(item) == "float_value" }) {
		return text
	}
	return parsed.text()
}

// ServerFloat rounds twice, as Chroma does: first the digits, and then their product with a power of ten.
func ServerFloat(number string) (float64, error) {
	mantissa, power, _ := strings.Cut(strings.ToLower(number), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits, tooLong := strconv.ParseInt(whole+fraction, 10, 64)
	exponent, unreadable := strconv.Atoi(cmp.Or(power, "0"))
	const most = 308
	if exponent -= len(fraction); tooLong != nil || unreadable != nil || digits == 0 || exponent < -most || exponent > most {
		return filter.NearestFloat(number)
	}
	scale, _ := strconv.ParseFloat("1e"+strconv.Itoa(max(exponent, -exponent)), 64) // math.Pow10 rounds differently.
	if exponent < 0 {
		return float64(digits) / scale, nil
	}
	return float64(digits) * scale, nil
}

func parseValueWith(text json.RawMessage, parseFloat filter.ParseFloat) (value, error) {
	decoder, parsed := json.NewDecoder(bytes.NewReader(text)), any(nil)
	decoder.UseNumber()
	if decoder.Decode(&parsed) != nil {
		return value{}, ErrMetadata
	}
	found := value{}
	found.Items, found.IsList = parsed.([]any)
	if !found.IsList {
		found.Items = []any{parsed}
	}
	floats := slices.ContainsFunc(found.Items, func(item any) bool {
		number, isNumber := item.(json.Number)
		_, err := number.Int64()
		return isNumber && err != nil
	})
	for i, item := range found.Items {
		var err error
		switch item := item.(type) {
		case string, bool:
		case json.Number:
			if floats {
				found.Items[i], err = parseFloat(item.String())
			} else {
				found.Items[i], err = item.Int64()
			}
		default:
			err = ErrMetadata
		}
		if err != nil {
			return value{}, ErrMetadata
		}
	}
	return found, nil
}

// text of a value, from which parseValue and the server get the same types.
func (v value) text() json.RawMessage {
	texts := make([]string, len(v.Items))
	for i, item := range v.Items {
		if number, isFloat := item.(float64); isFloat {
			texts[i] = strconv.FormatFloat(max(-math.MaxFloat64, min(number, math.MaxFloat64)), 'e', -1, 64)
			continue
		}
		text, _ := json.Marshal(item) //nolint:errchkjson // Strings, integers and booleans always encode.
		texts[i] = string(text)
	}
	if v.IsList {
		return json.RawMessage("[" + strings.Join(texts, ",") + "]")
	}
	return json.RawMessage(texts[0])
}

// sameValue says whether two texts have the same value.
func sameValue(a, b json.RawMessage) bool { return equalValues(a, b, 0) }

// NearValue says whether the server can have got one text from the other. Its parser can round the last digits of a float.
func NearValue(a, b json.RawMessage) bool { return equalValues(a, b, 1e-14) }

func equalValues(a, b json.RawMessage, tolerance float64) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, errX := ParseValue(a)
	y, errY := ParseValue(b)
	return errX == nil && errY == nil && x.IsList == y.IsList && slices.EqualFunc(x.Items, y.Items, func(p, q any) bool {
		f, isFloat := p.(float64)
		g, alsoFloat := q.(float64)
		return p == q || isFloat && alsoFloat && math.Abs(f-g) <= tolerance*math.Abs(f)
	})
}

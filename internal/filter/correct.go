package filter

import (
	"encoding/json/jsontext"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A single node compares the operand of a condition with the stored floats as a float, and with the stored integers as an
// integer. So it misjudges at most one stored number for each operand: its twin, which is the result of that conversion. A corrected condition
// adds or removes just those numbers. For example, {"$gte": 4.5} gets "and not 4", and {"$lt": 4.5} gets "or 4".
//
// The client's own text stays, because Chroma's parser could round another text differently. A corrected condition means
// the same to a server that compares by arithmetic.

// A Server is a single node for which filters are corrected.
type Server struct {
	// HasPatterns says that it answers $regex.
	HasPatterns bool
}

// corrected returns a condition, which is JSON, in the form that the server answers rightly.
func (s Server) corrected(text string, inWhereDocument bool) string {
	where, whereDocument := text, ""
	if inWhereDocument {
		where, whereDocument = "", text
	}
	f, err := Parse(where, whereDocument, NearestFloat)
	switch c := f.Condition; {
	case err != nil || c == nil:
		return text
	case c.Place != Document:
		return correctedNumbers(text, c)
	case c.Operator == Substring && s.HasPatterns:
		return correctedSubstring(text, c, inWhereDocument)
	default:
		return text
	}
}

// correctedSubstring uses a pattern, because Chroma's $contains ends both the document and the operand at the character NUL.
// Chroma decides about an operand that is empty, or near its limit.
func correctedSubstring(text string, c *Condition, inWhereDocument bool) string {
	const longest = 20_000
	part, _ := c.Operands[0].(string) // The parser has checked its type and its encoding.
	if part == "" || len(part) > longest {
		return text
	}
	pattern, _ := jsontext.AppendQuote(nil, regexp.QuoteMeta(part))
	if text = `{"$regex":` + string(pattern) + `}`; c.Negated {
		text = `{"$not_regex":` + string(pattern) + `}`
	}
	if inWhereDocument {
		return text
	}
	return `{"#document":` + text + `}`
}

func correctedNumbers(text string, c *Condition) string {
	var misjudged []string
	for _, operand := range c.Operands {
		twin, isNumber := converted(operand)
		if !isNumber {
			return text
		}
		// Chroma would turn the float 2^63 back into the largest integer, so that correction would misjudge the operand itself.
		if twin != Value(float64(beyondIntegers)) && (c.accepts(twin) == Yes) != c.chromaAcceptsTwins() {
			misjudged = append(misjudged, twinText(twin, c.Place))
		}
	}
	if misjudged == nil {
		return text
	}
	slices.Sort(misjudged)
	return joined(text, c, slices.Compact(misjudged))
}

// chromaAcceptsTwins says whether Chroma matches a stored twin. It treats the twin as equal to the operand, except in a list.
func (c *Condition) chromaAcceptsTwins() bool { return c.Place != List && c.Operator.admits(0) }

// converted returns the number of the other type that a single node makes of a number.
func converted(operand Value) (twin Value, isNumber bool) {
	switch number := operand.(type) {
	case int64:
		return float64(number), true
	case float64:
		return truncated(number), true
	}
	return nil, false
}

// twinText has a twin's own type for a list. Otherwise it has the type of the operand where that is exact, because a schema
// can forbid filters by the other type. Chroma reads whole digits with the exponent 0 without an error of rounding.
func twinText(twin Value, in Place) string {
	integer, isInteger := twin.(int64)
	if !isInteger {
		float, _ := twin.(float64)
		return strconv.FormatFloat(float, 'f', 0, 64) + "e0"
	}
	if in == List || compareMixed(integer, float64(integer)) != 0 {
		return strconv.FormatInt(integer, 10)
	}
	return strconv.FormatInt(integer, 10) + "e0"
}

// joined returns a condition together with the one that corrects it for some stored numbers.
func joined(text string, c *Condition, misjudged []string) string {
	join, inSet, inList := "$or", "$in", "$contains"
	if c.chromaAcceptsTwins() != c.Negated { // Chroma would return the records with these numbers.
		join, inSet, inList = "$and", "$nin", "$not_contains"
	}
	correction := `{"` + inSet + `":[` + strings.Join(misjudged, ",") + `]}`
	if c.Place == List {
		correction = `{"` + inList + `":` + misjudged[0] + `}`
	}
	key, _ := jsontext.AppendQuote(nil, c.Key) // The parser has checked its encoding.
	return `{"` + join + `":[` + text + `,{` + string(key) + `:` + correction + `}]}`
}

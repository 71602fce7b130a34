package buffer

import (
	"bytes"
	"encoding/json/jsontext"
	"io"
	"net/http"

	"github.com/tidwall/gjson"
)

// The most that is read of an error, and of the IDs in an answer.
const largestError, largestIDs = 8 << 10, 1 << 20

// PeekError returns the beginning of a response's body, and leaves all of the body readable.
func PeekError(response *http.Response) []byte {
	text, _ := io.ReadAll(io.LimitReader(response.Body, largestError)) // The next reader gets the same error.
	unread(response, bytes.NewReader(text))
	return text
}

// PeekIDs returns the JSON of the IDs with which an answer to get or query begins, and leaves all of the body readable.
// Empty: it begins otherwise, or has too many.
func PeekIDs(response *http.Response) string {
	var start bytes.Buffer
	defer unread(response, &start)
	decoder := jsontext.NewDecoder(io.TeeReader(io.LimitReader(response.Body, largestIDs), &start))
	for _, want := range []string{"{", "ids"} {
		if token, err := decoder.ReadToken(); err != nil || token.String() != want {
			return ""
		}
	}
	ids, _ := decoder.ReadValue() // It is empty after an error.
	return string(ids)
}

// unread puts the start of a body back.
func unread(response *http.Response, start io.Reader) {
	response.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(start, response.Body), response.Body}
}

// Elements returns the JSON of each element of a list, and nothing for any other value.
func Elements(list string) (elements []string) {
	if parsed := gjson.Parse(list); parsed.IsArray() {
		parsed.ForEach(func(_, value gjson.Result) bool {
			elements = append(elements, value.Raw)
			return true
		})
	}
	return elements
}

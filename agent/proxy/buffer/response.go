package buffer

import (
	"bytes"
	"io"
	"net/http"
)

// largestError of Chroma that is read.
const largestError = 8 << 10

// PeekError returns the beginning of a response's body, and leaves all of the body readable.
func PeekError(response *http.Response) []byte {
	text, _ := io.ReadAll(io.LimitReader(response.Body, largestError)) // The next reader gets the same error.
	response.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(text), response.Body), response.Body}
	return text
}

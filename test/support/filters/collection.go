package filters

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// A Collection on a server.
type Collection struct {
	testing.TB

	Client *http.Client
	// URL ends with a slash.
	URL, Token string
}

// send a request with some fields. Without fields, it is a GET.
func (c Collection) send(operation, fields string) (status int, answer string) {
	c.Helper()
	method, body := http.MethodGet, io.Reader(nil)
	if fields != "" {
		method, body = http.MethodPost, strings.NewReader("{"+fields+"}")
	}
	request, err := http.NewRequestWithContext(c.Context(), method, c.URL+operation, body)
	must(c, err)
	request.Header = http.Header{"Authorization": {"Bearer " + c.Token}, "Content-Type": {"application/json"}}
	response, err := c.Client.Do(request)
	must(c, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(c, err)
	return response.StatusCode, string(text)
}

// IDs sends the fields of a request, and returns the IDs of the answer. For a query or a search, they are those of its only part.
func (c Collection) IDs(operation, fields string) []string {
	c.Helper()
	status, text := c.send(operation, fields)
	var answer struct {
		IDs json.RawMessage `json:"ids"`
	}
	if status/100 != 2 || json.Unmarshal([]byte(text), &answer) != nil {
		c.Fatalf("%s %.600s: %d %s", operation, fields, status, text)
	}
	var ids []string
	if list := string(answer.IDs); operation == "query" || operation == "search" {
		must(c, json.Unmarshal([]byte(list[1:len(list)-1]), &ids))
	} else if list != "" {
		must(c, json.Unmarshal(answer.IDs, &ids))
	}
	return ids
}

// AwaitIndex of distributed Chroma.
func (c Collection) AwaitIndex() {
	c.Helper()
	for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(time.Second) {
		_, text := c.send("indexing_status", "")
		if strings.Contains(text, `"num_unindexed_ops":0,`) {
			return
		} else if time.Now().After(deadline) {
			c.Fatalf("timed out waiting for the index: %s", text)
		}
	}
}

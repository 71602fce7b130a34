//go:build tools

package applications

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A step of an application, and its result or some parts of its error.
type step struct {
	name string
	want []string
}

// compare reports a result that lacks a wanted part. If the step has one part, the result must equal it.
func (s step) compare(t *testing.T, got string) {
	t.Helper()
	parts := []string{got}
	if len(s.want) > 1 && !slices.ContainsFunc(s.want, func(part string) bool { return !strings.Contains(got, part) }) {
		parts = s.want
	}
	if diff := cmp.Diff(s.want, parts); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", s.name, diff)
	}
}

func TestSettingsOfTheManualWork(t *testing.T) {
	page, err := filepath.Abs("../../docs/guides/tenants.md")
	if err != nil {
		t.Fatal(err)
	}
	s := newSite(t, true)
	s.startPod(t, t.TempDir(), "")
	embedder := httptest.NewServer(http.HandlerFunc(embed))
	defer embedder.Close()
	variables := append(s.variables(s.startGateway(t)),
		"CHROMA_DATABASE=shop", "CHROMA_SERVER_SSL_VERIFY="+s.ca, "OPENAI_BASE_URL="+embedder.URL, "OPENAI_API_KEY=unused")

	ok, refused := []string{"ok"}, []string{"Error", "is read-only"}
	changed, left := []string{"The cat sleeps in the garden."}, []string{"The cat sleeps in the garden. The dog waits at the door."}
	// The read-only token finds the records of the first token.
	tokens := []struct {
		name, token string
		steps       []step
	}{
		{"Database", "shop", []step{
			{"write", ok}, {"search", []string{"The cat sleeps on the sofa."}}, {"update", ok}, {"search", changed}, {"delete", ok}, {"list", left},
		}},
		{"ReadOnly", "search", []step{{"write", refused}, {"update", refused}, {"delete", refused}, {"search", changed}, {"list", left}}},
	}
	for _, heading := range []string{"mem0", "Haystack"} {
		for _, test := range tokens {
			t.Run(heading+"/"+test.name, func(t *testing.T) {
				command := script(t, "adapters.py", page, heading)
				for _, step := range test.steps {
					command.Args = append(command.Args, step.name)
				}
				command.Env = slices.Concat(command.Env, variables, []string{"CHROMA_TOKEN=" + test.token})
				command.Stderr = t.Output()
				var got []string
				if output, err := command.Output(); err != nil || json.Unmarshal(output, &got) != nil || len(got) != len(test.steps) {
					t.Fatalf("cannot run the application: %v: %s", err, output)
				}
				for i, step := range test.steps {
					step.compare(t, got[i])
				}
			})
		}
	}

	// With a wrong setting, an application could keep its records in a local folder.
	var got []struct{ Name string }
	if err := s.direct().Call(t.Context(), http.MethodGet, "/tenants/acme/databases/shop/collections", nil, &got); err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(got, func(a, b struct{ Name string }) int { return strings.Compare(a.Name, b.Name) })
	if diff := cmp.Diff([]struct{ Name string }{{"documents"}, {"memories"}}, got); diff != "" {
		t.Errorf("the collections in the server: -want, +got:\n%s", diff)
	}
}

// embed answers like the embedding service of OpenAI. A vector says which topics its text names.
func embed(w http.ResponseWriter, r *http.Request) {
	var request struct{ Input any }
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	texts, several := request.Input.([]any)
	if !several {
		texts = []any{request.Input}
	}
	data := make([]map[string]any, len(texts))
	for i, text := range texts {
		words, _ := text.(string)
		data[i] = map[string]any{"index": i, "embedding": []int{strings.Count(words, "cat"), strings.Count(words, "tax"), strings.Count(words, "dog")}}
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(map[string]any{"model": "topics", "data": data, "usage": map[string]int{"prompt_tokens": 0, "total_tokens": 0}})
}

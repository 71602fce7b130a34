package harm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// inParts returns at most size bytes with each read.
type inParts struct {
	io.Reader

	size int
}

func (p inParts) Read(part []byte) (int, error) { return p.Reader.Read(part[:min(len(part), p.size)]) }

// harmOf a body. A harmless body must pass unchanged, and a harmful one must not be JSON anymore.
func harmOf(t *testing.T, request, body string, size int) string {
	t.Helper()
	passed, err := io.ReadAll(SingleNode.Guard(request, inParts{strings.NewReader(body), size}))
	found, harmful := errors.AsType[Error](err)
	if harmful && json.Valid(passed) || !harmful && string(passed) != body {
		t.Errorf("%v: the server got %.100q", err, passed)
	}
	return string(found)
}

func repeated(format string, count int) string {
	items := make([]string, count)
	for i := range items {
		items[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(items, ",")
}

type example struct{ request, body, want string }

func examples() map[string]example {
	const update, create = "collection_update", "create_collection"
	const document, neighbors = `The key "chroma:document" in metadatas[0] is not a string`, "max_neighbors is 0"
	with := func(metadata string) string { return `{"ids":["a"],"metadatas":[{` + metadata + `}]}` }
	const commit = "collection_conditional_commit"
	operations := func(payloads ...string) string {
		return `{"operations":[{"payload":` + strings.Join(payloads, `,"operation":"update"},{"payload":`) + `,"operation":"update"}]}`
	}
	sparse := func(indices int) string {
		return `{"indices":[` + repeated("%d", indices) + `],"values":[` + repeated("%d", indices) + "]}"
	}
	const index = `{"float_list":{"vector_index":{"config":{"hnsw":{"max_neighbors":0}}}}}`
	const get, chained = "collection_get", "where chains 1001 conditions"
	list := func(operator string, conditions ...string) string {
		return `{"` + operator + `":[` + strings.Join(conditions, ",") + "]}"
	}
	or := func(count int) string { return list("$or", repeated(`{"a":{"$in":[%d]}}`, count)) }
	where := func(filter string) string { return `{"where":` + filter + "}" }
	nested := or(1)
	for range 50 {
		nested = list("$and", nested, repeated(`{"a":%d}`, 19))
	}
	return map[string]example{
		"LongestChain":       {get, where(or(longestChain)), ""},
		"Chain":              {get, where(or(longestChain + 1)), chained},
		"ChainOfAnd":         {"collection_delete", where(list(`$\u0061nd`, repeated(`{"a":%d}`, 1001))), chained},
		"ChainAfterVectors":  {"collection_query", `{"query_embeddings":[[1,2],[3,4]],"where":` + or(1001) + "}", chained},
		"ChainOfDocuments":   {get, `{"where_document":` + list("$or", repeated(`{"$contains":"%d"}`, 1001)) + "}", "where_document chains"},
		"ChainOfEmptyLists":  {get, where(list("$or", strings.Repeat(`{"$and":[]},`, 1000)+`{"a":1}`)), chained},
		"ChainThroughLevels": {get, where(nested), chained},
		"LongListFirst":      {get, where(list("$or", or(600), repeated(`{"a":%d}`, 400))), chained},
		"LongListLast":       {get, where(list("$or", repeated(`{"a":%d}`, 600), or(600))), ""},
		"Groups":             {get, where(list("$or", slices.Repeat([]string{or(100)}, 60)...)), ""},
		"TwoFilters":         {get, `{"where":` + or(900) + `,"where_document":` + or(900) + "}", ""},
		"ManyValues":         {get, where(`{"a":{"$in":[` + repeated("%d", 50_000) + "]}}"), ""},
		"ManyGroups":         {get, where(list("$or", slices.Repeat([]string{or(200)}, 200)...)), "where has 40200 conditions"},
		"ChainInOtherField":  {get, `{"other":` + or(1001) + "}", ""},
		"ChainInSearch":      {"collection_search", `{"searches":[{"filter":` + or(1) + `},{"filter":` + or(1001) + "}]}", "searches[1].filter chains"},
		"ChainInCommit":      {commit, operations(where(or(1001))), chained},
		"Number":             {update, with(`"chroma:document":7`), document},
		"Null":               {"collection_upsert", with(`"chroma:document" : null `) + "\n\n", document},
		"List":               {"collection_add", with(`"chroma:document":["a"]`), document},
		"String":             {update, with(`"chroma:document":"7"`), ""},
		"AfterWord":          {create, `null [}`, ""},
		"AfterString":        {update, `"a" ` + with(`"chroma:document":7`), ""},
		"AfterSpace":         {update, " \t\r\n" + with(`"chroma:document":7`), document},
		"Escapes":            {update, `{"m\u0065tadatas":[{"a\\":"\\\"","chroma\u003Adocument":true}]}`, document},
		"LastKeyInvalid":     {update, with(`"chroma:document":"a","chroma:document":7`), document},
		"LastKeyValid":       {update, with(`"chroma:document":7,"chroma:document":"a"`), ""},
		"DocumentBefore":     {update, `{"documents":["a"],"metadatas":[{"chroma:document":7}]}`, ""},
		"DocumentAfter":      {update, `{"metadatas":[{"chroma:document":7}],"documents":[""]}`, ""},
		"DocumentOfOther":    {update, `{"metadatas":[null,{"chroma:document":7}],"documents":["a",null]}`, "metadatas[1]"},
		"LateRecord":         {update, `{"metadatas":[` + strings.Repeat("{},", mostRemembered) + `{"chroma:document":7}]}`, "metadatas[32768]"},
		"FieldsAsList":       {update, `[["a"],[[1,2]],null,null,[{"chroma:document":7}]]`, document},
		"AfterDeepField": {
			update, `{"a":` + strings.Repeat("[", deepest) + `{"b":"]"},1` + strings.Repeat("]", deepest) + `,"metadatas":[{"chroma:document":7}]}`, document,
		},
		"InText":           {update, `{"documents":["\"metadatas\":[{\"chroma:document\":7}]"],"metadatas":[{"a":"chroma:document"}]}`, ""},
		"InUnknownField":   {update, `{"other":{"metadatas":[{"chroma:document":7}]}}`, ""},
		"OtherKeys":        {update, with(`"chroma:uri":7,"Chroma:Document":7,"chroma:document` + strings.Repeat(" ", 200) + `":7`), ""},
		"Query":            {"collection_query", with(`"chroma:document":7`), ""},
		"MostOfAll":        {update, with(repeated(`"%d":1`, mostValues) + `,"a":[` + repeated("%d", mostElements) + "]"), ""},
		"Values":           {update, with(repeated(`"%d":1`, mostValues+1)), "has 5460 values"},
		"Elements":         {update, with(`"a":[` + repeated("%d", mostElements) + `],"b":["c"]`), "has 5462 elements"},
		"Keys":             {update, with(repeated(`"%d":null`, mostKeys+1)), "has 32764 keys"},
		"ManyRecords":      {update, `{"metadatas":[` + repeated(`{"a":1,"b":[%d]}`, 6000) + "]}", ""},
		"EmptyVector":      {update, `{"embeddings":[[1],null,[ ]]}`, "embeddings[2] is empty"},
		"EmptyBase64":      {update, `{"embeddings":["AACAPw==",""]}`, "embeddings[1] is empty"},
		"NoVectors":        {update, `{"ids":[],"embeddings":[]}`, ""},
		"Commit":           {commit, operations(`{"ids":["a"]}`, with(`"chroma:document":7`)), "In operations[1]: " + document},
		"CommitAsList":     {commit, `[null,[],[["add",[["a"],[[1]],null,null,[{"chroma:document":7}]]]]]`, document},
		"CommitOfLongList": {commit, operations(with(`"a":[` + repeated("%d", mostElements+1) + "]")), "has 5462 elements"},
		"CommitOfDocument": {commit, operations(`{"metadatas":[{"chroma:document":7}],"documents":["a"]}`, `{"embeddings":[[1,2]]}`), ""},
		"CommitOfOthers":   {commit, operations(`{"documents":["a"]}`, with(`"chroma:document":7`), `{"documents":["a"]}`), document},
		"SparseDocument":   {update, with(`"chroma:document":{"#type":"sparse_vector","indices":[1],"values":[1]}`), document},
		"MostIndices":      {update, with(`"a":` + sparse(mostIndices) + `,"b":` + sparse(1)), ""},
		"Indices":          {update, with(`"a":` + sparse(mostIndices+1) + `,"b":` + sparse(1)), "has 32769 indices"},
		"SparseAsList":     {update, with(`"a":[null,[` + repeated("%d", mostIndices+1) + "],[1],null]"), "has 32769 indices"},
		"CommitOfIndices":  {commit, operations(with(`"a":` + sparse(mostIndices+1))), "has 32769 indices"},
		"ManySparse":       {update, with(repeated(`"%d":`+sparse(1), mostValues+1)), ""},
		"TooManySparse":    {update, with(repeated(`"%d":`+sparse(0), mostKeys+1)), "has 32764 keys"},
		"Configuration":    {create, `{"configuration":{"hnsw":{"max_neighbors":0}}}`, "configuration.hnsw." + neighbors},
		"NewConfiguration": {"update_collection", `{"new_configuration":{"hnsw":{"max_neighbors":0}}}`, neighbors},
		"Metadata":         {create, `{"metadata":{"hnsw:M":100001}}`, "metadata.hnsw:M is 100001"},
		"Schema":           {create, `{"schema":{"keys":{"#embedding":` + index + `}}}`, neighbors},
		"SchemaDefaults":   {create, `{"schema":{"defaults":` + index + `}}`, neighbors},
		"EarlierNames":     {create, `{"schema":{"key_overrides":{"#embedding":{"#float_list":{"$vector_index":[]}}}}}`, "is a list"},
		"SettingsAsList":   {create, `{"configuration":{"hnsw":[null,null,null,0]}}`, "configuration.hnsw is a list"},
		"CreationAsList":   {create, `["a",null,null,{"hnsw:M":0}]`, "The body is a list"},
		"UsualSettings":    {create, `{"metadata":{"hnsw:M":1,"max_neighbors":0,"a":[1]},"configuration":{"hnsw":{"max_neighbors":null}}}`, ""},
	}
}

func TestGuard(t *testing.T) {
	for name, test := range examples() {
		t.Run(name, func(t *testing.T) {
			for _, size := range []int{1, 7, 1 << 20} {
				if got := harmOf(t, test.request, test.body, size); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
					t.Errorf("in parts of %d bytes: want %q, got %q", size, test.want, got)
				}
			}
		})
	}
}

func TestDistributedChromaTakesLongFilters(t *testing.T) {
	test := examples()["Chain"]
	passed, err := io.ReadAll(Distributed.Guard("collection_get", strings.NewReader(test.body)))
	if err != nil || string(passed) != test.body {
		t.Errorf("want the body unchanged, got %d bytes: %v", len(passed), err)
	}
}

// TestChainEqualsDepthOfChromasTree builds random filters together with the depth of the expression that Chroma makes of them.
func TestChainEqualsDepthOfChromasTree(t *testing.T) {
	var draw func(t *rapid.T, levels int) (text string, depth int)
	draw = func(t *rapid.T, levels int) (string, int) {
		if levels == 0 || rapid.Bool().Draw(t, "isCondition") {
			return rapid.SampledFrom([]string{`{"a":1}`, `{"b":{"$nin":["]}","$or"]}}`}).Draw(t, "condition"), 0
		}
		var texts []string
		depth := 0
		for range rapid.IntRange(0, 4).Draw(t, "parts") {
			text, inner := draw(t, levels-1)
			texts, depth = append(texts, text), max(depth, inner)+1
			more := rapid.IntRange(0, 300).Draw(t, "more")
			texts, depth = append(texts, slices.Repeat([]string{`{"a":1}`}, more)...), depth+more
		}
		return `{"` + rapid.SampledFrom([]string{"$and", "$or"}).Draw(t, "operator") + `":[` + strings.Join(texts, ",") + "]}", depth
	}
	rapid.Check(t, func(t *rapid.T) {
		filter, depth := draw(t, 3)
		_, err := io.ReadAll(SingleNode.Guard("collection_get", inParts{strings.NewReader(`{"where":` + filter + "}"), 97}))
		if want := fmt.Sprintf("chains %d conditions", depth); depth > longestChain != (err != nil) || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with the depth %d, got %v", depth, err)
		}
	})
}

// seen has the path and the first byte of each token.
type seen []string

func (s *seen) add(path []step, first byte) {
	line := string(first)
	for _, step := range path {
		line += fmt.Sprintf(" %d %q", step.index, step.key)
	}
	*s = append(*s, line)
}

func (s *seen) see(path []step, token []byte) bool { s.add(path, token[0]); return false }
func (*seen) harm() error                          { return nil }

// decode a value of valid JSON with encoding/json.
func (s *seen) decode(body string, decoder *json.Decoder, path []step) {
	next := func() (token json.Token, raw string) {
		from := decoder.InputOffset()
		token, _ = decoder.Token()
		return token, strings.TrimLeft(body[from:decoder.InputOffset()], ",: \t\r\n")
	}
	add := func() json.Token {
		token, raw := next()
		if len(path) <= deepest {
			s.add(path, raw[0])
		}
		return token
	}
	bracket, opens := add().(json.Delim)
	if !opens {
		return
	}
	for i := 0; decoder.More(); i++ {
		at := step{index: i}
		if bracket == '{' {
			if key, raw := next(); len(raw) < longestToken {
				at.key = key.(string)
			}
		}
		s.decode(body, decoder, append(slices.Clone(path), at))
	}
	add()
}

// FuzzScanner compares the tokens and the verdict with those of encoding/json. No other input may cause a panic.
func FuzzScanner(f *testing.F) {
	for _, test := range examples() {
		if len(test.body) < 1000 {
			f.Add(test.body, uint8(3))
		}
	}
	f.Add(`{"query_embeddings":[[1]],"where":{"$or":[{"a":1},{"$and":[{"b":{"$in":[1]}}]}]},"searches":[{"filter":{"$or":[]}}]}`, uint8(3))
	f.Fuzz(func(t *testing.T, body string, size uint8) {
		harmOf(t, "update_collection", body, int(size)+1)
		harmOf(t, "collection_conditional_commit", body, int(size)+1)
		harmOf(t, "collection_query", body, int(size)+1)
		harmful := harmOf(t, "collection_add", body, int(size)+1) != ""
		if !json.Valid([]byte(body)) || !utf8.ValidString(body) || !strings.ContainsAny(strings.TrimSpace(body)[:1], "{[") {
			return
		}
		var want, got seen
		decoder := json.NewDecoder(strings.NewReader(body))
		decoder.UseNumber()
		want.decode(body, decoder, nil)
		io.Copy(io.Discard, &guarded{body: inParts{strings.NewReader(body), int(size) + 1}, scanner: scanner{rules: &got}})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("-encoding/json, +scanner:\n%s", diff)
		}
		if want, accepted := harmByDecoding(body); accepted && want != harmful {
			t.Errorf("harmful: want %t, got %t", want, harmful)
		}
	})
}

// harmByDecoding a short body with records, if Chroma accepts its form.
func harmByDecoding(body string) (harmful, accepted bool) {
	var (
		vectors   [][]*float64
		documents []*string
		metadatas []map[string]any
	)
	fields := map[string]any{"embeddings": &vectors, "documents": &documents, "metadatas": &metadatas}
	decoder := json.NewDecoder(strings.NewReader(body))
	if first, _ := decoder.Token(); first != json.Delim('{') || len(body) > mostValues {
		return false, false
	}
	for decoder.More() {
		key, _ := decoder.Token()
		into, known := fields[key.(string)]
		if !known {
			into = &json.RawMessage{}
		}
		if fields[key.(string)] = nil; decoder.Decode(into) != nil { // A repeated field fails.
			return false, false
		}
	}
	for i, metadata := range metadatas {
		value, exists := metadata[documentKey]
		_, isString := value.(string)
		harmful = harmful || exists && !isString && (i >= len(documents) || documents[i] == nil)
	}
	return harmful || slices.ContainsFunc(vectors, func(vector []*float64) bool { return vector != nil && len(vector) == 0 }), true
}

// BenchmarkGuard reads 5,000 records with 384 dimensions, a document and metadata.
func BenchmarkGuard(b *testing.B) {
	body := fmt.Appendf(nil, `{"ids":[%s],"embeddings":[%s],"documents":[%s],"metadatas":[%s]}`,
		repeated(`"%d"`, 5000), repeated("["+strings.Repeat("-0.012345678,", 383)+"%d]", 5000),
		repeated(`"`+strings.Repeat(`A line with a \"word\" in it.\n`, 30)+`%d"`, 5000), repeated(`{"source":"a.pdf","page":%d}`, 5000))
	b.SetBytes(int64(len(body)))
	for b.Loop() {
		if _, err := io.Copy(io.Discard, SingleNode.Guard("collection_add", bytes.NewReader(body))); err != nil {
			b.Fatal(err)
		}
	}
}

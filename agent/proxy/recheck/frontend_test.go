package recheck

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/internal/filter"
)

// A frontend repeats the mistakes that the real servers made in TestTransferWithDistributedServers. Its vectors lie on a line.
type frontend struct {
	// isRight makes it a single node.
	isRight bool
	// largest is the most bytes of an answer. Zero: no limit.
	largest int

	mutex            sync.Mutex
	records          []*record
	writes, requests int
}

type record struct {
	id, vector, document string
	metadata             map[string]json.RawMessage
	isIndexed            bool
}

func (r *record) values(field filter.Field, mixesLists bool) (all []filter.Value) {
	value := gjson.ParseBytes(r.metadata[field.Key])
	switch {
	case field.Place == filter.Document:
		value = gjson.Parse(r.document)
	case field.Key == filter.KeyID:
		value = gjson.Parse(r.id)
	case !mixesLists && value.IsArray() != (field.Place == filter.List):
		return nil
	}
	for _, one := range value.Array() {
		all = append(all, valueOf(one))
	}
	return all
}

// order of a stored value and an operand, if the server compares them.
func (r *record) order(stored, operand filter.Value) (order int, isComparable bool) {
	rank := func(value filter.Value) int {
		return slices.Index([]string{"bool", "int64", "float64", "string"}, fmt.Sprintf("%T", value))
	}
	if rank(stored) != rank(operand) {
		return cmp.Compare(rank(stored), rank(operand)), !r.isIndexed
	}
	switch a := stored.(type) {
	case int64:
		if r.isIndexed {
			return cmp.Compare(uint32(a), uint32(operand.(int64))), true
		}
		return cmp.Compare(a, operand.(int64)), true
	case float64:
		if r.isIndexed {
			return cmp.Compare(float32(a), float32(operand.(float64))), true
		}
		return cmp.Compare(a, operand.(float64)), true
	}
	return cmp.Compare(fmt.Sprint(stored), fmt.Sprint(operand)), true
}

func (r *record) seemsToMatch(f filter.Filter) bool {
	c := f.Condition
	if c == nil {
		return f.Any == slices.ContainsFunc(f.Parts, func(part filter.Filter) bool { return r.seemsToMatch(part) == f.Any })
	}
	accepts := func(stored, operand filter.Value) bool {
		order, isComparable := r.order(stored, operand)
		switch c.Operator {
		case filter.Substring:
			return len([]rune(operand.(string))) >= 3 && strings.Contains(stored.(string), operand.(string))
		case filter.Pattern:
			return regexp.MustCompile(operand.(string)).MatchString(stored.(string))
		default:
			return isComparable && map[filter.Operator]bool{
				filter.Equal: order == 0, filter.Less: order < 0, filter.AtMost: order <= 0, filter.Greater: order > 0, filter.AtLeast: order >= 0,
			}[c.Operator]
		}
	}
	return c.Negated != slices.ContainsFunc(r.values(c.Field, true), func(stored filter.Value) bool {
		return slices.ContainsFunc(c.Operands, func(operand filter.Value) bool { return accepts(stored, operand) })
	})
}

func (f *frontend) selected(ids gjson.Result, where, whereDocument string) []*record {
	parsed, err := filter.Parse(where, whereDocument, filter.NearestFloat)
	if err != nil {
		panic(err)
	}
	named := map[string]bool{}
	for _, id := range ids.Array() {
		named[id.Str] = true
	}
	return slices.DeleteFunc(slices.Clone(f.records), func(r *record) bool {
		if ids.IsArray() && !named[gjson.Parse(r.id).Str] {
			return true
		} else if !f.isRight || onlyPattern(parsed) {
			return !r.seemsToMatch(parsed)
		}
		return !r.matches(parsed)
	})
}

func onlyPattern(f filter.Filter) bool {
	return f.Condition != nil && f.Condition.Operator == filter.Pattern
}

// matches judges a pattern as the other server does.
func (r *record) matches(f filter.Filter) bool {
	if f.Condition == nil {
		return f.Any == slices.ContainsFunc(f.Parts, func(part filter.Filter) bool { return r.matches(part) == f.Any })
	} else if onlyPattern(f) {
		return r.seemsToMatch(f)
	}
	truths, _ := f.Evaluate(1, func(field filter.Field, _ []int, visit func(int, filter.Value)) error {
		for _, value := range r.values(field, false) {
			visit(0, value)
		}
		return nil
	})
	return truths[0] == filter.Yes
}

func (f *frontend) upsert(sent gjson.Result) {
	const compactedAt = 10
	vectors, documents, metadatas := sent.Get("embeddings").Array(), sent.Get("documents").Array(), sent.Get("metadatas").Array()
	for i, id := range sent.Get("ids").Array() {
		at := slices.IndexFunc(f.records, func(r *record) bool { return r.id == id.Raw })
		if at < 0 {
			at, f.records = len(f.records), append(f.records, &record{id: id.Raw, document: "null", metadata: map[string]json.RawMessage{}})
		}
		r := f.records[at]
		r.vector, r.isIndexed, r.document = vectors[i].Raw, len(vectors) >= compactedAt, cmp.Or(orEmpty(documents[i].Raw), r.document)
		_ = json.Unmarshal([]byte(metadatas[i].Raw), &r.metadata)
	}
}

func tableOf(records []*record) table {
	out := table{}
	for _, r := range records {
		metadata, _ := json.Marshal(r.metadata)
		for column, value := range maps.All(map[string]string{
			columnIDs: r.id, columnEmbeddings: r.vector, columnDocuments: r.document, columnMetadatas: string(metadata), columnDistances: "0",
		}) {
			out[column] = append(out[column], value)
		}
	}
	return out
}

func (f *frontend) answer(operation string, sent request, body gjson.Result, put func(string)) {
	selected := f.selected(body.Get(fieldIDs), body.Get(fieldWhere).Raw, body.Get(fieldWhereDocument).Raw)
	switch operation {
	case "upsert":
		f.upsert(body)
		f.writes++
		put("{}")
	case "delete":
		f.records = slices.DeleteFunc(f.records, func(r *record) bool { return slices.Contains(selected, r) })
		f.writes++
		put("{}")
	case "get":
		write(Get, []table{tableOf(selected[min(sent.offset, len(selected)):]).first(sent.limit)}, sent.columns(Get), put)
	case "query":
		const searched = 500 // The clusters around the vector have only some records.
		selected = slices.DeleteFunc(selected, func(r *record) bool { return gjson.Get(r.vector, "0").Int() > searched })
		write(Query, []table{tableOf(selected).first(sent.results)}, sent.columns(Query), put)
	case "search":
		put(`{"ids":[` + list(tableOf(f.selected(gjson.Result{}, body.Get("searches.0.filter").Raw, ""))[columnIDs]) + `]}`)
	default:
		put(fmt.Sprintf(`{"num_unindexed_ops":0,"total_ops":%d,"configuration_json":{"spann":{"space":"l2"}}}`, f.writes))
	}
}

func (f *frontend) RoundTrip(r *http.Request) (*http.Response, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.requests++
	body := []byte("{}")
	if r.Method == http.MethodPost {
		body, _ = io.ReadAll(r.Body)
	}
	response := httptest.NewRecorder()
	sent, err := parseRequest(string(body), nil)
	if err == nil {
		f.answer(path.Base(r.URL.Path), sent, gjson.ParseBytes(body), func(piece string) { response.WriteString(piece) })
	} else {
		http.Error(response, "Invalid where clause", http.StatusBadRequest)
	}
	if f.largest > 0 && response.Body.Len() > f.largest {
		response = httptest.NewRecorder()
		http.Error(response, "Error, decoded message length too large", http.StatusInternalServerError)
	}
	return response.Result(), nil
}

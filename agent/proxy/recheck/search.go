package recheck

import (
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// A search is one part of a request to the Search API.
type search struct {
	selection

	fields fields
}

func parseSearches(body string, keysWithOneIndex []string) (all fields, searches []search, err error) {
	if all, err = parseFields(body); err != nil {
		return nil, nil, err
	}
	for _, text := range buffer.Elements(all["searches"]) {
		var one search
		if one.fields, err = parseFields(text); err != nil {
			return nil, nil, err
		}
		where := one.fields["filter"]
		if parsed := gjson.Parse(where); parsed.IsObject() && len(parsed.Map()) == 0 {
			where = ""
		}
		if one.selection, err = parseSelection("", where, "", keysWithOneIndex); err != nil {
			return nil, nil, err
		}
		if orEmpty(where) != "" {
			one.fields["filter"] = one.Where
		}
		searches = append(searches, one)
	}
	return all, searches, nil
}

// search keeps the answer for the wider filters if all its records pass. Ranks and groups depend on the other records, so the agent cannot
// leave one out. It then names all matches in the filter instead.
func (x *exchange) search(body string) (*http.Response, error) {
	all, searches, err := parseSearches(body, x.keysWithOneIndex)
	if err != nil {
		return nil, x.refuseUnclear(Search, body)
	}
	if len(searches) == 0 {
		return x.forward(body)
	}
	text := func() string {
		texts := make([]string, len(searches))
		for i, one := range searches {
			texts[i] = one.fields.String()
		}
		return all.with(fields{"searches": list(texts)}).String()
	}
	if !slices.ContainsFunc(searches, func(one search) bool { return !one.isExact() }) {
		return x.forward(text())
	}
	found, err := x.post("search", text(), x.answers)
	if err != nil && !mayBeTooLarge(err) {
		return nil, err
	}
	wrong, err := x.wrongSearches(searches, tablesIn(found.text))
	if err == nil && len(wrong) == 0 {
		return found.unchanged(), nil
	}
	if found.release(); err != nil {
		return nil, err
	}
	for _, one := range wrong {
		ids, err := x.matches(one.selection, unlimited)
		if err != nil {
			return nil, err
		}
		one.fields["filter"] = filter.AllOf(one.Where, filter.In(filter.KeyID, ids))
	}
	return x.forward(text())
}

// wrongSearches returns those whose results may have been changed by a record that does not match.
func (x *exchange) wrongSearches(searches []search, results []table) (wrong []search, err error) {
	for i, one := range searches {
		if one.isExact() {
			continue
		}
		isWrong := i >= len(results) || gjson.Get(one.fields[fieldLimit], fieldOffset).Int() > 0
		test := func(found table) error {
			passed, err := x.passing(one.selection, found)
			isWrong = isWrong || passed.len() < found.len()
			return err
		}
		switch {
		case isWrong:
		case one.selectsTested():
			err = test(results[i])
		default:
			err = x.fetch(slices.Compact(slices.Sorted(slices.Values(results[i][columnIDs]))), one.including(), test)
		}
		if err != nil {
			return nil, err
		}
		if isWrong {
			wrong = append(wrong, one)
		}
	}
	return wrong, nil
}

// selectsTested says whether the results have all that the test reads.
func (s search) selectsTested() bool {
	keys := gjson.Get(s.fields["select"], "keys").Array()
	return !slices.ContainsFunc(s.Rest.Conditions(), func(c *filter.Condition) bool {
		needed := map[string]string{columnMetadatas: "#metadata", columnDocuments: "#document"}[columnOf(c.Field)]
		return needed != "" && !slices.ContainsFunc(keys, func(key gjson.Result) bool { return key.Str == needed })
	})
}

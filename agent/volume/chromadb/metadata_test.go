package chromadb

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParseValue(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]value{
		`1`:                   {Items: []any{int64(1)}},
		`1.0`:                 {Items: []any{1.0}},
		`1e3`:                 {Items: []any{1000.0}},
		`9223372036854775807`: {Items: []any{int64(9223372036854775807)}},
		`9223372036854775808`: {Items: []any{9223372036854775808.0}},
		`true`:                {Items: []any{true}},
		`"a\u0000<b>"`:        {Items: []any{"a\x00<b>"}},
		`[1]`:                 {Items: []any{int64(1)}, IsList: true},
		`[1,2.5]`:             {Items: []any{1.0, 2.5}, IsList: true},
		`["1"]`:               {Items: []any{"1"}, IsList: true},
		`{"indices":[1]}`:     {},
		`null`:                {},
		`NaN`:                 {},
	} {
		got, err := ParseValue(json.RawMessage(text))
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(value{})); diff != "" || (err != nil) != (want.Items == nil) {
			t.Errorf("%s: %v: -want, +got:\n%s", text, err, diff)
		}
	}
}

// FuzzParseValue: a value that is written to the log again keeps its type and its items.
func FuzzParseValue(f *testing.F) {
	for _, text := range []string{`1`, `-0.0`, `1e308`, `"\ud83c\udf4e"`, `[true,false]`, `[1,2.0]`} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		want, err := ParseValue(json.RawMessage(text))
		if err != nil {
			return
		}
		got, err := ParseValue(want.text())
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(value{})); diff != "" || err != nil {
			t.Errorf("%v: -want, +got:\n%s", err, diff)
		}
	})
}

func TestLifeOf(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		operations []int
		want       []int64
	}{
		"SecondAdditionIsIgnored": {[]int{OpAdd, OpUpdate, OpAdd}, []int64{1, 2}},
		"EarlyUpdateIsIgnored":    {[]int{OpUpdate, OpUpsert, OpUpsert}, []int64{2, 3}},
		"Deleted":                 {[]int{OpAdd, OpDelete, OpUpdate}, nil},
		"AddedAgain":              {[]int{OpAdd, OpDelete, OpDelete, OpAdd}, []int64{4}},
	} {
		var changes []Change
		for i, operation := range test.operations {
			changes = append(changes, Change{Number: int64(i + 1), Written: 1 << 40, Operation: operation, HasVector: i%2 == 0, Size: i, Keys: uint64(i) << 62})
		}
		var got []int64
		for _, c := range LifeOf(changes) {
			got = append(got, c.Number)
		}
		if diff := cmp.Diff(test.want, got) + cmp.Diff(changes, Unpack(Pack(changes))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package filters_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/filters"
)

type answers struct{ single, before, after string }

func (a answers) differ() bool { return a != answers{} }

func observed(t *testing.T) map[string]answers {
	t.Helper()
	text, err := os.ReadFile(observedFile)
	must(t, err)
	all := map[string]answers{}
	for line := range strings.Lines(string(text)) {
		cells := strings.Split(strings.TrimSpace(line), " | ")
		all[cells[0]] = answers{cells[1], cells[2], cells[3]}
	}
	return all
}

func (c column) hasOwnWarning() bool {
	return strings.HasPrefix(c.warnings(), fmt.Sprintf("The key %q", c.key))
}

func TestOnlyDifferingKeysHaveOwnWarning(t *testing.T) {
	seen := observed(t)
	for _, c := range columns() {
		differs := slices.ContainsFunc(c.ownFilters(), func(filter string) bool { return seen[filter].differ() })
		if differs != c.hasOwnWarning() || differs && strings.HasSuffix(c.key, "fixed") {
			t.Errorf("%s: the servers differ: %t, warnings: %q", c.key, differs, c.warnings())
		}
	}
}

func TestExamplesHappened(t *testing.T) {
	seen := observed(t)
	for _, c := range columns() {
		if c.warnings() != "" && c.examples() == nil {
			t.Errorf("want an example in %q", c.warnings())
		}
		for _, e := range c.examples() {
			with, without := seen[e.filter].after, seen[e.filter].single
			value, early := strings.CutSuffix(e.value, " until the record is indexed")
			if early {
				with = seen[e.filter].before
			}
			if e.effect == "misses" {
				with, without = without, with
			}
			happened := false
			for i, stored := range strings.Fields(c.values) {
				named := strings.HasPrefix(value, "a ") || strings.Contains(stored, strings.ReplaceAll(value, "+", ""))
				id := strconv.Itoa(i)
				happened = happened || named && strings.Contains(with, id) && !strings.Contains(without, id)
			}
			if !happened {
				t.Errorf("the warning says %v, but the servers answered %+v", e, seen[e.filter])
			}
		}
	}
}

func TestRegexFindsWhatContainsMisses(t *testing.T) {
	seen := observed(t)
	if got := seen[`where_document={"$contains": "AI"}`]; got.after != "[]" {
		t.Errorf("want no document after indexing, got %+v", got)
	}
	if got := seen[`where_document={"$contains": "two"}`]; got.single != "[]" {
		t.Errorf("want a single node to miss the text after NUL, got %+v", got)
	}
	for _, filter := range documentFilters() {
		if strings.Contains(filter, "regex") && seen[filter].differ() {
			t.Errorf("%s: want the same answers, got %+v", filter, seen[filter])
		}
	}
}

func TestWarnings(t *testing.T) {
	var survey filters.Survey
	if got := survey.Warnings(); got != nil {
		t.Errorf("want no warning without records, got %q", got)
	}
	for _, text := range []string{
		`{"v": 9, "page": 2, "line": 5, "title": "secret", "sparse": {"indices": [1], "values": [0.123456789]}}`,
		`{"v": -3, "price": 19.99, "tags": ["secret"], "none": null}`,
	} {
		record := transfer.Record{Document: new("secret\x00")}
		must(t, json.Unmarshal([]byte(text), &record.Metadata))
		survey.Add(record)
	}
	want := []string{
		`The key "v" has negative integers. In distributed Chroma, where={"v": {"$gte": 0}} also finds -3. ` +
			`Add an offset, so that no value and no filter is negative.`,
		`Filter "line", "page" only with integers from 0 to 4294967295. ` +
			`In distributed Chroma, where={"line": {"$gt": -1}} misses 5.`,
		`Filter "price" only with floats of up to 6 digits, like 3.0 instead of 3. ` +
			`In distributed Chroma, where={"price": {"$gte": 0}} misses 19.99.`,
		`Filter "tags" only with $contains and $not_contains. ` +
			`In distributed Chroma, where={"tags": {"$eq": X}} also finds a list with X.`,
		`Search documents for fewer than three characters with $regex or $not_regex. ` +
			`In distributed Chroma, where_document={"$contains": "AI"} misses all documents.`,
		`A document has a NUL character. In distributed Chroma, $contains also finds the text after it. ` +
			`Remove the character, or use $regex.`,
	}
	if diff := cmp.Diff(want, survey.Warnings()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestConfusedFloatsAreFoundUntilRounded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 10_000 {
		a := random.NormFloat64() * math.Pow10(random.IntN(40)-20)
		b := a * (1 + random.Float64()*1e-7)
		digits := 6 + random.IntN(5)
		c := column{"v", fmt.Sprintf("%.*e %.*e", digits, a, digits, b)}
		_, err := fmt.Sscan(c.values, &a, &b)
		must(t, err)
		if a != b && float32(a) == float32(b) && !c.hasOwnWarning() {
			t.Fatalf("want a warning for %s", c.values)
		}
		if c.values = fmt.Sprintf("%.5e %.5e", a, b); c.hasOwnWarning() {
			t.Fatalf("want no warning for 6 digits, got %s", c.warnings())
		}
	}
}

func FuzzOrderChangesNoWarning(f *testing.F) {
	for _, c := range columns() {
		f.Add(c.key, c.values)
	}
	f.Add("\x1b\n", "[ [] [,] - 1e999 18446744073709551615")
	f.Fuzz(func(t *testing.T, key, values string) {
		reversed := strings.Fields(values + " " + values)
		slices.Reverse(reversed)
		want, got := column{key, values}.warnings(), column{key, strings.Join(reversed, " ")}.warnings()
		if want != got || strings.ContainsAny(got, "\x1b\n") {
			t.Errorf("want one printable line, got %q and %q", want, got)
		}
	})
}

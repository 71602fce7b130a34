package manifest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	one = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: one}\n"
	two = `{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "two"}}`
)

func utf16(order unicode.Endianness, mark unicode.BOMPolicy, text string) string {
	out, _ := unicode.UTF16(order, mark).NewEncoder().String(text)
	return out
}

func TestRead(t *testing.T) {
	both := []string{"ConfigMap one", "Secret two"}
	cases := map[string]struct {
		file  string
		want  []string
		error string
	}{
		"Documents":     {file: "---\n" + one + "--- # comment\n---\n" + two + "\n---\n", want: both},
		"UTF8Mark":      {file: "\ufeff" + two + two, want: []string{"Secret two", "Secret two"}},
		"PowerShell":    {file: utf16(unicode.LittleEndian, unicode.UseBOM, strings.ReplaceAll(one+"---\n"+two+"\n", "\n", "\r\n")), want: both},
		"BigEndian":     {file: utf16(unicode.BigEndian, unicode.UseBOM, one+"---\n"+two), want: both},
		"Latin1Comment": {file: "# M\xfcller\n" + one, want: both[:1]},
		"ListInList": {
			file: `{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "List", "items": [` + two + `]}]}`, want: both[1:],
		},
		"ListOfOneKind":        {file: "apiVersion: v1\nkind: ConfigMapList\nitems: [{metadata: {name: one}}]", want: both[:1]},
		"Aliases":              {file: "apiVersion: v1\nkind: ConfigMap\ndata: &a {name: one}\nmetadata: {<<: *a}", want: both[:1]},
		"DeepestAllowed":       {file: one + "x: " + strings.Repeat("[", maxLevels-1) + strings.Repeat("]", maxLevels-1), want: both[:1]},
		"UTF16NoMark":          {file: utf16(unicode.LittleEndian, unicode.IgnoreBOM, one), error: "save it as UTF-8"},
		"LineOfFile":           {file: one + "---\n" + one + "a: b: c\n", error: "line 8"},
		"Tab":                  {file: one + "data:\n\ta: b\n", error: "Line 5 is indented with a tab"},
		"Template":             {file: one + "data: {{ .Values.data }}\n", error: "Line 4 has {{ }}"},
		"Conflict":             {file: one + "<<<<<<< HEAD\n", error: "Line 4 has a marker of a merge conflict"},
		"OnlyCR":               {file: strings.ReplaceAll(one+"---\n"+one, "\n", "\r"), error: "only 1 of 2 documents"},
		"Markdown":             {file: "```yaml\n" + one + "```\n", error: "Line 1 is a fence"},
		"NoBreakSpace":         {file: strings.Replace(one, "kind: ", "kind:\u00a0", 1), error: "Line 2 has a no-break"},
		"Array":                {file: "[" + two + "]", error: "use a List"},
		"NoKind":               {file: one + "---\npassword: hunter2\n", error: "document 2: the object needs apiVersion and kind"},
		"Truncated":            {file: two + two + two[:30], error: "the file ends inside document 3"},
		"SecretAsAlias":        {file: one + "password: *hunter2\n", error: "line 4: YAML reads a value that begins with *"},
		"SecretAsKey":          {file: one + "password: {{hunter2}}\n", error: "invalid map key"},
		"SecretWithTag":        {file: one + "password: !!int hunter2\n", error: "cannot decode"},
		"SecretAsAnchor":       {file: one + "password: &hunter2 [*hunter2]\n", error: "anchor"},
		"SecretOfNullKey":      {file: one + "~: hunter2\n", error: "map key"},
		"SecretAfterSeparator": {file: one + "--- hunter2\n", error: "separator"},
		"Empty":                {file: "# nothing\n", error: "no objects"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects, err := Read(strings.NewReader(tc.file), false, "-")
			if text := fmt.Sprint(err); (err != nil) != (tc.error != "") || !strings.Contains(text, tc.error) || strings.Contains(text, "hunter2") {
				t.Errorf("want error %q, got %v", tc.error, err)
			}
			var got []string
			for _, object := range objects {
				got = append(got, object.Title())
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestReadFollowsLinkToFolder(t *testing.T) {
	folder, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	if err := os.WriteFile(filepath.Join(folder, "one.yaml"), []byte(one), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(folder, link); err != nil {
		skip.CannotRunf(t, "%v", err)
	}
	if objects, err := Read(nil, false, link); err != nil || len(objects) != 1 || objects[0].Source != filepath.Join(link, "one.yaml") {
		t.Errorf("want one object, got %v, %v", objects, err)
	}
}

type endless struct{}

func (endless) Read(into []byte) (int, error) { return len(into), nil }

func TestLimitsRefuseWithLittleMemory(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	laughs := one + "a0: &a0 [" + strings.Repeat("x, ", 10) + "]\n"
	for i := range 50 {
		laughs += fmt.Sprintf("a%d: &a%d [%s]\n", i+1, i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 10))
	}
	cases := map[string]struct {
		file io.Reader
		want error
	}{
		"Endless":          {endless{}, errTooLarge},
		"OneLevelTooDeep":  {strings.NewReader(one + "x: " + nested(maxLevels)), errTooDeep},
		"DeeperThanParser": {strings.NewReader(one + "x: " + nested(100_000)), errTooDeep},
		"DeepInJSONStream": {strings.NewReader(two + two + `{"x": ` + nested(9000) + "}"), errTooDeep},
		"DeepByAliases":    {strings.NewReader(one + "a: &a " + nested(60) + "\nb: " + strings.Replace(nested(60), "[]", "[*a]", 1)), errTooDeep},
		"ManyValues":       {strings.NewReader(one + "x: [" + strings.Repeat("1,", maxValues) + "]"), errTooMany},
		"CompactSequences": {strings.NewReader(one + "x:\n" + strings.Repeat(strings.Repeat("- ", 90)+"x\n", 30_000)), errTooMany},
		"CompactKeys":      {strings.NewReader(one + strings.Repeat(strings.Repeat("? ", 90)+"x\n", 30_000)), errTooMany},
		"MapsInSequence":   {strings.NewReader(one + "x:\n" + strings.Repeat("- a: b\n", maxValues/2)), errTooMany},
		"PairsInBrackets":  {strings.NewReader(one + "x: [" + strings.Repeat("a: b,", maxValues/2) + "]"), errTooMany},
		"AliasesOfAliases": {strings.NewReader(laughs), errAliases},
		"AliasesOfText":    {strings.NewReader(one + "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a, ", 5000) + "]"), errAliases},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, err := Read(tc.file, false, "-")
			runtime.ReadMemStats(&after)
			if err == nil || !strings.Contains(err.Error(), tc.want.Error()) {
				t.Errorf("want %q, got %v", tc.want, err)
			}
			if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 4*maxBytes {
				t.Errorf("allocated %d MiB", allocated>>20)
			}
		})
	}
}

func TestRepeatedKeysHaveLinesOfFile(t *testing.T) {
	got, err := ReadContent(strings.NewReader(one+"---\n"+one+"data:\n  a: b\n  a: c\n"), false, "-")
	if diff := cmp.Diff([]RepeatedKey{{Source: "standard input", Key: "a", First: 9, Line: 10}}, got.Repeated); err != nil || diff != "" {
		t.Errorf("%v, -want, +got:\n%s", err, diff)
	}
}

func TestMaskValue(t *testing.T) {
	for value, want := range map[string]string{
		`{"auths":{"r":{"auth":"c2VjcmV0"}}}`: `{"auths":***`,
		"https://me:hunter2@otel:4317":        "https://***@otel:4317",
		`postgres://me:hun"t/e r@2@db/name`:   "postgres://***@db/name",
		"{token: hunter2, tenant: acme}":      "{token: ***",
		`{"token":"hunter2"}`:                 `{"token":***`,
		"registry/token:1.5.9":                "registry/token:1.5.9",
		"me:hunter2@db":                       "***@db",
		"http://s3/?signature=hunter2":        "http://s3/?***",
		"host=db password='hunter 2'":         "host=db password=***",
		"me:hunter2@chroma:1@sha256:ab":       "***@chroma:1@sha256:ab",
		"chroma:1@sha256:ab":                  "chroma:1@sha256:ab",
		"@daily":                              "@daily",
		"http://[fd00::5]:8333/a":             "http://[fd00::5]:8333/a",
	} {
		if got := MaskValue(value); got != want {
			t.Errorf("%s: want %s, got %s", value, want, got)
		}
	}
}

func TestMistypedKinds(t *testing.T) {
	const fine, warning, refused = "", "warning", "refused"
	for typeOf, want := range map[[2]string]string{
		{"chroma.chromadotnet.org/v1alpha1", "Chroma"}:   fine,
		{"chroma.chromadotnet.org/v1alpha1", "chroma"}:   refused,
		{"chroma.chromadotnet.org/v1alpha1", "ChromaDB"}: refused,
		{"chroma.chromadotnet.org/v1alpha1", "Database"}: refused,
		{"chroma.chromadotnet.com/v1alpha1", "Chroma"}:   refused,
		{"chroma.chromadotnet.org", "Chroma"}:            refused,
		{"v1alpha1", "Chroma"}:                           refused,
		{"vald.vdaas.org/v1", "ValdOperatorRelase"}:      refused,
		{"vald.vdass.org/v1", "ValdOperatorRelease"}:     refused,
		{"databases.example.org/v1", "Chroma"}:           warning,
		{"vald.vdaas.org/v1", "ValdRelease"}:             fine,
		{"vald.vdaas.org/v1", "ValdHelmOperatorRelease"}: fine,
		{"chroma.cluster/v1", "MemberList"}:              fine,
	} {
		objects, err := Read(strings.NewReader(fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: x}", typeOf[0], typeOf[1])), false, "-")
		if err != nil {
			t.Fatal(err)
		}
		got := fine
		for _, problem := range objects[0].Problems() {
			got = map[bool]string{true: warning, false: refused}[problem.Warning]
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", typeOf, want, got)
		}
	}
}

// TestChromasRefusesWhatKubectlRefuses: check -f and upgrade check -f would otherwise look into another namespace.
func TestChromasRefusesWhatKubectlRefuses(t *testing.T) {
	_, err := Chromas(strings.NewReader("apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: a, namespace: 2024}"), "default", "-")
	if exit.CodeOf(err) != exit.Refused || !strings.Contains(err.Error(), "metadata.namespace: must be a string") {
		t.Errorf("want a refusal of the namespace, got %v", err)
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		one + "---\n" + two, two + two, utf16(unicode.LittleEndian, unicode.UseBOM, one), one + "a: &a [*a]", one + "a: &a {b: 1}\nc: {<<: *a, b: 2}",
		"apiVersion: v1\nkind: List\nitems: [{apiVersion: v1, kind: chroma, metadata: {name: 1, labels: [a], finalizers: b}}, 1]",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		objects, _ := Read(bytes.NewReader(file), false, "-")
		for _, object := range objects {
			problems := object.Problems()
			if line := object.Line("metadata.labels[a]"); line < 1 {
				t.Errorf("%s has line %d", object, line)
			}
			text, err := object.MarshalJSON()
			if err != nil {
				t.Fatal(err)
			}
			// An object is the same in JSON, also in UTF-16.
			again, err := Read(strings.NewReader(utf16(unicode.LittleEndian, unicode.UseBOM, string(text))), false, "-")
			if err != nil || len(again) != 1 {
				t.Fatalf("cannot read %s again: %v", text, err)
			}
			if diff := cmp.Diff(problems, again[0].Problems()); diff != "" || again[0].Title() != object.Title() {
				t.Errorf("%s and %s differ:\n%s", object, again[0], diff)
			}
			if object.Complete("default"); len(problems) == 0 && (object.GetName() == "" || object.GetNamespace() == "") {
				t.Errorf("%s has no problem, and no name or namespace", text)
			}
		}
	})
}

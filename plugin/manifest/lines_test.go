package manifest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
)

const service = `apiVersion: v1
kind: Service
metadata:
  labels:
    app: a
    app.kubernetes.io/name: b
spec:
  ports:
  - name: a
  - name: b
    port: 80
`

func TestLineOfField(t *testing.T) {
	const valid = "{\n\t\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"x\": \"\\ud83d\\ude00\",\n\t\"spec\": {\"ports\": [\n{},\n{\"a\": 1,\n\"port\": 80}]}}\n"
	const port = "spec.ports[1].port"
	two := "# a\n---\n" + service + "--- # b\n\n---\nnull\n---\n" + service
	cases := map[string]struct {
		file, field string
		// want a line for each object.
		want []int
	}{
		"Field":        {service, port, []int{11}},
		"Item":         {service, "spec.ports[1]", []int{10}},
		"Parent":       {service, "spec.ports[0].port", []int{9}},
		"MissingItem":  {service, "spec.ports[2].port", []int{8}},
		"Object":       {"# a\n\n" + service, "status.a", []int{3}},
		"KeyInBracket": {service, "metadata.labels[app.kubernetes.io/name]", []int{6}},
		"KeyWithDots":  {service, "metadata.labels.app.kubernetes.io/name", []int{6}},
		"RepeatedKey":  {service + "    port: 81\n", port, []int{12}},
		"Merge":        {one + "a: &a\n  b: 1\n  c: 2\nspec:\n  c: 3\n  <<: [*a]\n", "spec.b", []int{5}},
		"OverMerge":    {one + "a: &a\n  b: 1\n  c: 2\nspec:\n  c: 3\n  <<: *a\n", "spec.c", []int{8}},
		"Documents":    {two, port, []int{13, 29}},
		"DocumentEnd":  {service + "...\nignored: 1\n---\n" + service, port, []int{11, 25}},
		"CRLF":         {"\ufeff" + strings.ReplaceAll(two, "\n", "\r\n"), port, []int{13, 29}},
		"UTF16":        {utf16(unicode.LittleEndian, unicode.UseBOM, strings.ReplaceAll(two, "\n", "\r\n")), port, []int{13, 29}},
		"Lists": {
			"apiVersion: v1\nkind: ServiceList\nitems:\n- {}\n- apiVersion: v1\n  kind: ServiceList\n  items:\n  - a: b\n    spec: {}\n", port, []int{4, 9},
		},
		"JSONStream":   {"\n" + valid + valid, port, []int{7, 13}},
		"JSONList":     {`{"apiVersion": "v1", "kind": "List", "items": [` + valid + "," + valid + "]}", port, []int{6, 12}},
		"JSONThenYAML": {valid + "---\n" + service, port, []int{6, 18}},
		"FlowYAML":     {"{apiVersion: v1, kind: A,\n spec: {}}\n---\n" + service, port, []int{2, 14}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects, err := Read(strings.NewReader(tc.file), false, "-")
			if err != nil {
				t.Fatal(err)
			}
			forwards, backwards := make([]int, len(objects)), make([]int, len(objects))
			for i, object := range objects {
				forwards[i] = object.Line(tc.field)
			}
			for i, object := range slices.Backward(objects) {
				backwards[i] = object.Line(tc.field)
			}
			if diff := cmp.Diff([][]int{tc.want, tc.want}, [][]int{forwards, backwards}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestLineOfUnreadableFile(t *testing.T) {
	for file, want := range map[string]int{
		one + "---\n" + one + "a: b: c\n":                        8,
		one + "data:\n\ta: b\n":                                  5,
		one + "a: '{{ a }}'\n\n\nb: c: d\n":                      7,
		one + "---\n\npassword: a\n":                             6,
		"apiVersion: v1\nkind: List\nitems:\n- " + two + "\n- 1": 5,
		two + "\n" + two + "\n{\n\"a\" 1}\n":                     4,
		two + "\n" + two + "\n{\n\"a\":\n":                       4,
	} {
		if got, _ := ReadContent(strings.NewReader(file), false, "-"); len(got.Unreadable) != 1 || got.Unreadable[0].Line != want {
			t.Errorf("%q: want line %d, got %v", file, want, got.Unreadable)
		}
	}
}

func TestOnlyForeignFilesOfFoldersAreSkipped(t *testing.T) {
	cases := map[string]struct {
		file    string
		foreign bool
	}{
		"values.yaml":    {"replicas: 2\nimage: {tag: a}\n", true},
		"dashboard.json": {`{"title": "a", "panels": [{"kind": "row"}]}`, true},
		"patch.yaml":     {"- {op: add, path: /spec/a, value: 1}\n", true},
		"Chart.yaml":     {"apiVersion: v2\nname: a\n", true},
		"no-kind.yaml":   {"apiVersion: v1\n", false},
		"only-spec.yaml": {"spec: {}\n", false},
		"typos.yaml":     {"apiVerison: v1\nKind: Chroma\n", false},
		"second.yaml":    {"a: b\n---\n" + one, false},
		"first.yaml":     {one + "---\na: b\n", false},
		"broken.yaml":    {"a: b\n---\na: b: c\n", false},
		"array.json":     {"[" + two + "]", false},
		"one-text.yaml":  {"apiVersion:v1\nkind:Chroma\n", false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			path := filepath.Join(folder, name)
			if err := os.WriteFile(path, []byte(tc.file), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, _ := ReadContent(nil, false, folder); (len(got.Foreign) == 1) != tc.foreign || (len(got.Unreadable) == 0) != tc.foreign {
				t.Errorf("want foreign %t, got %+v", tc.foreign, got)
			}
			if got, _ := ReadContent(nil, false, path); len(got.Unreadable) != 1 {
				t.Errorf("want an error for a named file, got %+v", got)
			}
			if _, err := Read(nil, false, folder); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("want an error from a command that cannot warn, got %v", err)
			}
		})
	}
}

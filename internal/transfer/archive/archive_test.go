package archive

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

var docs = transfer.Collection{Tenant: "acme", Database: "shop", Name: "docs"}

func sample() []transfer.Record {
	return []transfer.Record{
		{ID: "a", Vector: []float32{1, -0.5}, Document: new("<text>"), URI: new(""), Metadata: transfer.Metadata{"price": []byte("1.0")}},
		{ID: "b\n", Vector: []float32{0, 2}, Timestamp: 7},
	}
}

func write(t *testing.T) (folder string) {
	t.Helper()
	folder = t.TempDir()
	draft, err := Create(folder)
	if err != nil {
		t.Fatal(err)
	}
	w, err := draft.Write(t.Context(), docs, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(w.Add(t.Context(), sample()), w.Add(t.Context(), sample()), w.Close(t.Context()))
	if _, unfinished := draft.Finish(nil); errors.Join(err, unfinished) != nil {
		t.Fatal(err, unfinished)
	}
	return folder
}

// Other programs read these lines.
func TestLines(t *testing.T) {
	want := `{"id":"a","vector":"AACAPwAAAL8=","document":"<text>","uri":"","metadata":{"price":1.0}}
{"id":"b\n","vector":"AAAAAAAAAEA=","timestamp":7}
`
	got, _ := os.ReadFile(filepath.Join(write(t), fileOf(docs.Path)))
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("the file: -want, +got:\n%s", diff)
	}
}

func TestDamageIsFound(t *testing.T) {
	replace := func(old, with string) func([]byte) []byte {
		return func(text []byte) []byte { return bytes.Replace(text, []byte(old), []byte(with), 1) }
	}
	for name, tc := range map[string]struct {
		file string
		// edit is nil to remove the file.
		edit func([]byte) []byte
		want string
	}{
		"NoManifest":     {ManifestFile, nil, "damaged"},
		"CutManifest":    {ManifestFile, func(text []byte) []byte { return text[:50] }, "damaged"},
		"LaterVersion":   {ManifestFile, replace(`"version":1`, `"version":2`), "upgrade function-chroma"},
		"OtherCount":     {ManifestFile, replace(`"records":2`, `"records":3`), "2 records instead of 3"},
		"FileOutside":    {ManifestFile, replace(`"file":"`, `"file":"../../`), "outside"},
		"NoRecords":      {fileOf(docs.Path), nil, "acme/shop/docs is missing"},
		"ChangedRecord":  {fileOf(docs.Path), replace("1.0", "2.0"), "another checksum"},
		"LastRecordGone": {fileOf(docs.Path), func(text []byte) []byte { return text[:bytes.IndexByte(text, '\n')+1] }, "another checksum"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := write(t)
			path := filepath.Join(folder, tc.file)
			text, _ := os.ReadFile(path)
			if os.Remove(path); tc.edit != nil {
				os.WriteFile(path, tc.edit(text), 0o600)
			}
			opened, err := Open(folder)
			if err == nil {
				_, err = opened.Read(t.Context(), docs)
			}
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want an error with %q, got %v", tc.want, err)
			}
		})
	}
}

func TestLineKeepsTheBytesOfMetadata(t *testing.T) {
	for _, value := range []string{"\"\u2028\u2029\"", `"\u2028"`, `"<&>"`, `"\u00e4\/"`, `"\ud800"`, `1.0`, `9223372036854775807`} {
		written := &bytes.Buffer{}
		err := writeLine(written, lineOf(transfer.Record{ID: "a", Vector: []float32{1}, Metadata: transfer.Metadata{"z": []byte(value), "b": []byte("1")}}))
		if diff := cmp.Diff(`{"id":"a","vector":"AACAPw==","metadata":{"b":1,"z":`+value+"}}\n", written.String()); diff != "" || err != nil {
			t.Errorf("%v: -want, +got:\n%s", err, diff)
		}
	}
}

func FuzzLine(f *testing.F) {
	f.Add([]byte(`{"id":"a","vector":"AACAPw==","document":"","metadata":{"a":[1.0]}}`))
	f.Add([]byte(`{"vector":"AACAPw==", "id":"\u00e4"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		_, _ = parseManifest(text)
		record, err := parseLine(text)
		if err != nil {
			return
		}
		written := &bytes.Buffer{}
		if err := writeLine(written, lineOf(record)); err != nil {
			t.Fatal(err)
		}
		again, err := parseLine(written.Bytes())
		id, _ := idIn(written.Bytes())
		if err != nil || id != record.ID || !transfer.SameMetadata(record.Metadata, again.Metadata) {
			t.Fatalf("%s becomes %s: %v", text, written, err)
		}
		if record.Metadata, again.Metadata = nil, nil; !transfer.Identical(record, again) {
			t.Errorf("%s becomes %s", text, written)
		}
	})
}

func TestWarningOfReleasedAgentMakesSuspect(t *testing.T) {
	const (
		noDistance = `"warnings": ["A search of the source does not show its distance: `
		damaged    = noDistance + `its vectors do not explain the answer, so its index is probably damaged."]`
	)
	for fields, want := range map[string]bool{
		damaged:                                  true,
		damaged + `, "distributed": true`:        false,
		noDistance + `the server answers 405."]`: false,
	} {
		got, err := parseManifest([]byte(`{"format": "function-chroma-records", "version": 1, "collections": [{"file": "a", ` + fields + `}]}`))
		if err != nil || (got.Collections[0].Suspect != "") != want {
			t.Errorf("%s: want suspect %t, got %+v: %v", fields, want, got, err)
		}
	}
}

package repository

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
)

func TestCompareArchive(t *testing.T) {
	long := strings.Repeat("a", 300<<10)
	folder := func(files map[string]string) fstest.MapFS {
		all := fstest.MapFS{}
		for name, text := range files {
			all[name] = &fstest.MapFile{Data: []byte(text)}
		}
		return all
	}
	saved := folder(map[string]string{"state": "", "records/1": long, "temporary": "not saved"})
	const differs = `the store returns other bytes for the file "records/1"`
	for name, tc := range map[string]struct {
		stored map[string]string
		end    error
		want   string
	}{
		"Equal":       {map[string]string{"state": "", "records/1": long}, io.EOF, "<nil>"},
		"LastByte":    {map[string]string{"state": "", "records/1": long[1:] + "b"}, io.EOF, differs},
		"Shorter":     {map[string]string{"state": "", "records/1": long[:256<<10]}, io.EOF, differs},
		"Longer":      {map[string]string{"state": "", "records/1": long + "a"}, io.EOF, differs},
		"MissingFile": {map[string]string{"records/1": long}, io.EOF, `the store does not return the file "state"`},
		"OtherFile":   {map[string]string{"other": ""}, io.EOF, `the store returns the file "other", which was not saved`},
		"ResticFails": {map[string]string{"state": "", "records/1": long}, errors.New("exit status 1"), "cannot download all files: exit status 1"},
	} {
		archive := &bytes.Buffer{}
		writer := tar.NewWriter(archive)
		if err := errors.Join(writer.AddFS(folder(tc.stored)), writer.Close()); err != nil {
			t.Fatal(err)
		}
		err := compareArchive(io.MultiReader(archive, iotest.ErrReader(tc.end)), saved, []string{"state", "records"})
		if diff := cmp.Diff(tc.want, fmt.Sprint(err)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

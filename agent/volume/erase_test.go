package volume_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestErasureNamesForeignFiles(t *testing.T) {
	t.Parallel()
	const (
		named  = "These files are not Chroma's, and can have deleted data. Move or delete them: "
		unused = "11111111-1111-1111-1111-111111111111"
	)
	n, _ := afterNights(t, 1)
	index := filepath.Base(indexOf(t, n.folder))
	cases := map[string]struct {
		files, empty    []string
		withoutDatabase bool
		message         string
	}{
		"NothingWithData":  {empty: []string{".keep", "folder/empty", "lost+found/#11"}},
		"RecoveredFile":    {files: []string{"lost+found/#12"}, message: named + `["lost+found"]`},
		"CopyOfDatabase":   {files: []string{"chroma.sqlite3.bak"}, message: named + `["chroma.sqlite3.bak"]`},
		"HiddenFolder":     {files: []string{".old/a/b", ".old/c"}, empty: []string{".old/z"}, message: named + `[".old"]`},
		"BackupOfIndex":    {files: []string{index + "_backup_1/header.bin"}, message: named + `["` + index + `_backup_1"]`},
		"UnusedIndexStays": {files: []string{unused + "/data_level0.bin"}, empty: []string{unused + "/.keep"}, message: named + `["` + unused + `"]`},
		"Many":             {files: strings.Fields("a b c d e f g"), message: named + `["a" "b" "c" "d" "e"] and 2 more`},
		"LongName":         {files: []string{strings.Repeat("n", 200)}, message: named + `["` + strings.Repeat("n", 100) + `"]`},
		"WithoutDatabase":  {files: []string{"old/chroma.sqlite3"}, withoutDatabase: true, message: named + `["old"]`},
		"InsideIndex": {
			files: []string{index + "/data_level0.bin.bak"},
			message: named + `["` + index + `/data_level0.bin.bak"] These collections can still have deleted data. They need a repair, had an unfinished ` +
				`write, or have other files in their index folder: ["documents"]`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "NothingWithData", "InsideIndex", "WithoutDatabase")
			t.Parallel()
			folder := t.TempDir()
			if !tc.withoutDatabase {
				copyVolume(t, n.folder, folder)
			}
			putFiles(t, folder, "deleted", tc.files)
			putFiles(t, folder, "", tc.empty)
			want := v1alpha1.CompactIncomplete
			if tc.message == "" {
				want = v1alpha1.CompactErased
			}
			wantErasure(t, folder, "1", want, tc.message)
			for _, file := range tc.files {
				must(t, os.Remove(filepath.Join(folder, file))) // It fails if the agent has removed the file.
			}
			wantErasure(t, folder, "2", v1alpha1.CompactErased, "")
		})
	}
}

func putFiles(t *testing.T, folder, text string, files []string) {
	t.Helper()
	for _, file := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(folder, file)), 0o700))
		must(t, os.WriteFile(filepath.Join(folder, file), []byte(text), 0o600))
	}
}

func wantErasure(t *testing.T, folder, request string, state v1alpha1.CompactState, message string) {
	t.Helper()
	erase := options()
	erase.Erase.Request = request
	status, err := prepare.Run(t.Context(), folder, erase)
	must(t, err)
	if diff := cmp.Diff([]any{state, message}, []any{status.Compact.State, status.Compact.Message}); diff != "" {
		t.Errorf("request %s: -want, +got:\n%s", request, diff)
	}
}

// TestCollectionWithoutDimensionIsErased: the server never applies the log of such a collection.
func TestCollectionWithoutDimensionIsErased(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n, erase := startNightly(t, t.TempDir(), 2), options()
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: []string{"x"}}))
	erase.Erase.Request = "1"
	got := n.restart(erase).Compact
	if left := n.number(`SELECT count(*) FROM embeddings_queue WHERE id = 'x'`); got.State != v1alpha1.CompactErased || left != 0 {
		t.Errorf("want no deleted ID, got %d and %+v", left, got)
	}
	n.write(1)
	if got := len(contentOf(t, n.chroma, "documents")); got != nightlyRecords {
		t.Errorf("want %d records after the next write, got %d", nightlyRecords, got)
	}
}

package golden

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// recorder is a test that records a failure.
type recorder struct {
	testing.TB

	failed bool
}

func (r *recorder) Errorf(string, ...any) { r.failed = true }
func (r *recorder) Fatalf(string, ...any) { r.failed = true }

func TestCompareFile(t *testing.T) {
	type result struct {
		Failed bool
		File   string
	}
	for name, tc := range map[string]struct {
		update, file, got string
		want              result
	}{
		"Equal":     {"", "old.txt", "old", result{false, "old"}},
		"Different": {"", "old.txt", "new", result{true, "old"}},
		"Missing":   {"", "new.txt", "", result{true, ""}},
		"Updated":   {"1", "old.txt", "new", result{false, "new"}},
		"NewFolder": {"1", "new/new.txt", "new", result{false, "new"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("UPDATE", tc.update)
			folder, test := t.TempDir(), &recorder{TB: t}
			if err := os.WriteFile(filepath.Join(folder, "old.txt"), []byte("old"), 0o600); err != nil {
				t.Fatal(err)
			}
			CompareFile(test, filepath.Join(folder, tc.file), tc.got)
			text, _ := os.ReadFile(filepath.Join(folder, tc.file))
			if diff := cmp.Diff(tc.want, result{test.failed, string(text)}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

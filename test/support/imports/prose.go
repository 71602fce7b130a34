package imports

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
)

// readProse returns the comments of Go's own source as one text. They are megabytes of real English that each developer has.
func readProse(ctx context.Context) (string, error) {
	root, err := exec.CommandContext(ctx, "go", "env", "GOROOT").Output()
	if err != nil {
		return "", fmt.Errorf("cannot find the source of Go: %w", err)
	}
	source, seen, prose := os.DirFS(string(bytes.TrimSpace(root))), map[string]bool{}, &strings.Builder{}
	err = fs.WalkDir(source, "src", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") {
			return err
		}
		text, err := fs.ReadFile(source, path)
		for line := range strings.Lines(string(text)) {
			// Short and repeated lines are mostly code and licenses.
			comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "// ")
			if isComment && strings.Count(comment, " ") >= 7 && len(comment) < 120 && !seen[comment] {
				seen[strings.Clone(comment)] = true
				prose.WriteString(strings.Join(strings.Fields(comment), " ") + " ")
			}
		}
		return err
	})
	return strings.ToValidUTF8(prose.String(), ""), err
}

package finding

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

func TestEveryReasonHasOneEntry(t *testing.T) {
	entries := map[Reason]int{}
	for _, entry := range Table() {
		entries[entry.Reason]++
		if entry.Message == "" {
			t.Errorf("%s has no message", entry.Reason)
		}
		if entry.Level == Problem && len(entry.Fixes) == 0 {
			t.Errorf("%s is a problem without a fix", entry.Reason)
		}
	}
	for _, declared := range reasons(t) {
		if entries[declared] != 1 {
			t.Errorf("%s has %d entries", declared, entries[declared])
		}
		delete(entries, declared)
	}
	for undeclared := range entries {
		t.Errorf("%s has an entry and no constant", undeclared)
	}
}

func TestEveryConditionTypeHasAMeaning(t *testing.T) {
	for _, entry := range Table() {
		for _, condition := range entry.Conditions {
			if condition.Meaning() == "" {
				t.Errorf("%s, which can have the reason %s, has no meaning", condition, entry.Reason)
			}
		}
	}
}

// reasons that the package declares.
func reasons(t *testing.T) (all []Reason) {
	t.Helper()
	files, _ := filepath.Glob("*.go") // The pattern is valid.
	for _, file := range files {
		all = append(all, reasonsIn(t, file)...)
	}
	return all
}

func reasonsIn(t *testing.T, path string) []Reason {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var found []Reason
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok {
			return true
		}
		if kind, ok := spec.Type.(*ast.Ident); ok && kind.Name == "Reason" && len(spec.Values) > 0 {
			value, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			if err != nil {
				t.Fatal(err)
			}
			found = append(found, Reason(value))
		}
		return true
	})
	return found
}

// TestReasonsAreConstants keeps reasons out of the code that the table does not know.
func TestReasonsAreConstants(t *testing.T) {
	literal := regexp.MustCompile(`(\bReason:\s*|\bReason\(|\bfinding\.New\()"\w`)
	read := 0
	visit := func(path string, _ fs.DirEntry, err error) error {
		// The simulator plays Crossplane and Kubernetes, which have reasons of their own.
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "simulator") {
			return err
		}
		read++
		text, err := os.ReadFile(path)
		for _, found := range literal.FindAllString(string(text), -1) {
			t.Errorf("%s: a reason is written as text: %s", path, found)
		}
		return err
	}
	for _, program := range []string{"agent", "function", "internal", "package", "plugin"} {
		read = 0
		if err := filepath.WalkDir(filepath.Join("..", "..", program), visit); err != nil || read == 0 {
			t.Errorf("cannot read the source in %s: %v", program, err)
		}
	}
}

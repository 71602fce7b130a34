package singlenode

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// sources of a folder and those below it, without tests.
func sources(t *testing.T, folder string) map[string]*ast.File {
	t.Helper()
	out := map[string]*ast.File{}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		out[path], err = parser.ParseFile(token.NewFileSet(), path, nil, 0)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(out) == 0 {
		t.Fatalf("%s has no sources", folder)
	}
	return out
}

// imports of a file.
func imports(t *testing.T, file *ast.File) []string {
	t.Helper()
	var out []string
	for _, spec := range file.Imports {
		path, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, path)
	}
	return out
}

// impure says whether a package uses the network, files, the clock, a log, random numbers, or the protocol of Crossplane.
func impure(path string) bool {
	for _, outside := range []string{
		"net", "os", "io", "log", "math/rand", "crypto/rand", "context", "syscall", "runtime", "google.golang.org", "github.com/crossplane", "k8s.io/klog",
		"sigs.k8s.io/controller-runtime", "k8s.io/client-go",
	} {
		if path == outside || strings.HasPrefix(path, outside+"/") {
			return !strings.HasPrefix(path, "k8s.io/client-go/applyconfigurations") && path != "net/url"
		}
	}
	return false
}

// TestDecisionIsPure checks that the decision depends only on the request.
func TestDecisionIsPure(t *testing.T) {
	for _, folder := range []string{
		".", "../../feature", "../../feature/backup", "../../feature/compaction", "../../feature/continuous", "../../feature/gateway",
		"../../shared/access", "../../shared/ledger", "../../shared/protocol", "../../shared/workload",
		"../../../internal/image", "../../../internal/compatibility", "../../../internal/finding",
	} {
		for path, file := range sources(t, folder) {
			if strings.Contains(path, "generate") {
				continue // A program that writes a page.
			}
			for _, imported := range imports(t, file) {
				if impure(imported) {
					t.Errorf("%s imports %s", path, imported)
				}
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if call, ok := n.(*ast.SelectorExpr); ok {
					of, _ := call.X.(*ast.Ident)
					if of != nil && of.Name == "time" && (call.Sel.Name == "Now" || call.Sel.Name == "Since" || call.Sel.Name == "Until") {
						t.Errorf("%s reads the clock", path)
					}
				}
				return true
			})
		}
	}
}

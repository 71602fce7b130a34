package portable

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// root of the module.
func root(t *testing.T) string {
	t.Helper()
	folder, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	return folder
}

// TestCodeCompilesOnMacOS checks the types of all packages and tests. Compiling the dependencies for another system takes minutes, so
// it reads only their declarations. Only the processor differs on an Intel Mac, and Linux checks the code for amd64.
func TestCodeCompilesOnMacOS(t *testing.T) {
	skip.Below(t, level.Merge)
	own := root(t) + string(filepath.Separator)
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(), Dir: own, Tests: true, Env: append(os.Environ(), "GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes,
		ParseFile: func(files *token.FileSet, name string, text []byte) (*ast.File, error) {
			file, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, own) {
				for _, declaration := range file.Decls {
					if function, is := declaration.(*ast.FuncDecl); is {
						function.Body = nil
					}
				}
			}
			return file, err
		},
	}, "./...")
	if err != nil || len(loaded) == 0 {
		t.Fatalf("cannot load the packages: %v", err)
	}
	for p := range packages.Postorder(loaded) {
		for _, problem := range p.Errors {
			// Without bodies, the dependencies have unused imports.
			if problem.Kind != packages.TypeError || strings.HasPrefix(problem.Pos, own) {
				t.Error(problem)
			}
		}
	}
}

// Package docs tests the pages: their links, commands and names must exist.
package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	// promiseRow is a row of the table in guarantees.md.
	promiseRow = regexp.MustCompile(`(?m)^\| (\d+) \| \*\*`)
	// quickRow is a row of the table in development/tests.md: a promise, a file, and a case in it.
	quickRow = regexp.MustCompile("(?m)^\\| (\\d+) \\| `([^`]+_test\\.go)` \\| `([A-Za-z0-9_/]+)` \\|$")
)

func rowsOf(t *testing.T, page string, row *regexp.Regexp) (numbers []string, rows [][]string) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	rows = row.FindAllStringSubmatch(string(text), -1)
	if len(rows) == 0 {
		t.Fatalf("%s has no promises: the test does not understand it", page)
	}
	for _, found := range rows {
		numbers = append(numbers, found[1])
	}
	return numbers, rows
}

func TestEachPromiseHasQuickCase(t *testing.T) {
	promises, _ := rowsOf(t, "concepts/guarantees.md", promiseRow)
	shown, rows := rowsOf(t, "development/tests.md", quickRow)
	if diff := cmp.Diff(slices.Sorted(slices.Values(promises)), slices.Sorted(slices.Values(shown))); diff != "" {
		t.Errorf("-promises in guarantees.md, +rows in development/tests.md:\n%s", diff)
	}
	leftOut := listInMakefile(t, "FROM_MERGE")
	for _, row := range rows {
		promise, path, name := row[1], row[2], row[3]
		written := name
		if test, seed, _ := strings.Cut(name, "/"); isNumber(seed) {
			written = test // The test computes the names of its seeds.
		}
		if lacks := readTests(t, path).missing(written); lacks != "" {
			t.Errorf("promise %s: %s has no %s", promise, path, lacks)
		}
		if slices.Contains(leftOut, "./"+filepath.Dir(path)) || alwaysSlow(t, filepath.Join("..", path), nil, name) {
			t.Errorf("promise %s: make test leaves out %s", promise, name)
		}
	}
}

func TestListedPackagesHaveTests(t *testing.T) {
	for _, folder := range append(listInMakefile(t, "FROM_QUICK"), listInMakefile(t, "FROM_MERGE")...) {
		if tests, _ := filepath.Glob(filepath.Join("..", folder, "*_test.go")); len(tests) == 0 {
			t.Errorf("the Makefile lists %s, which has no tests", folder)
		}
	}
}

// listInMakefile returns the words of a variable.
func listInMakefile(t *testing.T, variable string) []string {
	t.Helper()
	makefile, err := os.ReadFile("../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	list := regexp.MustCompile(`(?m)^` + variable + ` := ((?:.*\\\n)*.*)`).FindSubmatch(makefile)
	if list == nil {
		t.Fatalf("the Makefile has no %s", variable)
	}
	return strings.Fields(strings.ReplaceAll(string(list[1]), `\`, ""))
}

func isNumber(text string) bool {
	_, err := strconv.Atoi(text)
	return err == nil
}

// alwaysSlow says whether a test, or the t.Run of its case, leaves the quick tests without a condition. A nil source is read from the path.
func alwaysSlow(t *testing.T, path string, source any, name string) bool {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), path, source, 0)
	if err != nil {
		t.Fatal(err)
	}
	steps := strings.Split(name, "/")
	return slices.ContainsFunc(parsed.Decls, func(declared ast.Decl) bool {
		function, ok := declared.(*ast.FuncDecl)
		return ok && function.Name.Name == steps[0] && callsSlow(function.Body, steps[1:], steps[len(steps)-1])
	})
}

func callsSlow(body *ast.BlockStmt, cases []string, last string) (slow bool) {
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IfStmt, *ast.SwitchStmt, *ast.CompositeLit: // These can concern other cases.
			return false
		case *ast.CallExpr:
			switch types.ExprString(n.Fun) {
			case "skip.Below":
				slow = slow || types.ExprString(n.Args[1]) != "level.Quick"
			case "quickCases":
				slow = slow || !slices.ContainsFunc(n.Args, func(name ast.Expr) bool { return types.ExprString(name) == strconv.Quote(last) })
			case "t.Run":
				literal, named := n.Args[0].(*ast.BasicLit)
				return !named || len(cases) == 0 || slices.Contains(cases, strings.Trim(literal.Value, `"`))
			}
		}
		return true
	})
	return slow
}

func TestSlowCaseIsReported(t *testing.T) {
	for name, tc := range map[string]struct {
		body string
		want bool
	}{
		"Quick":          {`t.Parallel()`, false},
		"LevelQuick":     {`skip.Below(t, level.Quick)`, false},
		"WholeTest":      {`skip.Below(t, level.All)`, true},
		"Variant":        {`skip.Below(t, level.Merge)`, true},
		"QuickCase":      {`t.Run(name, func(t *testing.T) { quickCases(t, "A") })`, false},
		"OtherQuickCase": {`t.Run(name, func(t *testing.T) { quickCases(t, "B") })`, true},
		"ThisCase":       {`t.Run("A", func(t *testing.T) { skip.Below(t, level.Merge) })`, true},
		"AnotherCase":    {`t.Run("B", func(t *testing.T) { skip.Below(t, level.Merge) })`, false},
		"EachCase":       {`for name := range cases { t.Run(name, func(t *testing.T) { skip.Below(t, level.Merge) }) }`, true},
		"WithCondition":  {`for name := range cases { t.Run(name, func(t *testing.T) { if name != "A" { skip.Below(t, level.Merge) } }) }`, false},
	} {
		t.Run(name, func(t *testing.T) {
			got := alwaysSlow(t, "", "package p\nfunc TestIt(t *testing.T) { "+tc.body+" }", "TestIt/A")
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// testFile has the tests of a file, each with the texts in it, and the texts of the file's other functions.
type testFile struct {
	tests  map[string]map[string]bool
	others map[string]bool
}

func readTests(t *testing.T, path string) testFile {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", path), nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	out := testFile{tests: map[string]map[string]bool{}, others: map[string]bool{}}
	for _, declared := range parsed.Decls {
		texts := map[string]bool{}
		ast.Inspect(declared, func(n ast.Node) bool {
			if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				if text, err := strconv.Unquote(literal.Value); err == nil {
					texts[text] = true
				}
			}
			return true
		})
		function, ok := declared.(*ast.FuncDecl)
		if ok && function.Recv == nil && (strings.HasPrefix(function.Name.Name, "Test") || strings.HasPrefix(function.Name.Name, "Fuzz")) {
			out.tests[function.Name.Name] = texts
			continue
		}
		for text := range texts {
			out.others[text] = true
		}
	}
	return out
}

// missing says what of a test's name is not in the file, empty when all is. Its cases are texts in the test itself, or in
// a table beside it.
func (f testFile) missing(name string) string {
	test, steps, _ := strings.Cut(name, "/")
	texts, found := f.tests[test]
	if !found {
		return test
	}
	for step := range strings.SplitSeq(steps, "/") {
		if step != "" && !texts[step] && !f.others[step] {
			return step
		}
	}
	return ""
}

func TestMissingTestIsReported(t *testing.T) {
	file := readTests(t, "docs/promises_test.go")
	gone := strings.ToUpper("gone") // Not a text of this file.
	cases := map[string]struct{ reason, name, want string }{
		"There":       {"The test is there.", "TestMissingTestIsReported", ""},
		"Case":        {"Its case is there.", "TestMissingTestIsReported/Case", ""},
		"NoTest":      {"No test has the name.", "Test" + gone, "Test" + gone},
		"NoCase":      {"The test has no such case.", "TestMissingTestIsReported/" + gone, gone},
		"OfAnother":   {"The case is one of another test.", "TestEachPromiseHasQuickCase/OfAnother", "OfAnother"},
		"NoFunction":  {"A function that is no test is none.", "readTests", "readTests"},
		"CaseOfNoOne": {"Without the test its cases are none.", "Test" + gone + "/Case", "Test" + gone},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := file.missing(tc.name); got != tc.want {
				t.Errorf("\n%s\nmissing(%q): want %q, got %q", tc.reason, tc.name, tc.want, got)
			}
		})
	}
}

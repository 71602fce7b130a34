package finding

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"testing"
)

// adviceFile needs a cluster to run, so this package only reads its table.
const adviceFile = "../../test/e2e/advice_test.go"

func TestEveryProblemHasARowOfAdvice(t *testing.T) {
	ofData := on(DataIntact, DataRestored, BackupReady, ContinuousBackupReady, HistoryKept, Compacted, VectorsSaved)
	rows, unrelated := reasonsOfVariable(t, "adviceTable"), reasonsOfVariable(t, "notAboutData")
	for _, entry := range Table()[:len(Table())-len(Lint())] { // The checks of files have no command.
		hasRow, isUnrelated := rows[entry.Reason], unrelated[entry.Reason]
		isAboutData := slices.ContainsFunc(entry.Conditions, func(c ConditionType) bool { return slices.Contains(ofData, c) })
		switch {
		case isUnrelated && (hasRow || isAboutData || entry.Level != Problem):
			t.Errorf("%s does not belong in notAboutData of %s", entry.Reason, adviceFile)
		case entry.Level == Problem && !hasRow && !isUnrelated:
			t.Errorf("%s needs a row in adviceTable of %s, or a place in notAboutData", entry.Reason, adviceFile)
		}
	}
}

// reasonsOfVariable returns each finding.NAME in the value of a variable.
func reasonsOfVariable(t *testing.T, name string) map[Reason]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), adviceFile, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	found := map[Reason]bool{}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			return false
		case *ast.ValueSpec:
			return node.Names[0].Name == name
		case *ast.SelectorExpr:
			if of, isName := node.X.(*ast.Ident); isName && of.Name == "finding" {
				found[Reason(node.Sel.Name)] = true
			}
		}
		return true
	})
	return found
}

package finding

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// adviceFile needs a cluster to run, so this package only reads its table.
const adviceFile = "../../test/e2e/advice_test.go"

func TestEveryProblemHasARowOfAdvice(t *testing.T) {
	ofData := on(DataIntact, DataRestored, BackupReady, ContinuousBackupReady, HistoryKept, Compacted, VectorsSaved)
	rows, unrelated := reasonsOfVariable(t, "adviceTable"), reasonsOfVariable(t, "notAboutData")
	for _, entry := range Table() {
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

func TestCutCommandUndoesMessage(t *testing.T) {
	const text = "It has failed: see kubectl get pods."
	for _, entry := range Table() {
		for _, fix := range entry.Fixes {
			fix.Purpose = placeholder.ReplaceAllString(fix.Purpose, "Chroma 1.5.9")
			message := text + " " + fix.String()
			want := [3]string{message}
			if slices.Index(fix.Command, "kubectl") == 0 {
				want = [3]string{text, fix.Purpose, fix.Line()}
			}
			var got [3]string
			got[0], got[1], got[2] = CutCommand(entry.Reason, message)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", entry.Reason, diff)
			}
		}
	}
}

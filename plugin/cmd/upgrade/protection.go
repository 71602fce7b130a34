package upgrade

import (
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// protectionNotes warn of an image whose data the agent may not understand. Only the files that its server writes can tell.
func protectionNotes(running string, verdict change.Verdict) []string {
	risk := verdict.Version.Unprotected()
	if risk.None() || verdict.Image == running {
		return nil
	}
	return []string{terminal.Note(risk.Text()) + ". After the upgrade, check the condition DataIntact"}
}

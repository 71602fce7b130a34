package upgrade

import (
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// protectionNotes warn of an image whose data the agent may not understand. Only the files that its server writes can tell.
func protectionNotes(running string, verdict change.Verdict) []string {
	if verdict.Version.IsZero() || verdict.Image == running || compatibility.FormatOf(verdict.Version) != compatibility.FormatUnknown {
		return nil
	}
	return []string{"backups and the protection against power failures may end: this release does not know the data format of " +
		verdict.Version.Title() + ". After the upgrade, check the condition DataIntact"}
}

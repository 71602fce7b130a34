package status

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// protectionNotes say which promises may end with the wanted version, until the agent has checked what its server writes.
func protectionNotes(v *live.View) []string {
	status := v.Chroma.Status
	recorded, _ := compatibility.ParseVersion(status.DataProduct, status.DataVersion) // Without a version, there is no note.
	version := recorded
	if v.Answer != nil && v.Answer.Image != nil && v.Answer.Image.Allowed {
		version = v.Answer.Image.Version
	}
	checked := status.Volume != nil && status.Volume.State != chroma.VolumeNotChecked && status.Volume.State != chroma.VolumeRefused
	risk := version.Unprotected()
	if risk.None() || checked && version.Equal(recorded) && len(status.DataAhead) == 0 {
		return nil
	}
	return []string{terminal.Note(risk.Text())}
}

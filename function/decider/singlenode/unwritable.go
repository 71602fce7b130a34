package singlenode

import (
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// unwritable says why the server cannot write to its volume. None: the agent knows no cause.
func (w world) unwritable() finding.Finding {
	if w.pod == nil || w.pod.report == nil {
		return finding.Finding{}
	}
	found := w.pod.unwritableBy(w.pod.report.Unwritable)
	if !found.None() {
		found.Facts.Set(finding.ReplaceablePVC, w.chroma.Spec.Backup != nil)
	}
	return found
}

// unlessUnwritable returns the state of a server, unless the agent knows why that server keeps ending.
func (w world) unlessUnwritable(server finding.Finding) finding.Finding {
	if server.Reason != finding.CrashLoopBackOff && server.Reason != finding.Completed {
		return server
	}
	return finding.First(w.unwritable(), server)
}

// unlessRestoreCannotWrite returns the progress of a restore, unless it fails because of the volume. It advises latest
// only if no user has chosen another backup.
func (w world) unlessRestoreCannotWrite(progress finding.Finding) finding.Finding {
	found := w.pod.unwritableBy(agentreport.ReadRestore(progress.Detail).Unwritable)
	if found.None() {
		return progress
	}
	found.Facts.Set(finding.AwaitsRestore, w.restore.Memory().Status.ID == chroma.RestoreEmptied)
	found.Facts.Set(finding.ReplaceablePVC, false)
	return found
}

func (p *serverPod) unwritableBy(cause chroma.Unwritable) finding.Finding {
	if cause == "" {
		return finding.Finding{}
	}
	facts := finding.Facts{"owner": "the user of the Pod"}
	if security := p.Spec.SecurityContext; security != nil && security.RunAsUser != nil {
		facts["owner"] = fmt.Sprint("the user ", *security.RunAsUser)
	}
	facts.Set(finding.ReadOnlyVolume, cause == chroma.VolumeReadOnly)
	facts.Set(finding.ForeignFolder, cause != chroma.VolumeReadOnly)
	return finding.Finding{Reason: finding.VolumeNotWritable, Facts: facts, Detail: agentreport.TextOf(cause)}
}

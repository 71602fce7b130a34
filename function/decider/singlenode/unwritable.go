package singlenode

import (
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// unlessUnwritable returns what was found about a server, unless the agent knows why that server, or the restore before
// it, keeps failing.
func (p *serverPod) unlessUnwritable(found finding.Finding) finding.Finding {
	var cause chroma.Unwritable
	switch prepared := p.firstReport(); {
	case found.Reason == finding.RestoreFailed:
		cause = agentreport.ReadRestore(found.Detail).Unwritable
	case prepared != nil && (found.Reason == finding.CrashLoopBackOff || found.Reason == finding.Completed):
		cause = prepared.Unwritable
	}
	if cause == "" {
		return found
	}
	facts := finding.Facts{"owner": "the user of the Pod"}
	if security := p.Spec.SecurityContext; security != nil && security.RunAsUser != nil {
		facts["owner"] = fmt.Sprint("the user ", *security.RunAsUser)
	}
	facts.Set(finding.AwaitsRestore, found.Reason == finding.RestoreFailed)
	facts.Set(finding.ReadOnlyVolume, cause == chroma.VolumeReadOnly)
	facts.Set(finding.ForeignFolder, cause != chroma.VolumeReadOnly)
	return finding.Finding{Reason: finding.VolumeNotWritable, Facts: facts, Detail: agentreport.TextOf(cause)}
}

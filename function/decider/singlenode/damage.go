package singlenode

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// DamageFinding says that the database of a Chroma is damaged. Its first fix depends on whether there is a backup.
func DamageFinding(of *chroma.Chroma, latest *chroma.BackupStatus, detail string) finding.Finding {
	facts := finding.Facts{"unprotected": of.GetName()}
	if of.Spec.Access != nil {
		facts = finding.Facts{"protected": of.GetName()}
	}
	if of.Spec.Backup != nil {
		facts["with-repository"] = of.GetName()
	}
	if of.Spec.Backup != nil && latest != nil {
		facts["backed-up"] = of.GetName()
	}
	return finding.Finding{Reason: finding.DatabaseDamaged, Detail: detail, Facts: facts}
}

// gaveDamagedCopy says whether the last backup has failed on a damaged copy from this Pod, which can be nil. That
// proves nothing about the server. But it is the only sign if the agent is older, or reports only at its start.
func (p *serverPod) gaveDamagedCopy(failure *chroma.BackupFailure) bool {
	return p != nil && failure != nil && !failure.Time.Before(&p.CreationTimestamp) &&
		strings.Contains(failure.Message, agentreport.MessageDamage)
}

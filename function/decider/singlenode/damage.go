package singlenode

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// DamageFinding says that the database of a Chroma is damaged. Its first fix depends on whether there is a backup.
func DamageFinding(of *chroma.Chroma, latest *chroma.BackupStatus, detail string) finding.Finding {
	facts := finding.Facts{}
	facts.Set(finding.HasRepository, of.Spec.Backup != nil)
	facts.Set(finding.HasBackup, of.Spec.Backup != nil && latest != nil)
	return finding.Finding{Reason: finding.DatabaseDamaged, Detail: detail, Facts: facts}
}

// gaveDamagedCopy says whether the last backup has failed on a damaged copy from this Pod, which can be nil. That
// proves nothing about the server. But it is the only sign if the agent does not check the database, or reports only at its start.
func (p *serverPod) gaveDamagedCopy(failure *chroma.BackupFailure) bool {
	isOfPod := p != nil && failure != nil && !failure.Time.Before(&p.CreationTimestamp)
	return isOfPod && isDamage(*failure)
}

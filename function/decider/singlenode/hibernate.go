package singlenode

import (
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// hibernates says whether the server is to be stopped. A PVC that is being deleted loses its data with its last Pod.
func (a assessment) hibernates() bool {
	return a.chroma.Spec.Hibernate && a.volume.State == pvc.Usable && !a.versions.Record.Newer() &&
		!a.restore.NeedsServer(a.volume.UID)
}

// hibernate stops the server, and keeps everything else.
func (a assessment) hibernate() podPlan {
	plan := podPlan{updateConfig: true, server: finding.New(finding.Hibernated, nil), ttl: ttlSettled}
	if a.pod == nil {
		return plan
	}
	plan.server = finding.New(finding.PodTerminating, nil)
	return a.remove(plan)
}

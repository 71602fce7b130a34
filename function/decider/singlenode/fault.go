package singlenode

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// During a fault, the proxy refuses all writes. The agent asks for a new Pod as soon as that would end the fault.

// fault of the server in a Pod, which can be nil. Empty: it has none.
func (p *serverPod) fault() chroma.Fault {
	if p == nil || p.report == nil {
		return ""
	}
	return p.report.Fault
}

// asksForRestart says whether the agent wants a new Pod. Only the Pod's own report counts, because status.volume can
// have that of an earlier Pod.
func (p *serverPod) asksForRestart() bool {
	return p.report != nil && p.report.Restart && (p.report.State == chroma.VolumeServerStalled || p.fault() != "")
}

// withoutFault returns the report of a server that has stopped, which can be nil. A fault ends with its server.
func withoutFault(report *chroma.VolumeStatus) *chroma.VolumeStatus {
	if report == nil || report.Fault == "" {
		return report
	}
	out := *report
	out.Fault, out.Restart = "", false
	return &out
}

// faultFinding names the fault of the server, and says what happens next. None: there is no fault.
func (d decision) faultFinding() finding.Finding {
	fault := d.pod.fault()
	if fault == "" {
		return finding.Finding{}
	}
	found := finding.OfFault(fault).With(finding.Facts{"more-space": d.storage().Enough()})
	switch {
	case d.plan.policy == protocol.Delete, d.pod.asksForRestart() && d.plan.repairWaits == "":
		return found.Adding("The function restarts the server.")
	case d.pod.asksForRestart():
		return found.Adding("The function cannot restart the server yet. " + d.plan.repairWaits).
			Adding("The agent restarts it after two minutes.")
	}
	return found.Adding(finding.AfterFault(fault))
}

// withFault returns what was found about the data during a fault. Damage is worse, so it keeps its reason.
func withFault(found, fault finding.Finding) finding.Finding {
	switch {
	case fault.None():
		return found
	case finding.Damages()[found.Reason] != finding.NoDamage, found.Reason == finding.VolumeNotWritable:
		return finding.Join([]finding.Finding{found, fault})
	}
	return fault
}

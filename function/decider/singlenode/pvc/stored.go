package pvc

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// The first release gave the two Objects of the PVC other roles and names. They count until today's Objects exist, and
// are deleted then. The name of an Object is also its field manager, and only that manager's apply removes its fields.
// So a former Object that gave the PVC its owner has to apply once more, without the owner. If it is gone already, the
// function creates it again.

// FormerTable has the former Objects of the Chroma with a name.
func (w Writers) FormerTable(name string) feature.Table {
	return feature.Table{{
		Role: chroma.FormerRolePVC, APIVersion: protocol.ObjectAPIVersion, Kind: protocol.ObjectKind,
		Name:   chroma.FormerPVCObjectName(name),
		Wanted: w.former.pvc != nil || w.strayOwner,
	}, {
		Role: chroma.FormerRoleLedger, APIVersion: protocol.ObjectAPIVersion, Kind: protocol.ObjectKind,
		Name:   chroma.FormerLedgerObjectName(name),
		Wanted: w.former.record != nil,
	}}
}

// HasStrayOwner says whether the former Object still has to take this Chroma off the owners of the PVC.
func (w Writers) HasStrayOwner() bool { return w.strayOwner }

// FormerObjects takes the former Object's owner off the PVC, and deletes each former Object when today's exists.
func (v Volume) FormerObjects() []protocol.Resource {
	var resources []protocol.Resource
	writers := v.in.Writers
	switch {
	case v.State == Usable && writers.strayOwner:
		// Today's Object has a manager of its own, which sets the owner if the policy is still Delete. The two apply in any
		// order, so the PVC can lack its owner for a moment. That only keeps a PVC which was to be deleted.
		pvc := v.knownPVC(*v.in.Observed.Spec.Resources.Requests.Storage())
		pvc.Owner, pvc.Metadata = nil, chroma.Metadata{} // Nobody could remove the user's keys from a manager that is gone.
		request := protocol.ReconcileRequest(writers.former.pvc, v.in.Observed, true)
		manifest := objects.PVCObject(chroma.FormerPVCObjectName(pvc.Chroma), pvc, v.in.Provider, request)
		resources = append(resources, protocol.Applied(chroma.FormerRolePVC, manifest))
	case writers.current.pvc != nil, v.Renewed, v.State == Taken:
		resources = append(resources, protocol.Resource{Role: chroma.FormerRolePVC, Policy: protocol.Delete})
	}
	if writers.current.record != nil || v.Renewed {
		resources = append(resources, protocol.Resource{Role: chroma.FormerRoleLedger, Policy: protocol.Delete})
	}
	return resources
}

// assumedReadiness returns the readiness of a PVC without that annotation. An earlier release, the original
// operator or a user wrote its record, and counted each version as ready that is not ahead.
func assumedReadiness(recorded ledger.Record) ledger.Readiness {
	return ledger.Readiness{}.With(recorded.NotAhead(!recorded.Lost())...)
}

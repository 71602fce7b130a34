package singlenode

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A composed resource of a single-node Chroma. Its row in the table decides whether the function observes it, asks who has its name,
// sends it, retries a refused write, and which condition reports a conflict or a refusal.
type composed struct {
	role, apiVersion, kind string
	// name for the name of a Chroma.
	name func(chroma string) string
	// asksLate who has the name: only if the decision says so. Until then, the resource is not created.
	asksLate bool
	// wanted says whether the resource should exist. Otherwise it is deleted. Nil: always.
	wanted func(world) bool
	// content identifies what the user wants of it. After a refusal, other content is tried at once. Nil: a refusal is ignored.
	content func(assessment) string
	// build what to send. The role is filled in.
	build func(assessment, decision) protocol.Resource
	// condition that reports a name conflict, and a refused write with the reason refusal. Empty: none does.
	condition finding.ConditionType
	refusal   finding.Reason
}

// composedResources in the order in which conditions report them. The Pod comes first: of all objects of a deleted Chroma, it takes the
// longest to end.
func composedResources() []composed {
	const objectVersion, object = protocol.ObjectAPIVersion, protocol.ObjectKind
	return []composed{{
		role: chroma.RolePod, apiVersion: "v1", kind: "Pod", name: chroma.PodName, build: assessment.podResource,
		content:   assessment.podContent,
		condition: finding.ServerReady, // Its plan reports a refusal.
	}, {
		role: chroma.RolePVC, apiVersion: objectVersion, kind: object, name: chroma.PVCObjectName, build: assessment.pvcObject,
		content: func(a assessment) string {
			return a.chroma.Spec.Storage.Size.String() + " " + a.chroma.Spec.Storage.StorageClass
		},
		condition: finding.ServerReady, refusal: finding.PVCRefused,
	}, {
		role: chroma.RoleLedger, apiVersion: objectVersion, kind: object, name: chroma.LedgerObjectName, build: assessment.recordObject,
		content:   func(a assessment) string { return string(a.volume.pinned) },
		condition: finding.ServerReady, refusal: finding.PVCRefused,
	}, {
		role: chroma.RoleConfig, apiVersion: "v1", kind: "ConfigMap", name: chroma.ConfigName, build: assessment.configMap,
		content:   func(a assessment) string { return objects.Hash(a.config) },
		condition: finding.ServerReady, refusal: finding.ConfigRefused,
	}, {
		role: chroma.RoleService, apiVersion: "v1", kind: "Service", name: chroma.ServiceName, build: assessment.serviceForClients,
		content: func(a assessment) string {
			return withGateway(objects.Hash(a.chroma.Spec.Service), a.wantsGateway() && a.gatewayWorks())
		},
		condition: finding.ServerReady, refusal: finding.ServiceRefused,
	}, {
		role: chroma.RoleNetworkPolicy, apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", name: chroma.NetworkPolicyName,
		wanted: world.restrictsClients, build: assessment.networkPolicy,
		content: func(a assessment) string {
			return withGateway(objects.Hash(a.chroma.Spec.Access.AllowFrom), a.gatewayMayRun())
		},
		condition: finding.ServerReady, refusal: finding.NetworkPolicyRefused,
	}, {
		role: chroma.RoleBackup, apiVersion: "batch/v1", kind: "CronJob", name: chroma.BackupName,
		wanted: world.hasBackups, build: assessment.backupCronJob, content: assessment.backupContent,
		condition: finding.BackupReady, refusal: finding.BackupRefused,
	}, {
		role: chroma.RoleBackupService, apiVersion: "v1", kind: "Service", name: chroma.BackupName,
		wanted: world.hasBackups, build: assessment.backupService, content: assessment.backupSchedule,
		condition: finding.BackupReady, refusal: finding.BackupRefused,
	}, {
		role: chroma.RoleServerService, apiVersion: "v1", kind: "Service", name: chroma.ServerServiceName,
		wanted: world.keepsServerService, build: assessment.serverService,
		content:   func(a assessment) string { return objects.Hash(a.hibernates()) },
		condition: finding.GatewayReady, refusal: finding.GatewayRefused,
	}, {
		role: chroma.RoleGateway, apiVersion: "apps/v1", kind: "Deployment", name: chroma.GatewayName,
		wanted: world.keepsGateway, build: assessment.gatewayDeployment, content: assessment.gatewayContent,
		condition: finding.GatewayReady, refusal: finding.GatewayRefused,
	}, {
		role: chroma.RoleGatewayBudget, apiVersion: "policy/v1", kind: "PodDisruptionBudget", name: chroma.GatewayName, asksLate: true,
		wanted: world.keepsGateway, build: assessment.gatewayBudget,
		content:   func(assessment) string { return chroma.ComponentGateway },
		condition: finding.GatewayReady, refusal: finding.GatewayRefused,
	}, {
		role: chroma.FormerRolePVC, apiVersion: objectVersion, kind: object, name: chroma.FormerPVCObjectName,
		wanted: world.hasFormerPVCObject, build: assessment.formerPVCObject,
	}, {
		role: chroma.FormerRoleLedger, apiVersion: objectVersion, kind: object, name: chroma.FormerLedgerObjectName,
		wanted: world.hasFormerRecordObject, build: assessment.formerRecordObject,
	}}
}

// observedResources of this function, among those of all steps of the pipeline. A resource with our label counts even if its role is
// unknown: it is of a later release, and stays.
func (w world) observedResources(request reconcile.Request) map[string]*unstructured.Unstructured {
	observed, wanted := make(map[string]*unstructured.Unstructured, len(request.Observed)), w.findWantedResources()
	for role, object := range request.Observed {
		if slices.ContainsFunc(wanted, func(c composed) bool { return c.role == role }) || request.Marked(role, chroma.LabelChroma, request.Name) {
			observed[role] = object
		}
	}
	return observed
}

func (w world) findWantedResources() []composed {
	return slices.DeleteFunc(composedResources(), func(c composed) bool { return !w.wants(c) })
}

func (w world) wants(c composed) bool { return c.wanted == nil || c.wanted(w) }

// nameQuestions ask who has the names of the resources that are not observed. Server-side apply would take over the objects of others.
func (w world) nameQuestions(late bool) map[string]reconcile.Requirement {
	questions := map[string]reconcile.Requirement{}
	for _, c := range w.wantedResources {
		if w.Observed[c.role] == nil && c.asksLate == late {
			questions[c.role] = reconcile.Requirement{APIVersion: c.apiVersion, Kind: c.kind, Namespace: w.chroma.GetNamespace(), Name: c.name(w.chroma.GetName())}
		}
	}
	return questions
}

// withoutLateAnswers forgets the answers to the late questions of an earlier reconciliation. Crossplane 2.4 still sends them.
func (a assessment) withoutLateAnswers() assessment {
	for role := range a.nameQuestions(true) {
		a.answers = maps.Clone(a.answers)
		delete(a.answers, role)
	}
	a.Names = a.answers
	return a
}

// contents of the wanted resources, by role.
func (a assessment) contents() map[string]string {
	contents := make(map[string]string, len(a.wantedResources))
	for _, c := range a.wantedResources {
		if c.content != nil {
			contents[c.role] = c.content(a)
		}
	}
	return contents
}

// desiredResources of a decision. If a newer function wrote the version record, only the Pod follows its plan, which keeps it or waits for
// its end. The protocol keeps all others.
func (a assessment) desiredResources(d decision) []protocol.Resource {
	var desired []protocol.Resource
	for _, c := range composedResources() {
		resource := protocol.Resource{Policy: protocol.Delete}
		switch {
		case a.record.Newer() && c.role != chroma.RolePod:
			continue
		case a.wants(c):
			resource = c.build(a, d)
		}
		resource.Role = c.role
		desired = append(desired, resource)
	}
	return desired
}

// inTheWay returns the first object that has the name of a resource and is such an obstacle, nil without one.
func (w world) inTheWay(of finding.ConditionType, obstacle protocol.Obstacle) *unstructured.Unstructured {
	for _, c := range w.wantedResources {
		if c.condition == of && w.Observed[c.role] == nil && w.Owner.ObstacleIn(w.answers[c.role]) == obstacle {
			return w.answers[c.role].Object()
		}
	}
	return nil
}

// writeFinding says which resource of a condition has a name that is taken, or waits for another try of a refused write.
func (a assessment) writeFinding(of finding.ConditionType, retries []chroma.Retry) finding.Finding {
	if object := a.inTheWay(of, protocol.HeldByAnother); object != nil {
		return about(finding.New(finding.NameConflict, nil), object)
	}
	for _, c := range a.wantedResources {
		if c.condition == of && c.refusal != "" && slices.ContainsFunc(retries, func(r chroma.Retry) bool { return r.Role == c.role }) {
			refusal, _ := a.Refusal(c.role)
			return refusal.Finding(c.refusal, a.Owner)
		}
	}
	return finding.Finding{}
}

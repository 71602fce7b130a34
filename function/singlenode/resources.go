package singlenode

import (
	"maps"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A serverResource is a composed resource of the server itself. Those of the features are in the tables of their
// packages.
//
// Its row decides whether the function observes it, asks who has its name, and sends it. The condition ServerReady
// reports a name conflict, and a refused write with the reason refusal.
type serverResource struct {
	role, apiVersion, kind string
	// name returns the name of the resource for that of a Chroma.
	name func(chroma string) string
	// wanted says whether the resource should exist. Otherwise it is deleted. Nil: always.
	wanted func(world) bool
	// content identifies what the user wants of it. After a refusal, other content is tried at once.
	content func(assessment) string
	// build returns what to send. The role is filled in.
	build   func(assessment, decision) protocol.Resource
	refusal finding.Reason
}

// serverResources are in the order in which the condition reports them. The Pod comes first: of all objects of a
// deleted Chroma, it takes the longest to end.
func serverResources() []serverResource {
	const objectVersion, object = protocol.ObjectAPIVersion, protocol.ObjectKind
	return []serverResource{{
		role: chroma.RolePod, apiVersion: "v1", kind: "Pod", name: chroma.PodName,
		build: assessment.podResource, content: assessment.podContent, // Its plan reports a refusal.
	}, {
		role: chroma.RolePVC, apiVersion: objectVersion, kind: object, name: chroma.PVCObjectName,
		refusal: finding.PVCRefused,
		build: func(a assessment, d decision) protocol.Resource {
			return a.volume.pvcObject(d.size.send, a.pod != nil, a.Obstacle(chroma.RolePVC))
		},
		content: func(a assessment) string {
			return a.chroma.Spec.Storage.Size.String() + " " + a.chroma.Spec.Storage.StorageClass
		},
	}, {
		role: chroma.RoleLedger, apiVersion: objectVersion, kind: object, name: chroma.LedgerObjectName,
		refusal: finding.PVCRefused,
		build: func(a assessment, d decision) protocol.Resource {
			return a.volume.recordObject(d.record.Record, a.images.readiness, a.Observed[chroma.RoleLedger])
		},
		content: func(a assessment) string { return string(a.volume.pinned) },
	}, {
		role: chroma.RoleConfig, apiVersion: "v1", kind: "ConfigMap", name: chroma.ConfigName,
		build: assessment.configMap, refusal: finding.ConfigRefused,
		content: func(a assessment) string { return protocol.Hash(a.config) },
	}, {
		role: chroma.RoleService, apiVersion: "v1", kind: "Service", name: chroma.ServiceName,
		build: assessment.serviceForClients, refusal: finding.ServiceRefused,
		content: func(a assessment) string {
			return withGateway(protocol.Hash(a.chroma.Spec.Service), a.chroma.Spec.Gateway != nil && a.gateway.Available())
		},
	}, {
		role: chroma.RoleNetworkPolicy, apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy",
		name:   chroma.NetworkPolicyName,
		wanted: world.restrictsClients, build: assessment.networkPolicy, refusal: finding.NetworkPolicyRefused,
		content: func(a assessment) string {
			return withGateway(protocol.Hash(a.chroma.Spec.Access.AllowFrom), a.gateway.MayRun())
		},
	}}
}

// withGateway marks the content of a resource that the gateway changes.
func withGateway(content string, changed bool) string {
	if changed {
		return content + " " + chroma.ComponentGateway
	}
	return content
}

func (w world) wants(r serverResource) bool { return r.wanted == nil || r.wanted(w) }

func (w world) serverTable() feature.Table {
	resources := serverResources()
	table := make(feature.Table, 0, len(resources))
	for _, r := range resources {
		table = append(table, feature.Row{
			Role: r.role, APIVersion: r.apiVersion, Kind: r.kind, Name: r.name(w.chroma.GetName()), Wanted: w.wants(r),
			Refusal: r.refusal,
		})
	}
	return table
}

// table returns all composed resources, also those of the features.
func (w world) table() feature.Table {
	return slices.Concat(w.serverTable(), w.backups.Table(), w.gateway.Table(), w.formerTable())
}

// contents returns the content of each wanted resource, also of the features, by role.
func (a assessment) contents() map[string]string {
	contents := a.gateway.Contents(a.gatewayPlacement())
	maps.Copy(contents, a.backups.Contents())
	for _, r := range serverResources() {
		if a.wants(r) {
			contents[r.role] = r.content(a)
		}
	}
	return contents
}

// desiredResources returns the server's resources after a decision. If a newer function wrote the version record, only
// the Pod follows its plan, which keeps it or waits for its end. The protocol keeps all others.
func (a assessment) desiredResources(d decision) []protocol.Resource {
	var desired []protocol.Resource
	for _, r := range serverResources() {
		resource := protocol.Resource{Policy: protocol.Delete}
		switch {
		case a.record.Newer() && r.role != chroma.RolePod:
			continue
		case a.wants(r):
			resource = r.build(a, d)
		}
		resource.Role = r.role
		desired = append(desired, resource)
	}
	return desired
}

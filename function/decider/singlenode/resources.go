package singlenode

import (
	"maps"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// serverTable has the server's own resources, in the order in which ServerReady reports them. The Pod comes first: of
// all objects of a deleted Chroma, it takes the longest to end.
func (w world) serverTable() feature.Table {
	const objectVersion, object = protocol.ObjectAPIVersion, protocol.ObjectKind
	name := w.chroma.GetName()
	return append(feature.Table{{
		Role: chroma.RolePod, APIVersion: "v1", Kind: "Pod", Name: chroma.PodName(name),
		Wanted: true, // Its plan reports a refusal.
	}, {
		Role: chroma.RolePVC, APIVersion: objectVersion, Kind: object, Name: chroma.PVCObjectName(name),
		Wanted: true, Refusal: finding.PVCRefused,
	}, {
		Role: chroma.RoleLedger, APIVersion: objectVersion, Kind: object, Name: chroma.LedgerObjectName(name),
		Wanted: true, Refusal: finding.PVCRefused,
	}, {
		Role: chroma.RoleConfig, APIVersion: "v1", Kind: "ConfigMap", Name: chroma.ConfigName(name),
		Wanted: true, Refusal: finding.ConfigRefused,
	}, {
		Role: chroma.RoleService, APIVersion: "v1", Kind: "Service", Name: chroma.ServiceName(name),
		Wanted: true, Refusal: finding.ServiceRefused,
	}}, w.network.Table()...)
}

// table returns all composed resources, also those of the features.
func (w world) table() feature.Table {
	return slices.Concat(
		w.serverTable(), w.backups.Table(), w.continuous.Table(), w.restore.Table(), w.gateway.Table(), w.clients.Table(),
		w.writers.FormerTable(w.chroma.GetName()),
	)
}

// contents identifies what the user desires of each resource. After a refusal, other content is tried at once.
func (a assessment) contents() map[string]string {
	spec, contents := a.chroma.Spec, a.gateway.Contents(a.gatewayPlacement())
	maps.Copy(contents, a.clients.Contents())
	maps.Copy(contents, a.network.Contents())
	maps.Copy(contents, a.backups.Contents())
	maps.Copy(contents, a.continuous.Contents())
	maps.Copy(contents, a.restore.Contents())
	contents[chroma.RolePod] = a.podContent()
	contents[chroma.RolePVC] = new(a.desiredPVC().Size).String() + " " + spec.Storage.StorageClass
	contents[chroma.RoleLedger] = string(a.volume.UID)
	contents[chroma.RoleConfig] = protocol.Hash(a.config)
	contents[chroma.RoleService] = withGateway(protocol.Hash(spec.Service), spec.Gateway != nil && a.gateway.Available())
	return contents
}

// desiredResources returns the server's resources. If a newer function wrote the version record, only
// the Pod follows its plan, which keeps it or waits for its end. The protocol keeps all others.
func (d decision) desiredResources() []protocol.Resource {
	if d.versions.Record.Newer() {
		return []protocol.Resource{d.podResource()}
	}
	return []protocol.Resource{
		d.podResource(),
		d.volume.Object(d.size.Send, d.pod != nil, d.Obstacle(chroma.RolePVC)),
		d.volume.RecordObject(d.record.Record, d.versions.Readiness),
		d.configMap(),
		d.serviceForClients(d.routing),
		d.network.Resource(),
	}
}

// withGateway marks the content of a resource that the gateway changes.
func withGateway(content string, changed bool) string {
	if changed {
		return content + " " + chroma.ComponentGateway
	}
	return content
}

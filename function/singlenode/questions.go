package singlenode

import (
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
)

// Questions to Crossplane, beside those for the names of resources, which have the role of the resource.
const (
	askPVC          = "persistent-volume-claim"
	askNeighbours   = "neighbours"
	askNode         = "node"
	askStorageClass = "storage-class"
	askPriority     = "priority-class"
	askTokens       = "tokens-secret"
	askCertificate  = "tls-secret"
)

// AskRepository asks whether the Secret of the backups exists.
const AskRepository = "repository-secret"

// A resourceName is the role of a resource with its kind and name.
type resourceName struct{ role, apiVersion, kind, name string }

// resourceNames of a Chroma. The Pod comes first: of all objects of a deleted Chroma it takes the longest to go.
func resourceNames(of *chroma.Chroma) []resourceName {
	names := []resourceName{
		{chroma.RolePod, "v1", "Pod", chroma.PodName(of.GetName())},
		{chroma.RolePVC, protocol.ObjectAPIVersion, protocol.ObjectKind, chroma.PVCObjectName(of.GetName())},
		{chroma.RoleLedger, protocol.ObjectAPIVersion, protocol.ObjectKind, chroma.LedgerObjectName(of.GetName())},
		{chroma.RoleConfig, "v1", "ConfigMap", chroma.ConfigName(of.GetName())},
		{chroma.RoleService, "v1", "Service", chroma.ServiceName(of.GetName())},
	}
	if access := of.Spec.Access; access != nil && len(access.AllowFrom) > 0 {
		names = append(names, resourceName{chroma.RoleNetworkPolicy, "networking.k8s.io/v1", "NetworkPolicy", chroma.NetworkPolicyName(of.GetName())})
	}
	return names
}

// questions of every reconciliation: the PVC itself, since an Object's copy can be ten minutes old, and who has the names
// of resources that are not observed. Server-side apply would take over the objects of others.
func (w world) questions() map[string]reconcile.Requirement {
	namespace := w.chroma.GetNamespace()
	questions := map[string]reconcile.Requirement{
		askPVC: {APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Name: chroma.PVCName(w.chroma.GetName())},
	}
	if backup := w.chroma.Spec.Backup; backup != nil {
		questions[askBackups] = askForBackups(w.chroma)
		questions[AskRepository] = reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: backup.RepositorySecret.Name}
	}
	for _, named := range slices.Concat(resourceNames(w.chroma), backupNames(w.chroma), w.formerNames()) {
		if w.Observed[named.role] == nil {
			questions[named.role] = reconcile.Requirement{APIVersion: named.apiVersion, Kind: named.kind, Namespace: namespace, Name: named.name}
		}
	}
	return questions
}

// answered says whether Crossplane has answered all of some questions.
func (w world) answered(questions map[string]reconcile.Requirement) bool {
	for question := range questions {
		if !w.answers[question].Answered {
			return false
		}
	}
	return true
}

// ReadOfAnswers are the fields that are read of answers which can be large, by question. No selector finds the Pods that
// mount a PVC, so all Pods of the namespace are the answer, which can be thousands. Of a Secret, only the
// name is read.
func ReadOfAnswers() map[string][]string {
	return map[string][]string{
		askNeighbours:  {"apiVersion", "kind", "metadata.name", "metadata.namespace", "metadata.uid", "spec.volumes", "status.phase"},
		askTokens:      {"apiVersion", "kind", "metadata.name"},
		askCertificate: {"apiVersion", "kind", "metadata.name"},
		AskRepository:  {"apiVersion", "kind", "metadata.name"},
	}
}

func askForNode(name string) reconcile.Requirement {
	return reconcile.Requirement{APIVersion: "v1", Kind: "Node", Name: name}
}

func askForStorageClass(name string) map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{askStorageClass: {APIVersion: "storage.k8s.io/v1", Kind: "StorageClass", Name: name}}
}

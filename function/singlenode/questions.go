package singlenode

import (
	"maps"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
)

// Questions to Crossplane, beside those for the names of resources, which have the role of the resource.
const (
	askPVC           = "persistent-volume-claim"
	askNeighbours    = "neighbours"
	askNode          = "node"
	askStorageClass  = "storage-class"
	askPriority      = "priority-class"
	askTokens        = "tokens-secret"
	askCertificate   = "tls-secret"
	askAccount       = "service-account"
	askBackupAccount = "backup-account"
)

// AskRepository asks whether the Secret of the backups exists.
const AskRepository = "repository-secret"

// questions of every reconciliation: the PVC itself, since an Object's copy can be ten minutes old.
func (w world) questions() map[string]reconcile.Requirement {
	namespace := w.chroma.GetNamespace()
	questions := w.nameQuestions(false)
	maps.Copy(questions, w.askForGateway())
	questions[askPVC] = reconcile.Requirement{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Name: chroma.PVCName(w.chroma.GetName())}
	if backup := w.chroma.Spec.Backup; backup != nil {
		questions[askBackups] = askForBackups(w.chroma)
		questions[AskRepository] = reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: backup.RepositorySecret.Name}
		if backup.ServiceAccountName != "" {
			questions[askBackupAccount] = w.askForAccount(backup.ServiceAccountName)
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
		askNeighbours:         {"apiVersion", "kind", "metadata.name", "metadata.namespace", "metadata.uid", "spec.volumes", "status.phase"},
		askTokens:             {"apiVersion", "kind", "metadata.name"},
		askCertificate:        {"apiVersion", "kind", "metadata.name"},
		askGatewayTokens:      {"apiVersion", "kind", "metadata.name"},
		askGatewayCertificate: {"apiVersion", "kind", "metadata.name"},
		AskRepository:         {"apiVersion", "kind", "metadata.name"},
	}
}

func (w world) askForAccount(name chroma.ServiceAccountName) reconcile.Requirement {
	return reconcile.Requirement{APIVersion: "v1", Kind: "ServiceAccount", Namespace: w.chroma.GetNamespace(), Name: string(name)}
}

func askForNode(name string) reconcile.Requirement {
	return reconcile.Requirement{APIVersion: "v1", Kind: "Node", Name: name}
}

func askForStorageClass(name string) map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{askStorageClass: {APIVersion: "storage.k8s.io/v1", Kind: "StorageClass", Name: name}}
}

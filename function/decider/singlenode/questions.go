package singlenode

import (
	"maps"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Questions to Crossplane, beside those for the names of resources, which have the role of the resource.
const (
	askPVC          = "persistent-volume-claim"
	askNeighbours   = "neighbours"
	askNode         = "node"
	askNodes        = "nodes"
	askStorageClass = "storage-class"
	askPriority     = "priority-class"
	askTokens       = "tokens-secret"
	askCertificate  = "tls-secret"
	askAccount      = "service-account"

	// The Pod can have other Secrets than the spec.
	askPodTokens      = "pod-tokens-secret"
	askPodCertificate = "pod-tls-secret"
)

// questions returns what Crossplane must answer before each decision. It asks for the PVC itself, because an Object's
// copy can be ten minutes old.
func (w world) questions() map[string]reconcile.Requirement {
	namespace := w.chroma.GetNamespace()
	questions := append(w.serverTable(), w.writers.FormerTable(w.chroma.GetName())...).NameQuestions(w.State, namespace)
	questions[askPVC] = reconcile.Requirement{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Name: chroma.PVCName(w.chroma.GetName()),
	}
	maps.Copy(questions, w.gateway.Questions(w.State))
	maps.Copy(questions, w.backups.Questions(w.State))
	maps.Copy(questions, w.continuous.Questions(w.State))
	maps.Copy(questions, w.serverForOutdated().Questions())
	return questions
}

func (w world) answered(questions map[string]reconcile.Requirement) bool {
	return reconcile.Answered(questions, w.answers)
}

// ReadOfAnswers are the fields that are read of answers which can be large, by question. No selector finds the Pods
// that mount a PVC, so all Pods of the namespace are the answer, which can be thousands. Of a Secret, only the name and
// the age are read.
func ReadOfAnswers() map[string][]string {
	return map[string][]string{
		askNeighbours: {
			"apiVersion",
			"kind",
			"metadata.name",
			"metadata.namespace",
			"metadata.uid",
			"spec.volumes",
			"status.phase",
		},
		askNodes:               {"apiVersion", "kind", "metadata.name", "status.allocatable"},
		askTokens:              {"apiVersion", "kind", "metadata.name"},
		askCertificate:         {"apiVersion", "kind", "metadata.name"},
		askPodTokens:           {"apiVersion", "kind", "metadata.name", "metadata.creationTimestamp"},
		askPodCertificate:      {"apiVersion", "kind", "metadata.name", "metadata.creationTimestamp"},
		gateway.AskTokens:      {"apiVersion", "kind", "metadata.name"},
		gateway.AskCertificate: {"apiVersion", "kind", "metadata.name"},
		backup.AskRepository:   {"apiVersion", "kind", "metadata.name"},
	}
}

func askForStorageClass(name string) map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{
		askStorageClass: {APIVersion: "storage.k8s.io/v1", Kind: "StorageClass", Name: name},
	}
}

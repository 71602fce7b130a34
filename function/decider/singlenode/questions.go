package singlenode

import (
	"maps"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Questions to Crossplane, beside those for the names of resources, which have the role of the resource.
const (
	askPVC          = "persistent-volume-claim"
	askNode         = "node"
	askStorageClass = "storage-class"
	askPriority     = "priority-class"
	askAccount      = "service-account"
)

// questions returns what Crossplane must answer before each decision. It asks for the PVC itself, because an Object's
// copy can be ten minutes old.
func (w world) questions() map[string]reconcile.Requirement {
	namespace := w.chroma.GetNamespace()
	questions := append(w.serverTable(), w.writers.FormerTable(w.chroma.GetName())...).NameQuestions(w.State, namespace)
	questions[askPVC] = reconcile.Requirement{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Name: chroma.PVCName(w.chroma.GetName()),
	}
	maps.Copy(questions, w.network.Questions(w.State))
	maps.Copy(questions, w.gateway.Questions(w.State))
	maps.Copy(questions, w.clients.Questions(w.State))
	maps.Copy(questions, w.backups.Questions(w.State))
	maps.Copy(questions, w.restore.MarkQuestions(w.State))
	maps.Copy(questions, w.continuous.Questions(w.State))
	maps.Copy(questions, w.serverForOutdated().Questions())
	return questions
}

func (w world) answered(questions map[string]reconcile.Requirement) bool {
	return reconcile.Answered(questions, w.answers)
}

func askForStorageClass(name string) map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{
		askStorageClass: {APIVersion: "storage.k8s.io/v1", Kind: "StorageClass", Name: name},
	}
}

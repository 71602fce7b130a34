// Package argo has the rules by which Argo CD 3.6 treats an object that is not in Git. They are read from its source: GetManagedLiveObjs
// finds the objects of an Application, isPruningDisabled and shouldBeDeleted spare some, and CompareAppState reports the others.
package argo

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Fate of an object.
type Fate struct {
	// Pruned by a sync, and Deleted with the Application.
	Pruned, Deleted bool
	// OutOfSync is the status that the Application gets because of the object.
	OutOfSync bool
}

// FateOf an object that is not in Git, with an Application that tracks its objects by their label.
func FateOf(object metav1.Object, application string) Fate {
	if object.GetLabels()["app.kubernetes.io/instance"] != application || len(object.GetOwnerReferences()) > 0 {
		return Fate{}
	}
	options := func(annotation string) []string {
		list := strings.Split(object.GetAnnotations()["argocd.argoproj.io/"+annotation], ",")
		for i := range list {
			list[i] = strings.TrimSpace(list[i])
		}
		return list
	}
	// Of two values for one option, the first counts.
	allows := func(action string) bool {
		list := options("sync-options")
		i := slices.IndexFunc(list, func(option string) bool { return strings.HasPrefix(option, action+"=") })
		return i < 0 || list[i] != action+"=false"
	}
	return Fate{Pruned: allows("Prune"), Deleted: allows("Delete"), OutOfSync: !slices.Contains(options("compare-options"), "IgnoreExtraneous")}
}

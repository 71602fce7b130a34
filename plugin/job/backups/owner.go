package backups

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/words"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// An Owner of backups is a Chroma or a ValdOperatorRelease. It may no longer exist.
type Owner struct {
	Kind            schema.GroupVersionKind
	Namespace, Name string
}

// OwnerOf returns the Owner for an object.
func OwnerOf(object *unstructured.Unstructured) Owner {
	return Owner{Kind: object.GroupVersionKind(), Namespace: object.GetNamespace(), Name: object.GetName()}
}

// IsVald says whether it is a ValdOperatorRelease.
func (o Owner) IsVald() bool { return o.Kind == cluster.ValdOperatorRelease() }

// CronJob has the name that the Secret of the repository has by default.
func (o Owner) CronJob() string {
	if o.IsVald() {
		return valdv1.BackupName(o.Name)
	}
	return chroma.BackupName(o.Name)
}

// Host of its snapshots in restic.
func (o Owner) Host() string {
	name := o.Name
	if o.IsVald() {
		name = arguments.ValdBackupName(name)
	}
	if o.Namespace == "" {
		return name
	}
	return o.Namespace + "/" + name
}

// Argument that names it to a command.
func (o Owner) Argument() string {
	if o.IsVald() {
		return "vor/" + o.Name
	}
	return o.Name
}

// Arguments are the argument with the namespace.
func (o Owner) Arguments() string { return "-n " + o.Namespace + " " + o.Argument() }

// Lacks says what an incomplete backup lacks. Through the API, that can also be an agent or the list of tenants.
func Lacks(backup *chroma.BackupStatus) string {
	missing := make([]string, 0, len(backup.IncompleteCollections()))
	for _, one := range backup.IncompleteCollections() {
		missing = append(missing, terminal.Escape(one))
	}
	if backup.Behind != nil {
		return "lacks writes of " + strings.Join(missing, ", ")
	}
	if ThroughAPI(backup) {
		return "lacks all or part of " + strings.Join(missing, ", ")
	}
	return "lacks vectors of " + strings.Join(missing, ", ")
}

// ThroughAPI says whether a backup has records instead of files. It can be nil.
func ThroughAPI(backup *chroma.BackupStatus) bool {
	return backup != nil && backup.Method == chroma.BackupThroughAPI
}

// Contents of a backup, as users read them. A user who made it with restic did not say what it has.
func Contents(whose Owner, of chroma.BackupStatus) string {
	size := words.Size(of.Size)
	if of.Image == "" && !ThroughAPI(&of) {
		return size
	}
	if whose.IsVald() {
		return words.Count(of.Records, "vector") + ", " + size
	}
	return fmt.Sprintf("%s in %s, %s", words.Count(of.Records, "record"), words.Count(of.Collections, "collection"), size)
}

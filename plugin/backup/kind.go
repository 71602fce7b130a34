package backup

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// An owner of backups is a Chroma or a ValdOperatorRelease. It may no longer exist.
type owner struct {
	kind            schema.GroupVersionKind
	namespace, name string
}

func ownerOf(object *unstructured.Unstructured) owner {
	return owner{kind: object.GroupVersionKind(), namespace: object.GetNamespace(), name: object.GetName()}
}

func (o owner) isVald() bool { return o.kind == cluster.ValdOperatorRelease() }

// cronJob has the name that the Secret of the repository has by default.
func (o owner) cronJob() string {
	if o.isVald() {
		return valdv1.BackupName(o.name)
	}
	return chroma.BackupName(o.name)
}

// host of its snapshots in restic.
func (o owner) host() string {
	name := o.name
	if o.isVald() {
		name = arguments.ValdBackupName(name)
	}
	if o.namespace == "" {
		return name
	}
	return o.namespace + "/" + name
}

// argument that names it to a command.
func (o owner) argument() string {
	if o.isVald() {
		return "vor/" + o.name
	}
	return o.name
}

// arguments are the argument with the namespace.
func (o owner) arguments() string { return "-n " + o.namespace + " " + o.argument() }

// lacks says what an incomplete backup lacks. Through the API, that can also be an agent or the list of tenants.
func lacks(backup *chroma.BackupStatus) string {
	missing := make([]string, 0, len(backup.IncompleteCollections()))
	for _, one := range backup.IncompleteCollections() {
		missing = append(missing, terminal.Escape(one))
	}
	if throughAPI(backup) {
		return "lacks all or part of " + strings.Join(missing, ", ")
	}
	return "lacks vectors of " + strings.Join(missing, ", ")
}

// throughAPI says whether a backup has records instead of files. It can be nil.
func throughAPI(backup *chroma.BackupStatus) bool {
	return backup != nil && backup.Method == chroma.BackupThroughAPI
}

package live

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// Backups of a Chroma or a ValdOperatorRelease, which have the same fields for them. Nil: there is none.
type Backups struct {
	Spec *chroma.Backup
	// Complete and Incomplete are the last backups in the status.
	Complete, Incomplete *chroma.BackupStatus
}

// IsContinuous says whether the repository can have steps, which the status does not show.
func (b Backups) IsContinuous() bool { return b.Spec != nil && b.Spec.Continuous != nil }

// BackupsOf an object, which can be nil.
func BackupsOf(object *unstructured.Unstructured) (out Backups) {
	if object == nil {
		return out
	}
	read := func(into any, path ...string) {
		value, _, _ := unstructured.NestedFieldNoCopy(object.Object, path...)
		_ = convert(value, into) // The API server has checked the types.
	}
	read(&out.Spec, "spec", "backup")
	read(&out.Complete, "status", "backup")
	read(&out.Incomplete, "status", "incompleteBackup")
	return out
}

// DescribeBackup of an object for a document. Nil stays nil.
func DescribeBackup(of *unstructured.Unstructured, backup *chroma.BackupStatus) *v1.Backup {
	if backup == nil {
		return nil
	}
	out := &v1.Backup{
		Of: of.GetKind(), Namespace: of.GetNamespace(), Name: of.GetName(), Snapshot: backup.Snapshot, Method: cmp.Or(string(backup.Method), v1.BackupOfFiles),
		Time: Timestamp(backup.Time.Time), Size: backup.Size, Image: backup.Image, Collections: backup.Collections, Records: backup.Records,
		Incomplete: backup.IncompleteCollections(), Continues: backup.Continues,
	}
	if loss := backup.Loss; loss != nil {
		out.Loss = &v1.BackupLoss{
			Snapshot: loss.Snapshot, Time: Timestamp(loss.Time.Time), Size: loss.Size, Records: loss.Records,
		}
	}
	if backup.CoversFrom != nil && backup.CoversTo != nil {
		out.CoversFrom, out.CoversTo = Timestamp(backup.CoversFrom.Time), Timestamp(backup.CoversTo.Time)
	}
	return out
}

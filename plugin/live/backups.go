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

// WhyUnproven says why a backup was not read back. Empty: it was, or it is nil.
func (b Backups) WhyUnproven(backup *chroma.BackupStatus) string {
	switch {
	case backup == nil || backup.ProvenAt != nil:
		return ""
	case b.Spec != nil && b.Spec.SkipReadBack:
		return "spec.backup.skipReadBack is set"
	case backup.Message != "":
		return "its agent has reported no proof. status.backup.message can have the cause"
	}
	return "it was made without a read-back"
}

// Reported returns the backup with an ID from the status, or nil.
func (b Backups) Reported(id string) *chroma.BackupStatus {
	for _, backup := range []*chroma.BackupStatus{b.Complete, b.Incomplete} {
		if backup != nil && backup.Snapshot == id {
			return backup
		}
	}
	return nil
}

// BackupsOf an object, which can be nil.
func BackupsOf(object *unstructured.Unstructured) Backups {
	return Backups{
		Spec:       decodeAt[*chroma.Backup](object, "spec", "backup"),
		Complete:   decodeAt[*chroma.BackupStatus](object, "status", "backup"),
		Incomplete: decodeAt[*chroma.BackupStatus](object, "status", "incompleteBackup"),
	}
}

// DescribeBackup of an object for a document. Nil stays nil.
func DescribeBackup(of *unstructured.Unstructured, backup *chroma.BackupStatus) *v1.Backup {
	if backup == nil {
		return nil
	}
	out := &v1.Backup{
		Of: of.GetKind(), Namespace: of.GetNamespace(), Name: of.GetName(), Snapshot: backup.Snapshot, Method: cmp.Or(string(backup.Method), v1.BackupOfFiles),
		Time: Timestamp(backup.Time.Time), Size: backup.Size, Image: backup.Image, Collections: backup.Collections, Records: backup.Records,
		Incomplete: backup.IncompleteCollections(), Continues: backup.Continues, Proven: new(backup.ProvenAt != nil),
	}
	if backup.ProvenAt != nil {
		out.ProvenAt = Timestamp(backup.ProvenAt.Time)
	}
	if loss := backup.Loss; loss != nil {
		out.Loss = &v1.BackupLoss{
			Snapshot: loss.Snapshot, Time: Timestamp(loss.Time.Time), Size: loss.Size, Records: loss.Records,
		}
		if loss.At != nil {
			out.Loss.At = Timestamp(loss.At.Time)
		}
	}
	if backup.CoversFrom != nil && backup.CoversTo != nil {
		out.CoversFrom, out.CoversTo = Timestamp(backup.CoversFrom.Time), Timestamp(backup.CoversTo.Time)
	}
	return out
}

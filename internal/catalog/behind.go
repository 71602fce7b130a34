package catalog

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

const (
	tagReceipt = "receipt"
	// tagBehind has the ID of the backup whose writes the volume had lost.
	tagBehind = "behind"
)

// Ahead returns the last backup of an object if its volume, which has a receipt, lacks writes of it.
func (c Catalog) Ahead(of Source, volume receipt.Receipt) (_ Backup, isBehind bool) {
	last, _ := c.Previous(of)
	return last, volume.Lacks(last.Receipt)
}

// GivenUp returns the receipt of the backup that a request confirms as lost. Zero: it names none.
func (c Catalog) GivenUp(request Request) receipt.Receipt {
	named, _ := lastWhere(c.byName[request.Of.Of()], func(b Backup) bool {
		return b.isComparable() && b.isNamedBy(request.ConfirmLoss)
	})
	return named.Receipt
}

// isNamedBy says whether an ID, or the beginning of one, is that of a backup with or without its steps.
func (b Backup) isNamedBy(id string) bool {
	return id != "" && (strings.HasPrefix(b.ID, id) || strings.HasPrefix(b.Full().ID, id))
}

// AsNewer describes a backup that a volume lacks.
func (b Backup) AsNewer() v1alpha1.NewerBackup {
	return v1alpha1.NewerBackup{Snapshot: b.ID, Time: metav1.NewTime(b.Time), Receipt: b.Receipt.String()}
}

// fallBehind makes a draft incomplete. So no release takes it for latest, and it replaces no complete backup.
func (d *Draft) fallBehind(ahead Backup) {
	d.ahead, d.Behind, d.Lineage = ahead.AsNewer(), ahead.ID, ""
	d.Incomplete = append([]string{fmt.Sprintf("the backup %.8s", ahead.ID)}, d.Incomplete...)
}

package catalog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// A Request for a full backup.
type Request struct {
	Of Source
	// ConfirmLoss is the ID of the backup before a loss that the user accepts, or the beginning of it.
	ConfirmLoss string
	// Restored is the last successful restore of the object. Zero: there is none.
	Restored Restore
	// Replacement is the ID of that restore if it has replaced the volume.
	Replacement string
	// Origin is that of the present spec.
	Origin arguments.Origin
	// Volume is the receipt that the volume had before it gave the data.
	Volume receipt.Receipt
	// Unscheduled says that a continuous backup has started this one.
	Unscheduled bool
}

// A Restore that has succeeded. Its Snapshot can be empty.
type Restore struct {
	Snapshot string
	Time     time.Time
}

// ParseRestore reads SNAPSHOT@TIME. Any other text gives a restore that ends no warning.
func ParseRestore(text string) Restore {
	id, at, _ := strings.Cut(text, "@")
	return Restore{Snapshot: id, Time: moment(at)}
}

// A Draft is a full backup before it is saved. Its ID is empty.
type Draft struct {
	Backup

	losses Losses
	// confirmedID is the whole ID for Request.ConfirmLoss. It is empty unless exactly one loss matches.
	confirmedID string
	// larger is the last backup of an earlier object, if it has more records than this first one of a new object.
	larger *Backup
	// ahead has writes that the volume has lost. Zero: there is none.
	ahead v1alpha1.NewerBackup
}

// Draft returns the next full backup. The catalog must be from before the data was read, so that all its backups are
// older.
func (c Catalog) Draft(request Request, has Contents, now time.Time) Draft {
	of := request.Of
	_, continues := c.ToContinue(of, has.Lineage)
	has.Interim = request.Unscheduled && continues
	d := Draft{Contents: has, Of: of.Of(), UID: of.UID, Time: cmp.Or(has.Copied, now), hasCount: true}
	ahead, isBehind := c.Ahead(of, request.Volume)
	keepsOldData := isBehind && request.Volume.Lacks(c.GivenUp(request))
	if isBehind && !keepsOldData {
		d.fallBehind(ahead)
	}
	d.place = c.nextPlace(d.Of, d.Time)
	d.branch, d.isDeclared = c.nextBranch(request, d.Time)
	d.losses = c.LossesAt(d.Backup)
	last, found := c.Previous(of)
	d.origin = nextOrigin(request.Origin, last.origin)
	if found && last.UID == of.UID && !d.isDeclared {
		d.before = c.lastFull(last).sizesUntil()
	}
	if found && last.UID != of.UID && last.Records > has.Records && !d.isDeclared {
		d.larger = &last
	}
	d.noteRestore(request.Restored)
	d.confirm(request.ConfirmLoss)
	if keepsOldData { // The user may have named an earlier backup than the last one.
		d.losses = slices.DeleteFunc(d.losses, func(one Loss) bool { return one.Before.chain == ahead.chain })
		d.confirmed, d.confirmedID = ahead.chain, ahead.ID
	}
	staysEmpty := found && last.Records == 0 && last.Full().isMeantEmpty
	d.isMeantEmpty = has.Records == 0 && (d.isDeclared || d.confirmed != "" || staysEmpty)
	if len(c.unreadable) == 0 { // Otherwise the larger backup can be the unreadable one.
		d.recordedLosses = d.losses.tags()
	}
	return d
}

// noteRestore ends a warning after a restore of its backup, even if clients have deleted records since.
func (d *Draft) noteRestore(restored Restore) {
	for i := range d.losses {
		if loss := &d.losses[i]; loss.remedy().isRestoredBy(restored.Snapshot) && restored.Time.After(loss.Seen) {
			loss.State = LossRefilled
		}
	}
}

func (d *Draft) confirm(id string) {
	matches := func(one Loss) bool { return one.Before.isNamedBy(id) }
	others := slices.DeleteFunc(slices.Clone(d.losses), matches)
	if len(others) != len(d.losses)-1 {
		return
	}
	before := d.losses[slices.IndexFunc(d.losses, matches)].Before
	d.losses, d.confirmed, d.confirmedID = others, before.chain, before.ID
	if !strings.HasPrefix(before.ID, id) {
		d.confirmedID = before.Full().ID
	}
}

// Replace an earlier upload of this draft. Steps can have followed it meanwhile.
func (d *Draft) Replace(id string) {
	d.place.after, d.place.order = d.place.order, d.place.order.Add(time.Nanosecond)
	d.place.follows = slices.Insert(d.place.follows, 0, linkTo(id, 0))
}

// Snapshot returns the host and the tags for restic.
func (d *Draft) Snapshot() Snapshot { return d.snapshot() }

// Status of the backup after it has got an ID.
func (d *Draft) Status(id string) v1alpha1.BackupStatus {
	saved := d.Backup
	saved.ID = id
	status := saved.status()
	status.ConfirmedLoss, status.Replacement = d.confirmedID, d.branch.id
	status.Receipt = d.Receipt.String()
	if d.Behind != "" {
		status.Behind = &d.ahead
	}
	status.Loss, status.Message = d.losses.warning(saved)
	// An object that has started empty can have grown too fast for a loss.
	if status.Loss == nil && d.confirmedID == "" && d.larger != nil {
		status.Message = Loss{Before: *d.larger}.text(saved)
	}
	return status
}

package catalog

import (
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
)

// A Source is the Chroma whose data is in a backup.
type Source struct {
	// UID of the Chroma. Retention deletes only the snapshots of this UID: other clusters can have a Chroma with the same
	// name.
	UID string
	// Namespace and Name of the Chroma.
	Namespace, Name string
}

// Of returns the NAMESPACE/NAME of its backups.
func (s Source) Of() string { return s.Namespace + "/" + s.Name }

// A Backup is a state that a user can restore: a full backup alone, or a full backup with its steps.
type Backup struct {
	Contents

	// ID is unknown to restic if the backup has steps.
	ID string
	// Of is the object, as NAMESPACE/NAME. Its UID is empty if a user has saved the backup with restic.
	Of, UID string
	// Time of the data, by a clock that can be wrong.
	Time time.Time
	Size int64
	// Steps is nil for a full backup alone.
	Steps *Steps

	// chain is the first ID of the full backup, which restic copy does not change.
	chain  string
	place  place
	origin arguments.Origin
	branch branch
	// isDeclared says that the backup begins its branch: a user has chosen this data.
	isDeclared bool
	// isMeantEmpty says that a user has chosen or confirmed the lack of records, with this backup or an earlier one.
	isMeantEmpty bool
	// hasCount tells an empty backup from one whose records nobody has counted.
	hasCount bool
	// before has earlier sizes of the same object, the latest first.
	before []size
	// recordedLosses has the values of tagLoss. Empty: they follow from the earlier backups.
	recordedLosses []string
	// confirmed is the chain whose loss a user has accepted with this backup.
	confirmed string
}

// Contents of a backup.
type Contents struct {
	// Image of the server.
	Image string
	// Product of the image: chroma or vecturadb.
	Product string
	// Format of the data. A server of the same format can open it.
	Format string
	// Collections and Records are their numbers.
	Collections, Records int
	// Incomplete collections have records whose vectors the backup does not restore.
	Incomplete []string
	// History are the times that the backup restores. Empty: only a download shows them.
	History coverage.Span
	// Copied is a time before which the backup has all writes. Zero: unknown.
	Copied time.Time
	// Lineage of the volume. Empty: no steps can follow the backup.
	Lineage string
	// Position is the last entry of the server's log. It grows within a lineage.
	Position int64
	// Receipt that the volume has given for this data.
	Receipt receipt.Receipt
	// Behind is the ID of a backup whose writes the volume had lost. This one is then incomplete.
	Behind string
	// Interim says that a continuous backup has made it in the place of steps. Like those, it stays until it is replaced.
	Interim bool
	// Set is the same for backups with the same collections. Empty: the backup has no list of them.
	Set string
	// Agents of Vald with the numbers of their vectors.
	Agents map[string]int64
	// Samples of the vectors of these agents, as valdstore takes them.
	Samples map[string]string
	// LostAgent of Vald has lost its index since the previous backup, whatever the numbers say.
	LostAgent string
}

// formatOfRecords begins the format of a backup that was made through the API. The version of the archive follows.
const formatOfRecords = "records-"

// FormatOfRecords is the format of new backups through the API.
func FormatOfRecords() string { return formatOfRecords + strconv.Itoa(archive.Version) }

// ThroughAPI says that the snapshot has an archive of records instead of the files of a volume.
func (c Contents) ThroughAPI() bool { return strings.HasPrefix(c.Format, formatOfRecords) }

// Abridged list of collections, which fits into the termination message of a Pod. A shortened list ends with "…".
func Abridged(collections []string) []string {
	room := 1000
	for i, name := range collections {
		if room -= len(name) + len(`"",`); room < 0 {
			return append(collections[:i:i], "…")
		}
	}
	return collections
}

// Full returns the full backup of any backup, or nil if the repository has lost it.
func (b Backup) Full() *Backup {
	if b.Steps != nil {
		return b.Steps.Full
	}
	return &b
}

func (b Backup) isComplete() bool { return len(b.Incomplete) == 0 }

func (b Backup) hasRecords() bool { return b.Records > 0 }

// isEmpty is false for steps that have deleted all records: unlike a full backup, they cannot come from a new volume.
// It is also false for the data that a user has chosen or confirmed.
func (b Backup) isEmpty() bool {
	return b.hasCount && b.Records == 0 && !b.isMeantEmpty &&
		(b.Steps == nil || b.Steps.Full != nil && b.Steps.Full.isEmpty())
}

// sameEntry ignores how many steps two backups have.
func (b Backup) sameEntry(other Backup) bool {
	return b.ID == other.ID || b.Steps != nil && other.Steps != nil && b.chain == other.chain
}

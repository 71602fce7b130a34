package report

import (
	"encoding/json"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Restore is the termination message of import --plan, as JSON. The command restore reports one too, unless it has
// restored files without an alarm: that message is a text, which status.restored stores.
type Restore struct {
	Found Found `json:"found"`
	// Snapshot is the whole ID of the backup with FoundRecords.
	Snapshot string `json:"snapshot,omitempty"`
	// Message has sentences for users.
	Message string `json:"message"`
	// Needs has the size for the volume with FoundSmallVolume.
	Needs *chroma.Needs `json:"needs,omitempty"`
	// Unwritable is the cause of a failure, if it lies in the volume.
	Unwritable chroma.Unwritable `json:"unwritable,omitempty"`
	// Agents of Vald with the numbers of their vectors. A restore into a Vald ends with them.
	Agents map[string]int64 `json:"agents,omitempty"`
	// Alarm is the restored backup, if it reports a loss that is still open.
	Alarm *chroma.BackupStatus `json:"alarm,omitempty"`
}

// Found says what the agent has found before a restore.
type Found string

const (
	// FoundRecords is a backup through the API, which may be written to the target.
	FoundRecords Found = "Records"
	// FoundNoBackup is the proof that the repository has no backup of the object, or does not exist.
	FoundNoBackup Found = "NoBackup"
	// FoundNewSource is the proof that no backup of the object descends from its source. The container fails with it,
	// so that no server starts on the empty volume.
	FoundNewSource Found = "NewSource"
	// FoundSmallVolume is a volume on which the backup does not fit. The container fails with it, and is repeated.
	FoundSmallVolume Found = "SmallVolume"
	// FoundData is a target that had data before the object was created.
	FoundData Found = "Data"
)

// ReadRestore reads a termination message. A plain text becomes the Message.
func ReadRestore(message string) (result Restore) {
	if json.Unmarshal([]byte(message), &result) != nil {
		return Restore{Message: message}
	}
	return result
}

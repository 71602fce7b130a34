package volume

import (
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// ErrJournal says that a copy would stop the writes of the server.
var ErrJournal = errors.New("the database is not in SQLite's WAL mode, in which a copy does not stop the writes")

// WhyNotWAL returns ErrJournal with its cause. On a local disk, prepare.Run switches the mode of all data that it has checked.
func WhyNotWAL(folder string, s state.State) error {
	disk, err := filesystem.Read(folder)
	if err != nil {
		return errors.Join(ErrJournal, err)
	}
	return fmt.Errorf("%w. %s", ErrJournal, journalCause(disk, s.Prepared))
}

func journalCause(disk filesystem.Space, prepared *v1alpha1.VolumeStatus) string {
	switch {
	case !disk.Local:
		return "The volume needs a local disk"
	case prepared != nil && prepared.State == v1alpha1.VolumeDatabaseDamaged:
		return "The agent did not switch the mode, because the database is damaged"
	case prepared != nil && prepared.State == v1alpha1.VolumeNotChecked:
		return "The agent did not switch the mode, because it could not check the data. " +
			"Correct the cause, which the condition DataIntact shows, and restart the server"
	}
	return "The agent switches the mode before the server starts, so restart the server"
}

package simulator

import (
	"encoding/json"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
)

// restore plays that command of the agent.
func (c *Cluster) restore(pvc string, written []string) (code int32, message string) {
	if c.Repository != nil {
		return c.Repository(written)
	}
	told, err := arguments.Parse[arguments.Restore](written)
	if err != nil {
		return int32(exit.Usage), err.Error()
	}
	return c.Faults.Restore(c.volume(pvc), told)
}

// Restore a backup to the volume. A preview does not know the repository, so it assumes that a source exists.
func (v *Volume) Restore(told arguments.Restore) (code int32, message string) {
	switch {
	case !v.Empty():
		return found(report.FoundData, "The volume has data, so no backup is restored.")
	case told.Origin != "":
		_, message = found(report.FoundNewSource, "The next Pod restores spec.storage.source.")
		return int32(exit.Error), message
	case told.OnCreate:
		return foundNoBackup(told.Of)
	}
	return 0, "Restored a backup of " + told.Of + "."
}

// importRecords plays the command import.
func (c *Cluster) importRecords(written []string) (code int32, message string) {
	if c.Repository != nil {
		return c.Repository(written)
	}
	if told, err := arguments.Parse[arguments.Import](written); err == nil && told.Created != nil {
		return foundNoBackup(told.Of)
	}
	return int32(exit.Refused), "A simulation has no backups of records."
}

func foundNoBackup(of string) (code int32, message string) {
	return found(report.FoundNoBackup, "The repository has no backup of "+of+".")
}

func found(what report.Found, text string) (code int32, message string) {
	encoded, _ := json.Marshal(report.Restore{Found: what, Message: text}) //nolint:errchkjson // It has only texts.
	return 0, string(encoded)
}

package backup

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// errIncomplete fails the Job, because scripts take a finished Job for a backup that restores everything.
var errIncomplete = errors.New("the backup was saved, but it is incomplete")

func reportBackup(log termination.Log, out io.Writer, status *v1alpha1.BackupStatus, err error) error {
	if status != nil && status.Agents != nil {
		termination.AbridgeAgents(status, *status.Agents)
	}
	if err := log.ReportJSON(out, status, err); err != nil {
		return err
	}
	if len(status.IncompleteCollections()) > 0 {
		return errIncomplete
	}
	return nil
}

// sentences joins those that are not empty.
func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(all), func(text string) bool { return text == "" }), " ")
}

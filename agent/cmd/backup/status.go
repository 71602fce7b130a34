package backup

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// errIncomplete fails the Job, because scripts and older plugins take a finished Job for a backup that restores
// everything.
var errIncomplete = errors.New("the backup was saved, but it is incomplete")

func reportBackup(log termination.Log, out io.Writer, status *v1alpha1.BackupStatus, err error) error {
	if status != nil && status.Agents != nil {
		abridgeAgents(status)
	}
	if err := log.ReportJSON(out, status, err); err != nil {
		return err
	}
	if len(status.IncompleteCollections()) > 0 {
		return errIncomplete
	}
	return nil
}

// abridgeAgents leaves out agents until the status fits. The kubelet shares 12 KB among all containers of a Pod, and a
// service mesh adds some.
func abridgeAgents(status *v1alpha1.BackupStatus) {
	const room = 3000
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(*status.Agents))) {
		if text, err := json.Marshal(status); err != nil || len(text) <= room {
			return
		}
		delete(*status.Agents, name)
	}
}

// sentences joins those that are not empty.
func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(all), func(text string) bool { return text == "" }), " ")
}

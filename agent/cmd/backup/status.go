package backup

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/catalog"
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

// statusOf a snapshot, without its time.
func statusOf(id string, size int64, has catalog.Contents) v1alpha1.BackupStatus {
	status := v1alpha1.BackupStatus{
		Snapshot: id, Size: size, Image: has.Image, Collections: int64(has.Collections), Records: int64(has.Records),
	}
	if len(has.Incomplete) > 0 {
		status.Incomplete = &has.Incomplete
	}
	if len(has.Agents) > 0 {
		status.Agents = &has.Agents
	}
	if has.ThroughAPI() {
		status.Method = v1alpha1.BackupThroughAPI
	}
	if !has.History.Empty() {
		status.CoversFrom, status.CoversTo = new(metav1.NewTime(has.History.From)), new(metav1.NewTime(has.History.To))
	}
	return status
}

// sentences joins those that are not empty.
func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(all), func(text string) bool { return text == "" }), " ")
}

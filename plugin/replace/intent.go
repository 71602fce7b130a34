package replace

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// AnnotationIntent has an Intent as JSON, from the user's answer until the command has printed the result.
const AnnotationIntent = chroma.Group + "/restore-command"

// intentLifetime is how long a command continues a restore that does not run. Later, the same words mean a new restore.
const intentLifetime = 24 * time.Hour

// An Intent keeps the meaning of a command, because latest and a relative time mean other data at the next run.
type Intent struct {
	Command string      `json:"command"`
	Time    metav1.Time `json:"time"`
	// ID, Snapshot, At and LostPVC are those of the request.
	ID       string       `json:"id"`
	Snapshot string       `json:"snapshot"`
	At       *metav1.Time `json:"at,omitempty"`
	LostPVC  string       `json:"lostPVC,omitempty"`
	// Volume is the name of the retained PersistentVolume.
	Volume string `json:"volume,omitempty"`
}

// IntentOf a Chroma. Without one, it is empty.
func IntentOf(v *live.View) (intent Intent) {
	if json.Unmarshal([]byte(v.Object.GetAnnotations()[AnnotationIntent]), &intent) != nil {
		return Intent{}
	}
	return intent
}

// Store the intent on a Chroma. An empty one removes the annotation.
func (i Intent) Store(ctx context.Context, o *change.Options, on *unstructured.Unstructured) error {
	if o.Dry() {
		return nil
	}
	text, err := json.Marshal(i)
	if err != nil {
		return fmt.Errorf("cannot encode the annotation %s: %w", AnnotationIntent, err)
	}
	annotations := map[string]any{AnnotationIntent: string(text)}
	if i.ID == "" {
		annotations[AnnotationIntent] = nil
	}
	silent := *o
	silent.Streams.Out = io.Discard
	return silent.Annotate(ctx, on, annotations)
}

// A Stage says how far an earlier run of the same command has come.
type Stage int

const (
	// NotBegun means that the command is a new one.
	NotBegun Stage = iota
	// Chosen means that the backup and the time are fixed, and that the old PVC has yet to be given up.
	Chosen
	// PVCDeleted means that the function does the rest.
	PVCDeleted
)

// Stage of a command on a single node. After a finished replacement, the same command is a new one.
func (i Intent) Stage(command string, v *live.View) Stage {
	last, isPending := v.Restore(), v.PendingRestore() != nil
	switch {
	case i.Command != command:
		return NotBegun
	case i.ID == v.NextRestoreID() && (isPending || isUnchangedSince(v, i.Time)):
		return Chosen
	case last == nil, last.ID != i.ID, isPending:
		return NotBegun
	}
	return i.stageOfAnswered(v, last)
}

// stageOfAnswered is for a request that the status has.
func (i Intent) stageOfAnswered(v *live.View, last *chroma.RestoreStatus) Stage {
	known, hasPVC := v.Chroma.Status.PVCUID, Volume{PVC: v.PVC}.HasPVC()
	hasOld := known != "" && known == i.LostPVC
	switch {
	case hasOld && hasPVC && (last.Runs() || isUnchangedSince(v, i.Time)): // The request can have timed out.
		return Chosen
	case last.Replacement == "", !hasOld && known != "" && !hasPVC: // It was refused, or the new PVC is lost too.
		return NotBegun
	case !hasOld && (last.Runs() || last.AwaitsBackup()) && isStuckOnVolume(v): // The new volume has failed too.
		return Chosen
	case last.Runs(), last.AwaitsBackup():
		return PVCDeleted
	}
	return NotBegun
}

// isStuckOnVolume says whether status advises a replacement, because the Pod does not get its volume.
func isStuckOnVolume(v *live.View) bool {
	reason := finding.Reason(live.ConditionOf(v.Reported(), string(finding.ServerReady)).Reason)
	return reason == finding.VolumeNotMounted || reason == finding.VolumeNotWritable ||
		reason == finding.Unschedulable && live.Text(v.PVC, "spec", "volumeName") != ""
}

// isUnchangedSince is false if the user can have a new reason for the same command.
func isUnchangedSince(v *live.View, since metav1.Time) bool {
	return v.Now.Sub(since.Time) < intentLifetime && (Serves(v) || v.Chroma.Spec.Hibernate) && !isDamaged(v)
}

// IsSettled says whether a single node is ready, or has stopped its server to hibernate.
func IsSettled(v *live.View) bool {
	if v.Chroma.Spec.Hibernate {
		return live.ConditionOf(v.Reported(), string(finding.ServerReady)).Reason == string(finding.Hibernated)
	}
	return Serves(v) && live.ConditionOf(v.Object, "Ready").Status == string(metav1.ConditionTrue)
}

package backup

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// noHistory is why --at does not work.
const noHistory = "a backup through the API has no history, and cannot restore to a second"

func isDistributed(object *unstructured.Unstructured) bool {
	return live.Text(object, "spec", "mode") == string(chroma.ModeDistributed)
}

// hasRecords says whether a snapshot of a Chroma was made through the API. A single node can have both kinds: those from before an
// upgrade have files. If the plugin is wrong, the agent in the new Chroma prints the command that works.
func (o *restoreOptions) hasRecords(ctx context.Context, original *unstructured.Unstructured, snapshot string) (bool, error) {
	last := live.BackupsOf(original)
	switch {
	case isDistributed(original):
		return true, nil
	case snapshot == latest:
		return backups.ThroughAPI(last.Complete), nil
	case !backups.ThroughAPI(last.Complete) && !backups.ThroughAPI(last.Incomplete):
		return false, nil
	}
	for _, known := range []*chroma.BackupStatus{last.Complete, last.Incomplete} {
		if known != nil && strings.HasPrefix(known.Snapshot, snapshot) {
			return backups.ThroughAPI(known), nil
		}
	}
	if o.Dry() || last.Spec == nil {
		return false, nil
	}
	v, err := live.Basis(ctx, o.Cluster, original, o.Now())
	if err != nil {
		return false, err
	}
	all, err := snapshotsOf(ctx, &o.Options, v, o.Timeout)
	if err != nil {
		return false, fmt.Errorf("cannot find out how the backup %s was made: %w", snapshot, err)
	}
	for _, one := range all {
		if strings.HasPrefix(one.Snapshot, snapshot) {
			return backups.ThroughAPI(&one), nil
		}
	}
	return false, nil
}

// fresh creates an empty single-node Chroma, and loads a backup of the original into it.
func (o *restoreOptions) fresh(object, original *unstructured.Unstructured, snapshot string) (change.Action, error) {
	if !snapshotPattern.MatchString(snapshot) {
		return change.Action{}, exit.Errorf(exit.Usage, "%q is neither latest nor the ID of a backup, which has at least 4 hexadecimal characters", snapshot)
	}
	spec := settingsOf(original)
	if isDistributed(original) {
		access, protected := spec["access"]
		nodes := workload.NodesOf(*reconcile.Convert[chroma.ChromaSpec](original.Object["spec"]))
		if spec = *reconcile.Convert[map[string]any](nodes); protected {
			spec["access"] = access
		}
	}
	object.Object["spec"] = spec
	unstructured.RemoveNestedField(spec, "storage", "source")
	o.setImage(object, original)
	size := cmp.Or(o.size, live.Text(object, "spec", "storage", "size"), sizeFor(live.BackupsOf(original).Complete))
	_ = unstructured.SetNestedField(spec, size, "storage", "size") // storage is a map.
	l := load{restoreOptions: o, snapshot: snapshot, from: backups.OwnerOf(original), original: original, began: o.Now()}
	o.Follow = false // The load waits.
	return change.Action{
		Notes:       accessNotes(object, original),
		Explanation: fmt.Sprintf("The backup has records. So a Job writes them into %s, as soon as its server is ready.", change.Name(object)),
		Write: func(ctx context.Context) error {
			if err := o.Create(ctx, object); err != nil || o.Dry() {
				return err
			}
			if err := l.run(ctx, object); err != nil {
				return fmt.Errorf("%w\n%s exists, but can lack records. If no Job runs, continue with: %s", err, change.Name(object), l.again(object))
			}
			return nil
		},
	}, nil
}

// again is the command that continues a load.
func (l load) again(into *unstructured.Unstructured) string {
	command := fmt.Sprintf("kubectl chroma restore %s --of %s --into %s -n %s", l.snapshot, l.from.Name, into.GetName(), into.GetNamespace())
	for _, flag := range [][2]string{{"--secret", l.secret}, {"--service-account", l.account}, {"--agent-image", l.agentImage}} {
		if flag[1] != "" {
			command += " " + flag[0] + " " + flag[1]
		}
	}
	return command
}

// sizeFor the volume of a backup, which can be nil. A single node has each record in its log, and again in its tables or its index.
func sizeFor(last *chroma.BackupStatus) string {
	const least, room, gibibyte = 10, 5, 1 << 30
	if last == nil {
		last = &chroma.BackupStatus{}
	}
	return fmt.Sprintf("%dGi", max(least, (last.Size*room+gibibyte-1)/gibibyte))
}

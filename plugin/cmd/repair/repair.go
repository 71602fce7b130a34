// Package repair has the command that restarts a server with a full check of its volume.
package repair

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	// downtime of a repair, as it was explained to the user.
	downtime string
}

// New command: a restart with a full check of the volume.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f, Follow: true}
	command := o.Command(&cobra.Command{
		Use:   "repair NAME",
		Short: "Check all data of a single-node Chroma, and rebuild damaged indexes",
		Long: `Restart the server of a single-node Chroma with a full check. Before the next server starts, the agent in its Pod checks
the SQLite database, compares every vector with Chroma's write-ahead log, and builds damaged indexes again. Before you confirm,
the command prints the expected downtime.

The agent cannot repair the database. If it is damaged, the agent changes nothing, and the command exits with 4.

A normal restart checks less, if the volume was not moved and the node was not rebooted.`,
		Example: `  # Which collections have a problem?
  kubectl chroma check demo --deep

  kubectl chroma repair demo`,
	}, o.repair)
	o.AddFollowFlags(command.Flags())
	return command
}

func (o *options) repair(ctx context.Context, v *live.View) (change.Action, error) {
	if !v.SingleNode() {
		return change.Action{}, exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas have an agent that repairs indexes", change.Name(v.Object))
	}
	action, err := change.Restart(ctx, &o.Options, v)
	if err != nil {
		return change.Action{}, err
	}
	if !live.HasAgent(v.Pod) {
		return change.Action{}, exit.Errorf(exit.Unhealthy, "%s has no agent, which checks the volume. To see why: kubectl chroma explain %s",
			change.Name(v.Pod), change.Arguments(v.Object))
	}
	if o.downtime == "" { // The explanation stays the same while clients write.
		o.downtime, err = o.askDowntime(ctx, v)
		if err != nil {
			return change.Action{}, err
		}
	}
	restart := action.Write
	action.Explanation = o.downtime
	action.Question = fmt.Sprintf("Restart the server of %s, and check the database and all vectors?", change.Name(v.Object))
	action.Failure, action.Result = o.awaitCheck(v.Pod.GetUID())
	action.Write = func(ctx context.Context) error {
		if !o.Dry() {
			if err := live.RequestCheck(ctx, o.Cluster, v.Pod); err != nil {
				return err
			}
		}
		return restart(ctx)
	}
	return action, nil
}

// askDowntime of a repair. An agent that cannot read the database does not know it, but a damaged database is a reason for the repair.
func (o *options) askDowntime(ctx context.Context, v *live.View) (string, error) {
	volume, err := live.AskAgent(ctx, o.Cluster, v.Pod)
	if failed, answered := errors.AsType[cluster.ServerError](err); answered && failed.Code == http.StatusInternalServerError {
		return fmt.Sprintf("The agent cannot read the volume (%v), so the downtime is unknown. The server will be down while the agent checks the "+
			"database and all vectors.\n%s", failed, v.ClientsDuring(0).Message), nil
	}
	if err != nil {
		return "", fmt.Errorf("%w\nNothing was changed. To see the log of the agent: kubectl logs -n %s %s -c %s", err, v.Namespace(), v.Pod.GetName(), objects.Watch)
	}
	if volume.LacksFigures() {
		return "The agent does not know the data format, so it can neither check nor repair the indexes. The server only restarts.\n" +
			v.ClientsDuring(change.RestartTime).Message, nil
	}
	return explain(*volume) + "\n" + v.ClientsDuring(change.RestartTime+timeFor(*volume, compared)).Message, nil
}

// awaitCheck fails at a damaged database, and prints a good result. Only the Pod after the deleted one has the result.
func (o *options) awaitCheck(deleted types.UID) (status.Failure, func(error) error) {
	var result string
	failure := func(v *live.View) error {
		found := v.Prepared()
		if found == nil || v.Pod.GetUID() == deleted {
			return nil
		}
		result = goodResult(found.State, found.Collections)
		if found.State != chroma.VolumeDatabaseDamaged {
			return nil
		}
		damage := singlenode.DamageFinding(v.Chroma, v.Chroma.Status.Backup, found.Message).With(singlenode.Facts(v.Chroma))
		text := damage.Text()
		for _, fix := range damage.Fixes() {
			text += "\n" + fix.String()
		}
		return exit.Errorf(exit.Unhealthy, "%s", text)
	}
	return failure, func(waited error) error {
		if waited == nil && result != "" {
			_, waited = fmt.Fprintln(o.Streams.Out, "\n"+result)
		}
		return waited
	}
}

// goodResult of a check. Empty: the status names a problem, or nothing was checked.
func goodResult(state chroma.VolumeState, collections []string) string {
	return map[chroma.VolumeState]string{
		chroma.VolumeIntact:       "The check found no damage.",
		chroma.VolumeIndexRebuilt: "The agent has built these indexes again: " + terminal.Escape(strings.Join(collections, ", ")) + ".",
	}[state]
}

// Bytes of vectors that the agent compares in a second, and that it adds to an index in a second. Measured with two CPUs and 1,000,000 vectors of
// 384 dimensions. Smaller collections are faster.
const (
	compared = 50 << 20
	indexed  = 3 << 20
)

// timeFor all vectors of a volume, at a speed in bytes a second.
func timeFor(volume report.Volume, speed int64) time.Duration {
	return time.Duration(1+volume.VectorSize/speed) * time.Second
}

// explain how long the server is down, and what a restart does not repair.
func explain(volume report.Volume) string {
	seconds := func(speed int64) string { return duration.HumanDuration(timeFor(volume, speed)) }
	text := fmt.Sprintf("The check will add about %s to the restart, or more if the database has many documents. "+
		"If indexes are damaged, building them again adds up to %s.", seconds(compared), seconds(indexed))
	if volume.Prepared == nil {
		return text
	}
	state := volume.Prepared.State
	if slices.Contains([]chroma.VolumeState{
		chroma.VolumeIndexDamaged, chroma.VolumeIndexNotBuilt, chroma.VolumeLogIncomplete, chroma.VolumeDatabaseDamaged,
	}, state) {
		text += fmt.Sprintf(" The last check found %[1]s, and a repair alone does not fix this. To see what to do: kubectl chroma explain %[1]s", state)
	}
	return text
}

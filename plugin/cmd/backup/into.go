package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/status"
)

var snapshotPattern = regexp.MustCompile(`^(latest|[0-9a-f]{4,64})$`)

// A load is the restore of a backup through the API of a running server.
type load struct {
	*restoreOptions

	snapshot string
	from     backups.Owner
	// original has the backups. Nil: it is gone, or in another namespace.
	original *unstructured.Unstructured
	// began is when the user asked, which gives latest its meaning.
	began time.Time
}

// restoreInto an object that exists. The agent refuses it unless it is empty.
func (o *restoreOptions) restoreInto(ctx context.Context, snapshot string) error {
	if !snapshotPattern.MatchString(snapshot) {
		return exit.Errorf(exit.Usage, "%q is neither latest nor the ID of a backup, which has at least 4 hexadecimal characters", snapshot)
	}
	if err := o.choice.Validate(); err != nil {
		return err
	}
	client, v, err := live.Either(ctx, o.Factory, o.into)
	if err != nil {
		return err
	}
	o.Cluster = client
	l := load{restoreOptions: o, snapshot: snapshot, began: o.Now()}
	if l.from, err = o.ownerFor(ctx, backups.OwnerOf(v.Object)); err != nil {
		return err
	}
	if l.from.Namespace == v.Namespace() {
		if l.original, err = client.Find(ctx, l.from.Kind, l.from.Namespace, l.from.Name); err != nil {
			return err
		}
	}
	switch {
	case v.SingleNode() && v.Chroma.Spec.Hibernate:
		return exit.Errorf(exit.Refused, "the server of %s is stopped, and the restore writes to it. To start the server: kubectl chroma wake %s", change.Name(v.Object), change.Arguments(v.Object))
	case len(v.RemoteValds()) > 0:
		return exit.Errorf(exit.Refused, "%s delivers its Vald through Objects, so no Job here can reach it. Restore into a ValdOperatorRelease with the delivery Local", change.Name(v.Object))
	}
	return l.run(ctx, v.Object)
}

// ownerFor a target is the object in --of, which has the kind of the target. Without a namespace, it has that of the target if it
// exists there. Otherwise the agent looks for the name in all namespaces.
func (o *restoreOptions) ownerFor(ctx context.Context, into backups.Owner) (backups.Owner, error) {
	from := backups.Owner{Kind: into.Kind, Name: cmp.Or(o.of, into.Name)}
	if name, err := target.Vald(from.Name); err == nil {
		if !into.IsVald() {
			return from, exit.Errorf(exit.Usage, "--of %s has only vectors, which restore into a ValdOperatorRelease: use --into vor/NAME", o.of)
		}
		from.Name = name
	}
	if namespace, name, qualified := strings.Cut(from.Name, "/"); qualified {
		from.Namespace, from.Name = namespace, name
	}
	if len(validation.IsDNS1123Subdomain(from.Name)) > 0 || strings.HasPrefix(o.of, "/") {
		return from, exit.Errorf(exit.Usage, "--of must be NAME or NAMESPACE/NAME, not %q", o.of)
	}
	if from.Namespace != "" {
		return from, nil
	}
	found, err := o.Cluster.Find(ctx, from.Kind, into.Namespace, from.Name)
	// An object that was created again in another namespace has no backups under its own name yet.
	if last := live.BackupsOf(found); found != nil && (from.Name != into.Name || last.Complete != nil || last.Incomplete != nil) {
		from.Namespace = into.Namespace
	}
	return from, err
}

// ready waits until the target serves with its latest spec. Only a Vald has agents.
func (l load) ready(ctx context.Context, into *unstructured.Unstructured) (v *live.View, vald agents, err error) {
	err = l.Watch(ctx, l.Timeout, change.Name(into), func(ctx context.Context) (string, bool, error) {
		object, err := l.Cluster.Get(ctx, into.GroupVersionKind(), into.GetNamespace(), into.GetName())
		if err == nil {
			v, err = live.Basis(ctx, l.Cluster, object, l.Now())
		}
		if err != nil {
			return "", false, err
		}
		switch ready := live.ConditionOf(object, string(finding.ServerReady)); {
		case l.Dry():
		case ready.Status != "True":
			return strings.TrimSpace("waiting until " + change.Name(into) + " serves. " + ready.Message), false, nil
		case v.CompositeError() == nil && status.Behind(v):
			return "waiting until Crossplane has reconciled " + change.Name(into), false, nil
		}
		if v.Chroma == nil {
			vald, err = agentsOf(ctx, l.Cluster, v)
		}
		return "waiting until all agents are updated", err == nil && (!vald.rolling || l.Dry()), err
	})
	return v, vald, err
}

// run the Job as soon as the target is ready, and wait for its end.
func (l load) run(ctx context.Context, into *unstructured.Unstructured) error {
	v, vald, err := l.ready(ctx, into)
	if err != nil {
		return err
	}
	v.ReadFrontend(ctx, l.Cluster)
	object, err := l.job(ctx, v, vald)
	if err != nil {
		return err
	}
	end, _, err := job.Run(ctx, &l.Options, l.Streams.Out, object, chroma.ComponentBackup)
	switch {
	case err != nil || l.Dry():
		return err
	case end.Code == exit.Refused:
		return exit.Errorf(exit.Refused, "the restore was refused: %s", end.Message)
	case end.UnknownFlag:
		return errors.New("nothing was restored, because the agent of the Job is too old. Upgrade function-chroma")
	case !end.Succeeded:
		return exit.Errorf(exit.Unhealthy, "the restore failed: %s", end.Message)
	}
	if v.Chroma == nil {
		if err := vald.confirm(ctx, l.Cluster, v); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintln(l.Streams.Out, end.Message)
	return err
}

func (l load) job(ctx context.Context, v *live.View, vald agents) (*unstructured.Unstructured, error) {
	agent, err := job.FindAgent(ctx, l.Cluster, l.agentImage, v)
	if err != nil {
		return nil, err
	}
	t := job.NewTransfer(chroma.ComponentBackup)
	t.Namespace, t.Name, t.Agent = v.Namespace(), chroma.CronJobName(v.Name(), "-restore"), agent
	// The identity belongs to the repository, so both come from the same spec.
	t.Settings = ptr.Deref(cmp.Or(live.BackupsOf(l.original).Spec, live.BackupsOf(v.Object).Spec), chroma.Backup{})
	t.Settings.ServiceAccountName = cmp.Or(chroma.ServiceAccountName(l.account), t.Settings.ServiceAccountName)
	secret := cmp.Or(l.secret, t.Settings.RepositorySecret.Name, l.from.CronJob())
	backup.WithRepository(t.Container, secret)
	t.Pod.WithVolumes(backup.RepositoryVolume(secret))
	command := &arguments.Import{
		Choice: l.choice.Choice, Folder: workload.JobFolder, Of: l.from.Host(), Snapshot: l.snapshot, Before: l.before(),
	}
	if v.Chroma != nil {
		t.Labels, t.Nodes = workload.ComponentLabels(v.Name(), chroma.ComponentTransfer), workload.NodesOf(v.Chroma.Spec)
		command.Chroma = t.Reach("", v.Chroma)
		t.WarnOfPolicies(ctx, l.Cluster, l.Streams.ErrOut, command.Chroma.Server)
		return t.Object(command, l.Now()), nil
	}
	t.Labels = workload.ValdLabels(v.Name(), chroma.ComponentTransfer)
	t.Nodes.NodeSelector, t.Nodes.Tolerations = vald.values.GatewayNodes()
	if command.Vald, err = vald.addresses(v); err != nil {
		return nil, err
	}
	if vald.values.Admits(v.Name()) {
		oneAgent := command.Vald.Agents[:min(1, len(command.Vald.Agents))]
		t.WarnOfPolicies(ctx, l.Cluster, l.Streams.ErrOut, append([]string{command.Vald.Gateway}, oneAgent...)...)
	} else { // Helm would undo an edit of these policies.
		fmt.Fprintln(l.Streams.ErrOut, "Warning: the NetworkPolicies of Vald's chart may keep out the Job. "+
			"If a change is held, revert it. Otherwise upgrade the function: kubectl chroma install --apply")
	}
	return t.Object(command, l.Now()), nil
}

// before keeps a retry of the Job on the same snapshot, also if a backup is saved meanwhile. The user's clock can be behind that of
// the last backup.
func (l load) before() *time.Time {
	if l.snapshot != latest {
		return nil
	}
	now := l.began
	if last := live.BackupsOf(l.original).Complete; last != nil && last.Time.After(now) {
		now = last.Time.Time
	}
	return new(now.Truncate(time.Second).Add(time.Second))
}

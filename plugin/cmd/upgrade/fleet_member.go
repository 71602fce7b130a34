package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

// Reasons of results that the function does not have.
const (
	reasonDistributed = "Distributed"
	reasonDeleted     = "Deleted"
	reasonNotSelected = "NotSelected"
	reasonGitOps      = "ManagedByGitOps"
	reasonTagNotFound = "TagNotFound"
	reasonNoBackup    = "BackupNotPossible"
	reasonSpecChanged = "SpecChanged"
	reasonRestarted   = "Restarted"
	reasonTimedOut    = "TimedOut"
	reasonError       = "Error"
)

// A member of the fleet is a selected Chroma. The cluster alone has its state, so any later run can continue.
type member struct {
	v1.UpgradeResult

	// object as it was last read.
	object *unstructured.Unstructured
	// code of the process, if the member has stopped the run.
	code exit.Code
	// wasChecked: the agent had checked the data before this run changed the image.
	wasChecked bool
	// process that has passed the check.
	process rollout.Process
}

func (m *member) String() string { return m.Namespace + "/" + m.Name }

func (m *member) hasPassed() bool {
	return m.State == v1.UpgradeUpgraded || m.State == v1.UpgradeCurrent
}

// sight the new server of a member. It fails if the upgrade has cost the data its protection.
func (m *member) sight(v *live.View) rollout.Observation {
	seen := rollout.Sight(v, m.To)
	if message := rollout.Unchecked(v); seen.State == rollout.Working && m.wasChecked && message != "" {
		seen.State, seen.Reason, seen.Message = rollout.Failing, string(finding.NotChecked), message
	}
	return seen
}

func (m *member) set(state v1.UpgradeState, reason, message string) {
	m.State, m.Reason, m.Message = state, reason, message
}

// fail with the exit code of the error.
func (m *member) fail(reason string, err error) {
	m.code = exit.CodeOf(err)
	if m.code == exit.TimedOut {
		reason = reasonTimedOut
	}
	m.set(v1.UpgradeFailed, reason, err.Error())
}

// reject a member whose image is unchanged. The reason is for a refusal.
func (m *member) reject(reason string, err error) {
	m.code = exit.CodeOf(err)
	if m.code == exit.Refused {
		m.set(v1.UpgradeRefused, reason, err.Error())
		return
	}
	m.set(v1.UpgradeUnknown, reasonError, err.Error())
}

// exclusion says why a Chroma is not for this command. Nil: it was deleted.
func (f *fleet) exclusion(m *member, object *unstructured.Unstructured) (reason, message string) {
	if object == nil || object.GetUID() != m.object.GetUID() || object.GetDeletionTimestamp() != nil {
		return reasonDeleted, "The Chroma was deleted."
	}
	switch hibernated, _, _ := unstructured.NestedBool(object.Object, "spec", "hibernate"); {
	case !f.selection.Matches(object):
		return reasonNotSelected, "The Chroma no longer has the selected labels."
	case isDistributed(object):
		return reasonDistributed, "A distributed Chroma has spec.distributed.version instead of an image."
	case hibernated:
		return string(finding.Hibernated), "No server runs, so an upgrade cannot be checked. Run the command again after kubectl chroma wake."
	}
	return "", ""
}

// view of a Chroma, with all that says whether its server works.
func (f *fleet) view(ctx context.Context, object *unstructured.Unstructured) (*live.View, error) {
	v, err := live.Basis(ctx, f.Cluster, object, f.Now())
	if err != nil {
		return nil, err
	}
	return v, cmp.Or(v.CompositeError(), v.PodError)
}

// reassess a member now. The cluster can change while the user reads the question, and during the earlier upgrades.
func (f *fleet) reassess(ctx context.Context, m *member) *live.View {
	object, err := f.Cluster.Find(ctx, cluster.Chroma(), m.Namespace, m.Name)
	if err != nil {
		m.reject("", err)
		return nil
	}
	agreed := m.To
	v := f.assess(ctx, m, object)
	if m.State == v1.UpgradePending && m.To != agreed {
		m.set(v1.UpgradeRefused, reasonSpecChanged, "The repository of the image has changed since the question. Run the command again.")
	}
	return v
}

// assess a member from its object. It changes nothing in the cluster.
func (f *fleet) assess(ctx context.Context, m *member, object *unstructured.Unstructured) *live.View {
	m.Clients = nil
	if reason, message := f.exclusion(m, object); reason != "" {
		m.set(v1.UpgradeSkipped, reason, message)
		return nil
	}
	m.object = object
	started := satisfies(specImage(object), f.image)
	v, err := f.view(ctx, object)
	switch {
	case err != nil && started: // It may be the one that stopped the last run.
		m.fail(reasonError, fmt.Errorf("the spec has the image, but the server cannot be checked: %w", err))
		return nil
	case err != nil:
		m.reject("", err)
		return nil
	}
	m.To = imageFor(v, f.image)
	if !started {
		m.wasChecked = rollout.IsChecked(v)
		f.try(ctx, m, v)
		return v
	}
	if message := rollout.Unchecked(v); message != "" { // Nothing says whether the data was checked before the upgrade.
		m.Notes = []string{message}
	}
	switch seen := rollout.Sight(v, m.To); {
	case seen.State == rollout.Failing:
		m.fail(seen.Reason, exit.With(exit.Unhealthy, errors.New(seen.Message)))
	case seen.Proven:
		m.set(v1.UpgradeCurrent, "", "")
	default:
		m.set(v1.UpgradeStarted, seen.Reason, "")
	}
	return v
}

// try the upgrade of a member in a dry run. So a missing permission shows before the first server stops.
func (f *fleet) try(ctx context.Context, m *member, v *live.View) {
	if reason, message := rollout.Trouble(v); reason != "" {
		m.set(v1.UpgradeRefused, reason, "Only a healthy Chroma is upgraded without its name. "+message)
		return
	}
	one := f.single(m, io.Discard)
	if !one.Dry() {
		one.DryRun = "server"
	}
	check, err := one.judge(ctx, v)
	if err != nil {
		m.reject(check.Reason, err)
		return
	}
	if controllers := controllersOf(v.Object, "storage"); controllers != "" && !f.Force {
		m.reject(reasonGitOps, exit.Errorf(exit.Refused,
			"%s manages this Chroma, so nothing was changed. Add spec.image to its source, or use --force-conflicts", controllers))
		return
	}
	action, err := one.action(ctx, v, check)
	if err != nil {
		m.reject(string(finding.PodRefused), err)
		return
	}
	note, err := f.lookUpTag(ctx, m.To)
	if err != nil {
		m.reject(reasonTagNotFound, err)
		return
	}
	if f.backup {
		if err := backups.Create(ctx, &one.Options, v); err != nil {
			m.reject(reasonNoBackup, err)
			return
		}
	}
	if err := action.Write(ctx); err != nil {
		m.reject(string(finding.WriteRefused), err)
		return
	}
	m.Notes = slices.DeleteFunc(slices.Concat(action.Notes, f.cautions(v, check), []string{note}), func(note string) bool { return note == "" })
	m.Clients = new(v.ClientsDuring(0))
	m.set(v1.UpgradePending, "", "")
}

// cautions about a change that a table of versions hides.
func (f *fleet) cautions(v *live.View, check v1.UpgradeCheck) []string {
	var out []string
	if check.FormatBefore != check.FormatAfter && !f.backup {
		out = append(out,
			fmt.Sprintf("the data format changes from %s to %s, so going back may need a backup. To back up first: --backup", check.FormatBefore, check.FormatAfter))
	}
	if check.Reason == string(finding.DowngradeAllowed) {
		out = append(out, "this is a downgrade, which an annotation allows")
	}
	if check.Reason == string(finding.UntestedUpgradeAllowed) {
		out = append(out, "nobody has tested this upgrade, which an annotation allows")
	}
	from, fromErr := image.Parse(specImage(v.Object))
	if to, err := image.Parse(check.To); err == nil && fromErr == nil && from.Repository != to.Repository {
		out = append(out, fmt.Sprintf("the repository changes from %s to %s. To keep it, give --image only the version", from.Repository, to.Repository))
	}
	return out
}

// single has the options that upgrade one member, as if the user had named it. The fleet itself asks the registry, and backs up.
func (f *fleet) single(m *member, output io.Writer) *applyOptions {
	one := &applyOptions{Options: f.Options, image: m.To}
	one.Streams.Out, one.Streams.ErrOut = output, output
	return one
}

// Package restore has the command that restores a backup: as a new object, into an existing one, or onto a new volume.
package restore

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	name, into, of, secret, account, size, at, image string
	onlyMissing, overwrite, cancel, replace          bool
	choice                                           job.Choice
	// chosen is the backup for a new volume. It is nil until the backups were listed.
	chosen *chosenBackup
	// rewind is nil without --at.
	rewind *rewind
	copy   Copier
}

// New command.
func New(f factory.Factory, copier Copier) *cobra.Command {
	o := &options{Factory: f, copy: copier}
	command := &cobra.Command{
		Use:   "restore [SNAPSHOT | --at TIME] {--name|--into} NAME",
		Short: "Restore a backup as a new Chroma, or into a Chroma or Vald",
		Long: `kubectl chroma restore latest --of demo --name demo-copy restores the latest backup of demo as the new Chroma
demo-copy. The function runs the restore, so it goes on if you leave. With --wait, the command shows the progress, and
ends with the result when the new Chroma is ready.

Which backup: name its ID, or latest. Without --of, it is a backup of the object in --name or --into. latest and --at
use the steps of a continuous backup. The ID of a full backup leaves them out.

As a new Chroma: --name creates a single node, which is never more open than the original. If the original is still in
the namespace, the new Chroma gets its settings, except for spec.service and spec.backup. Both accept the tokens in
tokensSecret. The restore then has the ServiceAccount, the labels and the annotations of its backups. Otherwise the new
Chroma gets tokens of its own. It always has a memory limit. --dry-run=client prints its manifest.
The Secret of the repository must be in the namespace of the new Chroma. Without --secret, it has the same name as that
of the original, or NAME-backup if the command cannot read the original.
--image chooses another version. A version alone keeps the repository of the image.

To a second: with --at, the new volume gets the records as they were at the end of that second. If the time is newer
than the last backup or step, the command backs up the running Chroma first. It never restores another time.

Into a running server: --into takes a Chroma of any mode, or a ValdOperatorRelease as vor/NAME, and always waits. It
refuses a target with other records, unless you add --only-missing or --overwrite. With --tenant or --collection
alone, it refuses only records that differ. It deletes no record. Run the command
again to follow a restore, or to continue a failed one. --cancel ends a restore: the object then serves and
backs up the data that it has.

Deleted records: --at with --into and --only-missing brings back what the Chroma had at that time, and keeps all
later writes. Choose what you need with --tenant, --database and --collection. The command restores the time into a
temporary Chroma, copies the records through your machine, and deletes that Chroma. So it must run until the end.

In place: --into with --replace gives a single node a new volume with the backup, whatever has happened to the old
one. It reads the backup and asks before it stops anything, and a working server saves its last writes. It deletes the
old PVC, but keeps its PersistentVolume, and says how to return to it. The restored data becomes the latest backup.
After the end, the same command replaces the volume again. If the PVC or the Node of a local volume is gone, --into
alone also fills a new volume.

Backups with the method API have records instead of files: those of a distributed Chroma, of a Vald, or of a single
node with an unknown data format. They cannot restore to a second. If the original shows this method, the command
waits without --wait. Of a distributed Chroma, a new Chroma gets only spec.access and the placement.`,
		Example: `  kubectl chroma restore latest --of demo --name demo-copy --wait
  kubectl chroma restore --of demo --at 2025-12-18T09:41:07Z --name good --wait
  kubectl chroma restore latest --into demo --replace
  kubectl chroma restore --at 10m --into demo --replace
  kubectl chroma restore --at 10m --into demo --collection books --only-missing
  kubectl chroma restore latest --into vor/demo --only-missing
  # After the namespace was lost. Create the Secret demo-backup first.
  kubectl chroma restore latest --of apps/demo --name demo -n new`,
		Args: func(command *cobra.Command, args []string) error {
			if o.cancel {
				return factory.Arguments(0, 0, "no snapshot with --cancel")(command, args)
			}
			if len(args) == 0 && command.Flags().Changed("at") {
				return nil
			}
			return factory.Arguments(1, 1, "the ID of a snapshot, or latest")(command, args)
		},
		RunE: func(command *cobra.Command, args []string) error {
			if command.Flags().Changed("image") {
				if err := change.CheckImage(o.image); err != nil {
					return err
				}
			}
			snapshot := latest
			if len(args) > 0 {
				snapshot = args[0]
			}
			if command.Flags().Changed("at") { // An empty value must not restore the latest backup.
				if err := o.readMoment(snapshot); err != nil {
					return err
				}
			}
			switch isInto := command.Flags().Changed("into"); {
			case isInto && o.rewind != nil && !o.replace:
				return o.bringBack(command.Context(), snapshot)
			case isInto:
				return o.restoreInto(command.Context(), snapshot)
			case o.choice.IsSet():
				return exit.Errorf(exit.Usage, "a new Chroma gets the whole backup. To bring back only some collections, "+
					"use --into with an existing Chroma instead of --name, and add --at and --only-missing")
			}
			return o.restore(command.Context(), snapshot)
		},
	}
	o.addFlags(command)
	return command
}

func (o *options) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&o.name, "name", "", "`name` of the new Chroma")
	flags.StringVar(&o.into, "into", "", "`name` of an existing Chroma, or vor/NAME")
	flags.StringVar(&o.of, "of", "", "`object` of the backup, as [NAMESPACE/]NAME")
	flags.StringVar(&o.at, "at", "", "`time` to go back to, or how long ago, like 10m")
	flags.StringVar(&o.secret, "secret", "", "`Secret` of the repository (default: as in spec.backup)")
	flags.StringVar(&o.account, "service-account", "", "`name` of the ServiceAccount for the restore")
	flags.StringVar(&o.size, "size", "", "`size` of the new volume, like 10Gi")
	flags.StringVar(&o.image, "image", "", "`image` of the new Chroma, or only its version")
	flags.BoolVar(&o.onlyMissing, "only-missing", false, "write only the records that the target lacks")
	flags.BoolVar(&o.overwrite, "overwrite", false, "also overwrite records that differ")
	flags.BoolVar(&o.cancel, "cancel", false, "end the restore of the object in --into")
	flags.BoolVar(&o.replace, "replace", false, "give a single node a new volume with the backup")
	command.MarkFlagsMutuallyExclusive("name", "only-missing", "overwrite", "cancel", "replace")
	for _, name := range []string{"of", "secret", "service-account"} {
		command.MarkFlagsMutuallyExclusive("cancel", name)
	}
	command.MarkFlagsOneRequired("name", "into")
	command.MarkFlagsMutuallyExclusive("name", "into")
	command.MarkFlagsMutuallyExclusive("size", "into")
	command.MarkFlagsMutuallyExclusive("image", "into")
	choice := o.choice.AddFlags(flags, "restore")
	for _, name := range choice {
		command.MarkFlagsMutuallyExclusive("cancel", name)
		command.MarkFlagsMutuallyExclusive("replace", name)
	}
	o.AddFollowFlags(flags)
	o.AddFlags(flags)
	o.AddForceFlag(flags)
	factory.Arrange(flags,
		factory.Section{Title: "Which backup", Flags: []string{"of", "at", "secret", "service-account"}},
		factory.Section{Title: "As a new Chroma", Flags: []string{"name", "size", "image"}},
		factory.Section{
			Title: "Into a Chroma or Vald", Flags: []string{"into", "replace", "only-missing", "overwrite", "cancel"},
		},
		factory.Section{Title: "With --into, choose and rename collections", Flags: choice},
	)
}

func (o *options) restore(ctx context.Context, snapshot string) error {
	out := o.Streams.Out
	if o.DryRun == "client" { // A file then gets only the manifest.
		o.Streams.Out = o.Streams.ErrOut
	}
	var action change.Action
	err := o.Run(ctx, func(ctx context.Context) (_ change.Action, err error) {
		action, err = o.decide(ctx, snapshot)
		return action, err
	})
	if err != nil || o.DryRun != "client" {
		return err
	}
	return terminal.Document(out, terminal.YAML, action.Chroma.Object)
}

// readMoment reads --at.
func (o *options) readMoment(snapshot string) error {
	if o.name == "" && !o.replace && !o.onlyMissing && !o.overwrite {
		advice := "--at with --into needs to know what becomes of later writes. To keep them, and bring back only deleted records, add --only-missing. " +
			"To also undo changes of records, add --overwrite"
		if !o.choice.IsSet() {
			advice += ". To undo all later writes, add --replace"
		}
		return exit.Errorf(exit.Usage, "%s", advice)
	}
	at, err := parseMoment(o.at, o.Now())
	o.rewind = &rewind{Options: &o.Options, at: at, snapshot: snapshot}
	return err
}

func (o *options) decide(ctx context.Context, snapshot string) (change.Action, error) {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return change.Action{}, err
	}
	o.Cluster = client
	of := cmp.Or(o.of, o.name)
	from, name, qualified := strings.Cut(of, "/")
	if !qualified {
		from, name = namespace, of // If it is still there.
	}
	if target.IsVald(of) && from != namespace {
		return change.Action{}, exit.Errorf(exit.Usage, "--of %s has only vectors, which restore into a ValdOperatorRelease: use --into vor/NAME", of)
	}
	object := named(cluster.Chroma(), o.name)
	object.SetNamespace(namespace)
	if err := o.checkName(ctx, namespace, snapshot); err != nil {
		return change.Action{}, err
	}
	source := map[string]any{}
	original, err := client.Find(ctx, cluster.Chroma(), from, name)
	if err != nil && !apierrors.IsForbidden(err) {
		return change.Action{}, err
	}
	// near is the original if the new Chroma can use its Secrets and its ServiceAccount.
	var near *unstructured.Unstructured
	if original != nil && from == namespace {
		near = original
		if err := o.checkMethod(original); err != nil {
			return change.Action{}, err
		}
		of, object.Object["spec"] = from+"/"+name, singleNodeLike(original)
		source = identityOf(original)
	}
	secret := cmp.Or(o.secret, live.Text(original, "spec", "backup", "repositorySecret", "name"), chroma.BackupName(name))
	source["repositorySecret"], source["of"], source["snapshot"] = map[string]any{"name": secret}, of, snapshot
	if o.account != "" {
		source["serviceAccountName"] = o.account
	}
	if o.rewind != nil {
		source["at"] = live.Timestamp(o.rewind.at)
	}
	if err := unstructured.SetNestedMap(object.Object, source, "spec", "storage", "source", "backup"); err != nil {
		return change.Action{}, fmt.Errorf("cannot create the Chroma: %w", err)
	}
	o.setImage(object, near)
	size := cmp.Or(o.size, live.Text(object, "spec", "storage", "size"), sizeFor(live.BackupsOf(original).Complete))
	_ = unstructured.SetNestedField(object.Object, size, "spec", "storage", "size") // storage is a map.
	setMemory(object, original)
	access := o.planAccess(ctx, object, original)
	setField(object, "access", access.access)
	action := change.Action{Chroma: object, Write: func(ctx context.Context) error { return o.Create(ctx, object) }}
	if o.rewind != nil {
		o.rewind.namespace, o.rewind.name, o.rewind.object = from, name, object
		action = o.rewind.action()
	}
	o.awaitSource(ctx, &action)
	action.Notes = append(action.Notes, stepsNotes(near, snapshot)...)
	action.Notes = append(action.Notes, access.notes(object, original)...)
	action.Notes = append(action.Notes, o.secretNotes(ctx, namespace, secret)...)
	return action, nil
}

// secretNotes say that the Secret of the repository is missing. A user who may not read Secrets gets no note, because it could be a false alarm.
func (o *options) secretNotes(ctx context.Context, namespace, secret string) []string {
	if found, err := o.Cluster.Find(ctx, cluster.Secret(), namespace, secret); found != nil || err != nil {
		return nil
	}
	return []string{fmt.Sprintf("Secret %s of spec.storage.source.backup.repositorySecret does not exist in namespace %s, so the new Chroma waits for it. "+
		"Create the Secret, or name another one with --secret", secret, namespace)}
}

// checkName refuses the name of a Chroma or a PVC that exists.
func (o *options) checkName(ctx context.Context, namespace, snapshot string) error {
	into := ""
	found, err := o.Cluster.Find(ctx, cluster.Chroma(), namespace, o.name)
	switch {
	case err != nil:
	case found == nil:
		found, err = o.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), namespace, chroma.PVCName(o.name))
	case !isDistributed(found):
		into = fmt.Sprintf(", with --of %s. To replace all data of this Chroma instead: %s",
			cmp.Or(o.of, o.name), o.replaceCommand(found, snapshot))
	case o.rewind == nil:
		into = ", or restore into this Chroma: " + o.intoCommand(found, snapshot)
	}
	if found == nil {
		return err
	}
	return exit.Errorf(exit.Refused, "%s %s exists, and --name never restores over existing data: choose another name%s",
		found.GetKind(), found.GetName(), into)
}

// setImage of the new Chroma, if the flag has one. The original can be nil.
func (o *options) setImage(object, original *unstructured.Unstructured) {
	if o.image == "" {
		return
	}
	current := cmp.Or(live.Text(original, "spec", "image"), live.Text(original, "status", "defaultImage"))
	wanted := change.ImageLike(o.image, current, live.Text(original, "status", "image"))
	_ = unstructured.SetNestedField(object.Object, wanted, "spec", "image") // spec is a map.
	// The original's spec.product is about its own repository.
	before, _ := image.Parse(current)
	if after, _ := image.Parse(wanted); after.Repository != before.Repository {
		unstructured.RemoveNestedField(object.Object, "spec", "product")
	}
}

func named(kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	out.SetGroupVersionKind(kind)
	out.SetName(name)
	return out
}

// identityOf the backups of a Chroma, with their resources, as fields of a source.
func identityOf(of *unstructured.Unstructured) map[string]any {
	identity := map[string]any{}
	for _, field := range []string{"serviceAccountName", "podMetadata", "resources"} {
		if value, found, _ := unstructured.NestedFieldCopy(of.Object, "spec", "backup", field); found {
			identity[field] = value
		}
	}
	return identity
}

// settingsOf a Chroma for a copy, which has no backups of its own yet. The Service can have a DNS name or an address: with them, the copy
// would get requests of the original's clients.
func settingsOf(of *unstructured.Unstructured) map[string]any {
	spec, _, _ := unstructured.NestedMap(of.Object, "spec")
	for _, field := range []string{"backup", "hibernate", "service", "crossplane", "resourceRef", "compositeDeletePolicy"} {
		delete(spec, field)
	}
	return spec
}

// setField of the spec. A nil value removes it.
func setField[T any](object *unstructured.Unstructured, name string, value *T) {
	unstructured.RemoveNestedField(object.Object, "spec", name)
	if value != nil {
		_ = unstructured.SetNestedField(object.Object, *reconcile.Convert[any](value), "spec", name) // spec is a map.
	}
}

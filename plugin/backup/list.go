package backup

import (
	"context"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newList(f factory.Factory) *cobra.Command {
	all, output := false, ""
	command := &cobra.Command{
		Use:   "list [NAME]",
		Short: "List the last backup of each Chroma, or all backups of one",
		Long: `List the last successful backup of each Chroma that has scheduled backups. If an incomplete backup followed it,
a second row shows that backup.

With a name, list all backups of this Chroma in the repository. A short Job reads them, because only the Pods of the backups
get the password. Kubernetes deletes the Job after a minute.

COVERS has the times that restore --at can reach with a backup. With a dash, only a restore can find them out.`,
		Example: `  kubectl chroma backup list -A
  kubectl chroma backup list demo`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) > 0 {
				return printSnapshots(command.Context(), f, args[0], output)
			}
			client, namespace, err := f.Scope(all)
			if err != nil {
				return err
			}
			return printLast(command.Context(), f, client, namespace, output)
		},
	}
	factory.AllNamespacesFlag(command.Flags(), &all)
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// printLast backup of each Chroma, from its status.
func printLast(ctx context.Context, f factory.Factory, client *cluster.Client, namespace, output string) error {
	found, err := client.List(ctx, cluster.Chroma(), namespace, "")
	if err != nil {
		return err
	}
	list := newDocument()
	rows := [][]terminal.Cell{terminal.Plain(append([]string{"NAMESPACE", "NAME", "SCHEDULE"}, header()...)...)}
	for _, object := range found {
		of := chroma.Chroma{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &of); err != nil {
			return fmt.Errorf("cannot read Chroma %s: %w", object.GetName(), err)
		}
		if of.Spec.Backup == nil && of.Status.Backup == nil && of.Status.IncompleteBackup == nil {
			continue
		}
		schedule := "-"
		if of.Spec.Backup != nil {
			schedule = of.Spec.Backup.Schedule
		}
		backups := []*chroma.BackupStatus{of.Status.Backup}
		if of.Status.IncompleteBackup != nil {
			backups = append(backups, of.Status.IncompleteBackup)
		}
		for _, backup := range backups {
			rows = append(rows, terminal.Plain(append([]string{of.Namespace, of.Name, schedule}, columns(backup)...)...))
			if backup != nil {
				list.Items = append(list.Items, itemOf(&of, backup))
			}
		}
	}
	if output != "" {
		return terminal.Document(f.Streams.Out, output, list)
	}
	if len(rows) == 1 {
		_, err := fmt.Fprintln(f.Streams.ErrOut, "No Chroma has spec.backup.")
		return err
	}
	return terminal.Table(f.Streams.Out, rows)
}

func newDocument() v1.BackupList {
	return v1.BackupList{Header: v1.HeaderOf(v1.KindBackupList), Items: []v1.Backup{}}
}

// itemOf a document, for a backup of a Chroma.
func itemOf(of *chroma.Chroma, backup *chroma.BackupStatus) v1.Backup {
	item := v1.Backup{
		Namespace: of.Namespace, Name: of.Name, Snapshot: backup.Snapshot, Time: live.Timestamp(backup.Time.Time), Size: backup.Size,
		Image: backup.Image, Collections: backup.Collections, Records: backup.Records, Incomplete: backup.IncompleteCollections(),
	}
	if hasTimes(backup) {
		item.CoversFrom, item.CoversTo = live.Timestamp(backup.CoversFrom.Time), live.Timestamp(backup.CoversTo.Time)
	}
	return item
}

func header() []string { return []string{"BACKUP", "TIME", "IMAGE", "CONTENTS", "COVERS"} }

// columns about a backup. Nil: there is none.
func columns(of *chroma.BackupStatus) []string {
	if of == nil {
		return []string{"-", "-", "-", "-", "-"}
	}
	image := of.Image[strings.LastIndex(of.Image, "/")+1:]
	has := contents(*of)
	if len(of.IncompleteCollections()) > 0 {
		has = "incomplete, lacks vectors of " + strings.Join(of.IncompleteCollections(), ", ") + "; " + has
	}
	times := "-"
	if hasTimes(of) {
		times = live.Timestamp(of.CoversFrom.Time) + " to " + live.Timestamp(of.CoversTo.Time)
	}
	return []string{fmt.Sprintf("%.8s", of.Snapshot), live.Timestamp(of.Time.Time), terminal.Dash(image), has, times}
}

// contents of a backup, as users read them. A user who made it with restic did not say what it has.
func contents(of chroma.BackupStatus) string {
	size := humanize.IBytes(uint64(max(0, of.Size)))
	if of.Image == "" {
		return size
	}
	number := func(of int64, noun string) string {
		return humanize.Comma(of) + " " + english.PluralWord(int(of), noun, "")
	}
	return fmt.Sprintf("%s in %s, %s", number(of.Records, "record"), number(of.Collections, "collection"), size)
}

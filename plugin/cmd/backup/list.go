package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newList(f factory.Factory) *cobra.Command {
	all, output := false, ""
	command := &cobra.Command{
		Use:   "list [NAME | vor/NAME]",
		Short: "List the last backup of each Chroma and Vald, or all backups of one",
		Long: `List the last successful backup of each Chroma and Vald that has scheduled backups. If an incomplete backup
followed it, a second row shows that backup.

With a name, list all backups of this object in the repository. A short Job reads them, because only the Pods of the backups
get the password. Kubernetes deletes the Job after a minute. Only this list has the steps of a continuous backup:
a full backup with its steps has a row and an ID of its own, and the time of the last step.

METHOD is Files for a backup of a volume, and API for records that were read from the server. COVERS has the times that
restore --at can reach with a backup of files. With a dash, only a restore can find them out.

PROVEN is when the last backup was read back from the store. The list of one object lacks this column, because only
the last result is kept.

Columns that do not fit into 120 characters follow their row on an indented line. For scripts, use -o json.`,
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
	f.AddNoHeadersFlag(command.Flags())
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// printLast backup of each Chroma and ValdOperatorRelease, from its status.
func printLast(ctx context.Context, f factory.Factory, client *cluster.Client, namespace, output string) error {
	found, err := client.List(ctx, cluster.Chroma(), namespace, "")
	if err != nil {
		return err
	}
	releases, err := client.List(ctx, cluster.ValdOperatorRelease(), namespace, "")
	switch {
	case apierrors.IsForbidden(err):
		fmt.Fprintln(f.Streams.ErrOut, "note:", err)
	case err != nil && !cluster.NoKind(err):
		return err
	}
	list := newDocument()
	rows := [][]string{slices.Concat([]string{"NAMESPACE", "NAME", "SCHEDULE"}, header(), []string{"PROVEN"})}
	for _, object := range append(found, releases...) {
		of, last := backups.OwnerOf(object), live.BackupsOf(object)
		if last == (live.Backups{}) {
			continue
		}
		backups.WarnOfLoss(f.Streams.ErrOut, of, last.Complete, f.Now())
		schedule := "-"
		if last.Spec != nil {
			schedule = last.Spec.Schedule
		}
		shown := []*chroma.BackupStatus{last.Complete}
		if last.Incomplete != nil {
			shown = append(shown, last.Incomplete)
		}
		for _, backup := range shown {
			item := live.DescribeBackup(object, backup)
			row := append([]string{of.Namespace, of.Argument(), schedule}, columns(of, backup)...)
			rows = append(rows, append(row, proofColumn(item)))
			if item != nil {
				list.Items = append(list.Items, *item)
			}
		}
	}
	if output != "" {
		return terminal.Document(f.Streams.Out, output, list)
	}
	if len(rows) == 1 {
		_, err := fmt.Fprintln(f.Streams.ErrOut, "No Chroma or ValdOperatorRelease has spec.backup.")
		return err
	}
	return printTable(f, rows)
}

// printTable keeps the name, the ID and the time of a backup in its row, however long the other cells are.
func printTable(f factory.Factory, rows [][]string) error {
	if *f.NoHeaders { // A script wants one line for each backup.
		cells := make([][]terminal.Cell, len(rows))
		for i, row := range rows {
			cells[i] = terminal.Plain(row...)
		}
		return f.Table(cells)
	}
	return terminal.FoldedTable(f.Streams.Out, rows, "COVERS", "CONTENTS", "IMAGE", "METHOD", "SCHEDULE", "PROVEN")
}

func newDocument() v1.BackupList {
	return v1.BackupList{Header: v1.HeaderOf(v1.KindBackupList), Items: []v1.Backup{}}
}

func header() []string {
	return []string{"BACKUP", "TIME", "IMAGE", "METHOD", "CONTENTS", "COVERS"}
}

// proofColumn says when a backup was proven. Nil: there is none.
func proofColumn(of *v1.Backup) string {
	switch {
	case of == nil, of.Continues != "":
		return "-"
	case of.Proven == nil:
		return "unknown"
	}
	return cmp.Or(of.ProvenAt, "no")
}

// columns about a backup. Nil: there is none.
func columns(whose backups.Owner, of *chroma.BackupStatus) []string {
	if of == nil {
		return []string{"-", "-", "-", "-", "-", "-"}
	}
	image := of.Image[strings.LastIndex(of.Image, "/")+1:]
	has := backups.Contents(whose, *of)
	if len(of.IncompleteCollections()) > 0 {
		has = "incomplete, " + backups.Lacks(of) + "; " + has
	}
	if of.Continues != "" {
		has = fmt.Sprintf("%.8s with steps; %s", of.Continues, has)
	}
	times := "-"
	if backups.HasTimes(of) {
		times = live.Timestamp(of.CoversFrom.Time) + " to " + live.Timestamp(of.CoversTo.Time)
	}
	return []string{fmt.Sprintf("%.8s", of.Snapshot), live.Timestamp(of.Time.Time), terminal.Dash(image), cmp.Or(string(of.Method), v1.BackupOfFiles), has, times}
}

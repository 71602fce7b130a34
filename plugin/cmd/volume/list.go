package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newList(f factory.Factory) *cobra.Command {
	var all, unused bool
	var output string
	command := &cobra.Command{
		Use:   "list",
		Short: "List the PVCs with Chroma's data, and which versions opened it",
		Long: `List the PVCs with Chroma's data, which version opened the data last, and what uses each PVC.

A PVC that nothing uses was kept when its Chroma was deleted. To use it again, create a Chroma of the same name.`,
		Example: `  kubectl chroma volume list -A
  kubectl chroma volume list --unused`,
		Args: factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error {
			list, err := listPVCs(command.Context(), f, all, unused)
			if err != nil {
				return err
			}
			return print(f, output, list)
		},
	}
	factory.AllNamespacesFlag(command.Flags(), &all)
	command.Flags().BoolVar(&unused, "unused", false, "list only PVCs that nothing uses")
	f.AddNoHeadersFlag(command.Flags())
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// listPVCs of the namespace or of all namespaces, or only the unused ones. Notes are printed.
func listPVCs(ctx context.Context, f factory.Factory, all, unused bool) ([]v1.RetainedPVC, error) {
	client, namespace, err := f.Scope(all)
	if err != nil {
		return nil, err
	}
	list, notes, err := find(ctx, client, namespace)
	for _, note := range notes {
		_, _ = fmt.Fprintln(f.Streams.ErrOut, "note: "+note)
	}
	return slices.DeleteFunc(list, func(c v1.RetainedPVC) bool { return unused && c.InUse }), err
}

// find the PVCs, and what uses them.
func find(ctx context.Context, client *cluster.Client, namespace string) ([]v1.RetainedPVC, []string, error) {
	found, err := client.List(ctx, cluster.PersistentVolumeClaim(), namespace, chroma.LabelChroma)
	if err != nil || len(found) == 0 {
		return []v1.RetainedPVC{}, nil, err
	}
	users, notes, err := usersIn(ctx, client, namespace)
	if err != nil {
		return nil, nil, err
	}
	out := make([]v1.RetainedPVC, 0, len(found))
	for _, object := range found {
		pvc, err := describe(object)
		if err != nil {
			return nil, nil, err
		}
		pvc.UsedBy = users.of(object.GetNamespace(), object.GetName())
		pvc.InUse = len(pvc.UsedBy) > 0
		out = append(out, pvc)
	}
	return out, notes, nil
}

// describe a PVC and its version record.
func describe(object *unstructured.Unstructured) (v1.RetainedPVC, error) {
	pvc := &corev1.PersistentVolumeClaim{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, pvc); err != nil {
		return v1.RetainedPVC{}, fmt.Errorf("cannot read PVC %s: %w", object.GetName(), err)
	}
	record := ledger.FromAnnotations(string(pvc.UID), pvc.Annotations)
	out := v1.RetainedPVC{
		Namespace: pvc.Namespace, Name: pvc.Name, Chroma: pvc.Labels[chroma.LabelChroma], Phase: string(pvc.Status.Phase),
		Product: string(record.Last), Unknown: record.Unknown, Created: live.Timestamp(pvc.CreationTimestamp.Time),
	}
	if version, ok := record.Versions[record.Last]; ok {
		out.Version = version.String()
	}
	for _, sizes := range []corev1.ResourceList{pvc.Spec.Resources.Requests, pvc.Status.Capacity} {
		if size, ok := sizes[corev1.ResourceStorage]; ok {
			out.Size = size.String()
		}
	}
	return out, nil
}

func print(f factory.Factory, output string, list []v1.RetainedPVC) error {
	if output != "" {
		return terminal.Document(f.Streams.Out, output, v1.PVCList{Header: v1.HeaderOf(v1.KindPVCList), Items: list})
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(f.Streams.ErrOut, "No PVCs found.")
		return err
	}
	palette := f.Palette()
	rows := [][]terminal.Cell{terminal.Plain("NAMESPACE", "PVC", "CHROMA", "VERSION", "SIZE", "PHASE", "USED BY")}
	for _, pvc := range list {
		row := terminal.Plain(pvc.Namespace, pvc.Name, pvc.Chroma, openedBy(pvc.Product, pvc.Version, pvc.Unknown),
			pvc.Size, pvc.Phase, terminal.Dash(strings.Join(pvc.UsedBy, ", ")))
		if !pvc.InUse {
			row[6].Paint = palette.Warn
		}
		rows = append(rows, row)
	}
	return f.Table(rows)
}

// openedBy is the newest version that has opened the data.
func openedBy(product, version string, unknown bool) string {
	if unknown {
		return "unknown"
	}
	return terminal.Dash(strings.TrimSpace(product + " " + version))
}

package status

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// ReadTable of the objects that match a selector: the document, and the rows with their header.
func ReadTable(ctx context.Context, f factory.Factory, selector string, all, verbose bool) (v1.StatusList, [][]terminal.Cell, error) {
	o := &Options{factory: f, selector: selector, all: all, verbose: verbose}
	if err := cmp.Or(o.Complete(nil), o.Validate()); err != nil {
		return v1.StatusList{}, nil, err
	}
	list, err := o.list(ctx)
	return list, o.rows(list), err
}

// table of all that match.
func (o *Options) table(ctx context.Context) error {
	list, err := o.list(ctx)
	if err != nil {
		return err
	}
	if err := o.printTable(list); err != nil {
		return fmt.Errorf("cannot print the table: %w", err)
	}
	return nil
}

// list all that match.
func (o *Options) list(ctx context.Context) (v1.StatusList, error) {
	namespace := o.namespace
	if o.all {
		namespace = ""
	}
	list := v1.StatusList{Header: v1.HeaderOf(v1.KindStatusList), Items: []v1.Summary{}}
	// Most objects have the same Composition.
	troubles := map[live.Composition]finding.Reason{}
	note := func(err error) {
		if err != nil {
			list.Notes = append(list.Notes, err.Error())
		}
	}
	for _, kind := range []schema.GroupVersionKind{cluster.Chroma(), cluster.ValdOperatorRelease()} {
		objects, err := o.client.List(ctx, kind, namespace, o.selector)
		for _, object := range objects {
			composition := live.CompositionOf(object)
			if _, known := troubles[composition]; !known {
				troubles[composition] = machineryTrouble(live.ReadMachinery(ctx, o.client, object, note))
			}
			list.Items = append(list.Items, summary(object, troubles[composition]))
		}
		// Vald is optional, and so is the permission to read it.
		switch vald := kind == cluster.ValdOperatorRelease(); {
		case vald && apierrors.IsForbidden(err):
			note(err)
		case vald && apierrors.IsNotFound(err):
		case err != nil:
			return list, err
		}
	}
	return list, nil
}

func (o *Options) printTable(list v1.StatusList) error {
	streams := o.factory.Streams
	if o.output != "" {
		return terminal.Document(streams.Out, o.output, list)
	}
	for _, note := range list.Notes {
		_, _ = fmt.Fprintln(streams.ErrOut, "Note: "+note)
	}
	switch {
	case len(list.Items) > 0:
		return terminal.Table(streams.Out, o.rows(list))
	case o.all:
		_, _ = fmt.Fprintln(streams.ErrOut, "No Chromas found.")
	default:
		_, _ = fmt.Fprintf(streams.ErrOut, "No Chromas found in namespace %s.\n", o.namespace)
	}
	return nil
}

func (o *Options) rows(list v1.StatusList) [][]terminal.Cell {
	header := []string{"NAME", "PHASE", "IMAGE", "DATA", "ATTENTION", "AGE"}
	if o.all {
		header = append([]string{"NAMESPACE"}, header...)
	}
	if o.verbose {
		header = append(header, "MODE", "PRODUCT", "ENDPOINT")
	}
	rows := [][]terminal.Cell{terminal.Plain(header...)}
	for _, item := range list.Items {
		name := item.Name
		if item.Of != chroma.Kind {
			name = "vor/" + name
		}
		image := item.Image
		if !o.verbose {
			// The registry is the same for most of them, and the version is what one looks for.
			image = image[strings.LastIndex(image, "/")+1:]
		}
		row := terminal.Plain(name, terminal.Dash(item.Phase), terminal.Dash(image), terminal.Dash(item.Data), terminal.Dash(attention(item)), terminal.Dash(age(o.factory.Now(), item.Created)))
		row[1].Paint = severity(o.palette, item.Attention)
		row[4].Paint = row[1].Paint
		if o.all {
			row = append(terminal.Plain(item.Namespace), row...)
		}
		if o.verbose {
			row = append(row, terminal.Plain(terminal.Dash(item.Mode), terminal.Dash(item.Product), terminal.Dash(item.Endpoint))...)
		}
		rows = append(rows, row)
	}
	return rows
}

// attention as the table shows it: an open incident has its code.
func attention(item v1.Summary) string {
	if item.Incident != "" && item.Attention == string(finding.DataVersionUnknown) {
		return "Incident " + item.Incident
	}
	return item.Attention
}

package status

import (
	"context"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// List returns the objects that match a label selector.
func (q Query) List(ctx context.Context, selector string) (v1.StatusList, error) {
	list := v1.StatusList{Header: v1.HeaderOf(v1.KindStatusList), Items: []v1.Summary{}}
	// Most objects have the same Composition.
	troubles := map[live.Composition]finding.Reason{}
	note := func(err error) {
		if err != nil {
			list.Notes = append(list.Notes, err.Error())
		}
	}
	for _, kind := range []schema.GroupVersionKind{cluster.Chroma(), cluster.ValdOperatorRelease()} {
		objects, err := q.Cluster.List(ctx, kind, q.Namespace, selector)
		for _, object := range objects {
			composition := live.CompositionOf(object)
			if _, known := troubles[composition]; !known {
				troubles[composition] = machineryTrouble(live.ReadMachinery(ctx, q.Cluster, object, note))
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

// Rows returns a list as a table with its header.
func (q Query) Rows(list v1.StatusList) [][]terminal.Cell {
	header := []string{"NAME", "PHASE", "IMAGE", "DATA", "ATTENTION", "AGE"}
	if q.Namespace == "" {
		header = append([]string{"NAMESPACE"}, header...)
	}
	if q.Detail == Verbose {
		header = append(header, "MODE", "PRODUCT", "ENDPOINT")
	}
	rows := [][]terminal.Cell{terminal.Plain(header...)}
	for _, item := range list.Items {
		name := item.Name
		if item.Of != chroma.Kind {
			name = "vor/" + name
		}
		image := item.Image
		if q.Detail != Verbose {
			// The registry is the same for most of them, and the version is what one looks for.
			image = image[strings.LastIndex(image, "/")+1:]
		}
		row := terminal.Plain(name, terminal.Dash(item.Phase), terminal.Dash(image), terminal.Dash(item.Data),
			terminal.Dash(attention(item)), terminal.Dash(age(q.Now(), item.Created)))
		row[1].Paint = severity(q.Palette(), item.Attention)
		row[4].Paint = row[1].Paint
		if item.Attention == "" && item.RestartPending {
			row[4].Paint = q.Palette().Warn
		}
		if q.Namespace == "" {
			row = append(terminal.Plain(item.Namespace), row...)
		}
		if q.Detail == Verbose {
			row = append(row, terminal.Plain(terminal.Dash(item.Mode), terminal.Dash(item.Product), terminal.Dash(item.Endpoint))...)
		}
		rows = append(rows, row)
	}
	return rows
}

// attention as the table shows it: an open incident has its code, and a pending restart follows any other problem.
func attention(item v1.Summary) string {
	text := item.Attention
	if item.Incident != "" && text == string(finding.DataVersionUnknown) {
		text = "Incident " + item.Incident
	}
	if item.RestartPending && text != string(finding.SettingsOutdated) {
		text = strings.TrimPrefix(text+", "+string(finding.RestartPending), ", ")
	}
	return text
}

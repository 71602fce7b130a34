package status

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

const (
	// tableInterval is the pause between two reads of a watched table.
	tableInterval = 2 * time.Second
	clearTerminal = "\x1b[H\x1b[2J"
)

func (o *options) table(ctx context.Context) error {
	list, err := o.List(ctx, o.selector)
	switch {
	case err != nil:
		return err
	case o.watch:
		return o.watchTable(ctx, list)
	case o.output == terminal.JSON, o.output == terminal.YAML:
		return terminal.Document(o.Streams.Out, o.output, list)
	}
	return o.printTable(list)
}

func (o *options) printTable(list v1.StatusList) error {
	streams := o.Streams
	for _, note := range list.Notes {
		_, _ = fmt.Fprintln(streams.ErrOut, "Note: "+note)
	}
	switch {
	case o.output == formatName:
		var names strings.Builder
		for _, item := range list.Items {
			names.WriteString(nameLine(item.Of, item.Name))
		}
		_, err := io.WriteString(streams.Out, names.String())
		return err
	case len(list.Items) > 0:
		return o.Table(o.Rows(list))
	case o.all:
		_, _ = fmt.Fprintln(streams.ErrOut, "No Chromas found.")
	default:
		_, _ = fmt.Fprintf(streams.ErrOut, "No Chromas found in namespace %s.\n", o.Namespace)
	}
	return nil
}

// nameLine names an object so that both kubectl and the plugin accept it as an argument.
func nameLine(kind, name string) string { return strings.ToLower(kind) + "/" + name + "\n" }

// watchTable prints a list, and then each changed list, until the user interrupts. On a terminal, a table replaces the one before it.
func (o *options) watchTable(ctx context.Context, list v1.StatusList) error {
	before, after := "", "\n"
	if terminal.IsTerminal(o.Streams.Out) {
		before, after = clearTerminal, ""
	}
	for ctx.Err() == nil {
		_, _ = io.WriteString(o.Streams.Out, before)
		if err := o.printTable(list); err != nil {
			return err
		}
		_, _ = io.WriteString(o.Streams.Out, after)
		list = o.awaitChange(ctx, list)
	}
	return nil
}

// awaitChange returns the next list that differs, or the same list after an interrupt. It outlasts an API server that is away for a while.
func (o *options) awaitChange(ctx context.Context, shown v1.StatusList) v1.StatusList {
	for isFailing := false; ; {
		select {
		case <-ctx.Done():
			return shown
		case <-time.After(tableInterval):
		}
		list, err := o.List(ctx, o.selector)
		switch {
		case err == nil && (isFailing || !slices.Equal(list.Items, shown.Items) || !slices.Equal(list.Notes, shown.Notes)):
			return list // After an error, even an unchanged table tells the user that the watch works again.
		case err != nil && !isFailing && ctx.Err() == nil:
			isFailing = true
			_, _ = fmt.Fprintln(o.Streams.ErrOut, "trying again:", err)
		}
	}
}

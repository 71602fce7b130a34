package deprecated

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// poll reads and prints until the user interrupts, which is how a watch ends. Only an error of the first read ends it too:
// later, the API server may be away for a moment.
func poll(ctx context.Context, f factory.Factory, interval time.Duration, read func(seen bool) (done bool, err error)) error {
	trouble := ""
	for seen := false; ; seen = true {
		switch done, err := read(seen); {
		case done || ctx.Err() != nil:
			return nil
		case err == nil:
			trouble = ""
		case !seen:
			return err
		case err.Error() != trouble:
			trouble = err.Error()
			_, _ = fmt.Fprintln(f.Streams.ErrOut, "trying again: "+trouble)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(interval):
		}
	}
}

// A screen prints each frame that differs from the one before. On a terminal, the new frame replaces the old one.
type screen struct {
	to   io.Writer
	last string
}

func (s *screen) draw(frame string) {
	const clearTerminal = "\x1b[H\x1b[2J"
	switch {
	case frame == s.last:
	case terminal.IsTerminal(s.to):
		_, _ = io.WriteString(s.to, clearTerminal+frame)
	default:
		_, _ = io.WriteString(s.to, frame+"\n")
	}
	s.last = frame
}

// tableWith notes below it.
func tableWith(rows [][]terminal.Cell, notes []string) string {
	var out strings.Builder
	_ = terminal.Table(&out, rows)
	for _, note := range notes {
		out.WriteString("Note: " + note + "\n")
	}
	return out.String()
}

// A watchable command prints something about one object: as a document, as text, or as text that follows the object.
type watchable struct {
	factory   factory.Factory
	client    *cluster.Client
	namespace string
	target    target.Target
	watch     bool
	output    string
}

// command that runs a function after it has read the flags and the argument.
func (w *watchable) command(name, long string, run func(context.Context) error) *cobra.Command {
	command := &cobra.Command{
		Use:  name + " NAME | vor/NAME",
		Long: long,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error {
			if w.watch && w.output != "" {
				return exit.Errorf(exit.Usage, "--watch cannot be used with --output")
			}
			var err error
			w.target, err = target.Parse(args[0])
			if err != nil {
				return err
			}
			w.client, w.namespace, err = w.factory.ClientAndNamespace()
			if err != nil {
				return err
			}
			return run(command.Context())
		},
	}
	command.Flags().BoolVarP(&w.watch, "watch", "w", false, "print changes until you interrupt, or the object is deleted")
	factory.OutputFlag(command.Flags(), &w.output)
	return command
}

// gone says that the object was deleted.
func (w *watchable) gone() string {
	return fmt.Sprintf("%s %s/%s is gone.\n", w.target.Kind.Kind, w.namespace, w.target.Name)
}

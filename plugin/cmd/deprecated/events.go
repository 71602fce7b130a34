package deprecated

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// notRead is the reason of an event that stands for the events that the user cannot read.
const notRead = "NotRead"

type eventsOptions struct {
	watchable
	printed map[v1.Event]bool
}

func newEvents(f factory.Factory) *cobra.Command {
	o := &eventsOptions{factory: f, printed: map[v1.Event]bool{}}
	return o.command("events", "Print the events of an object and of its parts, oldest first.", o.run)
}

func (o *eventsOptions) run(ctx context.Context) error {
	if o.watch {
		return poll(ctx, o.factory, 2*time.Second, func(seen bool) (bool, error) {
			list, err := o.read(ctx)
			if seen && apierrors.IsNotFound(err) {
				_, _ = fmt.Fprint(o.factory.Streams.ErrOut, o.gone())
				return true, nil
			}
			return false, errors.Join(err, o.print(list))
		})
	}
	list, err := o.read(ctx)
	switch {
	case err != nil:
		return err
	case o.output != "":
		return terminal.Document(o.factory.Streams.Out, o.output, v1.EventList{Header: v1.HeaderOf(v1.KindEventList), Items: list})
	case len(list) == 0:
		_, _ = fmt.Fprintln(o.factory.Streams.ErrOut, "No events found. The API server keeps them for an hour.")
	}
	return o.print(list)
}

// read the events. A user of one namespace may lack the permissions for the composite of a claim, and still gets the other events.
func (o *eventsOptions) read(ctx context.Context) ([]v1.Event, error) {
	v, err := live.Events(ctx, o.client, o.target.Kind, o.namespace, o.target.Name, o.factory.Now())
	if err != nil {
		return nil, err
	}
	about := v.Object.GetKind() + " " + v.Name()
	if v.IsClaim() {
		about = chroma.KindXChroma + " " + live.Text(v.Object, "spec", "resourceRef", "name")
	}
	list := v.Events
	for _, note := range v.Notes {
		list = append(list, v1.Event{Object: about, Warning: true, Reason: notRead, Message: note, Count: 1, Last: live.Timestamp(v.Now)})
	}
	return list, nil
}

// print the events that were not printed before.
func (o *eventsOptions) print(list []v1.Event) error {
	const column = 7
	var out strings.Builder
	palette := o.factory.Palette()
	for _, event := range list {
		key := event
		if event.Reason == notRead {
			key.Last = "" // It has the time of each read.
		}
		if o.printed[key] {
			continue
		}
		o.printed[key] = true
		kind, paint, times := corev1.EventTypeNormal, palette.Faint, ""
		if event.Warning {
			kind, paint = corev1.EventTypeWarning, palette.Warn
		}
		if event.Count > 1 {
			times = fmt.Sprintf(" (%d times)", event.Count)
		}
		last, _ := time.Parse(time.RFC3339, event.Last)
		age := terminal.Pad(duration.HumanDuration(o.factory.Now().Sub(last)), 5)
		fmt.Fprintf(&out, "%s  %s  %s  %s%s\n", age, paint(terminal.Pad(kind, column)), event.Object, paint(event.Reason), times)
		if event.Message == "" {
			continue
		}
		for _, line := range terminal.Wrap(event.Message, terminal.DefaultWidth-column) {
			out.WriteString(strings.Repeat(" ", column) + line + "\n")
		}
	}
	_, err := fmt.Fprint(o.factory.Streams.Out, out.String())
	return err
}

// Package change has the common steps of all commands that change the cluster: read the current state, decide, ask the user, decide
// again, write, and suggest the next command.
package change

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Options of commands that change something.
type Options struct {
	factory.Factory
	// Cluster is the API server, once the command has read from it.
	Cluster *cluster.Client
	// DryRun is the value of --dry-run.
	DryRun string
	// Yes answers all questions.
	Yes bool
	// Force makes an edit that Git or a parent composite undoes.
	Force bool
	// Follow the Chroma after the change until it is ready, at most for Timeout. 0 is no limit.
	Follow  bool
	Timeout time.Duration
}

// Command that changes the Chroma that its argument names.
func (o *Options) Command(command *cobra.Command, decide func(context.Context, *live.View) (Action, error)) *cobra.Command {
	command.Args = factory.Arguments(1, 1, "a name")
	command.RunE = func(command *cobra.Command, args []string) error {
		return o.Chroma(command.Context(), args[0], decide)
	}
	o.AddFlags(command.Flags())
	return command
}

// AddFlags to a command.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	factory.OneOf(flags, &o.DryRun, "dry-run", "", "only print the change, checked by `client|server`", none, client, server)
	flags.BoolVarP(&o.Yes, "yes", "y", false, "do not ask for confirmation")
}

// AddForceFlag to a command that edits an object of the user.
func (o *Options) AddForceFlag(flags *pflag.FlagSet) {
	flags.BoolVar(&o.Force, "force-conflicts", false, "make a change that Git or a Composition will undo")
}

// AddFollowFlags to a command that starts or stops a server. The value of Follow is the default of --wait.
func (o *Options) AddFollowFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.Follow, "wait", o.Follow, "wait until the Chroma is ready")
	flags.DurationVar(&o.Timeout, "timeout", 0, "how long --wait waits, like 10m; 0 means no limit")
}

// An Action is what a command is about to do, decided from the current state.
type Action struct {
	// UID of the object that the action is about.
	UID types.UID
	// Explanation of the consequences. The user reads it before the question.
	Explanation string
	// Notes are printed too, and can be different each time.
	Notes []string
	// Edits that Write makes, so that a refusal comes before the question.
	Edits []Edit
	// Question for the user. Empty: the action needs no confirmation.
	Question string
	// Write changes the cluster. Nil: there is nothing to change.
	Write func(context.Context) error
	// Chroma to watch after the change, if any.
	Chroma *unstructured.Unstructured
	// Stops says that the wait ends with a hibernated Chroma instead of a ready one.
	Stops bool
	// Failure ends the wait for the Chroma. Nil: only the timeout does.
	Failure status.Failure
	// Result of the change, after a wait that ended with this error. Nil: a ready Chroma is the result.
	Result func(waited error) error
	// Next command after the change. Empty: the one that watches the Chroma.
	Next string
}

// Chroma runs an action on the Chroma that an argument names.
func (o *Options) Chroma(ctx context.Context, argument string, decide func(context.Context, *live.View) (Action, error)) error {
	return o.on(ctx, live.Chroma, argument, decide)
}

// Either is Chroma for an argument that can also name a ValdOperatorRelease.
func (o *Options) Either(ctx context.Context, argument string, decide func(context.Context, *live.View) (Action, error)) error {
	return o.on(ctx, live.Either, argument, decide)
}

type reader func(context.Context, factory.Factory, string) (*cluster.Client, *live.View, error)

func (o *Options) on(ctx context.Context, read reader, argument string, decide func(context.Context, *live.View) (Action, error)) error {
	return o.Run(ctx, func(ctx context.Context) (Action, error) {
		client, view, err := read(ctx, o.Factory, argument)
		if err != nil {
			return Action{}, err
		}
		// The status of a claim can be older than that of its composite.
		if err := view.CompositeError(); err != nil {
			return Action{}, fmt.Errorf("cannot read the current state of %s, so nothing was changed: %w", Name(view.Object), err)
		}
		o.Cluster = client
		action, err := decide(ctx, view)
		action.Notes = append(action.Notes, view.Notes...)
		if action.UID == "" {
			action.UID = view.Object.GetUID()
		}
		return action, err
	})
}

// Run an action. The cluster can change until the user has answered. So the command decides again after the answer, and
// does only what the user agreed to.
func (o *Options) Run(ctx context.Context, decide func(context.Context) (Action, error)) error {
	action, err := decide(ctx)
	if err != nil {
		return err
	}
	conflicts, err := o.Weigh(action.Edits...)
	if err != nil {
		return err
	}
	action.Notes = append(action.Notes, conflicts...)
	o.tell(action)
	if action.Write == nil {
		return nil
	}
	if action.Question != "" && !o.Yes && !o.Dry() {
		if err := o.ask(ctx, action.Question); err != nil {
			return err
		}
		agreed := action
		if action, err = decide(ctx); err != nil {
			return err
		}
		if action.UID != agreed.UID || action.Explanation != agreed.Explanation || action.Question != agreed.Question {
			return exit.Errorf(exit.Refused, "the cluster has changed since the question, so nothing was done. Run the command again.")
		}
	}
	if err := action.Write(ctx); err != nil || o.Dry() {
		return err
	}
	if o.Follow {
		follow := status.Follow
		if action.Stops {
			follow = status.FollowStop
		}
		err := follow(ctx, o.Factory, o.Cluster, action.Chroma, o.Timeout, action.Failure)
		if action.Result != nil {
			return action.Result(err)
		}
		return err
	}
	if action.Next == "" && action.Chroma != nil {
		action.Next = "kubectl chroma status " + Arguments(action.Chroma) + " -w"
	}
	if action.Next != "" {
		o.say("next: " + action.Next)
	}
	return nil
}

// tell the user what to know before the question.
func (o *Options) tell(action Action) {
	for _, note := range slices.Compact(slices.Sorted(slices.Values(action.Notes))) {
		o.say("note: " + note)
	}
	if action.Explanation != "" {
		o.say(strings.Join(terminal.Wrap(action.Explanation, terminal.DefaultWidth), "\n"))
	}
}

func (o *Options) say(text string) { _, _ = fmt.Fprintln(o.Streams.ErrOut, text) }

// ErrDeclined is the answer No to a question.
var ErrDeclined = errors.New("not confirmed: nothing was changed")

// Confirm asks a question, unless --yes has answered it.
func (o *Options) Confirm(ctx context.Context, question string) error {
	if o.Yes {
		return nil
	}
	return o.ask(ctx, question)
}

// ask the user at the terminal. Without a terminal --yes is needed, since a script would hang.
func (o *Options) ask(ctx context.Context, question string) error {
	if !terminal.IsTerminal(o.Streams.In) {
		o.say(question)
		return exit.Errorf(exit.Usage, "there is no terminal to answer this question. To confirm it, use --yes")
	}
	_, _ = fmt.Fprintf(o.Streams.ErrOut, "%s [y/N] ", question)
	answers := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(o.Streams.In).ReadString('\n') // No answer is a no.
		answers <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case <-ctx.Done():
		o.say("")
	case answer := <-answers:
		if answer == "y" || answer == "yes" {
			return nil
		}
	}
	return ErrDeclined
}

// Arguments that name an object to a command.
func Arguments(object *unstructured.Unstructured) string {
	return "-n " + object.GetNamespace() + " " + object.GetName()
}

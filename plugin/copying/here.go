package copying

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// here runs the engine in this process.
func (o *options) here(ctx context.Context) error {
	var mutex sync.Mutex
	say := func(line string) {
		mutex.Lock()
		defer mutex.Unlock()
		fmt.Fprintln(o.Streams.ErrOut, line)
	}
	source, disconnectSource, err := o.source.connect(ctx, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectSource()
	target, disconnectTarget, err := o.target.connect(ctx, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectTarget()

	o.engine.Progress = transfer.ProgressLines(say)
	plan, err := transfer.Compare(ctx, source, target, o.engine)
	switch {
	case ctx.Err() != nil:
		return errors.New("interrupted during the comparison: nothing was written")
	case errors.Is(err, transfer.ErrSelection):
		return exit.With(exit.Usage, err)
	case err != nil:
		return err
	case o.compareOnly || plan.Report().Refused():
		return o.conclude(plan.Report(), nil)
	}
	if losses := plan.Losses(); !losses.None() {
		if !o.Yes {
			fmt.Fprint(o.Streams.ErrOut, endangered(plan.Report(), o.engine))
		}
		if err := o.Confirm(ctx, question(losses, o.target)); err != nil {
			return o.conclude(plan.Report(), err)
		}
	}
	report, err := plan.Apply(ctx)
	if ctx.Err() != nil {
		err = errors.New("interrupted. Run the same command again to continue: it writes only what still differs")
	}
	return o.conclude(report, err)
}

package copying

import (
	"context"
	"fmt"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
)

// here runs the engine in this process.
func (o *options) here(ctx context.Context) error {
	var mutex sync.Mutex
	say := func(line string) {
		mutex.Lock()
		defer mutex.Unlock()
		fmt.Fprintln(o.Streams.ErrOut, line)
	}
	loading := func(collections int) error { return o.warnOfMemory(ctx, collections) }
	source, disconnectSource, err := o.source.connect(ctx, chromaapi.Config{Loading: loading}, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectSource()
	target, disconnectTarget, err := o.target.connect(ctx, chromaapi.Config{}, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectTarget()

	engine := o.engine()
	engine.Progress = transfer.ProgressLines(say)
	report, err := transfer.Run(ctx, source, target, engine, func(found transfer.Report, losses transfer.Losses) error {
		fmt.Fprint(o.Streams.ErrOut, endangered(found, engine))
		return o.Confirm(ctx, question(losses, o.target))
	})
	if report.Collections == nil {
		return err
	}
	return o.conclude(report, err)
}

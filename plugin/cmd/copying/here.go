package copying

import (
	"context"
	"fmt"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
)

// sayer returns a function with which several goroutines can print lines.
func (o *options) sayer() func(line string) {
	var mutex sync.Mutex
	return func(line string) {
		mutex.Lock()
		defer mutex.Unlock()
		fmt.Fprintln(o.Streams.ErrOut, line)
	}
}

// here copies between two Chromas.
func (o *options) here(ctx context.Context) error {
	say := o.sayer()
	loading := func(collections int) error { return o.warnOfMemory(ctx, collections) }
	config := chromaapi.Config{Loading: loading, KnownTenants: o.tenants.toChoose(o.choice.Tenants)}
	source, disconnectSource, err := o.source.connect(ctx, config, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectSource()
	target, disconnectTarget, err := o.target.connect(ctx, chromaapi.Config{}, o.Getenv, say)
	if err != nil {
		return err
	}
	defer disconnectTarget()
	if err := o.refuseNamesakes(ctx, source); err != nil {
		return err
	}
	return o.transfer(ctx, source, target, say)
}

// transfer runs the engine in this process.
func (o *options) transfer(ctx context.Context, from transfer.Source, to transfer.Target, say func(string)) error {
	engine := o.engine()
	engine.Progress = transfer.ProgressLines(say)
	engine.Warn = func(text string) { say("warning: " + printable(text)) }
	report, err := transfer.Run(ctx, from, to, engine, func(found transfer.Report, losses transfer.Losses) error {
		fmt.Fprint(o.Streams.ErrOut, endangered(found, engine))
		return o.Confirm(ctx, question(losses, o.target))
	})
	if report.Unchosen != nil {
		return o.refuseUnchosen(report.Unchosen)
	}
	if report.Collections == nil {
		return err
	}
	return o.conclude(report, err)
}

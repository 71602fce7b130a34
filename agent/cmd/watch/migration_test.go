package watch

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/server"
)

func TestHeartbeatEndsMigration(t *testing.T) {
	folder, program := t.TempDir(), server.Require(t, "1.5.9")
	server.StopClean(t, server.Start(t, program, server.Options{Volume: folder}))
	options := prepare.Options{KeepLog: true}
	if err := options.Wanted.UnmarshalText([]byte("chroma=1.6.0")); err != nil {
		t.Fatal(err)
	}
	if _, err := prepare.Run(t.Context(), folder, options); err != nil {
		t.Fatal(err)
	}
	pending := func() bool {
		s, err := state.Read(folder)
		return err != nil || s.Migration.Pending
	}
	if !pending() {
		t.Fatal("want a pending migration before the server starts")
	}
	running := server.Start(t, program, server.Options{Volume: folder})
	defer server.StopClean(t, running)
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	s := sidecarWith(Watch{Folder: folder, Tokens: "/tokens"})
	s.Server = running.URL
	watching := sync.WaitGroup{}
	watching.Go(func() { s.keep(ctx, s.newRoomMaker(nil).Keeper, func(err error) { t.Error(err) }) })
	for pending() && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	stop()
	if watching.Wait(); pending() {
		t.Error("want a finished migration after the server has answered")
	}
}

package backup

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/function-chroma/function-chroma/agent/records"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/sysdb"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// Export backs up a distributed Chroma or a Vald.
type Export struct {
	termination.Log
	repository.Flags
	records.Connector
	arguments.Export
}

// Run writes the progress, and then what the snapshot has, or why there is none.
func (e Export) Run(ctx context.Context, out io.Writer) error {
	status, err := e.run(ctx, out)
	return reportBackup(e.Log, out, status, err)
}

func (e Export) run(ctx context.Context, out io.Writer) (*v1alpha1.BackupStatus, error) {
	to, err := newSaver(ctx, e.Flags, e.Folder, settings{
		request: catalog.Request{
			Of:          catalog.Source{UID: e.UID, Namespace: e.Namespace, Name: e.Name},
			ConfirmLoss: e.ConfirmLoss, Restored: catalog.ParseRestore(e.Restored),
		},
		keep: e.Keep, image: e.Image, product: e.Product, skipReadBack: e.SkipReadBack, log: out, valdRestarts: e.ValdRestarts,
	})
	if err != nil {
		return nil, err
	}
	if e.Vald.Gateway != "" {
		vald, err := valdstore.Open(e.Vald)
		if err != nil {
			return nil, err
		}
		defer vald.Close()
		return to.saveRecords(ctx, vald, time.Now(), out)
	}
	server, err := e.Connect(e.Chroma, chromaapi.Config{Tenants: e.tenants})
	if err != nil {
		return nil, err
	}
	forks := chromaapi.Forks{Server: server, Warn: func(err error) { fmt.Fprintln(out, err) }}
	return to.saveRecords(ctx, withFunctions{Forks: forks, postgres: e.Postgres}, time.Now(), out)
}

func (e Export) tenants(ctx context.Context) ([]string, error) { return sysdb.Tenants(ctx, e.Postgres) }

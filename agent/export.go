package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// Export backs up a distributed Chroma or a Vald.
type Export struct {
	Repository
	Connecting
	arguments.Export
}

// Run writes the progress, and then what the snapshot has, or why there is none.
func (e Export) Run(ctx context.Context, out io.Writer) error {
	status, err := e.run(ctx, out)
	return e.reportBackup(out, status, err)
}

func (e Export) run(ctx context.Context, out io.Writer) (*v1alpha1.BackupStatus, error) {
	snapshot, err := e.newSnapshot(e.Folder, backup.Source{UID: e.UID, Namespace: e.Namespace, Name: e.Name}, e.Keep)
	if err != nil {
		return nil, err
	}
	snapshot.image, snapshot.product, snapshot.confirmLoss = e.Image, e.Product, e.ConfirmLoss
	if e.Vald.Gateway != "" {
		vald, err := valdstore.Open(e.Vald)
		if err != nil {
			return nil, err
		}
		defer vald.Close()
		return snapshot.saveRecords(ctx, vald, time.Now(), out)
	}
	server, err := e.connect(e.Chroma, chromaapi.Config{Tenants: e.tenants})
	if err != nil {
		return nil, err
	}
	forks := chromaapi.Forks{Server: server, Warn: func(err error) { fmt.Fprintln(out, err) }}
	return snapshot.saveRecords(ctx, withFunctions{Forks: forks, postgres: e.Postgres}, time.Now(), out)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/chromaapi"
	"github.com/function-chroma/function-chroma/internal/valdstore"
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
	snapshot.image, snapshot.product = e.Image, e.Product
	if e.Vald.Gateway != "" {
		vald, err := valdstore.Open(e.Vald)
		if err != nil {
			return nil, err
		}
		defer vald.Close()
		return snapshot.saveRecords(ctx, vald, time.Now(), out)
	}
	server, err := e.connect(e.Chroma, e.tenants)
	if err != nil {
		return nil, err
	}
	forks := chromaapi.Forks{Server: server, Warn: func(err error) { fmt.Fprintln(out, err) }}
	return snapshot.saveRecords(ctx, forks, time.Now(), out)
}

// tenants reads the table of the sysdb.
func (e Export) tenants(ctx context.Context) (names []string, err error) {
	config, err := pgconn.ParseConfig(e.Postgres)
	if err != nil || e.Postgres == "" {
		return nil, errors.New("--postgres is no URL of a database")
	}
	config.User, config.Password = os.Getenv(arguments.VariablePostgresUser), os.Getenv(arguments.VariablePostgresPassword)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	connection, err := pgconn.ConnectConfig(ctx, config)
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok { // The texts of both errors have the user.
		return nil, fmt.Errorf("the login to Postgres fails with SQLSTATE %s", refusal.Code)
	} else if err != nil {
		return nil, fmt.Errorf("cannot connect to Postgres at %s", config.Host)
	}
	defer connection.Close(ctx)
	result := connection.ExecParams(ctx, `SELECT id FROM tenants WHERE is_deleted IS NOT TRUE`, nil, nil, nil, nil).Read()
	for _, row := range result.Rows {
		names = append(names, string(row[0]))
	}
	return names, result.Err
}

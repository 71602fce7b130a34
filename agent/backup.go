package main

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Backup the database of a running server.
type Backup struct {
	Repository
	arguments.Backup

	// Patience is how long the server can be down, for example during an upgrade.
	Patience time.Duration `default:"5m" help:"How long to wait for the agent."`
}

// errIncomplete fails the Job, because scripts and older plugins take a finished Job for a backup that restores everything.
var errIncomplete = errors.New("the backup was saved, but it lacks vectors")

// Run writes what the snapshot has, or why there is none.
func (b Backup) Run(ctx context.Context, out io.Writer) error {
	status, err := b.run(ctx)
	if err = b.reportJSON(out, status, err); err == nil && len(status.IncompleteCollections()) > 0 {
		return errIncomplete
	}
	return err
}

func (b Backup) run(ctx context.Context) (*v1alpha1.BackupStatus, error) {
	if os.Getenv(backup.PasswordVariable) == "" {
		return nil, errors.New("the Secret in spec.backup.repositorySecret does not exist, or has no " + backup.PasswordVariable)
	}
	root, err := filepath.Abs(b.Folder) // restic runs in another folder.
	if err != nil {
		return nil, fmt.Errorf("cannot find the folder for the copy: %w", err)
	}
	copied, scratch := filepath.Join(root, "copy"), filepath.Join(root, "scratch")
	for _, folder := range []string{copied, scratch} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return nil, fmt.Errorf("cannot create a folder for the copy: %w", err)
		}
	}
	began, err := b.fetch(ctx, copied)
	if err != nil {
		return nil, err
	}
	status, err := b.save(ctx, backup.Restic{Program: b.Restic, Scratch: scratch}, copied)
	if err != nil {
		return nil, err
	}
	status.Time = metav1.NewTime(began.UTC().Truncate(time.Second))
	if len(status.IncompleteCollections()) > 0 {
		return status, nil
	}
	// The backup has succeeded, even if the agent does not learn of it.
	if response, err := b.request(ctx, http.MethodPost, report.PathBackup+"?began="+status.Time.Format(time.RFC3339)); err == nil {
		_ = response.Body.Close()
	}
	return status, nil
}

// save a copy if it restores records, and delete the backups that it replaces.
func (b Backup) save(ctx context.Context, restic backup.Restic, copied string) (*v1alpha1.BackupStatus, error) {
	source := backup.Source{UID: b.UID, Namespace: b.Namespace, Name: b.Name}
	// Preparing the repository mostly waits for the store, so the copy is verified meanwhile.
	damaged, unprepared, preparing := false, error(nil), sync.WaitGroup{}
	preparing.Go(func() { damaged, unprepared = restic.Prepare(ctx, source) })
	found, err := volume.Verify(ctx, copied)
	preparing.Wait()
	if len(found.Incomplete) > 0 {
		err = nil // The copy still restores the other collections.
	}
	if err := cmp.Or(err, unprepared); err != nil {
		return nil, err
	}
	contents := backup.Contents{
		Image: b.Image, Product: b.Product, Format: strings.Join(found.Formats, "/"), Collections: found.Collections, Records: found.Records,
		Incomplete: backup.Abridged(found.Incomplete), History: found.History,
	}
	contents.Set, err = backup.ListCollections(copied, found.All)
	if err != nil {
		return nil, err
	}
	id, err := restic.Save(ctx, copied, source, contents)
	if err != nil {
		return nil, err
	}
	status := statusOf(id, found.Size, contents)
	if err := restic.Forget(ctx, source, contents, b.Keep); err != nil {
		status.Message = "Old backups were not deleted: " + err.Error()
	}
	if !damaged {
		return &status, nil
	}
	// The new backup can have saved the lost data again, and the retention can have deleted the damaged backups.
	const before = "The repository failed restic check before this backup"
	switch err := restic.Check(ctx); {
	case backup.IsDamage(err):
		status.RepositoryDamage = err.Error()
	case err != nil:
		status.Message = strings.TrimSpace(fmt.Sprintf("%s, and the next backup checks it again (%v). %s", before, err, status.Message))
	default:
		status.Message = strings.TrimSpace(before + ", and passes it now. " + status.Message)
	}
	return &status, nil
}

// fetch a copy of the database, and return when it was begun. Until the kubelet has mounted a new password, the agent refuses the request.
func (b Backup) fetch(ctx context.Context, folder string) (began time.Time, err error) {
	for deadline := time.Now().Add(b.Patience); ; {
		began = time.Now()
		again, err := b.try(ctx, folder)
		if err == nil || !again || time.Now().After(deadline) {
			return began, err
		}
		select {
		case <-ctx.Done():
			return began, err
		case <-time.After(2 * time.Second):
		}
	}
}

// try to fetch a copy, and say whether another try can help.
func (b Backup) try(ctx context.Context, folder string) (again bool, err error) {
	response, err := b.request(ctx, http.MethodGet, report.PathExport)
	if err != nil {
		return true, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
		return response.StatusCode != http.StatusConflict, fmt.Errorf("the agent gives no copy: %s", strings.TrimSpace(string(text)))
	}
	err = volume.Import(folder, response.Body)
	return !errors.Is(err, syscall.ENOSPC), err
}

// request something of the agent.
func (b Backup) request(ctx context.Context, method, path string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, b.Agent+path, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}} //nolint:gosec // The tokens replace the certificate.
	connection, err := dialer.DialContext(ctx, "tcp", request.URL.Host)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the agent of the server, which is down or older than this backup: %w", err)
	}
	secure := connection.(*tls.Conn) //nolint:forcetypeassert // A tls.Dialer returns no other type.
	own, agent, err := backup.Tokens(os.Getenv(backup.PasswordVariable), secure.ConnectionState())
	if err != nil {
		return nil, errors.Join(err, connection.Close())
	}
	request.Header.Set("Authorization", own)
	// A proxy in the Secret of the repository is only for restic.
	client := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true, DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return connection, nil },
	}}
	response, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the answer of the agent: %w", err)
	}
	if response.StatusCode == http.StatusOK && !hmac.Equal([]byte(agent), []byte(response.Header.Get(headerAgent))) {
		return nil, errors.Join(errors.New("another program answers instead of the agent"), response.Body.Close())
	}
	return response, nil
}

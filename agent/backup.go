package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
)

// Backup the database of a running server.
type Backup struct {
	Repository
	arguments.Backup

	// RetryTimeout is how long the server can be down, for example during an upgrade.
	RetryTimeout time.Duration `default:"5m" help:"How long to wait for the agent." name:"patience"`

	// unscheduled says that a continuous backup has started it.
	unscheduled bool
}

// Run writes what the snapshot has, or why there is none.
func (b Backup) Run(ctx context.Context, out io.Writer) error {
	status, err := b.run(ctx, out)
	return b.reportBackup(out, status, err)
}

func (b Backup) run(ctx context.Context, out io.Writer) (*v1alpha1.BackupStatus, error) {
	snapshot, err := b.newSnapshot(b.Folder, backup.Source{UID: b.UID, Namespace: b.Namespace, Name: b.Name}, b.Keep)
	if err != nil {
		return nil, err
	}
	snapshot.image, snapshot.product, snapshot.confirmLoss = b.Image, b.Product, b.ConfirmLoss
	snapshot.unscheduled = b.unscheduled
	began, err := b.fetch(ctx, snapshot.folder)
	var status *v1alpha1.BackupStatus
	switch {
	case errors.Is(err, errUnknownFormat):
		status, err = snapshot.saveRecords(ctx, b.throughAgent(), began, out)
	case err == nil:
		status, err = snapshot.save(ctx, began, verifyCopy)
	}
	if err != nil || len(status.IncompleteCollections()) > 0 {
		return status, err
	}
	// The backup has succeeded, even if the agent does not learn of it.
	if response, err := b.request(ctx, http.MethodPost, report.PathBackup+"?began="+status.Time.Format(time.RFC3339)); err == nil {
		_ = response.Body.Close()
	}
	return status, nil
}

// verifyCopy says what the copy of a database restores.
func verifyCopy(ctx context.Context, folder string) (contents backup.Contents, size int64, err error) {
	found, err := volume.Verify(ctx, folder)
	if err != nil && len(found.Incomplete) == 0 { // Otherwise the copy still restores the other collections.
		return contents, 0, err
	}
	contents = backup.Contents{
		Format: strings.Join(found.Formats, "/"), Collections: found.Collections, Records: found.Records,
		Incomplete: found.Incomplete, History: found.History, Copied: found.Copied,
	}
	if len(found.Incomplete) == 0 {
		if contents.Lineage, err = continuous.Mark(ctx, folder); err != nil {
			return contents, 0, err
		}
	}
	contents.Set, err = backup.ListCollections(folder, found.All)
	return contents, found.Size, err
}

// throughAgent returns the API of the server, which the agent beside it relays.
func (b Backup) throughAgent() *chromaapi.Server {
	return chromaapi.New(chromaapi.Config{
		URL: b.Agent, Transport: b, RetryTimeout: b.RetryTimeout, FirstContact: b.RetryTimeout,
		Tenants: func(ctx context.Context) (tenants []string, err error) {
			response, err := b.request(ctx, http.MethodGet, report.PathTenants)
			if err != nil {
				return nil, err
			}
			defer response.Body.Close()
			if response.StatusCode != http.StatusOK {
				return nil, errors.New(textOf(response))
			}
			err = json.NewDecoder(response.Body).Decode(&tenants)
			return tenants, err
		},
	})
}

func textOf(response *http.Response) string {
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
	return strings.TrimSpace(string(text))
}

// errUnknownFormat says that the agent gives no copy of the database, because it could not verify or restore one.
var errUnknownFormat = errors.New("the agent does not know the format of the data")

// fetch a copy of the database, and return when it was begun. Until the kubelet has mounted a new password, the agent refuses the request.
func (b Backup) fetch(ctx context.Context, folder string) (began time.Time, err error) {
	// After an interruption, the last failure tells the user more than the error of the context.
	_ = retry.Policy{Timeout: b.RetryTimeout, Pause: 2 * time.Second}.Do(ctx, func() (transient bool, _ error) {
		began = time.Now()
		transient, err = b.try(ctx, folder)
		return transient, err
	})
	return began, err
}

// try to fetch a copy, and say whether another try can help.
func (b Backup) try(ctx context.Context, folder string) (again bool, err error) {
	response, err := b.request(ctx, http.MethodGet, report.PathExport+"?unscheduled="+strconv.FormatBool(b.unscheduled))
	if err != nil {
		return true, err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusNotImplemented {
		return false, errUnknownFormat
	}
	if response.StatusCode != http.StatusOK {
		return response.StatusCode != http.StatusConflict, fmt.Errorf("the agent gives no copy: %s", textOf(response))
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
	return b.RoundTrip(request)
}

// post a value to the agent, and return its answer.
func (b Backup) post(ctx context.Context, path string, value any) (io.ReadCloser, error) {
	text, err := json.Marshal(value)
	request, failed := http.NewRequestWithContext(ctx, http.MethodPost, b.Agent+path, bytes.NewReader(text))
	if err := errors.Join(err, failed); err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	response, err := b.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		defer response.Body.Close()
		if response.StatusCode == http.StatusUnauthorized {
			return nil, errors.New("the Secret has no " + backup.PasswordVariable + ", or the server has yet to get it")
		}
		return nil, fmt.Errorf("the agent of the server refuses: %s", textOf(response))
	}
	return response.Body, nil
}

// RoundTrip sends a request to the agent, on a connection of its own. Both sides prove that they know the password.
func (b Backup) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx := request.Context()
	request = request.Clone(ctx)
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}} //nolint:gosec // The tokens replace the certificate.
	// The server can start on another Node long before the kernel gives up the lost one.
	dialer.NetDialer = &net.Dialer{
		Timeout: 10 * time.Second, KeepAliveConfig: net.KeepAliveConfig{Enable: true, Interval: 5 * time.Second, Count: 4},
	}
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
	transport := &http.Transport{
		DisableKeepAlives: true, DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return connection, nil },
	}
	if request.URL.Path == report.PathStep { // No keep-alive probe follows a request that the Node has not acknowledged.
		transport.ResponseHeaderTimeout = time.Minute
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the answer of the agent: %w", err)
	}
	if response.StatusCode == http.StatusOK && !hmac.Equal([]byte(agent), []byte(response.Header.Get(headerAgent))) {
		return nil, errors.Join(errors.New("another program answers instead of the agent"), response.Body.Close())
	}
	return response, nil
}

// Package backup has the commands that save and list backups: backup, export, continuous, announce, hold and snapshots.
package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
)

// Backup the database of a running server.
type Backup struct {
	termination.Log
	repository.Flags
	arguments.Backup

	// RetryTimeout is how long the server can be down, for example during an upgrade.
	RetryTimeout time.Duration `default:"5m" help:"How long to wait for the agent." name:"patience"`

	// unscheduled says that a continuous backup has started it.
	unscheduled bool
}

// Run writes what the snapshot has, or why there is none.
func (b Backup) Run(ctx context.Context, out io.Writer) error {
	status, err := b.run(ctx, out)
	return reportBackup(b.Log, out, status, err)
}

func (b Backup) run(ctx context.Context, out io.Writer) (*v1alpha1.BackupStatus, error) {
	to, err := newSaver(ctx, b.Flags, b.Folder, settings{
		request: catalog.Request{
			Of:          catalog.Source{UID: b.UID, Namespace: b.Namespace, Name: b.Name},
			ConfirmLoss: b.ConfirmLoss, Restored: catalog.ParseRestore(b.Restored), Unscheduled: b.unscheduled,
			Replacement: b.Replacement, Origin: arguments.ParseOrigin(os.Getenv(arguments.VariableOrigin)),
		},
		keep: b.Keep, image: b.Image, product: b.Product, skipReadBack: b.SkipReadBack, log: out,
	})
	if err != nil {
		return nil, err
	}
	status, err := b.save(ctx, to, out)
	if err != nil || len(status.IncompleteCollections()) > 0 {
		return status, err
	}
	// The backup has succeeded, even if the agent does not learn of it.
	response, err := b.agent().Request(ctx, http.MethodPost, report.PathBackup+"?began="+status.Time.Format(time.RFC3339))
	if err == nil {
		_ = response.Body.Close()
	}
	return status, nil
}

func (b Backup) agent() backupport.Client { return backupport.Client{URL: b.Agent} }

// save a copy of the database. If the agent does not know its format, save its records.
func (b Backup) save(ctx context.Context, to saver, out io.Writer) (*v1alpha1.BackupStatus, error) {
	// A repository that does not open can have newer backups, and a receipt must not pass them unseen.
	if to.earlier.IsZero() {
		var err error
		if to.earlier, _, err = to.prepare(ctx); err != nil {
			return nil, err
		}
	}
	newest, _ := to.earlier.Previous(to.request.Of)
	asked := backupport.Question{Newest: newest.Receipt, GivenUp: to.earlier.GivenUp(to.request)}
	got, err := b.fetch(ctx, to.folder, asked)
	to.request.Volume, to.receipt = got.Before, got.After
	if errors.Is(err, backupport.ErrUnknownFormat) {
		return to.saveRecords(ctx, b.throughAgent(), got.began, out)
	}
	if err != nil {
		return nil, err
	}
	status, err := to.save(ctx, got.began, b.completeCopy)
	if sqlite.IsMalformed(err) {
		return nil, exit.With(report.CodeDamaged, b.reportDamage(ctx, err))
	}
	return status, err
}

// reportDamage of the copy to the agent, which finds out whether the server's database has it too.
func (b Backup) reportDamage(ctx context.Context, damage error) error {
	answer, err := b.agent().Post(ctx, report.PathCheck, nil)
	if err != nil {
		return fmt.Errorf("%w. To check the server's database: kubectl chroma repair %s -n %s", damage, b.Name, b.Namespace)
	}
	_ = answer.Close() // It has no body.
	return fmt.Errorf("%w. The agent now checks the server's database, and reports damage in DataIntact", damage)
}

// completeCopy of a database with its graphs, and say what it restores.
func (b Backup) completeCopy(ctx context.Context, folder string) (contents catalog.Contents, size int64, err error) {
	found, err := snapshot.Verify(ctx, folder)
	if err != nil && len(found.Incomplete) == 0 { // Otherwise the copy still restores the other collections.
		return contents, 0, err
	}
	contents = catalog.Contents{
		Format: strings.Join(found.Formats, "/"), Collections: found.Collections, Records: found.Records,
		Incomplete: found.Incomplete, History: found.History, Copied: found.Copied,
	}
	if len(found.Incomplete) == 0 {
		contents.Lineage, contents.Position, err = continuous.Mark(ctx, folder)
		if err != nil {
			return contents, 0, err
		}
	}
	contents.Receipt.Contents = chromadb.ContentIn(ctx, folder)
	contents.Set, err = repository.ListCollections(folder, found.All)
	b.fetchGraphs(ctx, folder, found.Large)
	return contents, found.Size, err
}

// fetchGraphs that the agent gives within RetryTimeout.
func (b Backup) fetchGraphs(ctx context.Context, folder string, indexes []graphs.Index) {
	ctx, cancel := context.WithTimeout(ctx, b.RetryTimeout)
	defer cancel()
	for _, index := range indexes {
		query := url.Values{"segment": {index.Segment}, "dimension": {strconv.Itoa(index.Dimension)}}
		response, err := b.agent().Request(ctx, http.MethodGet, report.PathGraph+"?"+query.Encode())
		if err != nil {
			return
		}
		if response.StatusCode == http.StatusOK {
			graphs.Keep(folder, index, response.Body)
		}
		_ = response.Body.Close()
	}
}

// throughAgent returns the API of the server, which the agent beside it relays.
func (b Backup) throughAgent() *chromaapi.Server {
	return chromaapi.New(chromaapi.Config{
		URL: b.Agent, Transport: b.agent(), RetryTimeout: b.RetryTimeout, FirstContact: b.RetryTimeout,
		Tenants: func(ctx context.Context) (tenants []string, err error) {
			response, err := b.agent().Request(ctx, http.MethodGet, report.PathTenants)
			if err != nil {
				return nil, err
			}
			defer response.Body.Close()
			if response.StatusCode != http.StatusOK {
				return nil, errors.New(backupport.TextOf(response))
			}
			err = json.NewDecoder(response.Body).Decode(&tenants)
			return tenants, err
		},
	})
}

// fetched says when a copy was begun, and which receipt it has.
type fetched struct {
	backupport.Receipts

	began time.Time
}

// fetch a copy of the database. Until the kubelet has mounted a new password, the agent refuses the request.
func (b Backup) fetch(ctx context.Context, folder string, asked backupport.Question) (got fetched, err error) {
	query := asked.Query()
	query.Set("unscheduled", strconv.FormatBool(b.unscheduled))
	// After an interruption, the last failure tells the user more than the error of the context.
	_ = retry.Policy{Timeout: b.RetryTimeout, Pause: 2 * time.Second}.Do(ctx, func() (transient bool, _ error) {
		got.began = time.Now()
		var response *http.Response
		if response, err = b.agent().Request(ctx, http.MethodGet, report.PathExport+"?"+query.Encode()); err != nil {
			return true, err
		}
		defer response.Body.Close()
		got.Receipts = backupport.ReceiptsIn(response.Header)
		transient, err = receive(response, folder)
		return transient, err
	})
	return got, err
}

// receive a copy, and say whether another try can help.
func receive(response *http.Response, folder string) (again bool, err error) {
	if response.StatusCode == http.StatusNotImplemented {
		return false, backupport.ErrUnknownFormat
	}
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("the agent gives no copy: %s", backupport.TextOf(response))
		if response.Header.Get(backupport.HeaderDamaged) != "" {
			err = exit.With(report.CodeDamaged, err)
		}
		return response.StatusCode != http.StatusConflict, err
	}
	err = snapshot.Import(folder, response.Body)
	return !errors.Is(err, syscall.ENOSPC), err
}

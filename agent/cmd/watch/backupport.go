package watch

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"path/filepath"
	"runtime"
	"strconv"
	"time"
	"uuid"

	"github.com/function-chroma/function-chroma/agent/adminport"
	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/report"
)

// serveBackups until the process ends.
func (s *sidecar) serveBackups(ctx context.Context, log func(error)) {
	config, err := backupport.TLSConfig()
	if err != nil {
		log(err)
		return
	}
	adminport.Serve(ctx, log, s.Backups, backupport.Protect(s.Password, s.forBackups()), config)
}

func (s *sidecar) forBackups() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+report.PathExport, s.export)
	routes.HandleFunc("GET "+report.PathGraph, s.graph)
	routes.HandleFunc("POST "+report.PathBackup, s.backedUp)
	routes.HandleFunc("POST "+report.PathCheck, func(http.ResponseWriter, *http.Request) { s.suspect() })
	routes.HandleFunc("GET "+report.PathTenants, s.tenants)
	if s.steps != nil {
		routes.HandleFunc("POST "+report.PathStep, s.steps.answer)
		routes.HandleFunc("POST "+report.PathContinuous, s.steps.hear)
	}
	// A backup may read all data, but change none.
	api := &httputil.ReverseProxy{Transport: s.commits, Rewrite: func(request *httputil.ProxyRequest) {
		request.SetURL(s.server)
		request.Out.Header.Del("Authorization")
	}}
	routes.Handle("GET /api/v2/", api)
	routes.Handle("POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection}/get", api)
	routes.Handle("POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection}/query", api)
	if s.steps != nil {
		return s.steps.stopper.Around(s.backupsUnlessLost(routes))
	}
	return s.backupsUnlessLost(routes)
}

// backedUp remembers a successful backup for the metrics.
func (s *sidecar) backedUp(response http.ResponseWriter, request *http.Request) {
	if s.steps != nil {
		s.steps.exports.Succeed()
	}
	began, err := time.Parse(time.RFC3339, request.FormValue("began"))
	if err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	if err := s.locked(func() error { return keeper.BackedUp(s.Folder, began) }); err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
	}
}

// export the database to a backup.
func (s *sidecar) export(response http.ResponseWriter, request *http.Request) {
	if damage := s.knownDamage(); damage != "" {
		response.Header().Set(backupport.HeaderDamaged, "true")
		http.Error(response, damage, http.StatusConflict)
		return
	}
	if keeper.HasUnknownFormat(request.Context(), s.Folder) {
		s.giveReceipt(response, request)
		http.Error(response, backupport.ErrUnknownFormat.Error(), http.StatusNotImplemented)
		return
	}
	if s.steps != nil && request.FormValue("unscheduled") == "true" {
		began := time.Now()
		if !s.steps.exports.Allows(began) {
			http.Error(response, "its last copies gave no backup, so the next one waits", http.StatusConflict)
			return
		}
		defer func() { s.steps.exports.Count(began, time.Now()) }()
	}
	s.giveReceipt(response, request)
	// Each page is garbage at once. With the agent's small heap, the garbage collector would take more time than the copy.
	ballast := make([]byte, 8<<20)
	defer runtime.KeepAlive(ballast)
	out := &sender{to: response}
	buffer := bufio.NewWriterSize(out, 1<<20)
	err := snapshot.Export(request.Context(), s.Folder, buffer)
	s.suspectAfter(err)
	if err == nil {
		err = buffer.Flush()
	}
	switch {
	case err == nil:
	case !out.began:
		if sqlite.IsMalformed(err) {
			response.Header().Set(backupport.HeaderDamaged, "true")
		}
		http.Error(response, err.Error(), http.StatusConflict)
	default:
		panic(http.ErrAbortHandler) // The client sees that the copy is incomplete.
	}
}

// graph of an index for a backup.
func (s *sidecar) graph(response http.ResponseWriter, request *http.Request) {
	segment, err := uuid.Parse(request.FormValue("segment"))
	dimension, dimensionErr := strconv.Atoi(request.FormValue("dimension"))
	out := &sender{to: response}
	if err = errors.Join(err, dimensionErr); err == nil {
		err = hnsw.SaveGraph(out, filepath.Join(s.Folder, segment.String()), dimension)
	}
	if err != nil && !out.began {
		http.Error(response, err.Error(), http.StatusConflict)
	}
}

// giveReceipt for a copy. A volume that cannot store it is still backed up.
func (s *sidecar) giveReceipt(response http.ResponseWriter, request *http.Request) {
	asked, given := backupport.QuestionIn(request), backupport.Receipts{}
	_ = s.locked(func() (err error) {
		given.Before, given.After, err = state.ChangeReceipt(s.Folder, func(r receipt.Receipt) receipt.Receipt {
			return r.Next(asked.Newest, asked.GivenUp)
		})
		return err
	})
	given.Write(response.Header())
}

// A sender stops if the client does not read for a minute. SQLite cannot shorten its WAL while a copy is open.
type sender struct {
	to    http.ResponseWriter
	began bool
}

func (s *sender) Write(part []byte) (int, error) {
	s.began = true
	if err := http.NewResponseController(s.to).SetWriteDeadline(time.Now().Add(time.Minute)); err != nil {
		return 0, fmt.Errorf("cannot limit the time of a write: %w", err)
	}
	return s.to.Write(part)
}

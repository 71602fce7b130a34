package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"runtime/debug"
	"sync"
	"time"

	"golang.org/x/net/netutil"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/access"
	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/openfiles"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// mostConnections to each port. Each connection can take 0.3 MB.
const mostConnections = 50

// Watch the volume of a running server.
type Watch struct {
	Relay
	arguments.Watch

	// Password is the file of an optional Secret.
	Password string `default:"/backup/RESTIC_PASSWORD" help:"File with the password of the repository for backups."`
	Proxy    string `default:":8000" help:"Address of the proxy."`

	// state is locked while its file changes.
	state    *sync.Mutex
	requests requests
	volume   *described
	// tokens is nil without the proxy.
	tokens *access.Tokens
	// steps is nil without a continuous backup.
	steps *steps
}

// Run until the Pod ends. Other failures than of the proxy are only logged: a container that fails makes the Pod unready.
func (w Watch) Run(ctx context.Context, out io.Writer) error {
	log := func(err error) { fmt.Fprintln(out, err) }
	if w.Report != "" {
		w.awaitChange(ctx, w.Report, log)
		return nil
	}
	defer volume.Occupy(w.Folder)()
	w.state, w.requests = &sync.Mutex{}, newRequests()
	files := &openfiles.Raiser{Folder: w.Folder}
	defer func() {
		if ctx.Err() != nil && w.inPod() {
			w.outliveServer()
			w.syncIndexes(context.WithoutCancel(ctx), files, log)
		}
	}()
	if w.inPod() {
		go files.Run(ctx, log)
	}
	if w.Continuous {
		w.steps = &steps{source: continuous.Source{Folder: w.Folder, State: w.state}, started: time.Now()}
		defer w.steps.source.Close()
		w.History = new(max(ptr.Deref(w.History, v1alpha1.DefaultHistory), continuous.LeastHistory))
	} else if _, err := state.ChangeLineage(w.Folder, func(string) string { return "" }); err != nil {
		log(err)
	}
	w.volume = &described{read: func() (report.Volume, error) {
		found, err := volume.Describe(ctx, w.Folder)
		found.OpenFilesLimit = files.Limit()
		return found, err
	}}
	// The garbage collector then runs more often, which costs little here.
	debug.SetGCPercent(20)
	clients := sync.WaitGroup{}
	defer clients.Wait()
	if w.Tokens != "" {
		w.tokens = access.NewTokens(w.Tokens, w.LimitedTokens, log)
		if err := w.protect(ctx, out, &clients); err != nil {
			return err // Nobody can reach the server until the agent runs again.
		}
	}
	go serve(ctx, log, w.Address, w.forPlugin(), nil)
	if backups, config, err := w.forBackups(); err != nil {
		log(err)
	} else {
		go serve(ctx, log, w.Backups, backups, config)
	}
	go w.rebuild(ctx, log)
	go w.watchForStall(ctx, log)
	w.keep(ctx, log)
	return nil
}

// protect the server with a proxy.
func (w Watch) protect(ctx context.Context, out io.Writer, clients *sync.WaitGroup) error {
	server, err := url.Parse(w.Server)
	if err != nil {
		return fmt.Errorf("cannot read the URL of the server: %w", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", w.Proxy)
	if err != nil {
		return fmt.Errorf("cannot serve clients: %w", err)
	}
	owners := func(ctx context.Context, id string, found func(id, tenant, database string)) error {
		return chromadb.Owners(ctx, w.Folder, id, found)
	}
	proxy := access.New(server, w.tokens, owners, access.Log(slog.New(slog.NewJSONHandler(out, nil))), w.requests.observe)
	clients.Go(func() {
		if err := (access.Server{Certificate: w.Certificate}).Serve(ctx, listener, proxy); err != nil {
			fmt.Fprintln(out, err)
		}
	})
	return nil
}

// keep and compact the log. The last check is when the Pod ends, so that the volume has the number of the server's starts. Later writes are safe: the
// server itself keeps the log, and the database has this setting.
//
// If the status of the volume changes, keep ends to report it. A proxy runs on: another container then reports the status.
func (w Watch) keep(ctx context.Context, log func(error)) {
	keeper := volume.Keeper{Folder: w.Folder, History: ptr.Deref(w.History, v1alpha1.DefaultHistory), State: w.state, Answers: w.answers}
	defer func() {
		if err := keeper.Close(); err != nil {
			log(err)
		}
	}()
	for last := false; !last; {
		last = ctx.Err() != nil
		next, err := keeper.Keep(ctx)
		if err != nil && !errors.Is(err, chromadb.ErrEmpty) {
			log(err)
		}
		if w.Tokens == "" && w.pass(w.Folder, log) {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(next):
		}
	}
}

func (w Watch) locked(change func() error) error {
	w.state.Lock()
	defer w.state.Unlock()
	return change()
}

// errHidden replaces an error that could name a collection.
var errHidden = errors.New("cannot read the volume: kubectl chroma status shows why")

// forPlugin serves the plugin and Prometheus.
func (w Watch) forPlugin() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+report.PathVolume, func(response http.ResponseWriter, request *http.Request) {
		found, err := w.volume.get()
		found.Continuous = w.steps.progress()
		if w.tokens != nil && w.tokens.HidesNames(request.Header) {
			if found = found.Totals(); err != nil {
				err = errHidden
			}
		}
		if err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
			return
		}
		response.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(response).Encode(found)
	})
	routes.HandleFunc("POST "+report.PathCheck, func(response http.ResponseWriter, _ *http.Request) {
		if err := w.locked(func() error { return volume.CheckAll(w.Folder) }); err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
		}
	})
	routes.Handle("GET "+report.PathTenants, w.tenantsForPlugin())
	routes.Handle("GET "+report.PathHistory, w.history())
	routes.Handle("GET "+report.PathMetrics, w.metrics())
	return routes
}

// serve a port that is not for clients.
func serve(ctx context.Context, log func(error), address string, handler http.Handler, secure *tls.Config) {
	server := &http.Server{
		Handler: handler, TLSConfig: secure, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, MaxHeaderBytes: 4 << 10,
		BaseContext: func(net.Listener) context.Context { return ctx },
		Protocols:   &http.Protocols{}, // With HTTP/2, clients without a token could take all memory of the agent.
	}
	server.Protocols.SetHTTP1(true)
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		log(err)
		return
	}
	listener = netutil.LimitListener(listener, mostConnections)
	if secure != nil {
		log(server.ServeTLS(listener, "", ""))
		return
	}
	log(server.Serve(listener))
}

// The described volume is kept ten times as long as reading it took. The requests need no token, and count all records.
type described struct {
	read  func() (report.Volume, error)
	mutex sync.Mutex
	found report.Volume
	until time.Time
}

func (d *described) get() (report.Volume, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	began := time.Now()
	if began.Before(d.until) {
		return d.found, nil
	}
	found, err := d.read()
	if err == nil {
		d.found, d.until = found, time.Now().Add(10*time.Since(began))
	}
	return found, err
}

// Package watch has the command that runs beside the server of a single node.
package watch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/adminport"
	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/openfiles"
	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/proxy/commit"
	"github.com/function-chroma/function-chroma/agent/proxy/search"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Watch the volume of a running server.
type Watch struct {
	termination.Relay
	arguments.Watch

	// Password is the file of an optional Secret.
	Password string `default:"/backup/RESTIC_PASSWORD" help:"File with the password of the repository for backups."`
	Proxy    string `default:":8000" help:"Address of the proxy."`
	Socket   string `default:"@function-chroma-status" help:"Unix socket at which to answer the command report."`
}

// A sidecar is the running command.
type sidecar struct {
	Watch

	// state is locked while its file changes.
	state    *sync.Mutex
	requests *proxy.RequestMetrics
	volume   *described
	// tokens is nil if the server needs none.
	tokens   *proxy.Tokens
	searcher *search.Searcher
	// steps is nil without a continuous backup.
	steps *steps
	// suspicions has a value while a check of the database is due.
	suspicions chan struct{}
	witness    *loss.Witness
	// server is the URL of the server, and commits the transport for all requests to it.
	server  *url.URL
	commits *commit.Transport
	faults  *fault.Monitor
	files   *openfiles.Raiser
	// unprepared is the status that prepare has reported, but could not store. Nil: the volume has its status.
	unprepared *v1alpha1.VolumeStatus
	// lost is closed when the volume has lost its database.
	lost chan struct{}
}

// Run until the Pod ends. Other failures than of the proxy are only logged: a container that fails makes the Pod
// unready.
func (w Watch) Run(ctx context.Context, out io.Writer) error {
	log := func(err error) { fmt.Fprintln(out, err) }
	server, err := url.Parse(w.Server)
	if err != nil {
		return fmt.Errorf("cannot read the URL of the server: %w", err)
	}
	return newSidecar(w, server, log).run(ctx, out, log)
}

func newSidecar(flags Watch, server *url.URL, log func(error)) *sidecar {
	s := &sidecar{
		Watch: flags, state: &sync.Mutex{}, requests: proxy.NewRequestMetrics(), suspicions: make(chan struct{}, 1),
		witness: &loss.Witness{}, lost: make(chan struct{}), server: server, files: &openfiles.Raiser{Folder: flags.Folder},
	}
	options := fault.Options{
		Folder: s.Folder, Volume: node.VolumeName(s.Folder), Servers: s.files.Processes, Hangs: s.hangs, Log: log,
	}
	if flags.InPod() { // Elsewhere, the files can be from the agent of another volume.
		s.witness = loss.NewWitness(flags.Folder, loss.Memory(flags.Relayed))
		s.unprepared, options.Memory = flags.Unstored(), fault.MemoryBeside(flags.Relayed)
	}
	s.faults = fault.NewMonitor(options, ptr.Deref(s.unprepared, v1alpha1.VolumeStatus{}).Fault)
	s.commits = proxy.NewCommits(s.Folder, s.faults)
	return s
}

func (s *sidecar) run(ctx context.Context, out io.Writer, log func(error)) (err error) {
	defer volume.Occupy(s.Folder)()
	defer func() {
		if ctx.Err() != nil && s.InPod() {
			err = errors.Join(err, s.stop(context.WithoutCancel(ctx), log))
		}
	}()
	if s.InPod() {
		go s.files.Run(ctx, log)
	}
	if s.Continuous {
		s.steps = &steps{
			source: continuous.Source{Folder: s.Folder, State: s.state, Failed: s.suspectAfter}, started: time.Now(),
			stopper: continuous.NewStopper(os.Getenv(report.VariablePodUID), ctx.Done()),
		}
		defer s.steps.source.Close()
		s.History = new(max(ptr.Deref(s.History, v1alpha1.DefaultHistory), continuous.LeastHistory))
	} else if _, err := state.ChangeLineage(s.Folder, func(string) string { return "" }); err != nil {
		log(err)
	}
	s.volume = &described{read: func() (report.Volume, error) {
		found, err := keeper.Describe(ctx, s.Folder)
		s.suspectAfter(err)
		found.OpenFilesLimit = s.files.Limit()
		return found, err
	}}
	// The garbage collector then runs more often, which costs little here.
	debug.SetGCPercent(20)
	// The last requests of clients need the monitor too.
	following, stopFollowing := context.WithCancel(context.WithoutCancel(ctx))
	defer stopFollowing()
	go s.faults.Run(following)
	searched := matching.Open(s.Folder, buffer.Scaled(48<<20))
	defer searched.Close()
	s.searcher = search.New(searched, !s.OnlyCorrections)
	clients := sync.WaitGroup{}
	defer clients.Wait()
	serving, endServing := context.WithCancel(ctx)
	defer endServing()
	s.tokens = proxy.NewTokens(s.Tokens, s.LimitedTokens, s.IssuedTokens, log)
	room, plugin := s.newRoomMaker(log), s.forPlugin()
	if err := s.serveClients(serving, out, room, plugin, &clients); err != nil {
		return err // Nobody can reach the server until the agent runs again.
	}
	if s.InPod() {
		go s.serveStatus(ctx, log)
	}
	go adminport.Serve(ctx, log, s.Address, plugin, nil)
	backups, endBackups := context.WithCancel(context.WithoutCancel(ctx))
	defer endBackups()
	go s.serveBackups(backups, log)
	go s.rebuild(ctx, log)
	go s.watchForStall(ctx, log)
	go s.watchForDamage(ctx, log)
	go s.watchForLoss(ctx)
	go s.guardWAL(ctx, room.Gauge.Guard, log)
	go s.followCapacity(ctx, room.Gauge, log)
	s.keep(ctx, room.Keeper, log)
	if ctx.Err() != nil && s.InPod() && s.steps != nil {
		fmt.Fprintln(out, s.steps.stopper.Wait(s.serverEnded()))
	}
	return nil
}

// serveClients with the proxy.
func (s *sidecar) serveClients(
	ctx context.Context, out io.Writer, room *keeper.RoomMaker, plugin http.Handler, clients *sync.WaitGroup,
) error {
	if _, port, _ := net.SplitHostPort(s.Proxy); port == s.server.Port() {
		return errors.New("--server and --proxy have the same port, so the proxy would send each request to itself")
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.Proxy)
	if err != nil {
		return fmt.Errorf("cannot serve clients: %w", err)
	}
	logged := proxy.Log(slog.New(slog.NewJSONHandler(out, nil)))
	handler := s.unlessLost(s.server, proxy.New(s.server, proxy.Node{
		Tokens: s.tokens, Commits: s.commits, Room: room, RefusalOfDrop: room.RefusalOf, Searcher: s.searcher,
		Owners: func(ctx context.Context, id string, found func(id, tenant, database string)) error {
			return chromadb.Owners(ctx, s.Folder, id, found)
		},
		HasDimension: func(ctx context.Context, id string) bool { return chromadb.HasDimension(ctx, s.Folder, id) },
		SpaceAtRisk:  func(ctx context.Context, id string) string { return chromadb.SpaceAtRisk(ctx, s.Folder, id) },
	}, logged, s.requests.Observe))
	clients.Go(func() {
		// With the agent's small heap, the garbage collector would run after every few searches. Nothing uses this memory,
		// but Go clears all of it if a part was in use before. So it must fit into the container.
		ballast := make([]byte, buffer.Scaled(32<<20))
		defer runtime.KeepAlive(ballast)
		if err := (proxy.Server{Certificate: s.Certificate}).Serve(ctx, listener, s.withPluginRoutes(handler, plugin)); err != nil {
			fmt.Fprintln(out, err)
		}
	})
	return nil
}

// keep and compact the log. The last check is when the Pod ends, so that the volume has the number of the server's
// starts. Later writes are safe: the server itself keeps the log, and the database has this setting.
func (s *sidecar) keep(ctx context.Context, logKeeper *keeper.Keeper, log func(error)) {
	defer func() {
		if err := logKeeper.Close(); err != nil {
			log(err)
		}
	}()
	for last := false; !last; {
		last = ctx.Err() != nil
		if s.witness.SeesLoss() {
			s.reportLoss(ctx, log)
			return
		}
		next, err := logKeeper.Keep(ctx)
		s.suspectAfter(err)
		if err != nil && !errors.Is(err, chromadb.ErrEmpty) {
			log(err)
		}
		select {
		case <-ctx.Done():
		case <-s.lost:
		case <-time.After(next):
		}
	}
}

func (s *sidecar) locked(change func() error) error {
	s.state.Lock()
	defer s.state.Unlock()
	return change()
}

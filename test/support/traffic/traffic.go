// Package traffic sends the requests of four kinds of applications to a Chroma at the same time, without retries. Each
// application is a tenant, and checks its answers against what it has written.
package traffic

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// The tenants of the applications. Each needs a database with the name Database.
const (
	Files   = "files"
	Memory  = "memory"
	Web     = "web"
	Imports = "imports"

	Database = "main"
)

// Tenants returns all tenants.
func Tenants() []string { return []string{Files, Memory, Web, Imports} }

// A Target is the Chroma that gets the requests.
type Target struct {
	URL string
	// Tokens by tenant. Without them, the requests have none.
	Tokens map[string]string
	// Transport returns the connections of one more client.
	Transport func() *http.Transport
}

// A Plan says how much the applications do. The same seed gives the same writes.
type Plan struct {
	Seed uint64
	// Rounds of the application Files. The others do a fixed multiple. Closing End stops all earlier.
	Rounds int
	End    <-chan struct{}
	// Pace is the least time that a round of Files takes. Zero: all applications run at full speed.
	Pace time.Duration
	// Halfway is called when Files has done half of its rounds, while all applications go on. It can be nil.
	Halfway func()
}

// A Result has all that the applications have seen.
type Result struct {
	// Requests are all that were sent, and FileSearches those that overlap with a refresh.
	Requests, FileSearches int
	// Failures are the errors of requests, with their tenant and their operation.
	Failures []string
	// Wrong are the answers that contradict the acknowledged writes.
	Wrong []string
	// Answers that do not depend on the timing, as JSON. Two servers must give the same ones.
	Answers map[string]string
	// Written bytes of vectors and documents.
	Written int64
}

// A run of all applications.
type run struct {
	Target
	Plan

	mutex  sync.Mutex
	result Result
}

// Run all applications, and close their connections.
func Run(ctx context.Context, target Target, plan Plan) Result {
	r := &run{Target: target, Plan: plan, result: Result{Answers: map[string]string{}}}
	var applications sync.WaitGroup
	for _, application := range []func(context.Context, *run){refreshFiles, rememberChats, serveWeb, importAgain} {
		applications.Go(func() { application(ctx, r) })
	}
	applications.Wait()
	return r.result
}

func (r *run) note(change func(*Result)) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	change(&r.result)
}

// repeat a step for a share of the plan's rounds, at the same share of its pace.
func (r *run) repeat(ctx context.Context, perRound float64, step func(round int)) {
	for round := range int(float64(r.Rounds) * perRound) {
		next := time.After(time.Duration(float64(r.Pace) / perRound))
		step(round)
		select {
		case <-r.End:
			return
		default:
		}
		select {
		case <-ctx.Done():
			return
		case <-next:
		}
	}
}

// A session is one client of a tenant.
type session struct {
	*client.Client

	run       *run
	tenant    string
	transport *http.Transport
}

// patience of a client is longer than the gateway holds a request.
const patience = 2 * time.Minute

func (r *run) connect(tenant string) session {
	s := session{run: r, tenant: tenant, transport: r.Transport()}
	via := &http.Client{Transport: Once{Transport: s.transport, Token: r.Tokens[tenant]}, Timeout: patience}
	s.Client = client.NewVia(r.URL, via).In(tenant, Database)
	return s
}

func (s session) close() { s.transport.CloseIdleConnections() }

// ok counts a request, and says whether it has succeeded.
func (s session) ok(operation string, err error) bool {
	s.run.note(func(result *Result) {
		if result.Requests++; err != nil {
			at := time.Now().Format(time.TimeOnly)
			result.Failures = append(result.Failures, fmt.Sprintf("%s %s %s: %v", at, s.tenant, operation, err))
		}
	})
	return err == nil
}

func (s session) wrongf(format string, arguments ...any) {
	s.run.note(func(result *Result) {
		result.Wrong = append(result.Wrong, s.tenant+": "+fmt.Sprintf(format, arguments...))
	})
}

// answered notes an answer that another server must give too. A paced run is too long to keep them.
func (s session) answered(name string, answer any) {
	if text, err := json.Marshal(answer); err != nil {
		s.wrongf("%s: %v", name, err)
	} else if s.run.Pace == 0 {
		s.run.note(func(result *Result) { result.Answers[s.tenant+"/"+name] = string(text) })
	}
}

// open a collection as get_or_create_collection does.
func (s session) open(ctx context.Context, name string) (id string, opened bool) {
	var found client.Collection
	path := "/tenants/" + s.tenant + "/databases/" + Database + "/collections"
	err := s.Call(ctx, http.MethodPost, path, map[string]any{"name": name, "get_or_create": true}, &found)
	return found.ID, s.ok("get_or_create", err)
}

// ErrRetried is a failure that Go's transport has hidden. Chroma's Python client would have shown it.
var ErrRetried = errors.New("the connection broke, and the transport sent the request again")

// Once sends a request with a token, if there is one, and fails a request that needed a second attempt.
type Once struct {
	*http.Transport

	Token string
}

// RoundTrip implements http.RoundTripper.
func (o Once) RoundTrip(request *http.Request) (*http.Response, error) {
	var attempts atomic.Int32
	trace := &httptrace.ClientTrace{GetConn: func(string) { attempts.Add(1) }}
	request = request.Clone(httptrace.WithClientTrace(request.Context(), trace))
	request.GetBody = nil // So the transport cannot repeat a write.
	if o.Token != "" {
		request.Header.Set("X-Chroma-Token", o.Token)
	}
	response, err := o.Transport.RoundTrip(request)
	if err == nil && attempts.Load() > 1 {
		return nil, errors.Join(ErrRetried, response.Body.Close())
	}
	return response, err
}

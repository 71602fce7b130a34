package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"runtime"
	"time"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/internal/report"
)

// headerAgent has the token of the agent in a response to a backup.
const headerAgent = "Authentication-Info"

// forBackups serves backups, with TLS. The tokens prove who both sides are, not the certificate.
func (w Watch) forBackups() (http.Handler, *tls.Config, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot create a key: %w", err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(nil, template, template, public, private)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot create a certificate: %w", err)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+report.PathExport, w.export)
	routes.HandleFunc("POST "+report.PathBackup, w.backedUp)
	routes.HandleFunc("GET "+report.PathTenants, w.tenants)
	if w.steps != nil {
		routes.HandleFunc("POST "+report.PathStep, w.steps.answer)
		routes.HandleFunc("POST "+report.PathContinuous, w.steps.hear)
	}
	server, err := url.Parse(w.Server)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot read --server: %w", err)
	}
	// A backup may read all data, but change none.
	api := &httputil.ReverseProxy{Transport: &http.Transport{}, Rewrite: func(request *httputil.ProxyRequest) {
		request.SetURL(server)
		request.Out.Header.Del("Authorization")
	}}
	routes.Handle("GET /api/v2/", api)
	routes.Handle("POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection}/get", api)
	routes.Handle("POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection}/query", api)
	authorized := func(response http.ResponseWriter, request *http.Request) {
		// The kubelet can create the file while the server runs.
		password, err := os.ReadFile(w.Password)
		client, agent, unbound := backup.Tokens(string(password), *request.TLS)
		given := request.Header.Get("Authorization")
		if err != nil || unbound != nil || len(password) == 0 || subtle.ConstantTimeCompare([]byte(client), []byte(given)) != 1 {
			http.Error(response, "the request needs the token of this Chroma's backups", http.StatusUnauthorized)
			return
		}
		response.Header().Set(headerAgent, agent)
		routes.ServeHTTP(response, request)
	}
	return http.HandlerFunc(authorized), &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}},
	}, nil
}

// backedUp remembers a successful backup for the metrics.
func (w Watch) backedUp(response http.ResponseWriter, request *http.Request) {
	if w.steps != nil {
		w.steps.exports.Succeed()
	}
	if began, err := time.Parse(time.RFC3339, request.FormValue("began")); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
	} else if err := w.locked(func() error { return volume.BackedUp(w.Folder, began) }); err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
	}
}

// export the database to a backup.
func (w Watch) export(response http.ResponseWriter, request *http.Request) {
	if volume.HasUnknownFormat(request.Context(), w.Folder) {
		http.Error(response, errUnknownFormat.Error(), http.StatusNotImplemented)
		return
	}
	if w.steps != nil && request.FormValue("unscheduled") == "true" {
		began := time.Now()
		if !w.steps.exports.Allows(began) {
			http.Error(response, "its last copies gave no backup, so the next one waits", http.StatusConflict)
			return
		}
		defer func() { w.steps.exports.Count(began, time.Now()) }()
	}
	// Each page is garbage at once. With the agent's small heap, the garbage collector would take more time than the copy.
	ballast := make([]byte, 8<<20)
	defer runtime.KeepAlive(ballast)
	out := &sender{to: response}
	buffer := bufio.NewWriterSize(out, 1<<20)
	err := volume.Export(request.Context(), w.Folder, buffer)
	if err == nil {
		err = buffer.Flush()
	}
	switch {
	case err == nil:
	case !out.began:
		http.Error(response, err.Error(), http.StatusConflict)
	default:
		panic(http.ErrAbortHandler) // The client sees that the copy is incomplete.
	}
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

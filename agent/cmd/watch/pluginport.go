package watch

import (
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/internal/report"
)

// errHidden replaces an error that could name a collection.
var errHidden = errors.New("cannot read the volume: kubectl chroma status shows why")

// forPlugin serves the plugin and Prometheus. Everyone can reach these routes, so the public ones must have only numbers and states.
func (s *sidecar) forPlugin() http.Handler {
	private := http.NewServeMux()
	private.HandleFunc("POST "+report.PathCheck, s.requestCheck)
	private.HandleFunc("GET "+report.PathTenants, s.tenantsForPlugin)
	private.Handle("GET "+report.PathHistory, s.history())

	public := http.NewServeMux()
	public.HandleFunc("GET "+report.PathVolume, s.describeVolume)
	public.Handle("GET "+report.PathMetrics, s.metrics())
	public.Handle("/", s.onlyAdmitted(private))
	return public
}

func (s *sidecar) describeVolume(response http.ResponseWriter, request *http.Request) {
	found, err := s.volume.get()
	found.Continuous, found.Prepared = s.steps.progress(), s.withFault(found.Prepared)
	if found.Prepared != nil && found.Prepared.Fault != "" && err != nil { // The fault is the reason.
		found.ContentUnknown, err = true, nil
	}
	if !s.admits(request) {
		found = found.Totals()
		if err != nil {
			err = errHidden
		}
	}
	if err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
		return
	}
	response.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(response).Encode(found); err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
	}
}

func (s *sidecar) requestCheck(response http.ResponseWriter, _ *http.Request) {
	if err := s.locked(func() error { return keeper.CheckAll(s.Folder) }); err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
	}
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

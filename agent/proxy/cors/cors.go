package cors

import (
	"context"
	"net/http"
	"sync"
	"time"
)

const (
	allowOrigin = "Access-Control-Allow-Origin"
	anyOrigin   = "*"
	// mostKnown origins. A Chroma allows at most 64, but a proxy in between could repeat any origin.
	mostKnown = 1000
	// longestQuestion delays an answer that is ready.
	longestQuestion = 2 * time.Second
)

// IsPreflight says whether a browser asks if a page may send a request. It sends no token with this question.
func IsPreflight(request *http.Request) bool {
	return request.Method == http.MethodOptions && request.ContentLength == 0 &&
		request.Header.Get("Access-Control-Request-Method") != ""
}

// Origins that a server allows.
type Origins struct {
	heartbeat string
	transport http.RoundTripper

	mutex sync.Mutex
	known map[string]bool
}

// New returns the origins of the server with this heartbeat. The configured ones count until the server has answered.
func New(heartbeat string, transport http.RoundTripper, configured ...string) *Origins {
	o := &Origins{heartbeat: heartbeat, transport: transport, known: map[string]bool{}}
	for _, origin := range configured {
		o.known[origin] = true
	}
	return o
}

// Allowed says whether the server has allowed the origin of a request when it last answered.
func (o *Origins) Allowed(request *http.Request) bool { return o.headerFor(request) != "" }

// headerFor a request is the value that the server has last given to Access-Control-Allow-Origin. It can be empty.
func (o *Origins) headerFor(request *http.Request) string {
	origin := request.Header.Get("Origin")
	o.mutex.Lock()
	defer o.mutex.Unlock()
	switch {
	case origin != "" && o.known[anyOrigin]:
		return anyOrigin
	case o.known[origin]:
		return origin
	}
	return ""
}

// note the header of the server's answer to an origin.
func (o *Origins) note(origin, allowed string) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if allowed != anyOrigin {
		delete(o.known, anyOrigin)
	}
	if allowed == "" {
		delete(o.known, origin)
	} else if len(o.known) < mostKnown {
		o.known[allowed] = true
	}
}

// ask the server about the origin of a request. Without an answer, the last one stays.
func (o *Origins) ask(request *http.Request) {
	ctx, cancel := context.WithTimeout(request.Context(), longestQuestion)
	defer cancel()
	question, err := http.NewRequestWithContext(ctx, http.MethodGet, o.heartbeat, nil)
	if err != nil {
		return
	}
	origin := request.Header.Get("Origin")
	question.Header.Set("Origin", origin)
	response, err := o.transport.RoundTrip(question)
	if err != nil {
		return
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		o.note(origin, response.Header.Get(allowOrigin))
	}
}

// Complete the answers of a handler with the headers that the server would have given them.
func (o *Origins) Complete(next http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Header.Get("Origin") != "" {
			response = &answer{ResponseWriter: response, origins: o, request: request}
		}
		next.ServeHTTP(response, request)
	})
}

// An answer to a page.
type answer struct {
	http.ResponseWriter

	origins *Origins
	request *http.Request
	// replaced says that a failed preflight became 200, so Write drops the body of the error.
	replaced bool
}

func (a *answer) WriteHeader(status int) {
	header, failed := a.Header(), status >= http.StatusBadRequest
	origin, allowed := a.request.Header.Get("Origin"), header.Get(allowOrigin)
	switch {
	case status < http.StatusOK:
	case allowed != "":
		a.origins.note(origin, allowed)
	case failed || a.origins.Allowed(a.request):
		a.origins.ask(a.request)
		if allowed = a.origins.headerFor(a.request); allowed != "" {
			header.Set(allowOrigin, allowed)
			header.Set("Access-Control-Expose-Headers", "Retry-After")
			header.Add("Vary", "Origin")
		}
	}
	// A browser hides the error of a preflight. So the preflight passes, and the request itself gets the error.
	if a.replaced = failed && IsPreflight(a.request) && allowed != ""; a.replaced {
		status = http.StatusOK
		header.Del("Content-Type")
		header.Del("Retry-After")
		header.Set("Content-Length", "0")
		header.Set("Access-Control-Allow-Methods", "*")
		header["Access-Control-Allow-Headers"] = a.request.Header.Values("Access-Control-Request-Headers")
	}
	a.ResponseWriter.WriteHeader(status)
}

func (a *answer) Write(part []byte) (int, error) {
	if a.replaced {
		return len(part), nil
	}
	return a.ResponseWriter.Write(part)
}

// Unwrap is for http.ResponseController.
func (a *answer) Unwrap() http.ResponseWriter { return a.ResponseWriter }

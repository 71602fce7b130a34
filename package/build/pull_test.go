package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

const registryUser, registryPassword = "workflow", "correct-horse"

// A guardedRegistry needs a login for each write, as GitHub's does.
type guardedRegistry struct {
	host string
	// private matches the paths that also need a login to be read.
	private atomic.Pointer[regexp.Regexp]
}

func startRegistry(t *testing.T) *guardedRegistry {
	t.Helper()
	guarded, store := &guardedRegistry{}, registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	guarded.private.Store(regexp.MustCompile(""))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		public := r.Method == http.MethodGet && r.URL.Path != "/v2/" && !guarded.private.Load().MatchString(r.URL.Path)
		if !public && (user != registryUser || password != registryPassword) {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		store.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	guarded.host = strings.TrimPrefix(server.URL, "http://")
	return guarded
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestPullUsesNoCredentials(t *testing.T) {
	all := []string{"function-chroma", "configuration-chroma", "configuration-chroma-claims", "charts/function-chroma"}
	type result struct {
		Failed []string
		Advice bool
	}
	cases := map[string]struct {
		private, version string
		want             result
	}{
		"Public":       {"^$", "v1.2.3", result{}},
		"Private":      {"", "v1.2.3", result{all, true}},
		"PrivateChart": {"/charts/", "v1.2.3", result{all[3:], true}},
		"PrivateBlobs": {"/team/function-chroma/blobs/", "v1.2.3", result{all[:1], true}},
		"NotPushed":    {"^$", "v1.2.4", result{all, false}},
	}
	guarded, login := startRegistry(t), t.TempDir()
	// The workflow has logged in before.
	t.Setenv("DOCKER_CONFIG", login)
	must(t, os.WriteFile(filepath.Join(login, "config.json"),
		fmt.Appendf(nil, `{"auths": {%q: {"username": %q, "password": %q}}}`, guarded.host, registryUser, registryPassword), 0o600))
	for _, repository := range all {
		tag, err := name.NewTag(guarded.host + "/team/" + repository + ":v1.2.3")
		must(t, err)
		var content remote.Taggable
		if repository == all[0] {
			content, err = random.Index(64, 2, 2)
		} else {
			content, err = random.Image(64, 1)
		}
		must(t, err)
		must(t, remote.Push(tag, content, remote.WithAuthFromKeychain(authn.DefaultKeychain)))
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			guarded.private.Store(regexp.MustCompile(tc.private))
			r := release(t, guarded.host+"/team/function-chroma")
			r.Version = tc.version
			message := fmt.Sprint(r.Pull(t.Context()))
			got := result{Advice: strings.Contains(message, "make pull VERSION=v1.2.3 REGISTRY="+guarded.host+"/team")}
			for _, match := range regexp.MustCompile(`cannot pull \S+?/team/(\S+):v`).FindAllStringSubmatch(message, -1) {
				got.Failed = append(got.Failed, match[1])
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Pull(): -want, +got:\n%s\n%s", diff, message)
			}
		})
	}
}

package proxy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// outdated is the age at which files are read again. The kubelet needs about a minute to update them anyway.
const outdated = time.Second

// A reloaded value comes from files that can change. After an error, the last good value stays.
type reloaded[T any] struct {
	read  func() (T, error)
	mutex sync.Mutex
	value T
	good  bool
	last  time.Time
}

func newReloaded[T any](read func() (T, error)) *reloaded[T] { return &reloaded[T]{read: read} }

func (r *reloaded[T]) get() (T, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if time.Since(r.last) < outdated && r.good {
		return r.value, nil
	}
	value, err := r.read()
	if err == nil {
		r.value, r.good, r.last = value, true, time.Now()
	} else if r.good {
		err = nil
	}
	return r.value, err
}

// Certificates returns the certificate of a folder with the files of a Secret of type kubernetes.io/tls. The tokens need reloaded anyway, so it
// is simpler than the certwatcher of controller-runtime.
func Certificates(folder string) func() (*tls.Certificate, error) {
	return newReloaded(func() (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(filepath.Join(folder, "tls.crt"), filepath.Join(folder, "tls.key"))
		if err != nil {
			return nil, fmt.Errorf("cannot read the certificate: %w", err)
		}
		return &pair, nil
	}).get
}

// A mountedSecret is a folder that the kubelet updates. Without a folder, it is empty.
type mountedSecret struct {
	folder string
	// version is the folder to which the kubelet's link led when data was read. Empty: there is no such link.
	version string
	data    map[string][]byte
}

var errUpdated = errors.New("the kubelet is updating the Secret")

// updated returns the current files, all of one version. It does not read a thousand files again if the version is the same.
func (s mountedSecret) updated() (_ mountedSecret, changed bool, _ error) {
	currentVersion := func() string {
		version, _ := os.Readlink(filepath.Join(s.folder, "..data"))
		return version
	}
	if s.folder == "" || s.version != "" && s.version == currentVersion() {
		return s, false, nil
	}
	next := mountedSecret{folder: s.folder, version: currentVersion(), data: map[string][]byte{}}
	folder := filepath.Join(s.folder, next.version)
	files, err := os.ReadDir(folder)
	for _, file := range files {
		if err == nil && !strings.HasPrefix(file.Name(), "..") { // These are the kubelet's own.
			next.data[file.Name()], err = os.ReadFile(filepath.Join(folder, file.Name()))
		}
	}
	if err == nil && next.version != currentVersion() {
		err = errUpdated
	}
	return next, true, err
}

// ReadSecret returns the files of a mounted Secret by their keys.
func ReadSecret(folder string) (map[string][]byte, error) {
	secret, _, err := mountedSecret{folder: folder}.updated()
	return secret.data, err
}

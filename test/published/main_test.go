package main

import (
	"io"
	"log"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
)

func TestMissingImageIsNamed(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	path := server.Listener.Addr().String() + "/chromadb"
	var all []string
	for _, version := range distributed.Versions() {
		all = append(all, version.Images(path)...)
	}
	last := len(all) - 1
	for _, image := range all[:last] {
		tag, _ := name.NewTag(image)
		if err := remote.Write(tag, empty.Image); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(all[last:], lookUp(t.Context(), path, io.Discard)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

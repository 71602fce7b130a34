//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/images"
)

// Each image of Vald gets both tags, so that a test can change the image.
const (
	valdTag      = "v1.8.1"
	otherValdTag = "nightly"
)

// A valdChart is what the Helm operator installs for a ValdRelease.
type valdChart struct {
	folder string
	values map[string]string
}

// standInChart has the program in the folder vald instead of Vald's servers.
func (s *scene) standInChart() valdChart {
	s.Helper()
	image, err := pushValdStandIn()
	if err != nil {
		s.Fatal(err)
	}
	return valdChart{folder: filepath.Join(s.root, "test", "e2e", "vald", "chart"), values: map[string]string{"image": image}}
}

// sharedChart is the stand-in for tests in which one namespace has the Valds of several clusters. Vald's own chart cannot do that.
func (s *scene) sharedChart() valdChart {
	s.Helper()
	chart := s.standInChart()
	chart.values["sharedNamespace"] = "true"
	return chart
}

func hasRealVald() bool { return os.Getenv("E2E_VALD_IMAGES")+os.Getenv("E2E_VALD_CHECKOUT") != "" }

// chosenChart is that of Vald if the variables name it, and otherwise the stand-in.
func (s *scene) chosenChart() valdChart {
	s.Helper()
	if !hasRealVald() {
		return s.standInChart()
	}
	if err := pushValdImages(); err != nil {
		s.Fatal(err)
	}
	checkout := os.Getenv("E2E_VALD_CHECKOUT")
	if !filepath.IsAbs(checkout) {
		checkout = filepath.Join(s.root, checkout)
	}
	return valdChart{folder: filepath.Join(checkout, "charts", "vald")}
}

// pushValdStandIn returns the repository of the image.
var pushValdStandIn = sync.OnceValues(func() (string, error) {
	folder, err := os.MkdirTemp("", "e2e-vald-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(folder)
	program := filepath.Join(folder, "vald")
	if err := world.goBuild(context.Background(), program, "./test/e2e/vald"); err != nil {
		return "", err
	}
	image, err := images.Program(program, nil).Build()
	if err != nil {
		return "", err
	}
	return pushTags(image, "vald-stand-in", valdTag, otherValdTag)
})

var pushValdImages = sync.OnceValue(func() error {
	source := os.Getenv("E2E_VALD_IMAGES")
	if source == "" || os.Getenv("E2E_VALD_CHECKOUT") == "" {
		return errors.New("cannot run the servers of Vald: set both E2E_VALD_IMAGES and E2E_VALD_CHECKOUT")
	}
	all := map[string][]string{"library/busybox": {"1.38.0"}}
	for server := range strings.FieldsSeq("agent-ngt discoverer-k8s lb-gateway manager-index index-creation index-save index-correction") {
		all["vdaas/vald-"+server] = []string{valdTag, otherValdTag}
	}
	for repository, tags := range all {
		image, err := readImage(source, repository, tags[0])
		if err != nil {
			return fmt.Errorf("cannot read %s from E2E_VALD_IMAGES: %w", repository, err)
		}
		if _, err := pushTags(image, repository, tags...); err != nil {
			return err
		}
	}
	return nil
})

// readImage reads from a registry, or from a folder with archives of docker save.
func readImage(source, repository, tag string) (v1.Image, error) {
	if filepath.IsAbs(source) {
		return tarball.ImageFromPath(filepath.Join(source, path.Base(repository)+".tar"), nil)
	}
	reference, err := name.NewTag(source + "/" + repository + ":" + tag)
	if err != nil {
		return nil, err
	}
	return remote.Image(reference)
}

// pushTags pushes an image to the registry of the cluster, and returns its full name without a tag.
func pushTags(image v1.Image, repository string, tags ...string) (pushed string, err error) {
	registry, transport := os.Getenv("E2E_REGISTRY"), remote.DefaultTransport
	if world.node != nil {
		registry, transport = cluster.Registry, world.node.Transport()
	}
	pushed = registry + "/" + repository
	for _, tag := range tags {
		err = errors.Join(err, images.Push(context.Background(), image, pushed+":"+tag, transport))
	}
	return pushed, err
}

package docs

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/test/e2e/provided"
)

// imagesIn returns the images in the manifests and commands of a text. A bare version is one of Chroma.
func imagesIn(text string) (images []string) {
	named := regexp.MustCompile(`(?:\bimage: +|--image[ =]|\bsed .s/[\d.]+/)["']?(\d[\d.]+\d|[\w./-]+(?::[\w.-]+)?)`)
	for _, match := range named.FindAllStringSubmatch(text, -1) {
		image := strings.TrimPrefix(match[1], "docker.io/")
		if strings.Trim(image, "0123456789.") == "" {
			image = provided.Chroma + ":" + image
		}
		images = append(images, image)
	}
	return images
}

// TestLocalNodeHasImagesOfFirstSteps reads what a user follows after make up, and the examples that it names.
func TestLocalNodeHasImagesOfFirstSteps(t *testing.T) {
	t.Chdir("..")
	store, err := provided.StoreVersion(".")
	if err != nil {
		t.Fatal(err)
	}
	has := []string{provided.Store + ":" + store}
	for _, version := range provided.ChromaVersions() {
		has = append(has, provided.Chroma+":"+version)
	}

	texts := map[string]string{"the default image": "image: " + settings.DefaultImage}
	for unread := []string{"README.md", "docs/start/tutorial.md", "test/support/up.sh"}; len(unread) > 0; unread = unread[1:] {
		if _, known := texts[unread[0]]; known {
			continue
		}
		text, err := os.ReadFile(unread[0])
		if err != nil {
			t.Fatal(err)
		}
		texts[unread[0]] = string(text)
		unread = append(unread, regexp.MustCompile(`examples/[\w/-]+\.yaml`).FindAllString(string(text), -1)...)
	}

	usesStore := false
	for path, text := range texts {
		for _, image := range imagesIn(text) {
			usesStore = usesStore || strings.HasPrefix(image, provided.Store)
			if !slices.Contains(has, image) {
				t.Errorf("%s names %s, but make up provides only %v", path, image, has)
			}
		}
	}
	if !usesStore {
		t.Error("the test has not found the manifest of the tutorial's store")
	}
}

func TestImagesAreFound(t *testing.T) {
	for text, want := range map[string][]string{
		"      image: docker.io/versity/versitygw:v1.0.0": {"versity/versitygw:v1.0.0"},
		`{name: shell, image: "busybox"}`:                 {"busybox"},
		"kubectl chroma upgrade plan team --image 1.4.1":  {"chromadb/chroma:1.4.1"},
		"kubectl run probe --image=example.org/curl:8":    {"example.org/curl:8"},
		"sed 's/1.4.1/1.1.1/; /namespace:/d' team.yaml":   {"chromadb/chroma:1.1.1"},
		"No test has run an official image, or a cloud.":  nil,
	} {
		if diff := cmp.Diff(want, imagesIn(text)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", text, diff)
		}
	}
}

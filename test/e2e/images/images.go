package images

import (
	"context"
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/function-chroma/function-chroma/test/server"
)

// nonRoot is the user of images whose program needs no root permissions.
const nonRoot = "65532:65532"

// Program is an image of one static program.
func Program(binary string, change func(*v1.Config)) Image {
	config := v1.Config{Entrypoint: []string{"/" + filepath.Base(binary)}, User: nonRoot}
	if change != nil {
		change(&config)
	}
	return Image{
		Layers: []Layer{{Files: map[string]string{filepath.Base(binary): binary}, Folders: []string{"tmp"}}},
		Config: config,
	}
}

// Crossplane has the contents of the official image: the program, and the definitions that it installs.
func Crossplane(binary, cluster string) Image {
	return Image{
		Layers: []Layer{{
			Files: map[string]string{
				"usr/local/bin/crossplane":         binary,
				"crds":                             filepath.Join(cluster, "crds"),
				"webhookconfigurations/usage.yaml": filepath.Join(cluster, "webhookconfigurations", "usage.yaml"),
			},
			Folders: []string{"tmp"},
		}},
		Config: v1.Config{Entrypoint: []string{"/usr/local/bin/crossplane"}, User: nonRoot},
	}
}

//go:embed chroma/chroma.js
var chromaScript string

// chromaBinding is where the image has the native server.
const chromaBinding = "app/binding"

// Chroma behaves like the official image: the same entrypoint, arguments, configuration file and default user. The server is the real one,
// from the npm package of the release.
func Chroma(ctx context.Context, version string) (Image, error) {
	dumbInit, err := exec.LookPath("dumb-init")
	if err != nil {
		return Image{}, fmt.Errorf("cannot make an image of Chroma: %w", err)
	}
	files, err := server.Fetch(ctx, version, dumbInit)
	if err != nil {
		return Image{}, err
	}
	base := Layer{
		Files: map[string]string{"usr/bin/node": files.Node, "usr/bin/dumb-init": dumbInit},
		// Depending on its distribution, the loader searches lib or lib64.
		Links:   map[string]string{"bin": "usr/bin", "lib": "usr/lib", "lib64": "usr/lib", "usr/lib64": "lib"},
		Folders: []string{"tmp", "data"},
	}
	for name, file := range files.Libraries {
		base.Files["usr/lib/"+name] = file
	}
	return Image{
		Layers: []Layer{base, {
			Files: map[string]string{chromaBinding: files.Binding},
			Texts: map[string]string{"usr/local/bin/chroma": chromaScript, "config.yaml": "persist_path: \"/data\"\n"},
		}},
		Config: v1.Config{
			Entrypoint: []string{"dumb-init", "--", "chroma"},
			Cmd:        []string{"run", "/config.yaml"},
			Env:        []string{"PATH=/usr/local/bin:/usr/bin:/bin"},
		},
	}, nil
}

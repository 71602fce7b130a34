package main

import (
	"archive/tar"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// nonRoot is the user of images without an /etc/passwd, by convention. Crossplane runs functions as another
// non-root user, unless a DeploymentRuntimeConfig says otherwise.
const nonRoot = "65532:65532"

// compression of the layer. The default level is the fastest one, and every node with a Chroma downloads the result.
const compression = 6

// programs in the runtime image: the function, the agent that runs beside each single-node Chroma, and restic for its backups.
func programs() []string { return []string{"function", "agent", "restic"} }

// compile the programs for Linux, statically and reproducibly. The tags drop gRPC's trace pages, as in the Makefile, and gRPC from restic,
// as in restic's own releases. restic is a module of its own, so that its dependencies do not change those of the function.
func (r Release) compile(ctx context.Context, architecture, folder string) error {
	for module, packages := range map[string][]string{
		".":              {"./function", "./agent"},
		"package/restic": {"github.com/restic/restic/cmd/restic"},
	} {
		arguments := append([]string{
			"build", "-trimpath", "-buildvcs=false", "-tags=grpcnotrace,disable_grpc_modules", "-gcflags=all=-dwarf=false",
			"-ldflags=-s -w -buildid=", "-o", folder + "/",
		}, packages...)
		cmd := exec.CommandContext(ctx, "go", arguments...)
		cmd.Dir = filepath.Join(r.Root, module)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture)
		cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr

		if err := cmd.Run(); err != nil {
			return fmt.Errorf("cannot compile the programs for %s: %w", architecture, err)
		}
	}

	return nil
}

// addFile to an archive under its base name.
func addFile(archive *tar.Writer, path string, mode int64) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("cannot read a file of the image: %w", err)
	}
	return addContent(archive, filepath.Base(path), mode, content)
}

func addContent(archive *tar.Writer, path string, mode int64, content []byte) error {
	err := archive.WriteHeader(&tar.Header{Name: path, Typeflag: tar.TypeReg, Mode: mode, Size: int64(len(content)), Format: tar.FormatUSTAR})
	if err == nil {
		_, err = archive.Write(content)
	}
	if err != nil {
		return fmt.Errorf("cannot archive %s: %w", path, err)
	}
	return nil
}

// image with only the programs in a folder, and the module's LICENSE and NOTICE. It has no times, so that it stays the same.
func (r Release) image(folder, architecture string) (v1.Image, error) {
	files := &bytes.Buffer{}
	archive := tar.NewWriter(files)

	for _, program := range programs() {
		// Any user can run the programs. Linux hides the memory and the mounts of a process whose user cannot read its
		// program. That keeps the agent's Secrets from the server, which has the same user and sees the process.
		mode := int64(0o755)
		if program == "agent" {
			mode = 0o711
		}

		if err := addFile(archive, filepath.Join(folder, program), mode); err != nil {
			return nil, err
		}
	}

	for _, text := range []string{"LICENSE", "NOTICE"} {
		if err := addFile(archive, filepath.Join(r.Root, text), 0o644); err != nil {
			return nil, err
		}
	}

	if err := archive.Close(); err != nil {
		return nil, fmt.Errorf("cannot archive the programs: %w", err)
	}

	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(files.Bytes())), nil
	}, tarball.WithCompressionLevel(compression), tarball.WithCompressedCaching)
	if err != nil {
		return nil, fmt.Errorf("cannot make a layer: %w", err)
	}

	img, err := mutate.AppendLayers(empty.Image, layer)
	if err != nil {
		return nil, fmt.Errorf("cannot add a layer: %w", err)
	}

	config, err := img.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("cannot read the image's configuration: %w", err)
	}

	config.OS, config.Architecture = "linux", architecture
	config.Config = v1.Config{
		Entrypoint:   []string{"/" + programs()[0]},
		User:         nonRoot,
		ExposedPorts: map[string]struct{}{"9443/tcp": {}, "8080/tcp": {}},
	}

	img, err = mutate.ConfigFile(img, config)
	if err != nil {
		return nil, fmt.Errorf("cannot configure the image: %w", err)
	}

	return img, nil
}

// runtimeImage of the function as a tarball.
func (r Release) runtimeImage(ctx context.Context, architecture, folder string) (string, error) {
	if err := r.compile(ctx, architecture, folder); err != nil {
		return "", err
	}

	img, err := r.image(folder, architecture)
	if err != nil {
		return "", err
	}

	archive := filepath.Join(folder, "runtime.tar")
	tag, err := name.NewTag(r.function() + ":" + r.Version)
	if err != nil {
		return "", fmt.Errorf("cannot name the image: %w", err)
	}

	if err := tarball.WriteToFile(archive, tag, img); err != nil {
		return "", fmt.Errorf("cannot write the runtime image: %w", err)
	}

	return archive, nil
}

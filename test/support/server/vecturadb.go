package server

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// VecturaDB is the newest version of VecturaDB that PyPI has. Where a function of this package takes a version, previews are VecturaDB's.
const VecturaDB = "1.0.0-preview.3.post1"

// runWheel calls the command of the container image, which the native part of the Python package has. It needs no other package.
const runWheel = `import sys; sys.path.insert(0, sys.argv[1]); import chromadb_rust_bindings; chromadb_rust_bindings.cli(sys.argv[2:])`

// A Wheel is a release of the Python package vecturadb, for Linux on amd64.
type Wheel struct {
	// Version of VecturaDB, as in the tag of its image.
	Version string
	// SHA256 that the file must have.
	SHA256 string
}

// Wheels that the tests know, the oldest first.
func Wheels() []Wheel {
	return []Wheel{
		{"1.0.0-preview.1", "ca0423d2be0ad050733793ee76cce45d96b05f038d4f9fc7ccf41b43dd796f46"},
		{"1.0.0-preview.2", "413469928282d7222d86fe66f5693a060f41bdcdfedb560144caca75d50d9e5c"},
		{"1.0.0-preview.3", "0788ec9d9d40de38bac25a9b7cbc5ab69d10fdf3fcb20478b489d3a18087507e"},
		{VecturaDB, "54ae6a41c145ee38640ee778d58ee5d16e25745bd007488a6a0eca142023429c"},
	}
}

// IsVecturaDB says whether a version is a preview. Chroma has none.
func IsVecturaDB(version string) bool { return strings.Contains(version, "-preview.") }

// requirement for pip. Only a version that the tests know has a hash.
func requirement(version string) string {
	if !IsVecturaDB(version) {
		return "chromadb==" + version
	}
	line := "vecturadb==" + strings.Replace(version, "-preview.", "rc", 1)
	for _, wheel := range Wheels() {
		if wheel.Version == version {
			line += " --hash=sha256:" + wheel.SHA256
		}
	}
	return line
}

// productOf a version, which is also the name of its command.
func productOf(version string) string {
	if IsVecturaDB(version) {
		return "vecturadb"
	}
	return "chroma"
}

// FetchWheel of a version, and return the folder with its Python packages. The error is an ErrUnavailable when the machine is at fault.
func FetchWheel(ctx context.Context, version string) (string, error) {
	interpreter, _, err := python(ctx)
	if err != nil {
		return "", err
	}
	cache, err := cacheFolder()
	if err != nil {
		return "", err
	}
	return once(cache, productOf(version)+"-"+version, func(folder string) error {
		if err := os.WriteFile(filepath.Join(folder, "requirements.txt"), []byte(requirement(version)), 0o600); err != nil {
			return fmt.Errorf("cannot write the requirements: %w", err)
		}
		return command(ctx, folder, nil, interpreter, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--only-binary=:all:",
			"--target=.", "--requirement=requirements.txt")
	})
}

// python returns the program and the folder of its standard library. Version managers put a script on the PATH, which would get
// the signals, and which follows .python-version only inside the repository.
func python(ctx context.Context) (interpreter, library string, err error) {
	paths, err := exec.CommandContext(ctx, "python3", "-c", "import os, sys; print(sys.executable); print(os.path.dirname(os.__file__))").Output()
	if err != nil {
		return "", "", fmt.Errorf("cannot find Python: %w: %w", ErrUnavailable, err)
	}
	interpreter, library, _ = strings.Cut(strings.TrimSpace(string(paths)), "\n")
	return interpreter, library, nil
}

func installWheel(ctx context.Context, version string) (Program, error) {
	interpreter, _, err := python(ctx)
	if err != nil {
		return nil, err
	}
	folder, err := FetchWheel(ctx, version)
	if err != nil {
		return nil, err
	}
	product := productOf(version)
	return native{name: product + " " + version, words: []string{interpreter, "-I", "-S", "-B", "-c", runWheel, folder, product}}, nil
}

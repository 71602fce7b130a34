package server

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed ops.txt
var opsRequirements string

// OpsVersion is the Chroma that chromadb-ops runs with. Its command fts rebuild opens the data with this version.
const OpsVersion = "1.5.9"

// Ops is the folder with chromadb-ops, the maintenance tool that many users run on their data.
type Ops string

// InstallOps from PyPI, or from the cache. The error is an ErrUnavailable when the machine is at fault.
func InstallOps(ctx context.Context) (Ops, error) {
	python, err := exec.CommandContext(ctx, "python3", "--version").Output()
	if err != nil {
		return "", fmt.Errorf("cannot run Python: %w: %w", ErrUnavailable, err)
	}
	cache, err := cacheFolder()
	if err != nil {
		return "", err
	}
	folder, err := once(cache, fmt.Sprintf("ops-%.4x", sha256.Sum256(append(python, opsRequirements...))), func(folder string) error {
		_, packages, _ := strings.Cut(opsRequirements, "\n")
		install := []string{"-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--only-binary=:all:", "--target=."}
		return command(ctx, folder, nil, "python3", append(install, strings.Fields(packages)...)...)
	})
	return Ops(folder), err
}

// Command runs chops with these arguments.
func (o Ops) Command(ctx context.Context, arguments ...string) *exec.Cmd {
	chops := exec.CommandContext(ctx, "python3", append([]string{filepath.Join(string(o), "bin", "chops")}, arguments...)...)
	chops.Env = append(os.Environ(), "PYTHONPATH="+string(o), "ANONYMIZED_TELEMETRY=False", "_TYPER_STANDARD_TRACEBACK=1")
	return chops
}

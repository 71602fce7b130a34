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

// Ops is chromadb-ops, the maintenance tool that many users run on their data.
type Ops struct{ interpreter, folder string }

// InstallOps from PyPI, or from the cache. The error is an ErrUnavailable when the machine is at fault.
func InstallOps(ctx context.Context) (Ops, error) {
	interpreter, library, err := python(ctx)
	if err != nil {
		return Ops{}, err
	}
	cache, err := cacheFolder()
	if err != nil {
		return Ops{}, err
	}
	folder, err := once(cache, fmt.Sprintf("ops-%.4x", sha256.Sum256([]byte(library+opsRequirements))), func(folder string) error {
		_, packages, _ := strings.Cut(opsRequirements, "\n")
		// chroma-hnswlib has no wheel after Python 3.12, so pip compiles it.
		install := []string{"-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--only-binary=:all:", "--no-binary=chroma-hnswlib", "--target=."}
		return command(ctx, folder, nil, interpreter, append(install, strings.Fields(packages)...)...)
	})
	return Ops{interpreter: interpreter, folder: folder}, err
}

// Command runs chops with these arguments.
func (o Ops) Command(ctx context.Context, arguments ...string) *exec.Cmd {
	chops := exec.CommandContext(ctx, o.interpreter, append([]string{filepath.Join(o.folder, "bin", "chops")}, arguments...)...)
	chops.Env = append(os.Environ(), "PYTHONPATH="+o.folder, "ANONYMIZED_TELEMETRY=False", "_TYPER_STANDARD_TRACEBACK=1")
	return chops
}

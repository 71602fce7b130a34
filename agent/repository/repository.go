// Package repository saves, lists and restores backups. The package catalog decides which ones, and the package restic
// does the I/O.
package repository

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/restic"
)

// ErrNoPassword says that the Pod has no Secret for the repository.
var ErrNoPassword = errors.New("the Secret in spec.backup.repositorySecret does not exist, or has no " +
	restic.PasswordVariable)

// A Repository has the backups of one or more Chromas and Valds.
type Repository struct {
	restic.Client
}

// Flags of each command that uses a repository. Its address and credentials are in restic's own variables.
type Flags struct {
	Restic string `default:"/restic" help:"Path of the program restic."`
}

// Open the repository, with a folder for restic's temporary files.
func (f Flags) Open(scratch string) Repository {
	return Repository{restic.Client{Program: f.Restic, Scratch: scratch}}
}

// OpenWithFolder also returns an empty folder for a copy. All files are below a temporary folder.
func (f Flags) OpenWithFolder(temporary string) (Repository, string, error) {
	root, err := filepath.Abs(temporary) // restic runs in another folder.
	if err != nil {
		return Repository{}, "", fmt.Errorf("cannot create a folder for the copy: %w", err)
	}
	copied, scratch := filepath.Join(root, "copy"), filepath.Join(root, "scratch")
	if err := errors.Join(os.RemoveAll(copied), os.MkdirAll(copied, 0o700), os.MkdirAll(scratch, 0o700)); err != nil {
		return Repository{}, "", fmt.Errorf("cannot create a folder for the copy: %w", err)
	}
	return f.Open(scratch), copied, nil
}

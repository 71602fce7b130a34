package releases

import (
	"context"
	"errors"
	"os"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A Volume that a release has written.
type Volume struct{ contents contents }

// UnpackVolume copies the volume of a recording into a folder.
func UnpackVolume(ctx context.Context, archive, folder string) (_ Volume, err error) {
	scratch, err := os.MkdirTemp("", "recording-")
	if err != nil {
		return Volume{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	stored, then := data(scratch), answers{}
	err = errors.Join(stored.unpack(ctx, archive), readJSON(stored.answers(), &then), os.CopyFS(folder, os.DirFS(stored.volume())))
	return Volume{then.Volume}, err
}

// Differ says how the answers of a server differ from the recorded ones.
func (v Volume) Differ(ctx context.Context, chroma *client.Client) string {
	got, err := read(ctx, chroma)
	if err != nil {
		return err.Error()
	}
	return v.contents.diff(got)
}

func (c contents) diff(got contents) string {
	// A cosine index stores normalized vectors, and rounds them again when it is built.
	return cmp.Diff(c, got, cmpopts.EquateEmpty(), cmpopts.EquateApprox(0, 1e-6))
}

package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// RestoreFiles restores the files of a volume. It checks a user's own snapshot before the download, because the kubelet
// repeats a failed restore for ever.
func (r Restic) RestoreFiles(ctx context.Context, from Snapshot, folder string, progress func(report.Progress)) error {
	if from.Contents().Format == "" {
		if err := r.findDatabase(ctx, from); err != nil {
			return err
		}
	}
	return r.Restore(ctx, from.ID, folder, progress)
}

// findDatabase returns an error unless the top folder of a snapshot has the database.
func (r Restic) findDatabase(ctx context.Context, in Snapshot) error {
	output, err := r.run(ctx, r.Scratch, "find", "--no-lock", "--snapshot="+in.ID, sqlite.Database)
	if err != nil {
		return err
	}
	var found []struct {
		Matches []struct {
			Path string `json:"path"`
		} `json:"matches"`
	}
	if err := json.NewDecoder(bytes.NewReader(output)).Decode(&found); err != nil {
		return fmt.Errorf("cannot read the files of the snapshot %.8s: %w", in.ID, err)
	}
	cause := "has no " + sqlite.Database
	for _, snapshot := range found {
		for _, file := range snapshot.Matches {
			if file.Path == "/"+sqlite.Database {
				return nil
			}
			cause = fmt.Sprintf("has %s in the folder %.200q, not in its top folder", sqlite.Database, path.Dir(file.Path))
		}
	}
	return fmt.Errorf("the snapshot %.8s %s. To create one that you can restore, run in the folder with %s: "+
		"restic backup --host %s *", in.ID, cause, sqlite.Database, in.Of())
}

// ReadFile returns a file in the top folder of a snapshot.
func (r Restic) ReadFile(ctx context.Context, id, name string) ([]byte, error) {
	return r.run(ctx, r.Scratch, "dump", "--no-lock", id, "/"+name)
}

package repository

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
)

// readArchive streams a snapshot as a tar archive.
func (r Repository) readArchive(ctx context.Context, id string, read func(io.Reader) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	download, dump := io.Pipe()
	var dumping sync.WaitGroup
	dumping.Go(func() { dump.CloseWithError(r.Dump(ctx, id, dump)) })
	err := read(download)
	cancel()
	_ = download.CloseWithError(err) // It never fails.
	dumping.Wait()
	return err
}

// eachFile calls visit for the files in an archive of restic.
func eachFile(archive io.Reader, visit func(name string, content io.Reader) error) error {
	files := tar.NewReader(archive)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return fmt.Errorf("cannot download a file: %w", err)
		}
		if header.Typeflag == tar.TypeDir {
			continue
		}
		if err := visit(header.Name, files); err != nil {
			return err
		}
	}
	// restic also ends the archive after a failure, which only its exit code shows.
	if _, err := io.Copy(io.Discard, archive); err != nil {
		return fmt.Errorf("cannot download all files: %w", err)
	}
	return nil
}

package backup

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/records"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// saveRecords reads all records of a source, and saves them.
func (s saver) saveRecords(
	ctx context.Context, from transfer.Source, began time.Time, out io.Writer,
) (*v1alpha1.BackupStatus, error) {
	transfer.LimitMemory()
	var problems []string
	var suspicion string
	read := func(ctx context.Context, folder string) (archive.Saved, error) {
		return archive.Save(ctx, from, folder, records.LogProgress(out))
	}
	var unsaved error
	if vald, is := from.(*valdstore.Store); is {
		readAll := read
		read = func(ctx context.Context, folder string) (archive.Saved, error) {
			// A crash must not lose what the backup has: the next backup would lack it, and retention would delete this one.
			// The first save also makes all vectors readable, and the second has the writes in between.
			fmt.Fprintln(out, "The agents of Vald index and save their vectors.")
			before := vald.Save(ctx)
			saved, err := readAll(ctx, folder)
			if err == nil {
				unsaved = cmp.Or(before, vald.Save(ctx))
			}
			return saved, err
		}
		s.review = func(ctx context.Context, earlier catalog.Catalog, contents *catalog.Contents) (err error) {
			// After a lost index, the replicas disagree for a known reason, and the advice for them would lose vectors.
			suspicion, err = s.judgeAgents(ctx, vald, earlier, contents)
			if err == nil && len(contents.Incomplete) == 0 && suspicion == "" {
				problems = append(problems, compareReplicas(ctx, vald, out)...)
			}
			return err
		}
	}
	status, err := s.save(ctx, began, func(ctx context.Context, folder string) (catalog.Contents, int64, error) {
		saved, err := read(ctx, folder)
		problems = append(saved.Report.Problems(), saved.Report.Warnings()...)
		if unsaved != nil && len(saved.Incomplete) == 0 {
			problems = slices.Insert(problems, 0, fmt.Sprintf("A crash can still lose vectors of this backup, so back up again when the agents can save: %v.", unsaved))
		}
		records.LogFailures(out, saved.Report)
		contents := catalog.Contents{
			Format: catalog.FormatOfRecords(), Collections: len(saved.Report.Collections), Records: saved.Report.Total().Written,
			Incomplete: saved.Incomplete,
		}
		return contents, saved.Size, err
	})
	if err != nil {
		return nil, err
	}
	status.Message = sentences(status.Message, suspicion)
	if len(problems) > 0 {
		first := fmt.Sprintf("%.400s", problems[0])
		if len(problems) > 1 {
			first = sentences(first, fmt.Sprintf("The log of the Job has %d more.", len(problems)-1))
		}
		status.Message = sentences(first, status.Message)
	}
	return status, nil
}

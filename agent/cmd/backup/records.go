package backup

import (
	"context"
	"fmt"
	"io"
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
	if vald, is := from.(*valdstore.Store); is {
		s.review = func(ctx context.Context, earlier catalog.Catalog, contents *catalog.Contents) (err error) {
			suspicion, err = s.judgeAgents(ctx, vald, earlier, contents)
			if err == nil && len(contents.Incomplete) == 0 {
				problems = append(problems, compareReplicas(ctx, vald, out)...)
			}
			return err
		}
	}
	status, err := s.save(ctx, began, func(ctx context.Context, folder string) (catalog.Contents, int64, error) {
		saved, err := archive.Save(ctx, from, folder, records.LogProgress(out))
		problems = append(saved.Report.Problems(), saved.Report.Warnings()...)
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

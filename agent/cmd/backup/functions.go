package backup

import (
	"context"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/sysdb"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
)

const attachedFunctions = `SELECT input_collection_id, name, output_collection_name FROM attached_functions
	WHERE NOT is_deleted ORDER BY name`

// withFunctions warns of attached functions, which only Postgres lists. The archive keeps the warning for the restore.
type withFunctions struct {
	chromaapi.Forks

	postgres string
}

// Catalog succeeds without the functions, because the records are complete.
func (w withFunctions) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := w.Forks.Catalog(ctx, of)
	if err != nil || len(catalog.Gaps) > 0 { // Postgres has just failed.
		return catalog, err
	}
	functions, err := sysdb.Query(ctx, w.postgres, attachedFunctions)
	if err != nil {
		w.Warn(fmt.Errorf("cannot list the attached functions: %w", err))
	}
	for _, row := range functions {
		at := slices.IndexFunc(catalog.Collections, func(c transfer.Collection) bool { return c.ID == string(row[0]) })
		if at >= 0 {
			catalog.Collections[at].Warnings = append(catalog.Collections[at].Warnings, fmt.Sprintf(
				"The backup lacks its attached function %.100q, which fills %.100q. "+
					"After a restore, call attach_function again.",
				row[1], row[2]))
		}
	}
	return catalog, nil
}

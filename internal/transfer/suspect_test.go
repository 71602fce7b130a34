package transfer_test

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
)

// A suspected source says so in its catalog.
type suspected struct{ transfer.Source }

func (s suspected) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := s.Source.Catalog(ctx, of)
	for i := range catalog.Collections {
		catalog.Collections[i].Suspect = "it has lost its index"
	}
	return catalog, err
}

func open(t *testing.T, folder string) *archive.Archive {
	t.Helper()
	backup, err := archive.Open(folder)
	must(t, err)
	return backup
}

func TestSuspectSourceOnlyAdds(t *testing.T) {
	from := &side{Rand: rand.New(rand.NewPCG(1, 1))}
	from.Put(from.record("missing"), from.record("different"))
	saved, folder := save(t, suspected{from})
	if len(saved.Incomplete) != 1 {
		t.Errorf("the backup lacks %q, want its collection", saved.Incomplete)
	}
	for name, source := range map[string]transfer.Source{"Server": suspected{from}, "Backup": open(t, folder)} {
		t.Run(name, func(t *testing.T) {
			to := &side{}
			to.Put(from.record("different"), from.record("surplus"))
			want := to.Records()
			want["missing"] = from.Records()["missing"]

			plan := compare(t, source, to, transfer.Options{Confirmed: true, Delete: true})
			if !plan.Losses().None() {
				t.Errorf("the plan has the losses %+v", plan.Losses())
			}
			report, err := plan.Apply(t.Context())
			must(t, err)
			if diff := cmp.Diff(want, to.Records()); diff != "" || report.Err() == nil {
				t.Errorf("the result is %v. The target: -want, +got:\n%s", report.Err(), diff)
			}
			wantSentence(t, report.Problems(), "suspect, because it has lost its index")
		})
	}
}

package catalog

import (
	"cmp"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// List describes the backups of a NAMESPACE/NAME, the oldest data first. Only the last full backup has a Loss. The ID
// can be empty. If it is that of a snapshot with steps, the list ends their chain there.
func (c Catalog) List(of, id string) ([]v1alpha1.BackupStatus, error) {
	all := c.Backups(of)
	if len(all) == 0 {
		return []v1alpha1.BackupStatus{}, c.errIfAnyUnreadable()
	}
	if named, err := c.Choose(Choice{Of: of, Snapshot: id}); err == nil {
		all[slices.IndexFunc(all, named.sameEntry)] = named
	}
	doubt := ""
	_, err := c.Choose(Choice{Of: of, Owner: all[len(all)-1].UID})
	if err != nil && !errors.Is(err, ErrNoChoice) {
		doubt = err.Error()
	}
	last, _ := lastWhere(all, func(b Backup) bool { return b.Steps == nil && b.isComparable() })
	list := make([]v1alpha1.BackupStatus, len(all))
	for i, b := range all {
		status := b.status()
		status.OwnerUID, status.RepositoryDamage = b.UID, doubt
		if (b.isDeclared || b.isMeantEmpty) && i > 0 {
			status.ConfirmedLoss = all[i-1].ID
		}
		switch {
		case b.Full() == nil:
			status.Continues, status.Message = b.Steps.FullID, "The repository has lost the full backup of these steps."
		case b.Steps != nil:
			status.Continues = b.Full().ID
			_, status.Message = c.LossesAt(b).warning(b)
		case b.ID == last.ID:
			status.Loss, status.Message = c.LossesAt(b).warning(b)
		}
		list[i] = status
	}
	return list, nil
}

func (b Backup) status() v1alpha1.BackupStatus {
	status := v1alpha1.BackupStatus{
		Snapshot: b.ID, Time: metav1.NewTime(b.Time), Size: b.Size, Image: b.Image,
		Collections: int64(b.Collections), Records: int64(b.Records),
	}
	if !b.isComplete() {
		status.Incomplete = &b.Incomplete
	}
	if b.Behind != "" {
		status.Behind = &v1alpha1.NewerBackup{Snapshot: b.Behind}
	}
	if len(b.Agents) > 0 {
		status.Agents = &b.Agents
	}
	if b.ThroughAPI() {
		status.Method = v1alpha1.BackupThroughAPI
	}
	if !b.History.Empty() {
		status.CoversFrom, status.CoversTo = new(metav1.NewTime(b.History.From)), new(metav1.NewTime(b.History.To))
	}
	return status
}

// FromList returns the catalog of what the agent of any release has listed, in the agent's order. It can choose a
// backup, but knows nothing of losses or retention.
func FromList(of string, list []v1alpha1.BackupStatus) Catalog {
	all := make([]Backup, len(list))
	for i := range list {
		status := &list[i]
		b := Backup{
			Records: int(status.Records), Incomplete: status.IncompleteCollections(),
			ID: status.Snapshot, Of: of, UID: status.OwnerUID, Time: status.Time.Time,
			chain: cmp.Or(status.Continues, status.Snapshot), place: place{byClock: true},
			hasCount:   status.Image != "", // A user's own snapshot has neither.
			isDeclared: status.ConfirmedLoss != "", isMeantEmpty: status.ConfirmedLoss != "" && status.Records == 0,
		}
		if status.Method == v1alpha1.BackupThroughAPI {
			b.Format = FormatOfRecords()
		}
		if status.CoversFrom != nil && status.CoversTo != nil {
			b.History = coverage.Span{From: status.CoversFrom.Time, To: status.CoversTo.Time}
		}
		if status.Continues != "" {
			b.Steps = &Steps{FullID: status.Continues, Snapshot: b.ID}
			if full, found := lastWhere(all[:i], func(one Backup) bool { return one.ID == status.Continues }); found {
				b.Steps.Full = &full
			}
		}
		all[i] = b
	}
	return Catalog{byName: map[string][]Backup{of: all}}
}

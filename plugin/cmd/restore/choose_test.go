package restore

import (
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

func TestLatestBackupForLostVolume(t *testing.T) {
	full := chroma.BackupStatus{Snapshot: "full", Image: "chroma", Records: 9}
	empty := chroma.BackupStatus{Snapshot: "empty", Image: "chroma"}
	other := chroma.BackupStatus{Snapshot: "other", Image: "chroma", Records: 1}
	newer := chroma.BackupStatus{Snapshot: "newer", Image: "chroma", Records: 1, OwnerUID: "own"}
	steps := chroma.BackupStatus{Snapshot: "steps", Image: "chroma", Records: 1, Continues: "empty"}
	wiped := chroma.BackupStatus{Snapshot: "wiped", Image: "chroma", Continues: "full"}
	for name, tc := range map[string]struct {
		all  []chroma.BackupStatus
		own  *chroma.BackupStatus
		want string
	}{
		"WipedBeforeLastBackup": {[]chroma.BackupStatus{full, empty}, &empty, "full"},
		"AlwaysEmpty":           {[]chroma.BackupStatus{empty}, &empty, "empty"},
		"OtherCluster":          {[]chroma.BackupStatus{full, other}, &full, "full"},
		"StatusIsOlder":         {[]chroma.BackupStatus{full, newer, other}, &full, "newer"},
		"NoStatusYet":           {[]chroma.BackupStatus{newer, other}, nil, "newer"},
		"OtherBeforeWipe":       {[]chroma.BackupStatus{newer, other, empty}, &empty, "newer"},
		"StepsOfStatus":         {[]chroma.BackupStatus{full, empty, steps, other}, &empty, "steps"},
		"WipedInSteps":          {[]chroma.BackupStatus{full, wiped}, &full, "wiped"},
		"NoOwnBackup":           {[]chroma.BackupStatus{full, other}, nil, "other"},
		"SnapshotOfUser":        {[]chroma.BackupStatus{full, {Snapshot: "manual"}}, nil, "manual"},
	} {
		if got, err := chooseListed(tc.all, catalog.Choice{Of: "apps/demo", Owner: "own"}, tc.own); got.ID != tc.want {
			t.Errorf("%s: want %s, got %s: %v", name, tc.want, got.ID, err)
		}
	}
}

package backup

import (
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestLatestBackupForLostVolume(t *testing.T) {
	full := chroma.BackupStatus{Snapshot: "full", Image: "chroma", Records: 9}
	empty := chroma.BackupStatus{Snapshot: "empty", Image: "chroma"}
	other := chroma.BackupStatus{Snapshot: "other", Image: "chroma", Records: 1}
	for name, tc := range map[string]struct {
		all  []chroma.BackupStatus
		own  *chroma.BackupStatus
		want string
	}{
		"WipedBeforeLastBackup": {[]chroma.BackupStatus{full, empty}, &empty, "full"},
		"AlwaysEmpty":           {[]chroma.BackupStatus{empty}, &empty, "empty"},
		"OtherCluster":          {[]chroma.BackupStatus{full, other}, &full, "full"},
		"NoOwnBackup":           {[]chroma.BackupStatus{full, other}, nil, "other"},
		"SnapshotOfUser":        {[]chroma.BackupStatus{full, {Snapshot: "manual"}}, nil, "manual"},
	} {
		if got := latestOf(tc.all, tc.own).Snapshot; got != tc.want {
			t.Errorf("%s: want %s, got %s", name, tc.want, got)
		}
	}
}

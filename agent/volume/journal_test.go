package volume

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestJournalCause(t *testing.T) {
	cases := map[string]struct {
		disk     filesystem.Space
		prepared *v1alpha1.VolumeStatus
		want     string
	}{
		"NFS":         {prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}, want: "needs a local disk"},
		"NotChecked":  {disk: filesystem.Space{Local: true}, prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked}, want: "could not check the data"},
		"Damaged":     {disk: filesystem.Space{Local: true}, prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeDatabaseDamaged}, want: "is damaged"},
		"NotPrepared": {disk: filesystem.Space{Local: true}, want: "so restart the server"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := journalCause(tc.disk, tc.prepared); !strings.Contains(got, tc.want) {
				t.Errorf("want %q, got %q", tc.want, got)
			}
		})
	}
}

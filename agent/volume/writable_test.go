package volume

import (
	"testing"

	"github.com/prometheus/procfs"
)

func TestOnlyTheFileSystemTurnsReadOnly(t *testing.T) {
	for name, tc := range map[string]struct {
		mountPoint, ofMount, ofFileSystem string
		want                              bool
	}{
		"Writable":          {"/data", "rw", "rw", false},
		"ReadOnlyContainer": {"/data", "ro", "rw", false},
		"Remounted":         {"/data", "rw", "ro", true},
		"Emergency":         {"/data", "ro", "emergency_ro", true},
		"OtherVolume":       {"/backup", "ro", "ro", false},
	} {
		mount := &procfs.MountInfo{
			MountPoint: tc.mountPoint, Options: map[string]string{tc.ofMount: ""}, SuperOptions: map[string]string{tc.ofFileSystem: ""},
		}
		if got := isReadOnly([]*procfs.MountInfo{mount}, "/data"); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}

package filesystem

import (
	"fmt"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

func TestKubeletsShareIsWithheld(t *testing.T) {
	disk := unix.Statfs_t{}
	if err := unix.Statfs(os.TempDir(), &disk); err != nil {
		t.Fatal(err)
	}
	capacity := float64(disk.Blocks) * float64(disk.Bsize)
	for name, tc := range map[string]struct {
		folder            string
		allocatable, want float64
	}{
		"Default": {os.TempDir(), 0.9, 0.15}, "K3s": {os.TempDir(), 0.95, 0.075}, "Kind": {os.TempDir(), 1, 0},
		"ReservedForSystem": {os.TempDir(), 0.5, 0.15}, "OtherDisk": {"/dev", 0.9, 0},
	} {
		t.Setenv(arguments.VariableNodeStorage, fmt.Sprintf("%.0f", tc.allocatable*capacity))
		space, err := Read(tc.folder)
		if diff := cmp.Diff(tc.want, space.Withheld/capacity, cmpopts.EquateApprox(0, 0.001)); err != nil || diff != "" {
			t.Errorf("%s: %v: -want, +got:\n%s", name, err, diff)
		}
	}
}

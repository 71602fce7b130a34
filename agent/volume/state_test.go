package volume_test

import (
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

func TestLastBackupIsOfThisVolume(t *testing.T) {
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		pvc  string
		want time.Time
	}{"Restart": {"1", began}, "Clone": {"2", time.Time{}}} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			if err := state.Write(folder, state.State{Host: state.Host{PVC: "1"}}); err != nil {
				t.Fatal(err)
			}
			if err := keeper.BackedUp(folder, began); err != nil {
				t.Fatal(err)
			}
			if _, err := prepare.Run(t.Context(), folder, prepare.Options{Host: state.Host{PVC: test.pvc}}); err != nil {
				t.Fatal(err)
			}
			if found, err := keeper.Describe(t.Context(), folder); err != nil || !found.BackedUp.Equal(test.want) {
				t.Errorf("want %v, got %v: %v", test.want, found.BackedUp, err)
			}
		})
	}
}

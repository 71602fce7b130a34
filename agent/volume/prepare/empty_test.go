package prepare

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestUnknownVolumeIsEmpty only without other files. Otherwise a user would get an empty server instead of the data.
func TestUnknownVolumeIsEmpty(t *testing.T) {
	cases := map[string]struct {
		reason, file string
		known        bool
		want         v1alpha1.VolumeState
	}{
		"New":       {reason: "Every ext4 volume has this folder.", file: "lost+found/x", want: v1alpha1.VolumeEmpty},
		"Snapshots": {reason: "A file server shows its snapshots.", file: ".snapshot/x", want: v1alpha1.VolumeEmpty},
		"Subfolder": {reason: "Another chart mounted a folder of the volume.", file: "chroma/chroma.sqlite3", want: v1alpha1.VolumeRefused},
		"Parquet":   {reason: "Chroma 0.3 had no SQLite.", file: "chroma-embeddings.parquet", want: v1alpha1.VolumeRefused},
		"Lost":      {reason: "Only the indexes are left.", file: "0a1b2c3d-0000-4000-8000-000000000001/header.bin", want: v1alpha1.VolumeRefused},
		"Declared":  {reason: "The user has declared the version.", file: "chroma-embeddings.parquet", known: true, want: v1alpha1.VolumeEmpty},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			folder, options := t.TempDir(), optionsFor(t, current)
			file := filepath.Join(folder, tc.file)
			must(t, os.MkdirAll(filepath.Dir(file), 0o700))
			must(t, os.WriteFile(file, []byte("data"), 0o600))
			options.Unknown = !tc.known
			status, err := Run(t.Context(), folder, options)
			if err != nil || status.State != tc.want {
				t.Errorf("\n%s\nRun(...): want %s, got %+v: %v", tc.reason, tc.want, status, err)
			}
		})
	}
}

func TestNewVolumePromisesOnlyProtection(t *testing.T) {
	for name, tc := range map[string]struct {
		wanted  string
		keepLog bool
		want    v1alpha1.VolumeState
	}{
		"Protected":    {"chroma=1.5.9", true, v1alpha1.VolumeEmpty},
		"WithoutLog":   {"chroma=1.5.9", false, v1alpha1.VolumeLogIncomplete},
		"VecturaDB":    {"vecturadb=1.0.0-preview.9", true, v1alpha1.VolumeNotChecked},
		"LaterVersion": {"chroma=1.5.10", true, v1alpha1.VolumeNotChecked},
	} {
		t.Run(name, func(t *testing.T) {
			options := optionsFor(t, tc.wanted)
			options.KeepLog = tc.keepLog
			status, err := Run(t.Context(), t.TempDir(), options)
			if err != nil || status.State != tc.want || !status.HadNoData() {
				t.Errorf("want a new volume that is %s, got %+v: %v", tc.want, status, err)
			}
		})
	}
}

package finding

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLogOfBackupSelectsPodsOfKind(t *testing.T) {
	for kind, want := range map[string]string{
		"Chroma":              "chroma.chromadotnet.org/chroma=demo,app.kubernetes.io/component=backup",
		"ValdOperatorRelease": "vald.vdaas.org/operator-release=demo,app.kubernetes.io/component=backup",
	} {
		failed := New(BackupFailed, Facts{"kind": kind, "name": "demo"})
		if diff := cmp.Diff(want, failed.composite("backup-pods")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", kind, diff)
		}
	}
}

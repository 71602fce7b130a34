package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// wantBackups with these numbers of records, the oldest first.
func wantBackups(t *testing.T, secret []string, want ...int64) (list []v1alpha1.BackupStatus) {
	t.Helper()
	message, _ := run(t, secret, "snapshots", "--of=apps/demo")
	must(t, json.Unmarshal([]byte(message), &list))
	var got []int64
	for _, one := range list {
		got = append(got, one.Records)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("the records of the backups: -want, +got:\n%s", diff)
	}
	return list
}

func wantLoss(t *testing.T, got, larger v1alpha1.BackupStatus, text string) {
	t.Helper()
	if got.Loss == nil || got.Loss.Snapshot != larger.Snapshot || got.Loss.Records != larger.Records ||
		got.Loss.Size == 0 || !strings.Contains(got.Message, text) {
		t.Fatalf("want a loss after %s with %q, got %+v with %+v", larger.Snapshot, text, got, got.Loss)
	}
}

func TestLargerBackupStaysUntilConfirmed(t *testing.T) {
	skip.Below(t, level.All)
	const keep = "--keep=last=1"
	f := start(t, 500)
	secret := f.store.secret("demo", password)
	full := f.mustBackup(t, secret, keep)
	must(t, f.chroma.DeleteCollection(t.Context(), "documents"))
	collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	must(t, err)
	for i := range 2 {
		add(t, f.chroma, collection.ID, i, 1)
		wantLoss(t, f.mustSave(t, secret, keep), full, "Retention keeps "+full.Snapshot[:8])
	}
	message, _ := run(t, secret, fillCommand(t.TempDir())...)
	wantLoss(t, ptr.Deref(report.ReadRestore(message).Alarm, v1alpha1.BackupStatus{}), full, "Retention keeps")
	plainRestic(t, secret, "tag", "--add=mine", full.Snapshot) // It changes the ID.
	list := wantBackups(t, secret, 500, 2)
	full = list[0]
	wantLoss(t, list[1], full, "has 500 records")
	message, _ = run(t, secret, "restore", "--folder="+t.TempDir(), "--of=demo")
	if !strings.Contains(message, "The backup "+full.Snapshot[:8]) {
		t.Errorf("want the larger backup in the result of latest, got %s", message)
	}

	if got := f.mustBackup(t, secret, keep, arguments.ConfirmLoss(full.Snapshot[:8])); got.ConfirmedLoss != full.Snapshot {
		t.Errorf("want the confirmation of %s, got %+v", full.Snapshot, got)
	}
	wantBackups(t, secret, 2)
}

// valdWith returns the flag for a stand-in whose agents have these numbers of vectors.
func valdWith(t *testing.T, counts ...int) string {
	t.Helper()
	serve := func(answer standin.Answer) string {
		listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
		must(t, err)
		go standin.Serve(t.Context(), listener, answer)
		return listener.Addr().String()
	}
	var addresses []string
	for i, count := range counts {
		config := standin.Config{Dimension: 2, DistanceType: "l2", ObjectType: "float", IndexPath: t.TempDir()}
		agent, err := standin.NewAgent(fmt.Sprint("agent-", i), config)
		must(t, err)
		addresses = append(addresses, serve(agent.Answer))
		vald, err := valdclient.New(addresses[i])
		must(t, err)
		for j := range count {
			_, err := vald.Insert(t.Context(), valdclient.Vector{ID: fmt.Sprint(i, "-", j), Values: []float32{1, float32(j)}})
			must(t, err)
		}
		vald.Close()
	}
	discover := func(context.Context) ([]string, error) { return addresses, nil }
	return "--vald-gateway=" + serve(standin.Gateway{Replicas: 1, Discover: discover}.Answer)
}

func TestLossesOfVald(t *testing.T) {
	skip.Below(t, level.All)
	folder := t.TempDir()
	secret := []string{"RESTIC_REPOSITORY=" + folder, "RESTIC_PASSWORD=" + password}
	export := func(uid string, counts ...int) (status v1alpha1.BackupStatus) {
		message, succeeded := run(t, secret, "export", valdWith(t, counts...), "--folder="+t.TempDir(), "--uid="+uid,
			"--namespace=apps", "--name=demo", "--keep=last=1")
		if json.Unmarshal([]byte(message), &status) != nil || !succeeded {
			t.Fatalf("want a backup, got %s", message)
		}
		return status
	}
	full := export("first", 20, 10)
	if diff := cmp.Diff(&map[string]int64{"agent-0": 20, "agent-1": 10}, full.Agents); diff != "" {
		t.Errorf("the agents: -want, +got:\n%s", diff)
	}
	file := filepath.Join(folder, "snapshots", full.Snapshot)
	must(t, flip(file))
	if got := export("first", 20, 0); !strings.Contains(got.RepositoryDamage, "Nothing is deleted") {
		t.Errorf("with an unreadable snapshot, want no retention, got %+v", got)
	}
	must(t, flip(file))
	wantLoss(t, export("first", 21, 0), full, "agent-1 lost all or almost all vectors")
	wantLoss(t, export("second", 1, 0), full, "An earlier object")
	wantBackups(t, secret, 30, 21, 1)
	message, _ := run(t, secret, "import", valdWith(t, 0), "--folder="+t.TempDir(), "--of=demo")
	if !strings.Contains(message, "has 30 records") {
		t.Errorf("want the larger backup in the result of latest, got %s", message)
	}
}

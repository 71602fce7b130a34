//go:build e2e && linux

package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/test/support/dataset"
)

// TestFailedDisks lets the disk fail in each way under a writing client, and loses the namespace after each.
func TestFailedDisks(t *testing.T) {
	overlap(t)
	newDiskDrill(t, "7091", map[string]any{"gateway": map[string]any{"replicas": 1}}).playAll()
}

func TestFailedDisksOfVecturaDB(t *testing.T) {
	overlap(t)
	newDiskDrill(t, "7092", map[string]any{"image": vectura}).playAll()
}

// A diskDrill has a single node with the backups of examples/team.yaml.
type diskDrill struct{ *chromaVictim }

func newDiskDrill(t *testing.T, port string, spec map[string]any) diskDrill {
	t.Helper()
	d := diskDrill{newSingleNodeVictim(t, port, 9, spec)}
	d.backUpContinuously()
	d.waitReason("Ready", "Available")
	d.writeData()
	return d
}

func (d diskDrill) playAll() {
	for _, event := range []func(){d.damageDatabase, d.emptyDisk, d.undoImport, d.detachDisk} {
		identity := func() string {
			return d.kubectl("get", "chroma/demo", "service/demo-rw", "-o", "jsonpath={.items[*].metadata.uid}")
		}
		before := identity()
		d.underWrites(event)
		if diff := cmp.Diff(before, identity()); diff != "" {
			d.Errorf("the Chroma and its Service: -before, +after:\n%s", diff)
		}
		d.underWrites(func() {
			d.loseNamespace()
			d.applyFiles()
		})
	}
}

// folder of the present volume. The released ones still name its PVC.
func (d diskDrill) folder() string {
	return filepath.Join(d.node.Folder(), "volumes", d.pvc("demo").Spec.VolumeName)
}

// emptyDisk needs no command.
func (d diskDrill) emptyDisk() {
	files, err := filepath.Glob(filepath.Join(d.folder(), "*"))
	d.must(err)
	for _, file := range files {
		d.must(os.RemoveAll(file))
	}
	d.killServer()
	d.waitState("the restore of the emptied volume", restorePatience, eachSecond(func() (string, bool) {
		last := d.state().Restore
		return fmt.Sprintf("%+v", last), last.ID == chroma.RestoreEmptied
	}))
}

// undoImport goes back to a second in place. The import is so large that its end would count as a loss.
func (d diskDrill) undoImport() {
	time.Sleep(time.Second)
	at := time.Now().UTC().Truncate(time.Second)
	time.Sleep(time.Until(at.Add(time.Second)))
	imported := dataset.Data{dataset.Default("imported"): {Space: "l2", Records: d.random.Records(2*d.data.Records(), 8)}}
	d.must(imported.Load(d.Context(), d.admin()))
	d.waitSaved("demo")
	output := d.shown(fine, "restore", "--at="+at.Format(time.RFC3339), "--into=demo", "--replace", "--yes")
	d.says(output, "as it was at "+at.Format(time.RFC3339))
	d.restoresAbandonedWrites(output, imported)
}

func (d diskDrill) restoresAbandonedWrites(output string, want dataset.Data) {
	id := regexp.MustCompile(`are still in the backup (\w+)`).FindStringSubmatch(output)
	if id == nil {
		d.Fatal("the output names no backup with the abandoned writes")
	}
	d.backUp("BackupSucceeded") // It keeps only the last backup.
	d.shown(fine, "restore", id[1], "--of=demo", "--name=abandoned", "--wait")
	for place, collection := range want {
		d.wait("the abandoned records", patience, eachSecond(func() (string, bool) {
			got, err := d.count("abandoned-rw", place)
			return fmt.Sprint(got, err), got == len(collection.Records)
		}))
	}
	d.kubectl("delete", "chroma", "abandoned")
}

func (d diskDrill) detachDisk() {
	folder := d.folder()
	d.must(os.Rename(folder, folder+"-away"))
	d.killServer()
	d.waitReason("ServerReady", "VolumeNotMounted")
	d.Logf("the reason has come %s after the Pod", time.Since(d.pod("demo").CreationTimestamp.Time).Round(time.Second))
	status := d.showStatus(unhealthy)
	d.says(status, "does not exist")
	d.obey(fine, status, "restore", "--yes")
}

// damageDatabase zeroes a page after an orderly stop.
func (d diskDrill) damageDatabase() {
	database := filepath.Join(d.folder(), "chroma.sqlite3")
	d.stopsServer("for the damage", func() { d.shown(fine, "hibernate", "demo", "--yes") })
	answer := d.inside("", "sqlite3", database, `SELECT pgoffset, pgsize FROM dbstat WHERE name = 'embedding_metadata' AND pagetype = 'leaf' LIMIT 1`)
	var offset, size int64
	_, err := fmt.Sscanf(answer, "%d|%d", &offset, &size)
	d.must(err)
	file, err := os.OpenFile(database, os.O_WRONLY, 0)
	d.must(err)
	_, err = file.WriteAt(make([]byte, size), offset)
	d.must(errors.Join(err, file.Close()))
	d.shown(fine, "wake", "demo", "--wait")
	d.kubectl("create", "job", "scheduled", "--from=cronjob/demo-backup")
	d.waitReason("DataIntact", "DatabaseDamaged")
	d.obey(fine, d.showStatus(fine), "restore", "--yes") // The exit code only says whether the server serves.
}

// A timedWrite adds one record. Without an acknowledgement, it may or may not have taken effect.
type timedWrite struct {
	record             map[string]dataset.Record
	sent, acknowledged time.Time
}

// underWrites expects that an event ends with a restore. The server must then have what it had at the printed time, and
// all that it has acknowledged since its start.
func (d diskDrill) underWrites(event func()) {
	var writes []timedWrite
	stop := d.meanwhile(func() error {
		id := fmt.Sprint("written-", time.Now().UnixNano())
		write := timedWrite{record: map[string]dataset.Record{id: {Vector: []float32{1, 2, 3, 4, 5, 6, 7, float32(len(writes))}}}, sent: time.Now()}
		err := dataset.Write(d.Context(), d.admin(), dataset.Default("plain"), "add", write.record)
		if err == nil {
			write.acknowledged = time.Now()
		}
		writes = append(writes, write)
		if statusOfAnswer(err) == http.StatusNotFound {
			return fmt.Errorf("a client sees the server without its collection: %w", err)
		}
		time.Sleep(time.Second / 2)
		return nil
	})
	d.addRecords()
	d.waitSaved("demo")
	event()
	d.waitRestored("Restored")
	d.waitReason(continuousReady, "ContinuousCurrent")
	stop()
	d.addToModel(writes)
	d.hasData()
	d.waitReason("BackupReady", "BackupSucceeded")
	if state := d.state(); !meta.IsStatusConditionTrue(state.Conditions, "DataIntact") {
		d.Errorf("the data is not intact: %+v", state.Conditions)
	}
}

// addToModel the writes that the server must have. The server decides only about those around the printed time, and
// those without an answer.
func (d diskDrill) addToModel(writes []timedWrite) {
	printed, err := time.Parse(time.RFC3339, regexp.MustCompile(`\d{4}-[-0-9]+T[0-9:.]+Z`).FindString(d.state().Restore.Message))
	d.must(err)
	started := protocol.ContainerStatus(*d.pod("demo"), objects.Container).State.Running.StartedAt.Time
	present, err := dataset.Read(d.Context(), d.admin(), "default_tenant")
	d.must(err)
	plain, lost := dataset.Default("plain"), 0
	for _, write := range writes {
		isAnswered := !write.acknowledged.IsZero()
		isKept := isAnswered && (write.acknowledged.Before(printed) || write.acknowledged.After(started))
		isOpen := !isAnswered || write.sent.Before(printed.Add(time.Second))
		for id, record := range write.record {
			if _, exists := present[plain].Records[id]; isKept || isOpen && exists {
				d.data[plain].Records[id] = record
			} else if isAnswered {
				lost++
			}
		}
	}
	d.Logf("of %d writes, the restore to %s has given up %d", len(writes), printed.Format(time.RFC3339Nano), lost)
}

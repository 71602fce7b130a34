package releases

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	backups "github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func agentOf(t *testing.T, of tree, restic string) agent {
	t.Helper()
	return agent{program: of.program(programAgent), restic: restic, scratch: t.TempDir()}
}

// eachWithData runs a test for each release that has an agent, on a copy of its data.
func eachWithData(t *testing.T, test func(t *testing.T, release string, stored data, then answers)) {
	t.Helper()
	for _, release := range recorded(t, fileData) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			stored, then := dataOf(t, release)
			server.Require(t, then.Version)
			test(t, release, stored, then)
		})
	}
}

func wantContents(t *testing.T, chroma *client.Client, want contents) {
	t.Helper()
	got, err := read(t.Context(), chroma)
	must(t, err)
	if diff := want.diff(got); diff != "" {
		t.Errorf("what the server returns: -then, +now:\n%s", diff)
	}
}

// wantRestored checks that a backup restores whole.
func wantRestored(t *testing.T, with agent, repository, version string, want contents, choice ...string) {
	t.Helper()
	volume := t.TempDir()
	_, err := with.withRepository(t.Context(), repository, append([]string{"restore", "--folder=" + volume}, choice...)...)
	must(t, err)
	status, err := with.prepare(t.Context(), volume, version)
	must(t, err)
	if !slices.Contains([]v1alpha1.VolumeState{v1alpha1.VolumeIntact, v1alpha1.VolumeIndexRebuilt}, status.State) || status.Message != "" {
		t.Errorf("want a restored volume without problems, got %+v", status)
	}
	running := server.Start(t, server.Require(t, version), repeatable(volume))
	wantContents(t, client.New(running.URL), want)
	server.StopClean(t, running)
}

// jobArguments that the current function gives to a backup of apps/demo. Its image must be the one of the running agent.
func jobArguments(t *testing.T, version string, keep int32) []string {
	t.Helper()
	chroma := &v1alpha1.Chroma{Namespace: "apps", Name: "demo"}
	chroma.Spec.Backup = &v1alpha1.Backup{Keep: &v1alpha1.BackupKeep{Last: keep}}
	server := backups.Server{Image: imageOf(version), Product: v1alpha1.ProductChroma, AgentImage: "running-agent"}
	job := backups.Backups{Name: chroma.Name, Namespace: chroma.Namespace, UID: "demo-uid", Spec: chroma.Spec.Backup}.CronJob(server).Spec.JobTemplate
	container := job.Spec.Template.Spec.Containers[0]
	if *container.Image != "running-agent" {
		t.Errorf("want a backup with the image of the running agent, got %s", *container.Image)
	}
	return container.Args
}

// describe a volume as the plugin does.
func describe(t *testing.T, watching watcher) (found report.Volume) {
	t.Helper()
	status, body, err := call(t.Context(), http.MethodGet, watching.url+report.PathVolume)
	must(t, err)
	if status != http.StatusOK || json.Unmarshal(body, &found) != nil {
		t.Errorf("want a volume, got %d: %s", status, body)
	}
	return found
}

func (c contents) records() (count int64) {
	for _, one := range c {
		count += int64(len(one.Records.IDs))
	}
	return count
}

func TestVolumeOpensWhole(t *testing.T) {
	t.Parallel()
	eachWithData(t, func(t *testing.T, release string, stored data, then answers) {
		now := agentOf(t, current(t), "")
		if indexes, _ := filepath.Glob(filepath.Join(stored.volume(), "*", "index_metadata.pickle")); len(indexes) < len(places()) {
			t.Fatalf("want a recording with an index for each collection, got %v", indexes)
		}
		// Only the version record on the volume can refuse this version: it has the same data format.
		if status, _ := now.prepare(t.Context(), stored.volume(), "1.5.8"); status.State != v1alpha1.VolumeRefused {
			t.Errorf("want a refused downgrade, got %+v", status)
		}
		// On another PVC, the agent trusts no file.
		clone, _ := dataOf(t, release)
		message, err := now.run(t.Context(), nil, "prepare", "--folder="+clone.volume(), "--pvc=cloned", "--version=chroma="+then.Version)
		must(t, err)
		if status := (v1alpha1.VolumeStatus{}); json.Unmarshal(message, &status) != nil || status.State != v1alpha1.VolumeIntact {
			t.Errorf("want an intact volume, got %s", message)
		}
		must(t, stored.serve(t.Context(), now, then.Version, func(chroma *client.Client, watching watcher) error {
			wantContents(t, chroma, then.Volume)
			last := then.Backups[len(then.Backups)-1].Status.Time.Time
			if found := describe(t, watching); !found.LogKept || !found.BackedUp.Equal(last) {
				t.Errorf("want a kept log, and the last backup at %v, got %+v", last, found)
			}
			return nil
		}))
	})
}

func TestBackupsRestoreWhole(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	eachWithData(t, func(t *testing.T, _ string, stored data, then answers) {
		now := agentOf(t, current(t), program.Restic(t))
		for i, backup := range then.Backups {
			snapshot := backup.Status.Snapshot
			if i == len(then.Backups)-1 {
				snapshot = "latest"
			}
			wantRestored(t, now, stored.repository(), then.Version, backup.Contents, "--of=apps/"+backup.Name, "--snapshot="+snapshot)
		}
		for name, want := range then.Listed {
			for i := range want { // Earlier releases stored the UID, but did not list it.
				want[i].OwnerUID = name + "-uid"
			}
			got, err := now.snapshots(t.Context(), stored.repository(), "apps/"+name)
			must(t, err)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("the backups of %s: -then, +now:\n%s", name, diff)
			}
		}
	})
}

// backUp a Pod into the recorded repository. The retention must keep the last old backup of demo, and that of the other Chroma.
func backUp(t *testing.T, pod, job agent, stored data, then answers) {
	t.Helper()
	var status v1alpha1.BackupStatus
	var written contents
	must(t, stored.serve(t.Context(), pod, then.Version, func(chroma *client.Client, watching watcher) (err error) {
		if err := write(t.Context(), chroma, rounds); err != nil {
			return err
		}
		if written, err = read(t.Context(), chroma); err != nil {
			return err
		}
		if status, err = job.backup(t.Context(), stored.repository(), watching, jobArguments(t, then.Version, 2)); err != nil {
			return err
		}
		if found := describe(t, watching); found.Records != written.records() || !found.BackedUp.Equal(status.Time.Time) {
			t.Errorf("want %d records, and the last backup at %v, got %+v", written.records(), status.Time, found)
		}
		if code, body, err := call(t.Context(), http.MethodPost, watching.url+report.PathCheck); err != nil || code != http.StatusOK {
			t.Errorf("want an accepted check, got %d, %v: %s", code, err, body)
		}
		return nil
	}))
	if status.Warnings() != "" || status.Records != written.records() {
		t.Errorf("want a backup of %d records without warnings, got %+v", written.records(), status)
	}
	for name, added := range map[string][]string{"demo": {status.Snapshot}, "other": nil} {
		listed, err := pod.snapshots(t.Context(), stored.repository(), "apps/"+name)
		must(t, err)
		var got []string
		for _, one := range listed {
			got = append(got, one.Snapshot)
		}
		old := then.Listed[name]
		if diff := cmp.Diff(append([]string{old[len(old)-1].Snapshot}, added...), got); diff != "" {
			t.Errorf("the backups of %s after the retention: -want, +got:\n%s", name, diff)
		}
	}
	check := exec.CommandContext(t.Context(), job.restic, "check", "--read-data", "--no-cache")
	check.Env = append(os.Environ(), secretOf(stored.repository())...)
	_, err := output(check)
	must(t, err)
	wantRestored(t, agentOf(t, current(t), job.restic), stored.repository(), then.Version, written, "--of=apps/demo")
	if pod.program != job.program { // A user can go back to the old release.
		wantRestored(t, pod, stored.repository(), then.Version, written, "--of=apps/demo")
	}
}

func TestBackupsContinueInOldRepository(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	eachWithData(t, func(t *testing.T, _ string, stored data, then answers) {
		now := agentOf(t, current(t), program.Restic(t))
		backUp(t, now, now, stored, then)
	})
}

// After an upgrade, a Pod keeps its agent, and gets Jobs from the current function. When the Pod is replaced, a Job can still be running.
func TestOldAndCurrentAgentWorkTogether(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	eachWithData(t, func(t *testing.T, release string, _ data, _ answers) {
		now, restic := current(t), program.Restic(t)
		source, err := filepath.EvalSymlinks(t.TempDir())
		must(t, err)
		old := tree{source: source, built: t.TempDir()}
		Require(t, Unpack(t.Context(), release, source))
		must(t, old.build(t.Context(), programAgent))
		if !HasSteps(release) {
			t.Run("StepsAreIgnored", func(t *testing.T) {
				t.Parallel()
				wantStepsIgnored(t, agentOf(t, old, restic))
			})
		}
		for name, tc := range map[string]struct{ pod, job tree }{"OldPodOldJob": {old, old}, "OldPodNewJob": {old, now}, "NewPodOldJob": {now, old}} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				stored, then := dataOf(t, release)
				backUp(t, agentOf(t, tc.pod, restic), agentOf(t, tc.job, restic), stored, then)
			})
		}
		for name, tc := range map[string]struct {
			job     tree
			adopted bool
		}{"EarlierTime": {old, false}, "EarlierTimeAdopted": {old, true}, "EarlierTimeNewJob": {now, false}} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				stored, then := dataOf(t, release)
				wantEarlierTime(t, agentOf(t, old, restic), agentOf(t, tc.job, restic), tc.adopted, stored, then)
			})
		}
	})
}

//go:build e2e && linux && bench

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMeasureBackup prints how long a backup of 1 GB and its restore take in Pods with the default limits. It sets no limit for the times.
func TestMeasureBackup(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=backup runs this measurement on its own node")
	}
	s := newScene(t, 2)
	s.startStore()
	s.createBackupSecret()
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "10Gi"}
		spec["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
	}))
	s.waitReady("demo", "1.5.9")
	s.wait("Service", patience, func() (string, bool) {
		_, err := s.server("demo").Collections(t.Context())
		return fmt.Sprint(err), err == nil
	})
	collection, err := bulk.Collection(t.Context(), s.server("demo"), s.folderOf("demo"), "bulk", bulk.Gigabyte)
	if err != nil {
		t.Fatal(err)
	}
	s.chromaCommand(0, "backup", "list") // The first command builds the plugin.
	s.inside("", "sync")                 // The disk must not write the setup during the backup.
	s.waitCondition("demo", "BackupReady", "Unknown", "BackupPending")

	for _, backup := range []string{"first backup, which creates the repository", "second backup, of the same data"} {
		began := time.Now()
		output := s.chromaCommand(0, "backup", "create", "demo", "--wait", "--timeout=10m")
		s.logf("RESULT %s: %.1f s\n%s", backup, time.Since(began).Seconds(), output)
	}
	s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded")
	if saved := s.chroma("demo").Status.Backup; saved.Size < 1e9 || saved.Records != bulk.Gigabyte {
		t.Fatalf("want a backup of 1 GB with %d records, got %+v", bulk.Gigabyte, saved)
	}

	s.compareWithRestic()

	began := time.Now()
	s.chromaCommand(0, "restore", "latest", "--of=demo", "--name=copy")
	s.wait("first search", 30*time.Minute, func() (string, bool) {
		time.Sleep(time.Second) // The restore needs the CPUs.
		found, err := s.server("copy").Query(t.Context(), collection, client.Query{Embeddings: [][]float32{bulk.Vector(0)}, Results: 1})
		return fmt.Sprint(found.IDs, err), err == nil && len(found.IDs) == 1 && len(found.IDs[0]) == 1
	})
	s.logf("RESULT restore, until the first search answers: %.1f s", time.Since(began).Seconds())
	for _, container := range s.pod("copy").Status.InitContainerStatuses {
		if ended := container.State.Terminated; ended != nil && slices.Contains([]string{objects.Restore, objects.Prepare}, container.Name) {
			s.logf("RESULT of it in the container %s: %s", container.Name, ended.FinishedAt.Sub(ended.StartedAt.Time))
		}
	}
}

// compareWithRestic makes first backups in turn with plain restic, which reads the same file. Each Pod may use one CPU.
func (s *scene) compareWithRestic() {
	limit := `{"limits":{"cpu":"1"},"requests":{"cpu":"20m"}}`
	s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec":{"backup":{"resources":`+limit+`}}}`)
	ofJob := func(field string) string {
		return s.kubectl("get", "cronjob", chroma.BackupName("demo"),
			"-o", "jsonpath={.spec.jobTemplate.spec.template.spec."+field+"}")
	}
	s.wait("the limit", patience, func() (string, bool) { return "none", ofJob("containers[0].resources.limits.cpu") == "1" })
	container := func(arguments string) string {
		return fmt.Sprintf(`[{name: %s, image: %q, command: [/restic, --cache-dir=/tmp, %s], resources: %s,
    envFrom: [{secretRef: {name: demo-backup}}],
    volumeMounts: [{name: data, mountPath: /data}, {name: tmp, mountPath: /tmp}]}]`,
			strings.Split(arguments, ",")[0], ofJob("containers[0].image"), arguments, limit)
	}
	pod := fmt.Sprintf(`restartPolicy: Never, securityContext: %s, initContainers: %s, containers: %s,
    volumes: [{name: data, persistentVolumeClaim: {claimName: %s}}, {name: tmp, emptyDir: {}}]`,
		ofJob("securityContext"), container("init"), container("backup, /data/chroma.sqlite3"), chroma.PVCName("demo"))
	seconds := map[string]float64{}
	for round, who := range []string{"restic", "agent", "restic", "agent"} {
		s.kubectl("patch", "secret", "demo-backup", "-p",
			fmt.Sprintf(`{"stringData":{"RESTIC_REPOSITORY":"s3:%s/backups/round-%d"}}`, storeEndpoint, round))
		began, name := time.Now(), fmt.Sprint("restic-", round)
		if who == "agent" {
			peaks := watchResticMemory(s.Context())
			s.chromaCommand(0, "backup", "create", "demo", "--wait", "--timeout=10m")
			s.logf("RESULT most MiB of each command of restic: %v", peaks())
		} else {
			s.must(s.applyText(s.Context(), fmt.Appendf(nil,
				"apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: %s}\nspec: {%s}", name, s.namespace, pod)))
			s.kubectl("wait", "pod/"+name, "--for=jsonpath={.status.phase}=Succeeded", "--timeout=10m")
		}
		seconds[who] += time.Since(began).Seconds()
		s.logf("RESULT first backup with one CPU, by %s: %.1f s", who, time.Since(began).Seconds())
	}
	s.logf("RESULT first backup against plain restic: %.2f", seconds["agent"]/seconds["restic"])
}

// watchResticMemory notes the most memory of the agent's restic commands on this machine, until you ask for it.
func watchResticMemory(ctx context.Context) (mebibytes func() map[string]uint64) {
	ctx, cancel := context.WithCancel(ctx)
	peaks, watching := map[string]uint64{}, sync.WaitGroup{}
	watching.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			processes, _ := procfs.AllProcs()
			for _, process := range processes {
				words, _ := process.CmdLine() // It can have ended.
				if len(words) > 2 && words[0] == "/restic" {
					status, _ := process.NewStatus()
					peaks[words[2]] = max(peaks[words[2]], status.VmHWM>>20)
				}
			}
		}
	})
	return func() map[string]uint64 {
		cancel()
		watching.Wait()
		return peaks
	}
}

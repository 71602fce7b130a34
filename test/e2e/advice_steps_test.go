//go:build e2e && linux

package e2e

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A step provokes a problem of TestAdvice, or removes its cause.
type step func(*patient)

func inTurn(steps ...step) step {
	return func(p *patient) {
		for _, next := range steps {
			next(p)
		}
	}
}

func runKubectl(line string) step { return func(p *patient) { p.kubectl(strings.Fields(line)...) } }

func waitFor(condition, reason string) step {
	return func(p *patient) { p.waitReason(condition, reason) }
}

// setSpec merges YAML into the spec.
func setSpec(fields string) step {
	return func(p *patient) {
		p.kubectl("patch", p.of.resource.Resource, filepath.Base(p.target), "--type=merge", "-p", "spec: {"+fields+"}")
	}
}

func setOverlay(fields string) step {
	return setSpec("vectorEngine: {vald: {overlay: {spec: {" + fields + "}}}}")
}

func serverRuns(p *patient) {
	p.waitStatus("a server with the latest spec", func(status string) bool {
		return strings.Contains(status, "/demo  Ready") && !strings.Contains(status, "CompactPending") &&
			!slices.ContainsFunc(p.chroma("demo").Status.Conditions, announcesNewServer)
	})
}

// announcesNewServer is also true while the old server is still ready, and waits for its replacement.
func announcesNewServer(c metav1.Condition) bool {
	isOfServer := c.Type == string(finding.ServerReady) || c.Type == string(finding.UpgradeBlocked)
	return isOfServer && finding.Lookup(finding.Reason(c.Reason)).Level == finding.Waiting
}

func deletePod(p *patient)    { p.losePod("demo") }
func deletePVC(p *patient)    { p.kubectl("delete", "pvc/demo-1", "--wait=false") }
func deleteChroma(p *patient) { p.kubectl("delete", "chroma/demo", "--cascade=foreground") }
func applyAgain(p *patient)   { p.apply(p.files[len(p.files)-1]) }

// loseChroma leaves a backup, and a file that restores it.
func loseChroma(p *patient) {
	saveAll(p)
	deleteChroma(p)
	p.kubectl("delete", "pvc/demo-1")
	p.single.setInFile("spec.backup.restoreOnCreate", true)
}

// doubtSource renames the Secret of a source, so the newer backups may or may not descend from that source.
func doubtSource(p *patient) {
	source := values.Values{"of": "demo", "snapshot": p.backUp("BackupSucceeded").Snapshot}
	createWith := func(secret string) {
		loseChroma(p)
		p.apply(values.Values(p.files[len(p.files)-1]).With("spec.storage.source.backup", source.With("repositorySecret.name", secret)))
	}
	createWith("demo-backup")
	p.waitRestored("Restored")
	p.hasData()
	p.single.addRecords()
	p.must(p.shell("kubectl get secret demo-backup -o yaml | sed s/demo-backup/renamed/ | kubectl create -f -"))
	createWith("renamed")
}

func askForHugeVolume(p *patient) {
	p.apply(values.Values(p.files[len(p.files)-1]).With("spec.storage.size", "1Ti"))
	p.waitReason("ServerReady", "Unschedulable")
}

func forbidPVCs(p *patient) {
	p.kubectl("create", "quota", "pvcs", "--hard=persistentvolumeclaims=0")
	p.kubectl("wait", "quota/pvcs", "--for=jsonpath={.status.hard.persistentvolumeclaims}=0")
}

func mountInOtherPod(p *patient) {
	p.kubectl("run", "reader", "--image=e2e.local/pause:1",
		`--overrides={"spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "demo-1"}}]}}`)
}

// onStoppedVolume runs a script in the folder of the volume, between two servers.
func (p *patient) onStoppedVolume(script string) {
	p.whileStopped("demo", func() { p.inside("", "sh", "-ec", `cd "$0"; `+script, p.folderOf("demo")) })
}

func emptyVolume(p *patient) { p.onStoppedVolume("find . -mindepth 1 -delete") }
func removeDisk(p *patient)  { p.onStoppedVolume(`mv "$0" "$0-gone"`) }

// revertVolume to a state that lacks saved records.
func revertVolume(save step) step {
	return func(p *patient) {
		p.onStoppedVolume(`cp -a "$0" "$0-snapshot"`)
		serverRuns(p)
		p.single.addRecords()
		save(p)
		p.onStoppedVolume(`find . -mindepth 1 -delete; cp -a "$0-snapshot/." .; rm -r "$0-snapshot"`)
	}
}

// mountReadOnly needs its own file system, because the oldest kubelet makes a read-only bind mount writable.
func mountReadOnly(p *patient) {
	p.onStoppedVolume(`mount -t tmpfs disk "$0"; cp -a . "$0"; mount -o remount,ro "$0"`)
}
func mountWritable(p *patient) { p.inside("", "mount", "-o", "remount,rw", p.folderOf("demo")) }

// removeFolder of a hostPath volume. The kubelet creates it again as root.
func removeFolder(p *patient) { p.onStoppedVolume(`cd /; rm -r "$0"`) }

func chownFolder(user string) step {
	return func(p *patient) {
		p.inside("", "sh", "-ec", `chown -R `+user+` "$0"; chmod 755 "$0"`, p.folderOf("demo"))
	}
}

// loseLogAndIndexes deletes the entries that an index has, as Chroma does without the agent.
func loseLogAndIndexes(p *patient) {
	p.onStoppedVolume(`sqlite3 chroma.sqlite3 "DELETE FROM embeddings_queue WHERE seq_id < (SELECT m.seq_id FROM max_seq_id m
		JOIN segments s ON s.id = segment_id WHERE scope = 'VECTOR' AND topic LIKE '%' || collection)"; truncate -s 1000 */data_level0.bin`)
}

// moveToSmallDisk leaves room for the log and the index, but not for a copy of the database.
func moveToSmallDisk(p *patient) {
	p.addCollection("filler", 900, 2048)
	p.onStoppedVolume(`mount -t tmpfs -o size=$(($(du -sk . | cut -f1) * 5 / 2))k tmpfs "$0"; cp -a . "$0"`)
	serverRuns(p)
}

func enlargeDisk(p *patient) { p.inside("", "mount", "-o", "remount,size=1g", p.folderOf("demo")) }

func zeroPageOfMetadata(p *patient) {
	p.whileStopped("demo", func() {
		data, err := chromadb.Open(p.Context(), p.folderOf("demo"), sqlite.OpenStopped)
		p.must(err)
		var page, size int64
		err = data.Each(p.Context(), func(row sqlite.Scanner) error { return row.Scan(&page, &size) },
			"SELECT rootpage, page_size FROM sqlite_schema, pragma_page_size WHERE name = 'embedding_metadata'")
		p.must(errors.Join(err, data.Close()))
		file, err := os.OpenFile(filepath.Join(p.folderOf("demo"), sqlite.Database), os.O_WRONLY, 0)
		p.must(err)
		_, err = file.WriteAt(make([]byte, size), (page-1)*size)
		p.must(errors.Join(err, file.Close()))
	})
	serverRuns(p)
}

func dropLog(p *patient) {
	plain := dataset.Default("plain")
	p.stopKeepingLog("demo")
	// Chroma deletes the log after a write. This one changes no record.
	p.must(dataset.Delete(p.Context(), p.single.admin(), plain, "absent"))
	p.waitReason("DataIntact", "LogIncomplete")
}

// fillIndex writes so many records that Chroma saves the index. Only then can it delete their log.
func fillIndex(p *patient) {
	plain, added := dataset.Default("plain"), p.single.random.Records(1000, 8)
	p.must(dataset.Write(p.Context(), p.single.admin(), plain, "add", added))
	maps.Copy(p.single.data[plain].Records, added)
}

func (p *patient) addCollection(name string, records, dimension int) {
	added := dataset.Data{dataset.Default(name): {Space: "l2", Records: p.single.random.Records(records, dimension)}}
	p.must(added.Load(p.Context(), p.single.admin()))
	maps.Copy(p.single.data, added)
}

// loseLargeIndex leaves the file of an agent that ran out of memory during the build. Many links make few records large.
func loseLargeIndex(p *patient) {
	added := dataset.Data{dataset.Default("large"): {
		Space: "l2", Metadata: map[string]any{"hnsw:space": "l2", "hnsw:M": int64(2500)}, Records: p.single.random.Records(3000, 8),
	}}
	p.must(added.Load(p.Context(), p.single.admin()))
	maps.Copy(p.single.data, added)
	inTurn(setSpec(`resources: {limits: {memory: 96Mi}}`), serverRuns)(p)
	p.onStoppedVolume(`largest=$(ls -S */data_level0.bin | head -1); truncate -s 1000 "$largest"
		printf 'boot %s, memory limit %d' "$(cat /proc/sys/kernel/random/boot_id)" $((96 << 20)) >"$(dirname "$largest").attempt"`)
}

// stallAfterRestart tells the agent that it has had its one restart for the next entry of the log.
func stallAfterRestart(p *patient) {
	p.onStoppedVolume(`next=$(sqlite3 chroma.sqlite3 'SELECT max(seq_id) + 1 FROM embeddings_queue')
		sed -i "s/^{/{\"restartedFor\":$next,/" ` + state.File)
	serverRuns(p)
	server := p.single.admin()
	p.wantData(server, p.single.data)
	plain, err := server.Collection(p.Context(), "plain")
	p.must(err)
	id := slices.Sorted(maps.Keys(p.single.data[dataset.Default("plain")].Records))[0]
	bad := client.Records{IDs: []string{id}, Metadatas: []map[string]any{{"chroma:document": 7}}}
	p.Logf("the answer to the update: %v", p.pastProxy("demo").Update(p.Context(), plain.ID, bad))
}

func leaveOldIndex(p *patient) {
	p.must(os.Mkdir(filepath.Join(p.folderOf("demo"), "00000000-0000-4000-8000-000000000000.damaged"), 0o755))
}

func requestCompaction(p *patient) {
	p.kubectl("annotate", "--overwrite", "chroma/demo", fmt.Sprint(chroma.AnnotationCompact, "=", time.Now().Unix()))
}

// killCompaction kills the agent until the function has noticed.
func killCompaction(p *patient) {
	requestCompaction(p)
	request := p.chroma("demo").Annotations[chroma.AnnotationCompact]
	p.wait("the end of the request", restorePatience, func() (string, bool) {
		if pod := p.pod("demo"); pod != nil {
			for range 50 {
				killInPod(string(pod.UID), "--compact="+request)
				time.Sleep(10 * time.Millisecond)
			}
		}
		result := p.chroma("demo").Status.Compact
		return fmt.Sprint(result), result != nil && result.Request == request
	})
}

const compositionOfChromas = "chromas." + chroma.Group

func disableAgent(p *patient) {
	if p.withoutAgent == "" {
		p.withoutAgent = p.ward.copyComposition(compositionOfChromas, "no-agent", values.Values{}.With("agent.mode", "Disabled"))
	}
	setSpec("crossplane: {compositionRef: {name: " + p.withoutAgent + "}}")(p)
	p.waitReason("BackupReady", "BackupNeedsAgent")
}

func enableAgent(p *patient) {
	setSpec("crossplane: {compositionRef: {name: " + compositionOfChromas + "}}")(p)
}

func saveAll(p *patient)     { p.backUp("BackupSucceeded") }
func startBackup(p *patient) { p.shown(fine, "backup", "create", p.target) }

// deleteJobs keeps a retry from ending the problem instead of the command.
func deleteJobs(p *patient) { p.kubectl("delete", "jobs", "--all", "--cascade=foreground") }

// hangBackup writes what the function stores after an hour.
func hangBackup(p *patient) {
	p.kubectl("patch", "chroma/demo", "--subresource=status", "--type=merge", "-p",
		fmt.Sprintf("status: {backupFailure: {type: %s, time: %q}}", chroma.BackupOverdue, time.Now().UTC().Format(time.RFC3339)))
}

func loseMostRecords(p *patient) {
	p.loseRecords()
	p.backUp("BackupShrank")
}

func loseRecordsInSteps(p *patient) {
	p.single.addRecords()
	for range 3 { // The log has only whole seconds.
		p.waitSaved("demo")
	}
	p.loseRecords()
	p.waitSaved("demo")
	p.backUp("BackupShrank")
}

func deleteCopy(p *patient) { p.kubectl("delete", "chromas", "--field-selector=metadata.name!=demo") }

// deleteSecret leaves the file from which docs/guides/backup.md creates it.
func deleteSecret(p *patient) {
	variables := p.kubectl("get", "secret/demo-backup", "-o", `go-template={{range $k, $v := .data}}{{$k}}={{base64decode $v}}{{"\n"}}{{end}}`)
	p.must(os.WriteFile(filepath.Join(p.home, "backup.env"), []byte(variables), 0o600))
	p.kubectl("delete", "secret/demo-backup")
}

func setPassword(password string) step {
	return runKubectl(`patch secret demo-backup -p {"stringData":{"RESTIC_PASSWORD":"` + password + `"}}`)
}

func requestForBackups(cpu string) step {
	return inTurn(
		setSpec(`backup: {resources: {requests: {cpu: "`+cpu+`"}}}`),
		runKubectl("wait cronjob/demo-backup --timeout=3m --for=jsonpath={.spec.jobTemplate.spec.template.spec.containers[0].resources.requests.cpu}="+cpu),
	)
}

var strangeSnapshot = "snapshots/" + strings.Repeat("a", 64)

func inRepository(script string) step {
	return func(p *patient) {
		p.inside("", "sh", "-ec", `cd "$0"; `+script, "/run/"+p.namespace+"-repository/buckets/backups/all")
	}
}

func saveSteps(p *patient) {
	setSpec("backup: {continuous: {interval: 2s}}")(p)
	p.waitReason(continuousReady, "ContinuousCurrent")
	p.waitSaved("demo")
}

func writeWithoutStore(p *patient) {
	p.stopRepository()
	p.single.addRecords()
}

func restartStore(p *patient) { p.stopRepository = p.ward.startStoreAt("repository", p.repository) }

func recreateWithOtherDimension(p *patient) {
	p.vald.waitRecords(strconv.Itoa(backupDimension))
	p.vald.deleteVald()
	p.vald.propose(p.vald.spec.With(atDimension, 64))
}

func emptyAgent(p *patient) { p.vald.harmSecondAgent("*", os.RemoveAll) }

// failRestoreOfVectors changes the password when the check has read it, so that only the writing fails.
func failRestoreOfVectors(p *patient) {
	p.vald.remove("saved-1", "saved-2")
	_, ended := p.startChromaCommand("restore", "latest", "--into", p.target, "--only-missing")
	p.wait("the start of the check", restorePatience, func() (string, bool) {
		last := p.state().Restore
		if !last.Runs() || last.Pod == "" {
			return string(last.Phase), false
		}
		phase, _ := p.tryKubectl("get", "pod", last.Pod, "-o", "jsonpath={.status.phase}") // The Pod follows the status.
		return phase, phase == "Running" || phase == "Succeeded" || last.Phase == chroma.RestoreWriting
	})
	setPassword("wrong")(p)
	p.says(fmt.Sprint(<-ended), "the restore failed")
}

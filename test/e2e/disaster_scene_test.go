//go:build e2e && linux

package e2e

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/procfs"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// restorePatience covers the start of any system, and the growing delay after each failed attempt.
const restorePatience = 7 * time.Minute

// A victim is what differs between the systems in a disaster.
type victim interface {
	// writeData writes the data of the first day.
	writeData()
	// hasData compares all records, and tries the tokens.
	hasData()
	// isHalfFilled looks at the server or its volume, and never at the status.
	isHalfFilled() (seen string, is bool)
	// killServer does not wait for the next one.
	killServer()
	// watchClients fails if a client gets an answer that docs/guides/restore.md rules out.
	watchClients() (stop func())
	// loseRecords deletes most records. It also changes one and adds one, which hasData then expects.
	// After undo, hasData expects the earlier content of the changed record.
	loseRecords() (undo func())
}

// A disaster has an object with backups, and a repository that outlives its namespace.
type disaster struct {
	*scene
	victim

	of kind
	// target is the name for the plugin.
	target string
	// files are all that the user keeps outside the cluster.
	files []map[string]any
	// loseServices empties Postgres and the bucket.
	loseServices func()

	repository     string
	stopRepository func()
}

// newDisaster starts the repository on a port that no other test has.
func newDisaster(s *scene, of kind, target, port string) *disaster {
	s.Helper()
	if s.node == nil {
		skip.CannotRunf(s, "the store for the backups runs on the node")
	}
	d := &disaster{scene: s, of: of, target: target, repository: cluster.Address + ":" + port, loseServices: func() {}}
	d.startRepository()
	s.secret("demo-backup", map[string]any{
		"RESTIC_REPOSITORY": "s3:http://" + d.repository + "/backups/all", "RESTIC_PASSWORD": backupPassword,
		"AWS_ACCESS_KEY_ID": storeKey, "AWS_SECRET_ACCESS_KEY": storeSecret,
	})
	d.keepSecrets("demo-backup")
	return d
}

func restoringBackup() map[string]any {
	return values.Values(yearlyBackup()).With("keep.last", 1)
}

// manualBackup is restored only when a user asks for it.
func manualBackup() map[string]any {
	return values.Values(yearlyBackup()).With("restoreOnCreate", false)
}

func (d *disaster) startRepository() { d.stopRepository = d.startStoreAt("repository", d.repository) }

// keepSecrets puts Secrets before the other files.
func (d *disaster) keepSecrets(names ...string) {
	for _, name := range names {
		d.files = slices.Insert(d.files, 0, map[string]any{
			"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name},
			"data": read[corev1.Secret](d.scene, kindOf("", "v1", "secrets", "Secret"), name).Data,
		})
	}
}

func (d *disaster) applyFiles() {
	for _, file := range d.files {
		d.apply(file)
	}
}

// firstDay starts without a repository, and ends with a backup.
func (d *disaster) firstDay() {
	d.applyFiles()
	d.waitRestored("StartedEmpty")
	d.writeData()
	d.backUp("BackupSucceeded")
}

// loseNamespace leaves an empty one. No PVC can bind the released volumes.
func (d *disaster) loseNamespace() {
	d.kubectl("delete", "namespace", d.namespace, "--wait=false")
	d.waitState("the namespace gone", restorePatience, func() (string, bool) {
		time.Sleep(3 * time.Second)
		// Without a change, Kubernetes retries after half the longest grace period: 20 minutes for Vald.
		change := fmt.Sprint("test=", time.Now().Unix())
		output, _ := d.tryKubectl("annotate", "--overwrite", "namespace", d.namespace, change)
		return output, strings.Contains(output, "NotFound")
	})
	d.loseServices()
	d.kubectl("create", "namespace", d.namespace)
}

// comesBack expects all data after an event, and never a part of it.
func (d *disaster) comesBack(event func()) {
	stopClients := d.watchClients()
	stop := d.watchStatus("Ready before the end of the restore", func(status backupState) bool {
		return status.isReady() && status.Restore.Phase != chroma.RestoreSucceeded
	})
	event()
	d.waitRestored("Restored")
	d.hasData()
	stop()
	stopClients()
}

// worstDay loses all but the files and the backups. With events, the repository is away at first.
func (d *disaster) worstDay(duringRestore ...func()) {
	before := d.state().Backup
	d.loseNamespace()
	if len(duringRestore) > 0 {
		d.stopRepository()
	}
	d.comesBack(func() {
		d.applyFiles()
		for _, event := range duringRestore {
			event()
		}
	})
	d.says(d.state().Restore.Message, before.Snapshot[:8])
	next := d.backUp("BackupSucceeded")
	if next.Records != before.Records || next.Warnings() != "" {
		d.Errorf("want a backup of %d records without a warning, got %+v", before.Records, next)
	}
	d.says(d.shown(fine, "backup", "list", d.target), before.Snapshot[:8], next.Snapshot[:8])
}

// waitForRepository expects that the object says what it waits for, and then starts the repository.
func (d *disaster) waitForRepository() {
	d.waitReason("DataRestored", "RestoreBlocked", d.repository, "connection refused")
	d.says(d.showStatus(unhealthy), "connection refused")
	if len(d.valdAgents()) > 0 {
		d.Error("Vald runs before its backup is chosen")
	}
	d.startRepository()
}

// killAll kills the function and the agent that restores, and during the next attempt the server.
func (d *disaster) killAll() {
	agent := d.pauseRestore(0)
	d.savesNothing()
	d.killFunction()
	d.isUnfinished()
	d.showStatus(unhealthy)
	d.must(syscall.Kill(agent, syscall.SIGKILL))

	agent = d.pauseRestore(agent)
	d.isUnfinished()
	d.killServer()
	_ = syscall.Kill(agent, syscall.SIGCONT) // On a single node, it has ended with the server's Pod.
}

// pauseRestore lets the next agent run in short steps until it has done a part of its work. It returns the process.
func (d *disaster) pauseRestore(earlier int) (agent int) {
	d.wait("a half-filled server", restorePatience, func() (string, bool) {
		if agent == 0 || syscall.Kill(agent, syscall.SIGCONT) != nil {
			if agent = d.restoringAgent(earlier); agent == 0 {
				return "no agent", false
			}
		}
		time.Sleep(5 * time.Millisecond)
		_ = syscall.Kill(agent, syscall.SIGSTOP) // The next step notices an agent that has ended.
		return d.isHalfFilled()
	})
	return agent
}

// restoringAgent returns a process that fills a volume or writes records, or 0.
func (d *disaster) restoringAgent(except int) int {
	if status := d.state().Restore; status.Phase == chroma.RestoreSucceeded {
		d.Fatalf("the restore has ended before the test could pause it: %+v", status)
	}
	all, err := procfs.AllProcs()
	d.must(err)
	for _, process := range all {
		words, _ := process.CmdLine()
		line := strings.Join(words, " ")
		restores := strings.Contains(line, "/agent restore ") || strings.Contains(line, "/agent import ")
		if restores && strings.Contains(line, d.namespace+"/") && !strings.Contains(line, "--plan") && process.PID != except {
			return process.PID
		}
	}
	return 0
}

func (d *disaster) isUnfinished() {
	d.Helper()
	seen, is := d.isHalfFilled()
	d.Logf("the restore is paused at %s", seen)
	if status := d.state(); !is || status.isReady() || !status.Restore.Runs() {
		d.Fatalf("want an unfinished restore that is not Ready, got %s and %+v", seen, status)
	}
}

// savesNothing starts a backup as users without the plugin do.
func (d *disaster) savesNothing() {
	d.waitReason("BackupReady", "BackupHeld")
	d.shown(refused, "backup", "create", d.target)
	snapshots := func() string {
		return d.inside("", "ls", "/run/"+d.namespace+"-repository/buckets/backups/all/snapshots")
	}
	before := snapshots()
	cronJob := regexp.MustCompile(`\S+-backup\b`).FindString(d.kubectl("get", "cronjobs", "-o", "name"))
	d.kubectl("create", "job", "manual", "--from="+cronJob)
	d.wait("the refusal of the backup", patience, eachSecond(func() (string, bool) {
		message := d.kubectl("get", "pods", "-l", "job-name=manual", "-o", "jsonpath={..terminated.message}")
		return message, strings.Contains(message, "no backup runs until the restore is verified")
	}))
	if diff := cmp.Diff(before, snapshots()); diff != "" {
		d.Errorf("snapshots: -before, +after:\n%s", diff)
	}
}

// shrink loses most records before a backup. It returns the larger backup, which must stay despite keep.last.
func (d *disaster) shrink() (larger string, undo func()) {
	larger, undo = d.state().Backup.Snapshot[:8], d.loseRecords()
	d.backUp("BackupShrank")
	d.says(d.shown(fine, "backup", "list", d.target), larger)
	return larger, undo
}

// repairRecords restores a backup of records into a server in use.
func (d *disaster) repairRecords() {
	larger, undo := d.shrink()
	refusal := d.shown(refused, "restore", larger, "--into", d.target, "--yes")
	d.waitRestored("RestoreRefused")
	defer d.watchStatus("not Ready during a repair", func(status backupState) bool { return !status.isReady() })()
	d.obey(fine, d.showStatus(fine), "restore")
	d.hasData()
	d.waitReason("BackupReady", "BackupSucceeded")

	undo()
	_, overwrite, _ := strings.Cut(refusal, "To also overwrite")
	d.obey(misused, overwrite, "restore")
	d.says(d.obey(fine, overwrite, "restore", "--yes"), "Records overwritten: 1.")
	d.hasData()
	d.backUp("BackupSucceeded")
}

// keepsData deletes only the object. The next one must keep the data, which differs from the backup.
func (d *disaster) keepsData() {
	d.kubectl("delete", d.of.resource.Resource, path.Base(d.target), "--timeout=3m")
	d.waitState("no Pods", restorePatience, eachSecond(func() (string, bool) {
		pods := d.kubectl("get", "pods", "--field-selector=status.phase=Running", "-o", "name")
		return pods, pods == ""
	}))
	d.applyFiles()
	d.waitRestored("KeptData")
	d.hasData()
}

// obey runs the first command of the plugin with a verb that an output has.
func (d *disaster) obey(code int, output, verb string, more ...string) string {
	d.Helper()
	return d.shown(code, append(strings.Fields(d.printed(output, "kubectl chroma "+verb))[2:], more...)...)
}

// showStatus once it is current. Between Crossplane's writes of the references and of the status, its only advice is to wait.
func (d *disaster) showStatus(code int) (output string) {
	d.Helper()
	d.wait("a reconciled status", patience, eachSecond(func() (string, bool) {
		output = d.shown(code, "status", d.target)
		return "Crossplane is behind", !strings.Contains(output, "check whether Crossplane runs")
	}))
	return output
}

func (d *disaster) backUp(reason string) chroma.BackupStatus {
	d.Helper()
	before := d.state().Backup.Snapshot
	d.says(d.shown(fine, "backup", "create", d.target, "--wait"), "It is proven")
	d.waitState("the backup in the status", patience, func() (string, bool) {
		return before, d.state().Backup.Snapshot != before
	})
	d.waitReason("BackupReady", reason)
	return d.state().Backup
}

// A backupState has the fields that a Chroma and a ValdOperatorRelease share.
type backupState struct {
	Conditions []metav1.Condition   `json:"conditions"`
	Restore    chroma.RestoreStatus `json:"restore"`
	Backup     chroma.BackupStatus  `json:"backup"`
}

func (b backupState) isReady() bool { return meta.IsStatusConditionTrue(b.Conditions, "Ready") }

func (d *disaster) state() backupState {
	object := read[struct {
		Status backupState `json:"status"`
	}](d.scene, d.of, path.Base(d.target))
	if object == nil {
		return backupState{}
	}
	return object.Status
}

func (d *disaster) waitReason(condition, reason string, texts ...string) {
	d.Helper()
	d.wait(condition+" "+reason, restorePatience, eachSecond(func() (string, bool) {
		found := meta.FindStatusCondition(d.state().Conditions, condition)
		if found == nil {
			return "no condition", false
		}
		lacks := func(text string) bool { return !strings.Contains(found.Message, text) }
		return found.Reason + " " + found.Message, found.Reason == reason && !slices.ContainsFunc(texts, lacks)
	}))
}

func (d *disaster) waitRestored(reason string) {
	d.Helper()
	d.waitReason("DataRestored", reason)
	d.waitReason("Ready", "Available")
	d.Log(meta.FindStatusCondition(d.state().Conditions, "DataRestored").Message)
}

func (d *disaster) watchStatus(fault string, has func(backupState) bool) (stop func()) {
	return d.meanwhile(func() error {
		if status := d.state(); has(status) {
			return fmt.Errorf("%s: %+v", fault, status)
		}
		return nil
	})
}

// meanwhile repeats a check beside the test, until its first error.
func (s *scene) meanwhile(check func() error) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var checking sync.WaitGroup
	checking.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second / 4) {
			if err := check(); err != nil && s.Context().Err() == nil {
				s.Error(err)
				return
			}
		}
	})
	s.Cleanup(checking.Wait)
	return func() { cancel(); checking.Wait() }
}

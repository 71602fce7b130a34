package root_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const replaceDemo = intoDemo + "--replace --yes "

// A replacing cluster also plays the Jobs of the plugin, with a list as their repository.
type replacing struct {
	*restoring

	backups []chroma.BackupStatus
	// jobs are list, read and backup, in their order. Those in failing end with an error.
	jobs       []string
	failing    string
	skipsProof bool
	// pod and end are those of the last Job.
	pod *unstructured.Unstructured
	end ending
	// pvcs are all that demo has had.
	pvcs []*unstructured.Unstructured
}

func newReplacing(t *testing.T, state string) *replacing {
	t.Helper()
	r := &replacing{restoring: newRestoring(t, state)}
	r.CatchUp()
	r.save("aaaa1111", fixture.Now().Add(-5*time.Minute))
	r.provision()
	r.Fault, r.EachSecond = r.serveJobs, r.provision
	return r
}

func (r *replacing) save(id string, at time.Time) chroma.BackupStatus {
	r.backups = append(r.backups, chroma.BackupStatus{
		Snapshot: id, Time: metav1.NewTime(at), Size: 1000, Records: 5, OwnerUID: string(r.demo().GetUID()),
		Image: live.Text(r.demo(), "status", "image"), CoversFrom: new(metav1.NewTime(at.Add(-time.Hour))), CoversTo: new(metav1.NewTime(at)),
	})
	return r.backups[len(r.backups)-1]
}

// provision a PersistentVolume for each new PVC, which the simulator does not do.
func (r *replacing) provision() {
	pvc := r.Get(cluster.PersistentVolumeClaim(), "default", "demo-1")
	name := live.Text(pvc, "spec", "volumeName")
	if name == "" || len(r.pvcs) > 0 && r.pvcs[len(r.pvcs)-1].GetUID() == pvc.GetUID() {
		return
	}
	r.pvcs = append(r.pvcs, pvc)
	if name == r.volume(0) && len(r.pvcs) > 1 {
		r.CloneVolume(r.pvcs[0].GetUID(), pvc.GetUID())
		// Kubernetes binds a PVC with a volumeName at once, but the simulator waits for a Node.
		const key = "volume.kubernetes.io/selected-node"
		r.Patch(cluster.PersistentVolumeClaim(), "demo-1", fmt.Sprintf("metadata: {annotations: {%s: %q}}", key, r.pvcs[0].GetAnnotations()[key]))
		return
	}
	err := r.Apply(parsed(fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s, annotations: {pv.kubernetes.io/provisioned-by: disks}}, `+
		`spec: {claimRef: {namespace: default, name: demo-1, uid: %q}, persistentVolumeReclaimPolicy: Delete, accessModes: [ReadWriteOnce], `+
		`capacity: {storage: 100Gi}, storageClassName: %q, csi: {driver: disks, volumeHandle: %[1]s}}}`,
		name, pvc.GetUID(), live.Text(pvc, "spec", "storageClassName"))))
	if err != nil {
		r.t.Error(err)
	}
}

func (r *replacing) volume(number int) string { return live.Text(r.pvcs[number], "spec", "volumeName") }

func (r *replacing) serveJobs(w http.ResponseWriter, request *http.Request) bool {
	switch {
	case r.fault != nil && r.fault(w, request):
	case request.Method == http.MethodPost && path.Base(request.URL.Path) == "jobs":
		body, _ := io.ReadAll(request.Body)
		r.runJob(parsed(string(body)))
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body)
	case strings.Contains(request.URL.RawQuery, "job-name"):
		servePods(w, r.pod)
	case strings.HasSuffix(request.URL.Path, "-x/log"):
		_, _ = io.WriteString(w, r.end.message)
	default:
		return backupJobOf(map[bool]string{true: "Complete", false: "Failed"}[r.end.code == 0])(w, request)
	}
	return true
}

func servePods(w http.ResponseWriter, pods ...*unstructured.Unstructured) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{"apiVersion": "v1", "kind": "PodList", "items": pods})
}

func (r *replacing) runJob(job *unstructured.Unstructured) {
	agent := reconcile.Convert[batchv1.Job](job.Object).Spec.Template.Spec.Containers[0]
	kind, list := "list", slices.Clone(r.backups)
	var answer any = list
	for i := range list {
		if slices.Contains(agent.Env, corev1.EnvVar{Name: arguments.VariableReadSnapshot, Value: list[i].Snapshot}) && !r.skipsProof {
			kind, list[i].ProvenAt = "read", &list[i].Time
		}
	}
	if agent.Args[0] != arguments.CommandSnapshots {
		kind = agent.Args[0]
	}
	if kind == "backup" && r.failing != kind {
		answer = r.save(fmt.Sprintf("bbbb%04d", len(r.backups)), r.Now())
	}
	if strings.Contains(strings.Join(agent.Args, " "), "--keep") {
		r.t.Errorf("want no retention, got %q", agent.Args)
	}
	text, _ := json.Marshal(answer)
	r.jobs, r.end = append(r.jobs, kind), ending{message: string(text)}
	if r.failing == kind {
		r.end = ending{code: 1, message: "it is damaged"}
	}
	r.pod = podOfJob(job, "x", r.end)
}

// do is run for a command with any writes. No step may wait for the reconciliation that comes each minute.
func (r *replacing) do(line string, code exit.Code, texts ...string) {
	r.t.Helper()
	requests := len(r.Server.Requests())
	got := r.Command(slices.Insert(strings.Fields(line), 2, "-n=default", "--timeout=40s")...)
	words := strings.Join(strings.Fields(got.Out+got.Err), " ")
	if got.Code != code || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(words, text) }) {
		r.t.Fatalf("%s: want exit code %d and %q, got:\n%s", line, code, texts, got)
	}
	r.t.Logf("$ %s\n%s", line, got.Shown)
	command := map[bool]string{true: "restore", false: "volume accept"}[strings.HasPrefix(line, "restore")]
	if more := beyond(r.t, command, r.Server.Requests()[requests:]); len(more) > 0 {
		r.t.Errorf("the table of permissions does not name %q", more)
	}
}

// wantPolicies of the volumes of all PVCs so far. The last PVC must be in use.
func (r *replacing) wantPolicies(want ...string) {
	r.t.Helper()
	var got []string
	for i := range r.pvcs {
		got = append(got, live.Text(r.Get(cluster.PersistentVolume(), "", r.volume(i)), "spec", "persistentVolumeReclaimPolicy"))
	}
	last := replace.Volume{PVC: r.Store().ByUID(r.pvcs[len(r.pvcs)-1].GetUID())}
	if diff := cmp.Diff(want, got); diff != "" || !last.HasPVC() {
		r.t.Errorf("want the last PVC, got %t. -want, +got:\n%s", last.HasPVC(), diff)
	}
}

func (r *replacing) edit(spec string) {
	r.Patch(cluster.Chroma(), "demo", "spec: "+spec)
	r.Advance(2 * time.Minute)
}

func (r *replacing) remove(kinds ...schema.GroupVersionKind) {
	for _, kind := range kinds {
		if err := r.Delete(kind, "default", "demo-1", "Background"); err != nil {
			r.t.Fatal(err)
		}
	}
	r.Advance(time.Minute)
}

func TestReplaceInEachState(t *testing.T) {
	skip.Below(t, level.Merge)
	const saved, unsaved = "list read backup list list", "list read list" //nolint:dupword // Two Jobs list.
	for name, tc := range map[string]struct {
		before     func(*replacing)
		jobs, want string
	}{
		"Ready":       {func(r *replacing) { r.edit("{backup: {keep: {last: 1}}}") }, saved, "are still in the backup bbbb0001"},
		"BackupFails": {func(r *replacing) { r.failing = "backup" }, saved, "only on the old volume: the backup failed"},
		"Hibernated":  {func(r *replacing) { r.edit("{hibernate: true}") }, unsaved, "No backup has later writes"},
		"Terminating": {func(r *replacing) { r.remove(cluster.PersistentVolumeClaim()) }, saved, `"Delete"}}'`},
		"Emptied": {func(r *replacing) {
			r.EmptyVolume(r.pvcs[0].GetUID())
			r.Advance(2 * time.Minute)
			r.run("status demo", exit.Unhealthy, "", "DataMissing")
		}, unsaved, "cannot save its last writes"},
		"Stuck": {func(r *replacing) {
			r.SetUnschedulable(true)
			r.remove(cluster.Pod())
			r.run(intoDemo+"--timeout 3s", exit.TimedOut, "chromas", "--into demo -n default --replace")
			r.EachSecond = func() { r.provision(); r.SetUnschedulable(r.Store().ByUID(r.pvcs[0].GetUID()) != nil) }
		}, unsaved, "cannot save its last writes"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReplacing(t, "backup")
			tc.before(r)
			r.do(replaceDemo, exit.Fine, tc.want, "is whole", "Restored the files.", "it is now latest", "--volume "+r.volume(0))
			r.wantTold("--snapshot=aaaa1111", true)
			r.wantPolicies("Retain", "Delete")
			if diff := cmp.Diff(tc.jobs, strings.Join(r.jobs, " ")); diff != "" {
				t.Errorf("Jobs: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestReplaceLostPVCAndBlockedRestoreOfClaim(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "claim-backed")
	r.remove(cluster.PersistentVolumeClaim(), cluster.Pod())
	good := r.fill
	r.fill = ending{code: 1, message: "connection refused"}
	r.do(replaceDemo+"--timeout=3m", exit.Unhealthy, "keeps trying")
	r.save("cccc1111", r.Now())
	r.fill = good
	r.do("restore cccc --into demo --replace --yes", exit.Fine, "This stops the running restore", "latest is unchanged")
	r.wantTold("--snapshot=cccc1111", true)
	r.wantPolicies("Delete", "Retain", "Delete")
}

func TestReplaceAwaitedServerWithoutFinalBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.remove(cluster.PersistentVolumeClaim(), cluster.Pod())
	r.SetImageFault(r.backups[0].Image, simulator.ImageFault{NeverReady: true})
	r.run(intoDemo+"--yes --timeout 20s", exit.TimedOut, "chromas")
	r.save("cccc1111", r.Now())
	r.run(intoDemo+"--yes", exit.Refused, "", "only waits for the server", "--replace")
	r.EachSecond = func() {
		if r.provision(); r.Store().ByUID(r.pvcs[1].GetUID()) == nil {
			r.SetImageFault(r.backups[0].Image, simulator.ImageFault{})
		}
	}
	r.fault = func(_ http.ResponseWriter, request *http.Request) bool { // The Jobs of the simulator never fail.
		if strings.HasSuffix(request.URL.Path, "/chromas/demo") && live.RestoreOf(r.demo()).Replacement == chroma.ReplacementBackedUp {
			set("Chroma", "demo", "{status: {restore: {replacement: NotBackedUp}}}")(r.Server)
		}
		return false
	}
	r.do(replaceDemo, exit.Unhealthy, "Restored the files.", "kubectl chroma backup create -n default demo --wait")
	r.wantPolicies("Delete", "Retain", "Delete")
}

func TestReplaceChecksFirst(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.run(intoDemo+"--replace", exit.Usage, "", "return to the data of 2026-01-01T00:55:00Z?")
	r.run(replaceDemo+"--at 3h", exit.Refused, "", "2025-12-31T23:55:00Z")
	r.run(replaceDemo+"--only-missing", exit.Usage, "")
	r.run(replaceDemo+"--dry-run client --at 1m", exit.Fine, "", "demo-1 would be deleted")
	r.run(replaceDemo+"--dry-run server", exit.Fine, "", "demo-1 deleted (server dry run)")
	r.backups = r.backups[:1]
	r.run(intoDemo+"--replace --at 1m", exit.Usage, "", "backed up first", "return to the data of 2026-01-01T00:59:00Z?")
	for _, r.failing = range []string{"list", "read"} {
		r.run(replaceDemo, exit.Unhealthy, "", "it is damaged")
	}
	r.failing, r.skipsProof = "", true
	r.run(replaceDemo, exit.Error, "", "has not confirmed that the backup")
	r.skipsProof = false
	r.backups[1].Image = "docker.io/chromadb/chroma:1.9.0"
	r.run(replaceDemo, exit.Refused, "", "may not open it")
	r.fault = fixture.Forbid("/persistentvolumes/")
	r.run(replaceDemo, exit.Refused, "", "administrator", "-n default --replace")
	r.fault = fixture.Writing(r.fault)
	r.run(replaceDemo, exit.Refused, "", "kubectl patch pv "+r.volume(0))
}

func TestReplaceKeepsPVCIfRetentionDeletesBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r, looks := newReplacing(t, "backup"), 0
	r.fault = func(w http.ResponseWriter, request *http.Request) bool {
		if !strings.Contains(request.URL.Query().Get("labelSelector"), "component=backup") {
			return false
		}
		looks++
		if looks == 3 {
			r.backups = r.backups[1:]
			return false
		}
		servePods(w, parsed(`{apiVersion: v1, kind: Pod, status: {containerStatuses: [{name: backup, state: {running: {}}}]}}`))
		return true
	}
	r.do(replaceDemo, exit.Refused, "waiting for a running backup", "aaaa1111 was deleted meanwhile")
	r.wantPolicies("Retain")
}

// stopAt ends a command at its first real write with a part in its path or its body.
func (r *replacing) stopAt(line, part string) {
	r.t.Helper()
	r.fault = fixture.Writing(func(w http.ResponseWriter, request *http.Request) bool {
		body, _ := io.ReadAll(request.Body)
		request.Body = io.NopCloser(bytes.NewReader(body))
		text := request.URL.String() + string(body)
		return !strings.Contains(text, "dryRun") && strings.Contains(text, part) && fixture.Forbid("/")(w, request)
	})
	r.do(line, exit.Error)
	r.fault = nil
}

func TestCancelAsksOnceOldPVCIsDeleted(t *testing.T) {
	skip.Below(t, level.Merge)
	const cancel = "restore --cancel --into demo"
	r := newReplacing(t, "backup")
	r.stopAt(replaceDemo, "/persistentvolumeclaims/")
	r.do(cancel, exit.Fine)
	r.stopAt(replaceDemo, "/persistentvolumeclaims/")
	if err := r.Delete(cluster.PersistentVolumeClaim(), "default", "demo-1", "Background"); err != nil {
		t.Fatal(err)
	}
	r.do(cancel, exit.Usage, "can start empty", "--volume "+r.volume(0))
}

func TestReplaceContinuesAfterEachStep(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.stopAt(replaceDemo, chroma.AnnotationRestore+`"`) // The new backup is now latest.
	r.stopAt(replaceDemo, "/persistentvolumeclaims/")
	for _, state := range []chroma.ReplacementState{chroma.ReplacementRestoring, chroma.ReplacementBackingUp} {
		r.EachSecond = func() {
			if r.provision(); live.RestoreOf(r.demo()).Replacement == state {
				r.Server.Interrupt()
			}
		}
		r.do(replaceDemo, exit.Error, "runs already", "To see the state: kubectl chroma status")
	}
	r.EachSecond = r.provision
	r.do(replaceDemo, exit.Fine, "runs already", "Restored the files.", "--volume "+r.volume(0), "kubectl patch pv "+r.volume(0))
	r.wantTold("--snapshot=aaaa1111", true)
	r.wantPolicies("Retain", "Delete")
	r.do(intoDemo+"--replace", exit.Usage, "Replace the volume")
}

func TestStatusContinuesInterruptedReplacement(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, test := range map[string]struct{ flags, told string }{
		"Latest": {"", "--snapshot=aaaa1111"},
		"Time":   {"--at 10m", "--at=2026-01-01T00:50:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReplacing(t, "backup")
			r.stopAt(replaceDemo+test.flags, "/persistentvolumeclaims/")
			shown := r.Command("status", "demo", "-n=default").Out
			_, next, _ := strings.Cut(shown, " kubectl chroma restore aaaa1111 ")
			next, _, _ = strings.Cut(next, "\n")
			if !strings.HasSuffix(next, "--replace") || strings.Contains(shown, "Restoring the backup") {
				t.Fatalf("want the command that continues the restore, got:\n%s", shown)
			}
			r.do("restore aaaa1111 --yes "+next, exit.Fine, "runs already", "Restored the files.")
			r.wantTold(test.told, true)
			r.wantPolicies("Retain", "Delete")
		})
	}
}

func TestReplaceKeepsRelativeTime(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.stopAt(replaceDemo+"--at 10m", chroma.AnnotationRestore+`"`)
	// The clock of these commands stands still, so the first run moves into the past.
	earlier := strings.Replace(r.demo().GetAnnotations()[replace.AnnotationIntent], "00:50:00", "00:47:00", 1)
	r.Patch(cluster.Chroma(), "demo", fmt.Sprintf("metadata: {annotations: {%s: %q}}", replace.AnnotationIntent, earlier))
	r.do(intoDemo+"--replace --at 20m", exit.Usage, "00:40:00Z?")
	r.do(replaceDemo+"--at 10m", exit.Fine, "continues the same command")
	r.wantTold("--at=2026-01-01T00:47:00Z", true)
}

func TestReturnToRetainedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.fill = ending{code: 1, message: "connection refused"}
	r.do(replaceDemo+"--timeout=3m", exit.Unhealthy, "keeps trying")
	line := "volume accept demo --volume " + r.volume(0)
	r.do(line, exit.Usage, r.volume(1)+" stays with its data")
	line += " --yes"
	r.run(line+" --dry-run client", exit.Fine, "", "demo-1 would be created")
	r.fault = fixture.Writing(fixture.Forbid("/pods/"))
	r.run(line, exit.Refused, "", "administrator")
	for _, part := range []string{"/persistentvolumeclaims/", "cancel", "claimRef", "volumeName", chroma.AnnotationAcceptPVC} {
		r.stopAt(line, part)
	}
	r.failing = "backup"
	r.do(line, exit.Unhealthy, "kubectl chroma backup create")
	r.failing = ""
	r.do(line, exit.Fine, "The returned data is now latest.")
	r.wantPolicies("Retain", "Retain", "Retain")

	if err := r.Apply(
		parsed(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: foreign}, spec: {claimRef: {namespace: other, name: demo-1}}}`)); err != nil {
		t.Fatal(err)
	}
	r.run("volume accept demo --yes --volume foreign", exit.Refused, "", "can have other data")
}

func TestReturnToUpgradedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	old := r.backups[0].Image
	r.edit("{image: docker.io/chromadb/chroma:1.5.90}")
	r.edit("{image: " + old + "}")
	r.do(replaceDemo, exit.Fine, "still in the backup bbbb0001")
	if got := live.Text(r.demo(), "status", "image"); got != old {
		t.Errorf("want the image %s, got %s", old, got)
	}
	line := "volume accept demo --yes --volume " + r.volume(0)
	r.do(line, exit.Refused, "1.5.90", "To continue")
	r.edit("{image: docker.io/chromadb/chroma:1.5.90}")
	r.do(line, exit.Fine, "The returned data is now latest.")
}

func TestReturnToEmptiedVolumeSavesNothing(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.EmptyVolume(r.pvcs[0].GetUID())
	r.Advance(2 * time.Minute)
	r.do(replaceDemo, exit.Fine)
	r.jobs = nil
	r.do("volume accept demo --yes --volume "+r.volume(0), exit.Unhealthy, "without its data",
		"To return to the newer volume: kubectl chroma volume accept -n default demo --volume "+r.volume(1))
	if diff := cmp.Diff([]string{"backup"}, r.jobs); diff != "" {
		t.Errorf("only the newer volume needs a backup: -want, +got:\n%s", diff)
	}
	r.Advance(2 * time.Minute)
	r.run("status demo", exit.Unhealthy, "", "DataMissing")
}

func TestAdviceAcceptsEmptiedVolume(t *testing.T) {
	r := newReplacing(t, "volume-emptied-without-backups")
	const advice = "volume accept demo -n default --new"
	r.run("status demo", exit.Unhealthy, "", "DataMissing", "kubectl chroma "+advice)
	r.do("volume accept demo --yes", exit.Refused, "has lost its data", "--new")
	r.do(advice+" --yes", exit.Fine, "mount it instead")
	r.Advance(2 * time.Minute)
	for line, want := range map[string]map[string]int{
		"status demo":           {"given up": 0, "Restore": 0},
		"status demo --verbose": {"given up": 0, "Cancelled": 0, "Loss accepted": 1},
	} {
		shown, got := r.Command(strings.Fields(line+" -n default")...), map[string]int{}
		for text := range want {
			got[text] = strings.Count(shown.Out, text)
		}
		if diff := cmp.Diff(want, got); diff != "" || shown.Code != exit.Fine {
			t.Errorf("%s: -want, +got:\n%s\n%s", line, diff, shown)
		}
	}
	r.do(advice+" --yes", exit.Refused, "it is not lost")
}

func TestReplaceClaimsNoDoubtfulLatest(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.fault = func(_ http.ResponseWriter, request *http.Request) bool {
		if strings.HasSuffix(request.URL.Path, "/chromas/demo") && live.RestoreOf(r.demo()) != nil {
			set("Chroma", "demo", "{status: {backup: {snapshot: cccc, notLatest: true, message: Use an ID}}}")(r.Server)
		}
		return false
	}
	r.do(replaceDemo, exit.Unhealthy, "Restored the files.", " an ID")
}

package backups_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestBackupsFromFirstToLast(t *testing.T) {
	skip.Below(t, level.Merge)
	for kind, tc := range map[string]struct {
		system
		command, fix, content string
	}{
		"Distributed": {
			distributed,
			"export --server=http://rust-frontend-service.default.svc:8000 --postgres=postgres://postgres:5432/sysdb?sslmode=require --folder=/tmp --uid=UID " +
				"--namespace=default --name=demo --product=chroma --image=docker.io/chromadb/rust-frontend-service-oss:52ce844 --keep=daily=7",
			"kubectl chroma backup create demo -n default --wait", "5 records in 2 collections",
		},
		"Vald": {
			vald,
			"export --vald-gateway=vald-lb-gateway.default.svc:8081 --vald-agent=vald-agent-0.vald-agent.default.svc:8081 " +
				"--vald-agent=vald-agent-1.vald-agent.default.svc:8081 --folder=/tmp --uid=UID " +
				"--namespace=default --name=vald:demo --product=vald --image=vdaas/vald-agent-ngt:v1.8.1 --keep=daily=7",
			"kubectl chroma backup create vor/demo -n default --wait", "5 vectors",
		},
	} {
		t.Run(kind, func(t *testing.T) {
			w := newWorld(t, tc.system, withAgent)
			w.expect("Ready", "True Available")
			w.expect(finding.BackupReady, "")
			before := w.running()

			w.set("spec.backup", scheduled)
			w.expect(finding.BackupReady, "Unknown BackupPending")
			if diff := cmp.Diff(tc.command, w.command()); diff != "" {
				t.Errorf("command: -want, +got:\n%s", diff)
			}
			w.backUp(corev1.PodFailed, "wrong password")
			w.expect(finding.BackupReady, "False BackupFailed", "wrong password", tc.fix)
			w.backUp(corev1.PodFailed, `{"snapshot":"aaaa","time":"NOW","size":1,"method":"API","incomplete":["one","two"]}`)
			w.expect(finding.BackupReady, "False BackupIncomplete", "it lacks all or a part of one, two.", tc.fix)
			for year, want := range map[string][2]string{
				"2100": {"False BackupShrank", "kubectl chroma restore 99998888 --into"},
				"2000": {"True BackupSucceeded", "It had more."},
			} {
				w.backUp(corev1.PodSucceeded, `{"snapshot":"cccc","time":"NOW","size":1,"method":"API","message":"It had more.","agents":{"a":0},
					"loss":{"snapshot":"999988887777","time":"2000-01-01T00:00:00Z","warnUntil":"`+year+`-01-08T00:00:00Z"}}`)
				w.expect(finding.BackupReady, want[0], want[1])
			}
			w.backUp(corev1.PodSucceeded, `{"snapshot":"bbbb","time":"NOW","size":1,"method":"API","records":5,"collections":2}`)
			w.expect(finding.BackupReady, "True BackupSucceeded", tc.content)

			w.must(w.Delete(cluster.Secret(), namespace, "repository", metav1.DeletePropagationBackground))
			w.wait()
			w.expect(finding.BackupReady, "False BackupNeedsSecret")
			w.expect("Ready", "True Available")

			w.removeBackup()
			w.expect(finding.BackupReady, "Unknown BackupDisabled")
			if last := untyped.Text(w.composite(), "status", "backup", "snapshot"); w.job() != nil || last != "bbbb" {
				t.Errorf("want no CronJob and the backup bbbb, got %v and %q", w.job(), last)
			}
			if diff := cmp.Diff(before, w.running()); diff != "" {
				t.Errorf("Pods have restarted: -before, +after:\n%s", diff)
			}
		})
	}
}

func TestBackupsLeaveOtherCronJobAlone(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, of := range []system{distributed, vald} {
		t.Run(of.kind.Kind, func(t *testing.T) {
			w := newWorld(t, of, withAgent)
			w.must(w.Apply(store.Key{GVK: cluster.CronJob(), Namespace: namespace, Name: of.cronJob}.Object(map[string]any{"spec": w.parse("schedule: '@hourly'")})))
			w.set("spec.backup", scheduled)
			w.expect(finding.BackupReady, "False NameConflict", "CronJob "+of.cronJob)
			if got := w.job().Spec.Schedule; got != "@hourly" {
				t.Errorf("the schedule has changed to %s", got)
			}
		})
	}
}

func TestObstaclesCreateNoCronJob(t *testing.T) {
	skip.Below(t, level.All)
	const disabled = "agent: {mode: Disabled}"
	for obstacle, tc := range map[string]struct {
		system
		input, change, want, text string
	}{
		"DistributedWithoutAgent": {distributed, disabled, "{}", "False BackupNeedsAgent", "Set agent.mode to Enabled"},
		"UnknownVersion":          {distributed, withAgent, "distributed: {version: abcdef0}", "Unknown BackupPending", "UpgradeBlocked"},
		"OtherDatabase":           {distributed, withAgent, "distributed: {postgres: {database: other}}", "Unknown BackupPending", "UpgradeBlocked"},
		"ValdWithoutAgent":        {vald, disabled, "{}", "False BackupNeedsAgent", "Set agent.mode to Enabled"},
		"Objects": {
			vald, withAgent + "\nvald: {delivery: Objects}", "{}", "False BackupNeedsLocalVald", "kubectl edit valdoperatorrelease demo -n default",
		},
		"TLS": {
			vald, withAgent, "vectorEngine: {vald: {overlay: {spec: {defaults: {server_config: {tls: {enabled: true}}}}}}}",
			"False BackupCannotReachVald", "it uses TLS (defaults.server_config.tls.enabled)",
		},
	} {
		t.Run(obstacle, func(t *testing.T) {
			w := newWorld(t, tc.system, tc.input)
			w.set("spec", tc.change)
			w.set("spec.backup", scheduled)
			w.expect(finding.BackupReady, tc.want, tc.text)
			if w.job() != nil {
				t.Error("the CronJob exists")
			}
		})
	}
}

func TestBackupOnLostNodeIsNamed(t *testing.T) {
	skip.Below(t, level.All)
	for _, of := range []system{distributed, vald} {
		w := newWorld(t, of, withAgent)
		w.set("spec.backup", scheduled)
		w.must(w.Apply(store.Key{GVK: cluster.Node(), Name: "lost"}.Object(nil)))
		faults.Of(w.Cluster).SetNodeLost("lost", true)
		pod := store.Key{GVK: cluster.Pod(), Namespace: namespace, Name: "backup"}.Object(map[string]any{
			"spec": w.parse("{nodeName: lost, containers: [{name: backup, image: agent}]}"),
		})
		pod.SetLabels(w.pod().Labels)
		w.must(w.Apply(pod))
		w.wait()
		w.expect(finding.BackupReady, "False NodeLost", "Pod backup ", "kubectl taint node lost ")
	}
}

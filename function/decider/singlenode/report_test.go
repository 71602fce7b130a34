package singlenode

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// endedWith is a container that has left a termination message at some second.
func endedWith(name string, second int, message string) corev1.ContainerStatus {
	return corev1.ContainerStatus{Name: name, LastTerminationState: corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.Unix(int64(second), 0), Message: message},
	}}
}

func TestProtectionIsPromisedOnlyIfTrue(t *testing.T) {
	const (
		repository     = "docker.io/chromadb/chroma"
		empty, checked = `{"state":"Empty"}`, `{"state":"Intact"}`
		promise        = "a power failure cannot lose records"
	)
	prepared := func(version string, product chroma.Product) func(*assessment) {
		return func(a *assessment) {
			a.pod.Annotations[chroma.AnnotationWantedImage], a.pod.Annotations[chroma.AnnotationWantedProduct] = version, string(product)
			a.pod.Spec.Containers[0].Image = version
		}
	}
	edited := func(image string) func(*assessment) {
		return func(a *assessment) { a.pod.Spec.Containers[0].Image, a.edit.Manual = image, true }
	}
	hibernated := func(image string, keepLog bool) func(*assessment) {
		return func(a *assessment) {
			a.pod, a.chroma.Spec.Storage.KeepLog = nil, &keepLog
			a.memory.stored.Image, a.memory.stored.Volume = image, &chroma.VolumeStatus{State: chroma.VolumeEmpty}
		}
	}
	cases := map[string]struct {
		reason   string
		report   string
		change   func(*assessment)
		want     string
		promised bool
		says     string
	}{
		"New": {reason: "The agent protects a new volume.", report: empty, want: "True Intact", promised: true},
		"OldAgentWithoutLog": {
			reason: "An older agent calls every new volume Empty.", report: empty, want: "False LogIncomplete",
			change: func(a *assessment) { a.pod.Spec.InitContainers[0].Args = []string{"--keep-log=false"} },
		},
		"OldAgentNewVersion": {
			reason: "An older agent does not protect a version outside its table.", report: empty, change: prepared(repository+":1.99.0", chroma.ProductChroma),
			want: "Unknown NotChecked", says: "does not know Chroma 1.99.0",
		},
		"VecturaDB": {
			reason: "The agent protects a new volume of VecturaDB.", report: `{"state":"Empty","sparseReady":true}`,
			change: prepared(vecturaDB, chroma.ProductVecturaDB), want: "True Intact", promised: true,
		},
		"OldAgentKnownVecturaDB": {
			reason: "The function knows the format, but the agent in the Pod does not.", report: empty, change: prepared(vecturaDB, chroma.ProductVecturaDB),
			want: "Unknown NotChecked", says: "restart the server: kubectl chroma restart demo",
		},
		"OldAgentInDoubt": {
			reason: "A restart helps, an update of the function does not.", change: prepared(vecturaDB, chroma.ProductVecturaDB),
			report: `{"state":"NotChecked","message":"The agent does not know the data format of VecturaDB 1.0.0-preview.3."}`,
			want:   "Unknown NotChecked", says: "restart the server: kubectl chroma restart demo",
		},
		"HibernatedVecturaDB": {reason: "An older agent wrote the report.", change: hibernated(vecturaDB, true), want: "Unknown NotChecked"},
		"EditedToVecturaDB":   {reason: "The agent has prepared the data for Chroma.", report: checked, change: edited(vecturaDB), want: "Unknown NotChecked"},
		"OldAgentVecturaDB": {
			reason: "The format of this VecturaDB is unknown.",
			report: empty, change: prepared("example.org/vecturadb:1.0.0", chroma.ProductVecturaDB), want: "Unknown NotChecked",
		},
		"NewVersionWithKnownFiles": {
			reason: "The files decide.", report: `{"state":"NotChecked","wasEmpty":true}`, want: "True Intact", promised: true,
			change: func(a *assessment) {
				prepared(repository+":1.99.0", chroma.ProductChroma)(a)
				a.pod.Status.ContainerStatuses = []corev1.ContainerStatus{endedWith(objects.Watch, 2, checked)}
			},
		},
		"Hibernated":           {reason: "The status keeps the last report.", change: hibernated(repository+":1.5.9", true), want: "True Intact", promised: true},
		"HibernatedWithoutLog": {reason: "An older function wrote the status.", change: hibernated(repository+":1.5.9", false), want: "False LogIncomplete"},
		"HibernatedNewVersion": {reason: "An older function wrote the status.", change: hibernated(repository+":1.99.0", true), want: "Unknown NotChecked"},
		"HibernatedBeforeOtherProduct": {
			reason: "The product in the spec is not that of the last ready image.", want: "True Intact", promised: true,
			change: func(a *assessment) {
				hibernated(repository+":1.5.9", true)(a)
				a.chroma.Spec.Product = chroma.ProductVecturaDB
			},
		},
		"WithoutWAL": {reason: "A new collection can be undone.", report: `{"state":"Intact","withoutWAL":true}`, want: "Unknown WithoutWAL"},
		"RebuiltWithoutWAL": {
			reason: "The user still learns of the repair.", report: `{"state":"IndexRebuilt","collections":["books"],"withoutWAL":true}`,
			want: "Unknown WithoutWAL", says: "indexes of books again",
		},
		"DamagedWithoutWAL": {reason: "The damage matters more.", report: `{"state":"IndexDamaged","withoutWAL":true}`, want: "False IndexDamaged"},
		"EditedToKnown": {
			reason: "The agent keeps the log of this version, too.", report: checked, change: edited(repository + ":1.5.8"), want: "True Intact", promised: true,
		},
		"EditedToUnknown": {reason: "The agent expected another version.", report: checked, change: edited(repository + ":1.99.0"), want: "Unknown NotChecked"},
		"EditedToLatest":  {reason: "Any version can run.", report: checked, change: edited(repository + ":latest"), want: "Unknown NotChecked"},
		"EditedDamaged": {
			reason: "An edit hides no damage.", report: `{"state":"IndexDamaged"}`, change: edited(repository + ":1.99.0"), want: "False IndexDamaged",
		},
		"Missing": {
			reason: "An unprotected volume can have lost its data, too.", report: `{"state":"LogIncomplete","wasEmpty":true}`, want: "False DataMissing",
			change: func(a *assessment) { a.pod.Annotations[chroma.AnnotationHasData] = chroma.AnnotationTrue },
		},
		"DatabaseDamaged": {
			reason: "Only a backup helps.", report: `{"state":"DatabaseDamaged","message":"Page 5 is never used"}`,
			want: "False DatabaseDamaged", says: "kubectl chroma restore latest --into demo",
			change: func(a *assessment) {
				a.chroma.Spec.Backup, a.memory.stored.Backup = &chroma.Backup{}, &chroma.BackupStatus{}
			},
		},
		"DamagedBeforeBackup": {
			reason: "The repository can be empty.", report: `{"state":"DatabaseDamaged","message":"Page 5 is never used"}`,
			want: "False DatabaseDamaged", says: "Page 5 is never used. To find a backup from before the damage: kubectl chroma backup list demo",
			change: func(a *assessment) { a.chroma.Spec.Backup = &chroma.Backup{} },
		},
		"DamagedWithoutBackups": {
			reason: "Nothing can be restored.", report: `{"state":"DatabaseDamaged"}`, want: "False DatabaseDamaged", says: "create demo-rescued",
		},
		"DamagedCopy": {
			reason: "An older agent does not learn of it.", report: checked, change: damagedCopy(3), want: "Unknown NotChecked", says: "kubectl chroma repair demo",
		},
		"DamagedCopyAsField": {
			reason: "The wording does not matter.", report: checked, want: "Unknown NotChecked", says: "kubectl chroma repair demo",
			change: func(a *assessment) {
				damagedCopy(3)(a)
				a.memory.stored.BackupFailure.Message, a.memory.stored.BackupFailure.Damaged = "other words", true
			},
		},
		"DamagedCopyOfEarlierPod": {reason: "A repair or a restore has followed.", report: checked, change: damagedCopy(1), want: "True Intact", promised: true},
		"ProxyAlone": {
			reason: "The proxy cannot end to report a change.", report: checked, want: "True Intact", promised: true, says: "only after its next start",
			change: func(a *assessment) { a.pod.Spec.Containers = append(a.pod.Spec.Containers, proxyContainer()) },
		},
		"ReportBesideProxy": {
			reason: "The latest report counts.", report: checked, want: "False LogIncomplete",
			change: func(a *assessment) {
				a.pod.Status.ContainerStatuses = []corev1.ContainerStatus{endedWith(objects.Watch, 2, checked), endedWith(objects.Report, 3, `{"state":"LogIncomplete"}`)}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			parsed, err := settings.Parse(map[string]any{"agent": map[string]any{"image": "example.org/agent:1"}}, settings.Environment{})
			if err != nil {
				t.Fatal(err)
			}
			a := assessment{world: worldOf(nil, chroma.ChromaStatus{})}
			a.settings, a.pod = parsed, observedPod(&corev1.Pod{
				Annotations: map[string]string{},
				Spec:        corev1.PodSpec{InitContainers: []corev1.Container{{Name: objects.Prepare}}, Containers: []corev1.Container{{Name: objects.Container}}},
				Status:      corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{endedWith(objects.Prepare, 1, tc.report)}},
			})
			prepared(repository+":1.5.9", chroma.ProductChroma)(&a)
			if tc.change != nil {
				tc.change(&a)
			}
			a.reread()
			found := a.dataFinding(a.volumeStatus(), chroma.Retry{}).With(a.facts)
			if diff := cmp.Diff(tc.want, string(intact(found.Reason))+" "+string(found.Reason)); diff != "" {
				t.Errorf("\n%s\nDataIntact: -want, +got:\n%s", tc.reason, diff)
			}
			if message := found.Message(); strings.Contains(message, promise) != tc.promised || !strings.Contains(message, tc.says) {
				t.Errorf("\n%s\nwant the promise: %t, and %q, got: %s", tc.reason, tc.promised, tc.says, message)
			}
		})
	}
}

// damagedCopy fails a backup at a second, with the message of a released agent. The Pod is from second 2.
func damagedCopy(second int64) func(*assessment) {
	return func(a *assessment) {
		a.pod.CreationTimestamp = metav1.Unix(2, 0)
		a.memory.stored.BackupFailure = &chroma.BackupFailure{
			Time: metav1.Unix(second, 0), Message: "the copy cannot be restored: SQLite finds damage in chroma.sqlite3: database disk image is malformed (11)",
		}
	}
}

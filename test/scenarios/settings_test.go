package scenarios

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The keys of users in these tests.
const (
	labelTeam      = "example.org/team"
	annotationNote = "example.org/note"
)

// metadataOf a team. Without a team, it is empty.
func metadataOf(team string) chroma.Metadata {
	if team == "" {
		return chroma.Metadata{}
	}
	return chroma.Metadata{Labels: map[string]chroma.LabelValue{labelTeam: chroma.LabelValue(team)}, Annotations: map[string]string{annotationNote: team}}
}

// ofTeam gives the Pod and the PVC the metadata of a team.
func ofTeam(team string) func(*chroma.Chroma) {
	return func(c *chroma.Chroma) {
		c.Spec.PodMetadata, c.Spec.Storage.Metadata = nil, nil
		if team != "" {
			c.Spec.PodMetadata, c.Spec.Storage.Metadata = &chroma.PodMetadata{Metadata: metadataOf(team)}, &chroma.PVCMetadata{Metadata: metadataOf(team)}
		}
	}
}

// wantTeam in the label and the annotation of some objects.
func (w *world) wantTeam(team string, of ...metav1.Object) {
	w.t.Helper()
	for _, object := range of {
		if diff := cmp.Diff([]string{team, team}, []string{object.GetLabels()[labelTeam], object.GetAnnotations()[annotationNote]}); diff != "" {
			w.t.Errorf("label and annotation of %T: -want, +got:\n%s", object, diff)
		}
	}
}

func (w *world) addAccount(name string) {
	w.t.Helper()
	w.apply(store.Key{GVK: kindNamed("ServiceAccount"), Namespace: namespace, Name: name}.Object(nil))
}

func (w *world) wantPod(same *corev1.Pod) {
	w.t.Helper()
	if pod := w.pod("demo"); pod == nil || pod.GetUID() != same.GetUID() || w.running("demo") == "" {
		w.t.Fatalf("want the same Pod, and ready. ServerReady is %s", w.condition("demo", finding.ServerReady))
	}
}

func TestMetadataRestartsNothing(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		config func(*simulator.Config)
		image  string
	}{
		"Settled": {image: image159}, "Claim": {config: claimBacked, image: image159}, "RefusedImage": {image: image158},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, tc.config)
			w.apply(chromaOf("demo", image159, ofTeam("search")))
			w.settle()
			pod := w.pod("demo")
			w.wantTeam("search", pod, w.pvc("demo"))
			w.must(w.Annotate(kindPod, namespace, "demo-1", "example.org/other", "tool"))
			for _, team := range []string{"ads", "", "maps"} {
				w.apply(chromaOf("demo", tc.image, ofTeam(team)))
				w.Advance(15 * time.Second)
				w.wantPod(pod)
				w.wantTeam(team, w.pod("demo"), w.pvc("demo"))
			}
			want := maps.Clone(pod.GetAnnotations())
			want[annotationNote], want["example.org/other"] = "maps", "tool"
			if diff := cmp.Diff(want, w.pod("demo").GetAnnotations()); diff != "" {
				t.Errorf("our annotations and those of other tools stay: -want, +got:\n%s", diff)
			}
			for _, kind := range []string{"Pod", "PersistentVolumeClaim"} {
				w.must(w.Edit(kindNamed(kind), namespace, "demo-1", simulator.ManagerEdit, func(object *unstructured.Unstructured) {
					unstructured.RemoveNestedField(object.Object, "metadata", "labels", labelTeam)
				}))
			}
			w.settle()
			w.wantTeam("maps", w.pod("demo"), w.pvc("demo"))
		})
	}
}

// forbidTeam on the objects of a kind, as an admission policy would.
func (w *world) forbidTeam(kind, team string) {
	w.Faults.Admit(func(r *store.Request) error {
		if r.Key.GVK.Kind == kind && r.Verb != store.VerbDelete && r.Object.GetLabels()[labelTeam] == team {
			return store.NewForbidden(r.Key, "no team %s", team)
		}
		return nil
	})
}

func TestRefusedMetadataStopsNothing(t *testing.T) {
	skip.Below(t, level.All)
	for name, kind := range map[string]string{"Pod": "Pod", "PVC": "PersistentVolumeClaim"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.forbidTeam(kind, "unknown")
			w.apply(chromaOf("demo", image159, ofTeam("search")))
			w.settle()
			pod := w.pod("demo")
			w.apply(chromaOf("demo", image159, ofTeam("unknown")))
			w.Advance(3 * time.Minute)
			w.wantPod(pod)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.MetadataRefused)
			w.says(finding.UpgradeBlocked, "no team unknown")

			w.restart()
			w.Advance(3 * time.Minute)
			pod = w.pod("demo")
			w.wantTeam("search", w.Get(kindNamed(kind), namespace, "demo-1"))
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.MetadataRefused)
			if !w.hasAgent() {
				t.Error("the refused label has cost the server its agent")
			}

			w.apply(chromaOf("demo", image159, ofTeam("ads")))
			w.Advance(15 * time.Second)
			w.wantPod(pod)
			w.wantTeam("ads", w.pod("demo"), w.pvc("demo"))
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
		})
	}
}

// TestMetadataKeepsLastReadySpec running, because a new try of the refused spec would restart the server.
func TestMetadataKeepsLastReadySpec(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.Faults.Admit(func(r *store.Request) error {
		if r.Key.GVK == kindPod && r.Verb != store.VerbDelete && untyped.At[any](r.Object, "spec", "imagePullSecrets") != nil {
			return store.NewForbidden(r.Key, "no pull Secrets")
		}
		return nil
	})
	w.apply(chromaOf("demo", image159, withPullSecret))
	w.settle()
	pod := w.pod("demo")
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { withPullSecret(c); ofTeam("search")(c) }))
	w.settle()
	w.wantPod(pod)
	w.wantTeam("search", w.pod("demo"))
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
}

func withPullSecret(c *chroma.Chroma) {
	c.Spec.ImagePullSecrets = []chroma.SecretReference{{Name: "registry"}}
}

func TestPullSecretBringsAgentBack(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.did(!w.hasAgent())
	w.SetImageFault(agentImage, simulator.ImageFault{})
	w.apply(chromaOf("demo", image159, withPullSecret))
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)

	w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
	w.restart() // With a wrong Secret, the server still starts.
}

func TestMissingServiceAccountStopsNothing(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	pod := w.pod("demo")
	w.addSecret("demo-backup")
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
		withBackup(c)
		c.Spec.ServiceAccountName, c.Spec.Backup.ServiceAccountName = "chroma", "backup"
	}))
	w.settle()
	w.wantPod(pod)
	w.says(finding.UpgradeBlocked, "kubectl create serviceaccount chroma -n default")
	w.says(finding.BackupReady, "kubectl create serviceaccount backup -n default")
	w.addAccount("chroma")
	w.addAccount("backup")
	w.settle()
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupPending)
	if got := w.pod("demo").Spec.ServiceAccountName; got != "chroma" {
		t.Errorf("want the ServiceAccount chroma, got %q", got)
	}
}

// TestLateServiceAccountCostsNoAgent: a GitOps tool can create the Chroma first.
func TestLateServiceAccountCostsNoAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.ServiceAccountName = "chroma" }))
	w.Advance(3 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodRefused)
	w.addAccount("chroma")
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
}

func TestIdentityEndsWithRestore(t *testing.T) {
	skip.Below(t, level.All)
	identity := &chroma.PodMetadata{Metadata: metadataOf("backups")}
	for name, tc := range map[string]struct {
		change func(*chroma.ChromaSpec)
		// want the ServiceAccount and the team of each Pod.
		want []string
	}{
		"OfTheServer": {func(*chroma.ChromaSpec) {}, []string{"chroma search"}},
		"OfTheBackups": {func(s *chroma.ChromaSpec) {
			s.Backup.ServiceAccountName, s.Backup.PodMetadata = "backup", identity
		}, []string{"backup backups", "chroma search"}},
		"OfTheSource": {func(s *chroma.ChromaSpec) {
			s.Backup.ServiceAccountName, s.Storage.Source.Backup.ServiceAccountName = "backup", "reader"
		}, []string{"reader search", "chroma search"}},
		"OnlyMetadata": {func(s *chroma.ChromaSpec) { s.Storage.Source.Backup.PodMetadata = identity }, []string{"chroma backups", "chroma search"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			for _, account := range []string{"chroma", "backup", "reader"} {
				w.addAccount(account)
			}
			w.BackUp(w.pvc("demo").GetUID(), "demo")
			w.changes = nil
			w.apply(chromaOf("copy", image159, func(c *chroma.Chroma) {
				restored(c)
				withBackup(c)
				c.Spec.Backup.RestoreIfNew = new(false) // Otherwise one more Pod looks for the Chroma's own backups.
				ofTeam("search")(c)
				c.Spec.ServiceAccountName = "chroma"
				tc.change(&c.Spec)
			}))
			w.did(w.Until(stepsToReach, func() bool { return w.condition("copy", finding.ServerReady) == "True PodReady" }))
			first := w.pod("copy").GetUID()
			w.settle()
			var got []string
			for _, c := range w.changes {
				if c.Key.GVK == kindPod && c.Outcome == store.OutcomeCreated {
					got = append(got, untyped.Text(c.After, "spec", "serviceAccountName")+" "+c.After.GetLabels()[labelTeam])
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Pods: -want, +got:\n%s", diff)
			}
			if w.pod("copy").GetUID() != first || !strings.HasPrefix(w.chroma("copy").Status.Restored, "Restored") {
				t.Errorf("want no restart after the Chroma was ready, and the result of the restore, got %q", w.chroma("copy").Status.Restored)
			}
		})
	}
}

// TestSidecarBlocksNoBackup: the Job of a Pod with a classic sidecar never ends.
func TestSidecarBlocksNoBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret("demo-backup")
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	kind := batchv1.SchemeGroupVersion.WithKind("CronJob")
	setStatus := func(object *unstructured.Unstructured, status map[string]any) {
		object = object.DeepCopy()
		object.Object["status"] = status
		_, err := w.Store().Update(object, store.Options{Manager: "kubernetes", Subresource: "status"})
		w.must(err)
	}
	running := map[string]any{"running": map[string]any{}}
	ended := func(code int64, message string) map[string]any {
		return map[string]any{"terminated": map[string]any{"exitCode": code, "message": message}}
	}
	w.Handle(simulator.ActorKubelet, func(store.Key) {}) // It would end both containers.
	for _, job := range []struct {
		name  string
		state func(now string) map[string]any
		want  []string
	}{
		{
			"succeeded", func(now string) map[string]any { return ended(0, `{"snapshot":"aaaa","time":"`+now+`","size":1}`) },
			[]string{"Replace", "True BackupSucceeded"},
		},
		{"working", func(string) map[string]any { return running }, []string{"Forbid", "True BackupSucceeded"}},
		{"failed", func(string) map[string]any { return ended(1, "wrong password") }, []string{"Replace", "False BackupFailed"}},
	} {
		now := w.Now().UTC().Format(time.RFC3339)
		pod := store.Key{GVK: kindPod, Namespace: namespace, Name: job.name}.Object(map[string]any{
			"spec": map[string]any{"containers": []any{map[string]any{"name": chroma.ComponentBackup, "image": agentImage}}},
		})
		labels := backup.Labels("demo")
		labels[batchv1.JobNameLabel] = job.name
		pod.SetLabels(labels)
		w.apply(pod)
		setStatus(w.Get(kindPod, namespace, job.name), map[string]any{"phase": "Running", "containerStatuses": []any{
			map[string]any{"name": chroma.ComponentBackup, "state": job.state(now)}, map[string]any{"name": "mesh-proxy", "state": running},
		}})
		setStatus(w.Get(kind, namespace, "demo-backup"), map[string]any{"lastScheduleTime": now, "active": []any{map[string]any{"name": job.name}}})
		w.settle()
		got := []string{untyped.Text(w.Get(kind, namespace, "demo-backup"), "spec", "concurrencyPolicy"), w.condition("demo", finding.BackupReady)}
		if diff := cmp.Diff(job.want, got); diff != "" {
			t.Errorf("%s: policy of the CronJob and BackupReady: -want, +got:\n%s", job.name, diff)
		}
	}
}

func TestEnlargedPVCIsFine(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.must(w.Edit(kindPVC, namespace, "demo-1", "autoresizer", func(pvc *unstructured.Unstructured) {
		w.must(unstructured.SetNestedField(pvc.Object, "30Gi", "spec", "resources", "requests", "storage"))
	}))
	for _, step := range []struct{ spec, pvc, blocked string }{
		{"10Gi", "30Gi", "False NotBlocked"}, {"20Gi", "30Gi", "False NotBlocked"}, {"40Gi", "40Gi", "False NotBlocked"}, {"30Gi", "40Gi", "True StorageNotShrunk"},
	} {
		w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Storage = storageOf(step.spec); ofTeam(step.spec)(c) }))
		w.settle()
		w.wantTeam(step.spec, w.pvc("demo"))
		got := []string{w.pvc("demo").Spec.Resources.Requests.Storage().String(), w.condition("demo", finding.UpgradeBlocked)}
		if diff := cmp.Diff([]string{step.pvc, step.blocked}, got); diff != "" {
			t.Errorf("with %s in the spec: -want, +got:\n%s", step.spec, diff)
		}
	}
}

func TestServerListensOnFamilyOfService(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		reason        string
		families      []any
		late, running bool
		pods          int
		ipv6          bool
	}{
		"IPv4":      {reason: "The node may have no IPv6.", families: []any{"IPv4"}, pods: 1},
		"DualStack": {reason: "The kubelet probes the first family.", families: []any{"IPv4", "IPv6"}, pods: 1},
		"IPv6":      {reason: "The first Pod has the right file.", families: []any{"IPv6"}, pods: 1, ipv6: true},
		"NeverReady": {
			reason: "The Pod of an earlier release listens on IPv4, and fails its probes.", families: []any{"IPv6"}, late: true, pods: 2, ipv6: true,
		},
		"Ready": {reason: "The proxy of a mesh can reach such a server.", families: []any{"IPv6"}, late: true, running: true, pods: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			known := !tc.late
			w.Faults.Admit(func(r *store.Request) error {
				switch {
				case r.Verb == store.VerbDelete:
				case r.Key.GVK.Kind == "Service" && known:
					return unstructured.SetNestedSlice(r.Object.Object, tc.families, "spec", "ipFamilies")
				case r.Key.GVK == kindPod && r.Subresource == "status" && tc.families[0] == "IPv6":
					return unstructured.SetNestedField(r.Object.Object, "fd00::10", "status", "podIP")
				}
				return nil
			})
			w.SetImageFault(image159, simulator.ImageFault{NeverReady: tc.late && !tc.running})
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			known = true
			w.must(w.Annotate(kindNamed("Service"), namespace, "demo-rw", annotationNote, "changed"))
			w.settle()
			pods := 0
			for _, c := range w.changes {
				if c.Key.GVK == kindPod && c.Outcome == store.OutcomeCreated {
					pods++
				}
			}
			config := untyped.Text(w.Get(kindNamed("ConfigMap"), namespace, "demo-config"), "data", objects.ConfigKey)
			if diff := cmp.Diff([]any{tc.pods, tc.ipv6}, []any{pods, objects.ListensOnIPv6(config)}); diff != "" {
				t.Errorf("\n%s\nPods, and whether the server listens on IPv6: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

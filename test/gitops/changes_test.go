package gitops

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/workloads"
)

const (
	repository = "docker.io/chromadb/chroma:"
	steps      = 20000

	singleNode = `{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {name: demo, namespace: default}, spec: {
		image: "` + repository + `1.5.8", storage: {size: 1Gi}, backup: {schedule: "0 3 * * *", repositorySecret: {name: secret}}}}`
	distributed = `{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {name: demo, namespace: default}, spec: {
		mode: distributed, distributed: {version: 93652ec, postgres: {host: postgres, credentialsSecret: {name: secret}},
		objectStorage: {s3: {endpoint: "http://s3.example.org", credentialsSecret: {name: secret}}}}}}`
	secret = `{apiVersion: v1, kind: Secret, metadata: {name: secret, namespace: default},
		data: {username: YQ==, password: YQ==, accessKeyId: YQ==, secretAccessKey: YQ==}}`
)

// A world is a simulated cluster with the Chroma demo.
type world struct {
	*preview.Simulation
	*faults.Faults

	t      *testing.T
	tools  tools
	claims bool
}

func newWorld(t *testing.T, manifest string, claims bool) *world {
	t.Helper()
	input := map[string]any{"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "agent": map[string]any{"image": "example.org/agent:v1.0.0"}}
	s, err := preview.New(preview.Setting{
		Claims: claims, Environment: settings.Environment{ChecksDisabled: true},
		Inputs: map[schema.GroupVersionKind]map[string]any{cluster.Chroma(): input, cluster.XChroma(): input},
	})
	must(t, err)
	w := &world{Simulation: s, Faults: faults.Of(s.Cluster), t: t, tools: newTools(t), claims: claims}
	workloads.Add(s.Cluster)
	defaults, err := definition.NewDefaults()
	must(t, err)
	of := w.parse(manifest)
	defaults.Default(of.Object)
	must(t, w.Apply(w.parse(secret), of))
	return w
}

func (w *world) parse(manifest string) *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	must(w.t, yaml.Unmarshal([]byte(manifest), &out.Object))
	return out
}

func (w *world) edit(to any, field ...string) {
	must(w.t, w.Edit(cluster.Chroma(), simulator.Namespace, "demo", simulator.ManagerEdit, func(u *unstructured.Unstructured) {
		must(w.t, unstructured.SetNestedField(u.Object, to, append([]string{"spec"}, field...)...))
	}))
}

func (w *world) verdict() verdict {
	return w.tools.judge(w.t, slices.Concat(w.Store().List(cluster.Chroma(), ""), w.Store().List(cluster.XChroma(), "")), "demo")
}

// course of the health for each tool, after each step until the cluster has settled.
func (w *world) course() (argo, flux []health) {
	if !w.Until(steps, func() bool {
		now := w.verdict()
		argo, flux = append(argo, now.Argo), append(flux, now.Flux)
		return w.Settled()
	}) {
		w.t.Fatal("the cluster does not settle")
	}
	return slices.Compact(argo), slices.Compact(flux)
}

// TestChangeIsProgressingUntilItsEnd: an early Healthy would start the next sync wave, and an early Degraded would fail the sync.
func TestChangeIsProgressingUntilItsEnd(t *testing.T) {
	skip.Below(t, level.Merge)
	type change struct {
		name  string
		to    any
		field []string
		end   health
	}
	image := []string{"image"}
	cases := map[string]struct {
		manifest string
		changes  []change
	}{
		"SingleNode": {singleNode, []change{
			{"upgrade", repository + "1.5.9", image, healthy},
			{"refused downgrade", repository + "1.5.8", image, degraded},
			{"revert", repository + "1.5.9", image, healthy},
			{"gateway", map[string]any{}, []string{"gateway"}, healthy},
			{"hibernation", true, []string{"hibernate"}, healthy},
			{"wake", false, []string{"hibernate"}, healthy},
		}},
		"Distributed": {distributed, []change{{"upgrade", "52ce844", []string{"distributed", "version"}, healthy}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, tc.manifest, false)
			for _, c := range append([]change{{name: "creation", end: healthy}}, tc.changes...) {
				if c.field != nil {
					w.edit(c.to, c.field...)
				}
				argo, flux := w.course()
				want := []health{progressing, c.end}
				if diff := cmp.Diff([][]health{want, want}, [][]health{argo, flux}); diff != "" {
					t.Errorf("%s, for Argo CD and Flux: -want, +got:\n%s", c.name, diff)
				}
			}
		})
	}
}

func TestHealthAfterFailures(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		play func(*world)
		want verdict
	}{
		"Backup": {want: both(degraded, "BackupFailed"), play: func(w *world) {
			w.Advance(time.Second) // A Pod as old as the Chroma belongs to its predecessor.
			// The simulator runs no Jobs, so this is the Pod after its end.
			pod := w.parse(`{apiVersion: v1, kind: Pod, metadata: {name: backup, namespace: default},
				spec: {containers: [{name: backup, image: "example.org/agent:v1.0.0"}]},
				status: {phase: Failed, containerStatuses: [{name: backup, state: {terminated: {message: wrong password}}}]}}`)
			pod.SetLabels(backup.Labels("demo"))
			must(w.t, w.Apply(pod))
		}},
		"Gateway": {want: both(degraded, "GatewayDegraded"), play: func(w *world) {
			w.edit(map[string]any{"replicas": int64(1)}, "gateway")
			must(w.t, w.Settle(steps))
			w.SetUnschedulable(true)
			w.edit(int64(2), "gateway", "replicas")
			w.Advance(5 * time.Minute)
		}},
		"NoRepository": {want: both(degraded, "BackupNeedsSecret"), play: func(w *world) {
			must(w.t, w.Delete(cluster.Secret(), simulator.Namespace, "secret", metav1.DeletePropagationBackground))
		}},
		"Data": {want: both(degraded, "IndexDamaged"), play: func(w *world) {
			volume := w.Volume(w.Store().Peek(store.Key{GVK: cluster.PersistentVolumeClaim(), Namespace: simulator.Namespace, Name: "demo-1"}).GetUID())
			volume.Damaged, volume.LogKept = true, false
			w.edit(repository+"1.5.9", "image")
		}},
		"NotChecked": {want: both(healthy, "NotChecked"), play: func(w *world) {
			w.Volume(w.Store().Peek(store.Key{GVK: cluster.PersistentVolumeClaim(), Namespace: simulator.Namespace, Name: "demo-1"}).GetUID()).Unreadable = true
			w.edit(repository+"1.5.9", "image")
		}},
		"Server": {want: both(degraded, "CrashLoopBackOff"), play: func(w *world) {
			w.SetImageFault(repository+"1.5.9", simulator.ImageFault{Exits: true, ExitCode: 1})
			w.edit(repository+"1.5.9", "image")
		}},
	}
	for name, tc := range cases {
		for variant, claims := range map[string]bool{"Composite": false, "Claim": true} {
			t.Run(name+"/"+variant, func(t *testing.T) {
				w := newWorld(t, singleNode, claims)
				must(t, w.Settle(steps))
				tc.play(w)
				w.Advance(time.Minute)
				if diff := cmp.Diff(tc.want, w.verdict()); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		}
	}
}

func TestChangeWithoutFunction(t *testing.T) {
	breakInput := func(w *world) {
		input, err := structpb.NewStruct(map[string]any{"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "agent": "misspelled"})
		must(w.t, err)
		w.SetInput(map[bool]schema.GroupVersionKind{false: cluster.Chroma(), true: cluster.XChroma()}[w.claims], input)
	}
	cases := map[string]struct {
		claims bool
		stop   func(*world)
		want   verdict
	}{
		"CrossplaneDown": {stop: func(w *world) { w.SetCrossplaneDown(true) }, want: both(progressing, unreconciled)},
		"FunctionDown":   {stop: func(w *world) { w.SetFunctionDown(true) }, want: both(progressing, unreconciled)},
		// This is the limit in docs/guides/gitops.md: nothing in a claim says that its XChroma is not reconciled.
		"FunctionDownOfClaim": {claims: true, stop: func(w *world) { w.SetFunctionDown(true) }, want: verdict{healthy, progressing, "PodReady"}},
		// Flux compares status.observedGeneration before it evaluates an expression.
		"FunctionFails":        {stop: breakInput, want: verdict{degraded, progressing, "ReconcileError"}},
		"FunctionFailsOfClaim": {claims: true, stop: breakInput, want: verdict{degraded, progressing, "FatalError"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if name != "FunctionFails" {
				skip.Below(t, level.Merge)
			}
			w := newWorld(t, singleNode, tc.claims)
			must(t, w.Settle(steps))
			tc.stop(w)
			w.edit(repository+"1.5.9", "image")
			w.Advance(time.Minute)
			if diff := cmp.Diff(tc.want, w.verdict()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

package scenarios

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withCeilings creates a Chroma with 10Gi of disk and 1Gi of memory.
func withCeilings(disk, memory string) func(*run) {
	return func(r *run) {
		r.spec.Spec.Resources = memoryOf("1Gi")
		r.spec.Spec.Storage.MaxSize, r.spec.Spec.MaxMemory = quantityOf(disk), quantityOf(memory)
		r.create(image159)
	}
}

// hasDoubled says whether a server with twice the sizes is ready.
func (r *run) hasDoubled() bool {
	disk, memory := r.sizes()
	return disk == 20*gibibyte && memory == 2*gibibyte && r.serves(image159)
}

func (r *run) forbidExpansion() {
	class := *r.pvc("demo").Spec.StorageClassName
	r.must(r.Edit(kindNamed("StorageClass"), "", class, simulator.ManagerEdit, func(class *unstructured.Unstructured) {
		class.Object["allowVolumeExpansion"] = false
	}))
}

func TestSizesFollowData(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	type result struct {
		Disk, Memory int64
		// Servers that have opened the volume.
		Servers int
		Reason  finding.Reason
	}
	need := func(needs chroma.Needs) func(*run) { return func(r *run) { r.did(r.need(needs)) } }
	short := need(chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte})
	full := need(chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte, Full: true})
	near, deleted := need(chroma.Needs{Memory: 900 << 20}), need(chroma.Needs{Memory: 900 << 20, RestartFreesMemory: true})
	kill := func(r *run) { r.did(r.CrashPod(namespace, "demo-1", 137, true)) }
	wait := func(d time.Duration) func(*run) { return func(r *run) { r.Advance(d) } }
	noNode := func(r *run) {
		r.SetRoom(corev1.ResourceList{"memory": *quantityOf("1500Mi")})
		near(r)
		r.reach(func() bool { return r.because(finding.CapacityAvailable) == finding.MemoryCannotGrow })
		r.SetRoom(nil)
	}
	room := func(name corev1.ResourceName, most string) func(*run) {
		return func(r *run) { r.SetRoom(corev1.ResourceList{name: *quantityOf(most)}) }
	}
	roomAgain := func(r *run) { r.SetRoom(nil) }
	rule := func(text string) func(*run) {
		return func(r *run) {
			object := &unstructured.Unstructured{}
			r.must(yaml.Unmarshal([]byte(`{apiVersion: v1, metadata: {name: small, namespace: `+namespace+`}, `+text+`}`), object))
			r.apply(object)
		}
	}
	limitRange := func(most string) func(*run) { return func(r *run) { r.apply(memoryRange(most)) } }
	wantLimit := func(want string) func(*run) {
		return func(r *run) {
			if _, got := r.sizes(); got != quantityOf(want).Value() {
				r.t.Errorf("want a limit of %s, got %d bytes", want, got)
			}
		}
	}
	losePod := func(r *run) { r.did(r.deletePod(nil)) }
	pool := func(largest string) func(*run) {
		return func(r *run) { r.SetDriver(faults.Driver{Largest: *quantityOf(largest)}) }
	}
	offline := func(r *run) { r.SetDriver(faults.Driver{Offline: true}) }
	edit := func(change func(*chroma.ChromaSpec)) func(*run) {
		return func(r *run) {
			change(&r.spec.Spec)
			r.did(r.applySpec())
		}
	}
	size := func(to string) func(*run) {
		return edit(func(s *chroma.ChromaSpec) { s.Storage.Size = quantityOf(to) })
	}
	// These are the steps that the condition prints.
	stopUntilExpanded := func(r *run) {
		r.wantMessage(finding.CapacityAvailable, "kubectl chroma hibernate demo")
		edit(func(s *chroma.ChromaSpec) { s.Hibernate = true })(r)
		r.reach(func() bool { return r.because(finding.CapacityAvailable) == finding.EnoughCapacity })
		if got := r.pvc("demo").Status.Capacity.Storage().String(); got != "20Gi" {
			r.t.Errorf("the wait has ended at %s", got)
		}
		edit(func(s *chroma.ChromaSpec) { s.Hibernate = false })(r)
	}
	cases := map[string]struct {
		maxSize, maxMemory string
		steps              []func(*run)
		want               result
		message            string
	}{
		"NoCeilings": {steps: []func(*run){short, near}, want: result{10, 1, 1, ""}},
		"Full":       {steps: []func(*run){full}, want: result{10, 1, 1, finding.VolumeFull}, message: `{"storage":{"size":"20Gi"}}`},
		"FullAndEnlarged": {
			want: result{20, 1, 1, finding.VolumeFull}, message: "is being enlarged", steps: []func(*run){full, func(r *run) {
				r.spec.Spec.Storage.Size = quantityOf("20Gi")
				r.did(r.applySpec())
			}},
		},
		"FullEnds":        {steps: []func(*run){full, need(chroma.Needs{})}, want: result{10, 1, 1, finding.EnoughCapacity}},
		"Killed":          {steps: []func(*run){kill}, want: result{10, 1, 2, finding.RecentlyKilled}, message: `"memory":"2Gi"`},
		"KilledLongAgo":   {steps: []func(*run){kill, wait(time.Hour)}, want: result{10, 1, 2, finding.EnoughCapacity}},
		"VolumeGrows":     {maxSize: "80Gi", steps: []func(*run){short}, want: result{20, 1, 1, finding.EnoughCapacity}},
		"LastStepIsShort": {maxSize: "15Gi", steps: []func(*run){short}, want: result{15, 1, 1, finding.EnoughCapacity}},
		"VolumeAtCeiling": {maxSize: "10Gi", steps: []func(*run){short}, want: result{10, 1, 1, finding.VolumeAtCeiling}, message: `"maxSize":"20Gi"`},
		"SharedDisk": {
			maxSize: "80Gi", steps: []func(*run){need(chroma.Needs{Size: 1000 * gibibyte, FileSystem: 500 * gibibyte})}, want: result{10, 1, 1, ""},
		},
		"ClassCannotExpand": {
			maxSize: "80Gi", steps: []func(*run){(*run).forbidExpansion, short}, want: result{10, 1, 1, finding.VolumeCannotGrow}, message: "StorageClass",
		},
		"QuotaRefusesVolume": {
			maxSize: "80Gi", want: result{10, 1, 1, finding.VolumeCannotGrow}, message: "exceeded quota",
			steps: []func(*run){func(r *run) {
				r.Refuse(&faults.Refusal{Actor: "provider-kubernetes", Kind: kindPVC.Kind, Code: 403, Message: "exceeded quota: disk"})
			}, short},
		},
		"MemoryGrows":     {maxMemory: "8Gi", steps: []func(*run){near}, want: result{10, 2, 2, finding.EnoughCapacity}},
		"GrowsAfterKill":  {maxMemory: "8Gi", steps: []func(*run){kill}, want: result{10, 2, 2, finding.EnoughCapacity}},
		"MemoryAtCeiling": {maxMemory: "1Gi", steps: []func(*run){near}, want: result{10, 1, 1, finding.MemoryAtCeiling}, message: `"maxMemory":"2Gi"`},
		"QuotaRefusesMemory": {
			maxMemory: "8Gi", want: result{10, 1, 1, finding.MemoryCannotGrow}, message: "ResourceQuota memory",
			steps: []func(*run){func(r *run) { r.apply(memoryQuota("1400Mi")) }, near},
		},
		"MemoryGrowsToLimitRange": {
			maxMemory: "8Gi", steps: []func(*run){limitRange("3Gi"), kill, kill, kill}, want: result{10, 3, 4, finding.MemoryCannotGrow}, message: "LimitRange memory",
		},
		"LimitRangeTakesBack": {maxMemory: "8Gi", steps: []func(*run){near, kill, limitRange("3Gi"), losePod}, want: result{10, 3, 4, finding.EnoughCapacity}},
		"QuotaTakesBack": {
			maxMemory: "8Gi", want: result{10, 2, 4, finding.EnoughCapacity},
			steps: []func(*run){near, kill, func(r *run) { r.apply(memoryQuota("3Gi")) }, losePod},
		},
		"PolicyTakesBack": {
			maxMemory: "8Gi", want: result{10, 1, 3, finding.EnoughCapacity},
			steps: []func(*run){near, func(r *run) { r.policy = *quantityOf("1Gi") }, losePod, wait(5 * time.Minute)},
		},
		"FullNodeTakesBack": {
			maxMemory: "8Gi", steps: []func(*run){near, room("memory", "1500Mi"), losePod, wait(time.Minute)}, want: result{10, 1, 3, finding.EnoughCapacity},
		},
		"AutoscalerIsInTime": {
			maxMemory: "8Gi", steps: []func(*run){near, room("memory", "1500Mi"), losePod, roomAgain}, want: result{10, 2, 3, finding.EnoughCapacity},
		},
		"LackOfCPUPausesNothing": {maxMemory: "8Gi", steps: []func(*run){room("cpu", "1m"), near, roomAgain}, want: result{10, 2, 2, finding.EnoughCapacity}},
		"NodeAfterKill":          {maxMemory: "8Gi", steps: []func(*run){noNode, kill, wantLimit("1536Mi")}, want: result{10, 1, 3, finding.EnoughCapacity}},
		"NodeHasPartOfStep": {
			maxMemory: "8Gi", want: result{10, 1, 4, finding.EnoughCapacity},
			steps: []func(*run){room("memory", "1500Mi"), near, kill, kill, wantLimit("1280Mi")},
		},
		"KillThatOnlyAgentSees": {
			maxMemory: "8Gi", want: result{10, 2, 2, finding.EnoughCapacity},
			steps: []func(*run){func(r *run) { need(chroma.Needs{KilledAt: r.Now().Unix()})(r) }},
		},
		"VolumeGrowsToLimitRange": {
			maxSize: "80Gi", want: result{15, 1, 1, finding.EnoughCapacity},
			steps: []func(*run){rule(`kind: LimitRange, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 15Gi}}]}`), short},
		},
		"VolumeAtLimitRange": {
			maxSize: "80Gi", want: result{10, 1, 1, finding.VolumeCannotGrow}, message: "LimitRange small allows no larger PVC",
			steps: []func(*run){rule(`kind: LimitRange, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 10Gi}}]}`), short},
		},
		"PoolGivesLess": {maxSize: "80Gi", steps: []func(*run){pool("13Gi"), short, wait(7 * time.Hour)}, want: result{12, 1, 1, finding.EnoughCapacity}},
		"PoolGivesNothing": {
			maxSize: "80Gi", steps: []func(*run){pool("10Gi"), short}, want: result{11, 1, 1, finding.VolumeCannotGrow}, message: "the pool has no room",
		},
		"TypoInSize":    {steps: []func(*run){pool("100Gi"), size("200Gi")}, want: result{200, 1, 1, finding.VolumeCannotGrow}, message: `"size":"105Gi"`},
		"TypoTakenBack": {steps: []func(*run){pool("100Gi"), size("200Gi"), size("20Gi")}, want: result{20, 1, 1, finding.EnoughCapacity}},
		"CeilingLowered": {
			maxSize: "80Gi", want: result{15, 1, 1, finding.VolumeCannotGrow},
			steps: []func(*run){offline, short, edit(func(s *chroma.ChromaSpec) { s.Storage.MaxSize = quantityOf("15Gi") })},
		},
		"OfflineDriver":     {maxSize: "80Gi", steps: []func(*run){offline, short, stopUntilExpanded}, want: result{20, 1, 2, finding.EnoughCapacity}},
		"OfflineDriverFull": {steps: []func(*run){offline, full, size("20Gi"), stopUntilExpanded}, want: result{20, 1, 2, finding.EnoughCapacity}},
		"SlightlyLargerDisk": {
			maxSize: "80Gi", want: result{10, 1, 1, finding.VolumeFull}, message: "A larger PVC would change nothing",
			steps: []func(*run){need(chroma.Needs{Size: 32 * gibibyte, FileSystem: 16 * gibibyte, Full: true})},
		},
		"SmallerDisk": {
			maxSize: "80Gi", want: result{10, 1, 1, finding.VolumeFull}, message: "A larger PVC would change nothing",
			steps: []func(*run){need(chroma.Needs{Size: 8 * gibibyte, FileSystem: 4 * gibibyte, Full: true}), wait(10 * time.Minute)},
		},
		"NodeDisk": {
			maxSize: "80Gi", want: result{10, 1, 1, finding.VolumeFull}, message: "the Node's own disk",
			steps: []func(*run){need(chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte, Full: true, NodeDisk: true})},
		},
		"PolicyRefusesMemory": {
			maxMemory: "8Gi", want: result{10, 1, 2, finding.MemoryCannotGrow},
			steps: []func(*run){func(r *run) { r.policy = *quantityOf("1Gi") }, near},
		},
		"NoNode":             {maxMemory: "8Gi", steps: []func(*run){noNode, near}, want: result{10, 1, 2, finding.MemoryCannotGrow}, message: "No Node had room"},
		"NodeLater":          {maxMemory: "8Gi", steps: []func(*run){noNode, near, wait(6 * time.Hour)}, want: result{10, 2, 3, finding.EnoughCapacity}},
		"RestartComesFirst":  {maxMemory: "8Gi", steps: []func(*run){deleted}, want: result{10, 1, 2, finding.EnoughCapacity}},
		"RestartNeedsNoSize": {steps: []func(*run){deleted, wait(10 * time.Minute), deleted}, want: result{10, 1, 3, finding.EnoughCapacity}},
		"RestartIsTooSoon":   {maxMemory: "8Gi", steps: []func(*run){deleted, deleted}, want: result{10, 2, 3, finding.EnoughCapacity}},
		"RestartWaits":       {steps: []func(*run){deleted, deleted}, want: result{10, 1, 2, finding.EnoughCapacity}},
		"CeilingsRemoved": {
			maxSize: "80Gi", maxMemory: "8Gi", want: result{20, 2, 2, finding.EnoughCapacity},
			steps: []func(*run){short, near, func(r *run) {
				r.spec.Spec.Storage.MaxSize, r.spec.Spec.MaxMemory = nil, nil
				r.did(r.applySpec())
			}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, 7, realFunction)
			withCeilings(tc.maxSize, tc.maxMemory)(r)
			for _, step := range tc.steps {
				step(r)
				r.Advance(3 * time.Minute)
			}
			r.check(t)
			disk, memory := r.sizes()
			got := result{disk / gibibyte, memory / gibibyte, len(r.demoVolume().Openings), r.because(finding.CapacityAvailable)}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", r.message(finding.CapacityAvailable), diff)
			}
			r.wantMessage(finding.CapacityAvailable, tc.message)
			r.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			r.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
			if diff := cmp.Diff(r.spec.Spec.Resources, r.chroma("demo").Spec.Resources); diff != "" {
				t.Errorf("the spec has changed: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestHibernatedChromaIsNotFull(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	r := newRun(t, 7, realFunction)
	r.create(image159)
	r.did(r.need(chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte, Full: true}))
	r.Advance(time.Minute)
	r.spec.Spec.Hibernate = true
	r.did(r.applySpec())
	r.Advance(time.Minute)
	r.want("demo", finding.CapacityAvailable, metav1.ConditionTrue, finding.EnoughCapacity)
}

// TestCrashAfterEachWrite kills Crossplane in the same story. The next agent has the same needs as the killed one.
func TestPodKilledAtEachStepOfGrowth(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	d := deeds()["Growth"]
	for steps, isOver := 0, false; !isOver; steps++ {
		r := newRun(t, 7, realFunction)
		d.prepare(r)
		needs := r.shortage()
		d.do(r)
		isOver = r.within(steps, r.hasDoubled)
		r.deletePod(nil)
		r.Advance(time.Minute)
		if _, memory := r.sizes(); memory > gibibyte {
			needs.Memory = 0
		}
		r.did(r.need(needs))
		r.await(fmt.Sprint("the sizes have doubled after a kill at step ", steps), 1000, r.hasDoubled)
		r.Advance(3 * time.Minute)
		if r.check(t); !r.hasDoubled() {
			t.Errorf("after a kill at step %d, the sizes have grown again: %+v", steps, r.chroma("demo").Status.Sizes)
		}
	}
}

// Without its status, a Chroma learns the sizes from its backup and from the agent's estimate.
func TestRestoreGrowsSmallVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	for ceiling, want := range map[string]finding.Reason{"80Gi": finding.PodReady, "20Gi": finding.RestoreFailed, "": finding.RestoreFailed} {
		t.Run(ceiling, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, 7, realFunction)
			r.switchBackup(nil)
			r.Repository = func([]string) (int32, string) {
				disk, _ := r.sizes()
				if disk >= 30*gibibyte {
					return 0, "Restored a backup."
				}
				text, _ := json.Marshal(report.Restore{
					Found: report.FoundSmallVolume, Message: "It does not fit.", Needs: &chroma.Needs{Size: 30 * gibibyte, FileSystem: disk},
				})
				return 1, string(text)
			}
			var reasons []finding.Reason
			r.Watch(func(store.Change) { reasons = append(reasons, r.because(finding.ServerReady)) })
			withCeilings(ceiling, "")(r)
			r.Advance(10 * time.Minute)
			if got := r.because(finding.ServerReady); got != want || want == finding.PodReady && slices.Contains(reasons, finding.RestoreFailed) {
				t.Errorf("want %s, got %s after %v", want, r.message(finding.ServerReady), slices.Compact(reasons))
			}
			if want == finding.RestoreFailed {
				r.wantMessage(finding.ServerReady, "It does not fit.")
			}
		})
	}
}

// A restored volume can be much larger than the memory in the spec. Clients wait for the Pod that can load it.
func TestPodThatIsTooSmallIsNeverReady(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	for ceiling, want := range map[string]finding.Reason{"8Gi": finding.Intact, "2Gi": finding.IndexNotBuilt, "": finding.IndexNotBuilt} {
		t.Run(ceiling, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, 7, realFunction)
			r.Agent = func(types.UID, []string) (int32, string) {
				if _, memory := r.sizes(); memory < 4*gibibyte {
					return 0, fmt.Sprintf(`{"state": "IndexNotBuilt", "needs": {"memory": %d}}`, 3*gibibyte)
				}
				return 0, `{"state": "Intact"}`
			}
			var reasons []finding.Reason
			r.Watch(func(store.Change) {
				if _, memory := r.sizes(); memory < 4*gibibyte {
					reasons = append(reasons, r.because(finding.ServerReady), r.because(finding.DataIntact))
				}
			})
			withCeilings("", ceiling)(r)
			r.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			if got := r.because(finding.DataIntact); got != want {
				t.Errorf("want %s, got %s", want, got)
			}
			if want == finding.IndexNotBuilt {
				r.wantMessage(finding.DataIntact, `"memory":"5Gi"`)
			} else if slices.Contains(reasons, finding.PodReady) || slices.Contains(reasons, finding.IndexNotBuilt) {
				t.Errorf("the small Pod was ready, or raised an alarm: %v", slices.Compact(reasons))
			}
		})
	}
}

// Each step is a restart, so one step must cover a need that the agent has reported.
func TestLimitReachesReportedNeedInOneStep(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	r := newRun(t, 7, realFunction)
	withCeilings("", "16Gi")(r)
	r.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	r.demoVolume().Damaged, r.demoVolume().Memory = true, 6*gibibyte
	var limits []int64
	r.Watch(func(store.Change) {
		if _, memory := r.sizes(); memory > 0 {
			limits = append(limits, memory/gibibyte)
		}
	})
	r.did(r.deletePod(nil))
	r.Advance(3 * time.Minute)
	r.check(t)
	if diff := cmp.Diff([]any{[]int64{1, 9}, finding.IndexRebuilt}, []any{slices.Compact(limits), r.because(finding.DataIntact)}); diff != "" {
		t.Errorf("the limits in GiB, and the state of the data: -want, +got:\n%s", diff)
	}
}

func TestReplacementHasGrownSizes(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	r := newRun(t, 7, realFunction)
	r.switchBackup(nil)
	withCeilings("80Gi", "8Gi")(r)
	r.did(r.need(r.shortage()))
	r.reach(r.hasDoubled)
	r.Advance(time.Minute)
	r.saveData()
	sizes := map[types.UID]string{}
	r.Watch(func(c store.Change) {
		if c.Key.GVK == kindPVC && c.Outcome == store.OutcomeCreated {
			sizes[c.After.GetUID()] = untyped.Text(c.After, "spec", "resources", "requests", "storage")
		}
	})
	r.did(r.giveUpVolume())
	r.reach(r.isRestored)
	if r.check(t); !r.hasDoubled() || sizes[r.pvc("demo").GetUID()] != "20Gi" {
		t.Errorf("want a new PVC and a Pod with the grown sizes, got %v, %+v", sizes, r.chroma("demo").Status.Sizes)
	}
}

// TestEndOfKillReportBreaksNoRule ends a sequence so that the hour after a kill ends while rule 6 is checked.
func TestEndOfKillReportBreaksNoRule(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	r := newRun(t, 7, realFunction)
	withCeilings("", "")(r)
	r.did(r.CrashPod(namespace, "demo-1", 137, true))
	r.Advance(42 * time.Minute)
	if got := r.because(finding.CapacityAvailable); got != finding.RecentlyKilled {
		t.Fatalf("want the reason RecentlyKilled, got %q", got)
	}
	r.rest(t, &choice{rand.New(rand.NewPCG(1, 1))})
}

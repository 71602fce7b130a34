package scenarios

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A deed that Crossplane crashes in.
type deed struct {
	reason string
	// prepare comes before, do begins it, and done is when it is finished.
	prepare, do func(*run)
	done        func(*run) bool
	// image that runs in the end.
	image string
}

func deeds() map[string]deed {
	return map[string]deed{
		"Creation": {
			reason: "Objects, pinned PVC, record and Pod are made in several reconciliations.", image: image158,
			do: func(r *run) { r.spec.Spec.Image = image158; r.createXR(nil) },
		},
		"Upgrade": {
			reason: "The record is raised in two places before the old Pod goes.", image: image159,
			prepare: func(r *run) { r.create(image158) },
			do:      func(r *run) { r.ask(image159) },
		},
		"RefusedSettings": {
			reason: "The agent refuses the new image, and the last one starts again.", image: image159,
			prepare: func(r *run) { r.create(image159); r.exceedLimits() },
			do:      func(r *run) { r.ask(preview3) },
			done:    func(r *run) bool { return r.because(finding.UpgradeBlocked) == finding.SettingsOutsideLimits },
		},
		"Adoption": {
			reason: "A PVC that was handed over is pinned, and its record merged.", image: image159,
			prepare: func(r *run) { r.restore(handedOver(), "1.5.8") },
			do:      func(r *run) { r.spec.Spec.Image = image159; r.createXR(nil) },
		},
		"Deletion": {
			reason: "The Chroma goes, its PVC stays, and the next Chroma of the name knows what has run.", image: image159,
			prepare: func(r *run) { r.create(image159) },
			do: func(r *run) {
				r.must(r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
				r.reach(func() bool { return !r.exists() })
				r.spec.Spec.Image = image158 // It is refused, since 1.5.9 has run.
				r.did(r.createXR(nil))
			},
			done: func(r *run) bool { return metav1.IsControlledBy(r.pod("demo"), r.chroma("demo")) },
		},
		"Replacement": {
			reason: "The server stops, and a new PVC is filled and backed up.", image: image159,
			prepare: withSavedData(false), do: func(r *run) { r.did(r.giveUpVolume()) }, done: (*run).isRestored,
		},
		"EmptiedVolume": {
			reason: "The status notes the loss before another Pod fills the volume.", image: image159,
			prepare: withSavedData(true), do: (*run).emptyVolume, done: (*run).isRestored,
		},
		"Growth": {
			reason: "The status has the larger limit before the old Pod goes.", image: image159,
			prepare: withCeilings("80Gi", "8Gi"), do: func(r *run) { r.did(r.need(r.shortage())) }, done: (*run).hasDoubled,
		},
		"DeclarationOfAnIncident": {
			reason: "The declaration ends the incident in both places, and the edited Pod is replaced.", image: image159,
			prepare: func(r *run) {
				r.create(image159)
				r.must(r.SetImage(namespace, "demo-1", "docker.io/chromadb/chroma:latest"))
				r.Advance(time.Minute)
			},
			do: func(r *run) {
				code := r.chroma("demo").Status.DataVersionUnknownIncident
				r.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+code)
			},
			done: func(r *run) bool { return !r.chroma("demo").Status.DataVersionUnknown },
		},
	}
}

// begin the deed in a run of its own, Crossplane crashing after its n-th request to write from then on: never when that is 0.
// It returns the numbers of the requests that changed something.
func (d deed) begin(t *testing.T, n int) (*run, []int) {
	t.Helper()
	r := newRun(t, 7, realFunction)
	if d.prepare != nil {
		d.prepare(r)
	}
	requests, finished := 0, false
	var changing []int
	r.InterruptWrites(func(actor string) {
		if actor == simulator.ActorCrossplane {
			requests++
		}
	})
	r.Watch(func(c store.Change) {
		if c.Actor == simulator.ActorCrossplane && !finished {
			changing = append(changing, requests)
		}
	})
	r.CrashCrossplane(n, true)
	d.do(r)
	finished = r.Until(3000, func() bool { return r.exists() && r.running("demo") == d.image && (d.done == nil || d.done(r)) })
	r.Advance(30 * time.Second)
	r.check(t)
	if !finished || r.running("demo") != d.image {
		t.Errorf("\n%s\ncrash after write %d: want %s to run, got %q", d.reason, n, d.image, r.running("demo"))
	}
	return r, changing
}

// A crash after any single write loses nothing.
func TestCrashAfterEachWrite(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, d := range deeds() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// After a request that changes nothing, a crash has the same effect as after the one before it.
			_, changing := d.begin(t, 0)
			if len(changing) == 0 {
				t.Fatalf("Crossplane wrote nothing")
			}
			for i := range changing {
				t.Run(fmt.Sprintf("Write%d", changing[i]), func(t *testing.T) {
					r, _ := d.begin(t, changing[i])
					if r.counts[endedInCrash] == 0 {
						t.Errorf("Crossplane did not crash")
					}
				})
			}
		})
	}
}

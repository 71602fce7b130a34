package scenarios

import (
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// When hundreds of Chromas are created at once, each waits for minutes. Frequent checks would make all of them wait longer.
func TestNewChromaWaitsForEvents(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]func(w *world, waits bool){
		"Provider":  func(w *world, waits bool) { w.SetProviderDown(waits) },
		"Scheduler": func(w *world, waits bool) { w.SetUnschedulable(waits) },
	}
	for name, set := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			set(w, true)
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(time.Second)
			before := len(w.reconciliations)
			if w.Advance(4 * time.Minute); len(w.reconciliations)-before > 4 {
				t.Errorf("want one reconciliation a minute, got %d in four", len(w.reconciliations)-before)
			}
			set(w, false)
			if w.Advance(5 * time.Second); w.running("demo") != image159 {
				t.Error("the server has not started at once")
			}
		})
	}
}

// Sending the schema costs Crossplane several times as much as a reconciliation.
func TestLateCrossplaneSendsNoSchema(t *testing.T) {
	w := newWorld(t, nil)
	w.alter = func(response *fnv1.RunFunctionResponse) {
		if len(response.GetRequirements().GetSchemas()) > 0 {
			t.Error("the function has asked for the schema")
		}
	}
	w.SetCrossplaneDown(true)
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(time.Minute)
	w.SetCrossplaneDown(false)
	w.reach(func() bool { return w.pod("demo") != nil })
}

package transfer

import (
	"fmt"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/internal/words"
)

// A Step of the work on a collection.
type Step string

// The steps.
const (
	StepCompare Step = "comparing"
	StepWrite   Step = "writing"
	StepDelete  Step = "deleting"
	// StepCheck is a comparison that only finds out whether a restore can run.
	StepCheck Step = "checking"
)

// Progress in one collection of the source.
type Progress struct {
	Step        Step
	Collection  Path
	Done, Total int
}

// ProgressLines returns a function for Options.Progress that prints at most one line in five seconds.
func ProgressLines(line func(string)) func(Progress) {
	var last time.Time
	return func(p Progress) {
		if time.Since(last) < 5*time.Second {
			return
		}
		last = time.Now()
		switch {
		case p.Total == 0 && p.Done == 0: // A lone 0 would look like an empty source.
			line(fmt.Sprintf("%s %s", p.Step, p.Collection))
		case p.Total < p.Done:
			line(fmt.Sprintf("%s %s: %s", p.Step, p.Collection, words.Number(p.Done)))
		default:
			line(fmt.Sprintf("%s %s: %s of %s", p.Step, p.Collection, words.Number(p.Done), words.Number(p.Total)))
		}
	}
}

// A meter reports the progress of one collection for several goroutines.
type meter struct {
	mutex sync.Mutex
	now   Progress
	// tell can be nil.
	tell func(Progress)
}

func (m *meter) begin(step Step, total int) {
	m.now.Step, m.now.Done, m.now.Total = step, 0, total
	m.advance(0)
}

func (m *meter) advance(records int) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.now.Done += records; m.tell != nil {
		m.tell(m.now)
	}
}

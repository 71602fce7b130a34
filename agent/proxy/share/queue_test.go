package share

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestQueuePrefersClientWithFewest has room for two requests. In the steps, a1 is a request of the client a, and -a1 its end.
func TestQueuePrefersClientWithFewest(t *testing.T) {
	for name, test := range map[string]struct{ steps, want string }{
		"OneClientInOrder":   {"a1 a2 a3 a4 -a2 -a1", "a1 a2 a3 a4"},
		"OtherClientFirst":   {"a1 a2 a3 a4 b1 -a1", "a1 a2 b1"},
		"BothGetTheirHalf":   {"a1 a2 a3 b1 b2 b3 -a1 -a2 -b1", "a1 a2 b1 a3 b2"},
		"LeftBeforeItsTurn":  {"a1 a2 b1 a3 -b1 -a1", "a1 a2 a3"},
		"LeavingStartsNoOne": {"a1 a2 b1 a3 -b1", "a1 a2"},
	} {
		queue, turns := NewQueue(2), map[string]*Turn{}
		var started []string
		waiting := map[string]*Turn{}
		for step := range strings.FieldsSeq(test.steps) {
			if request, ends := strings.CutPrefix(step, "-"); ends {
				turns[request].End()
			} else {
				turns[request] = queue.Join(request[:1])
				waiting[request] = turns[request]
			}
			for request, turn := range waiting {
				select {
				case <-turn.Started():
					started = append(started, request)
					delete(waiting, request)
				default:
				}
			}
		}
		if diff := cmp.Diff(test.want, strings.Join(started, " ")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package protocol

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func TestRefusedWritesWait(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	const quota = `pods "a" is forbidden: exceeded quota: few`
	const forbidden = `cannot compose resources: cannot apply composed resource "a": ` + quota
	retry := func(role string, attempts int32, after time.Duration, message string) chroma.Retry {
		return chroma.Retry{Role: role, Attempts: attempts, Last: metav1.NewTime(start.Add(after)), Refused: "wanted-" + role, Message: message}
	}
	first := retry("a", 1, 0, quota)
	tried, other := first, retry("a", 3, 0, quota)
	tried.Tried, other.Refused = true, "other"
	invalid := []Refusal{{retry("a", 1, 0, ""), 10 * time.Second}, {retry("b", 1, 0, ""), 10 * time.Second}}
	three := slices.Concat(invalid, []Refusal{{retry("c", 1, 0, ""), 10 * time.Second}})
	cases := map[string]struct {
		reason   string
		synced   string
		known    []chroma.Retry
		observed bool
		after    time.Duration
		want     []Refusal
	}{
		"Nothing":    {"The last reconciliation succeeded.", "", nil, false, 0, nil},
		"OtherError": {"No write was refused.", "cannot compose resources: cannot run", nil, false, 0, nil},
		"Garbled":    {"The role has no quotes.", "cannot apply composed resource a: no", nil, false, 0, nil},
		"Refused":    {"The write waits, and the API server's message is known.", forbidden, nil, false, 0, []Refusal{{first, 10 * time.Second}}},
		"PermissionToo": {
			"Crossplane puts another error first when its ServiceAccount lacks a verb.", "[" + forbidden, nil, false, 0, []Refusal{{first, 10 * time.Second}},
		},
		"Invalid":       {"Invalid objects are listed without a message.", "Unsynced resources: a, b", nil, true, 0, invalid},
		"ThreeInvalid":  {"Three objects are listed with an and.", "Unsynced resources: a, b, and c", nil, true, 0, three},
		"MoreInvalid":   {"Crossplane names three objects at most.", "Unsynced resources: a, b, c, and 2 more", nil, true, 0, three},
		"Unwanted":      {"The function does not retry an object that is no longer wanted.", "Unsynced resources: unwanted", nil, false, 0, nil},
		"SameCondition": {"The same condition is not counted twice.", forbidden, []chroma.Retry{first}, false, 4 * time.Second, []Refusal{{first, 6 * time.Second}}},
		"Waiting": {
			"The write still waits after a reconciliation without it.", "", []chroma.Retry{first}, false, 4 * time.Second, []Refusal{{first, 6 * time.Second}},
		},
		"Due": {"The write is tried.", "", []chroma.Retry{first}, false, 10 * time.Second, []Refusal{{tried, 0}}},
		"DueObserved": {
			"The refusal of an existing object lasts until the write succeeds.", "", []chroma.Retry{first}, true, 10 * time.Second, []Refusal{{tried, 0}},
		},
		"Again": {
			"A second refusal waits twice as long.", forbidden, []chroma.Retry{first}, false, 11 * time.Second,
			[]Refusal{{retry("a", 2, 11*time.Second, quota), 20 * time.Second}},
		},
		"AgainObserved": {
			"So does the refusal of an existing object.", "Unsynced resources: a", []chroma.Retry{tried}, true,
			11 * time.Second, []Refusal{{retry("a", 2, 11*time.Second, quota), 20 * time.Second}},
		},
		"Longest": {
			"The wait is a minute at most.", forbidden, []chroma.Retry{retry("a", 7, 0, quota)}, false,
			time.Hour, []Refusal{{retry("a", 8, time.Hour, quota), time.Minute}},
		},
		"Written": {"It was tried, exists, and was not refused.", "", []chroma.Retry{tried}, true, 12 * time.Second, nil},
		"NotYetObserved": {
			"The object does not exist yet: the cache is old, or another error ended the reconciliation.",
			"", []chroma.Retry{tried}, false, 12 * time.Second, []Refusal{{tried, 0}},
		},
		"OtherContent": {"Other content is tried at once.", "", []chroma.Retry{other}, false, 0, nil},
		"OtherRefused": {
			"Other content that is refused has its own back-off.", forbidden, []chroma.Retry{other}, false, 4 * time.Second,
			[]Refusal{{retry("a", 1, 4*time.Second, quota), 10 * time.Second}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := Input{
				Conditions: []metav1.Condition{{Type: "Synced", Status: metav1.ConditionFalse, Message: tc.synced}},
				Content:    map[string]string{"a": "wanted-a", "b": "wanted-b", "c": "wanted-c"},
				Names:      map[string]reconcile.Found{"a": {Answered: true}},
				Retries:    tc.known, Now: start.Add(tc.after),
			}
			if tc.observed {
				in.Observed = map[string]*unstructured.Unstructured{"a": object("a"), "b": object("b"), "c": object("c")}
			}
			state := Observe(in)
			plan, err := state.Plan([]Resource{{Role: "a", Policy: Apply, Manifest: "a"}})
			if err != nil {
				t.Fatal(err)
			}
			var got []Refusal
			for _, retry := range plan.Retries {
				refused, _ := state.Refusal(retry.Role)
				got = append(got, Refusal{retry, refused.Wait})
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// The function retries after 10, 20 and 40 seconds, then every minute.
func TestBackoffGrowsToOneMinute(t *testing.T) {
	for attempts, want := range map[int32]time.Duration{
		1: 10 * time.Second, 2: 20 * time.Second, 3: 40 * time.Second, 4: time.Minute, 5: time.Minute, 1 << 30: time.Minute,
	} {
		if got := Backoff(attempts); got != want {
			t.Errorf("after %d refused writes: want %s, got %s", attempts, want, got)
		}
	}
}

// FuzzReported looks for a message that panics: other systems write it.
func FuzzReported(f *testing.F) {
	f.Add(`cannot apply composed resource "a": b`)
	f.Add("Unsynced resources: a, b")
	f.Fuzz(func(_ *testing.T, synced string) { reported(synced) })
}

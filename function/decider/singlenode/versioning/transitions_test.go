package versioning

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

const (
	chromaImage = "docker.io/chromadb/chroma:"
	vecturaDB   = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"
)

func versionIn(t *testing.T, image string) compatibility.Version {
	t.Helper()
	product, number := chroma.ProductChroma, image[strings.LastIndex(image, ":")+1:]
	if image == vecturaDB {
		product = chroma.ProductVecturaDB
	}
	version, err := compatibility.ParseVersion(product, number)
	if err != nil {
		t.Fatal(err)
	}
	return version
}

// A situation of a Chroma whose data Chroma 1.5.9 has opened. Since then, a mistyped tag and another image were recorded.
type situation struct {
	// stored attempt in the status.
	stored ledger.AttemptState
	// spec asks for this image, and the Pod has podImage. Default: both are Chroma 1.5.10.
	spec, podImage string
	// pod changes the Pod of the attempt, which has a node and the agent. Nil: there is no Pod.
	pod    func(*Pod)
	change func(*Input)
}

// openedRecord is the record before the attempt.
func openedRecord(t *testing.T) ledger.Record {
	t.Helper()
	first := versionIn(t, chromaImage+"1.5.9")
	return ledger.Record{PVCUID: "pvc", Schema: ledger.Schema}.Raise(first).Opened(first)
}

func (s situation) input(t *testing.T) Input {
	t.Helper()
	defaults, err := settings.Parse(nil, settings.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	opened, podImage := openedRecord(t), cmp.Or(s.podImage, chromaImage+"1.5.10")
	in := Input{Settings: defaults.Images, Spec: Spec{Image: cmp.Or(s.spec, podImage)}}
	record := opened.Raise(versionIn(t, chromaImage+"1.5.90")).Raise(versionIn(t, podImage)).Raise(versionIn(t, in.Spec.Image))
	store(&in, record, ledger.Attempt{State: s.stored, Opened: opened})
	if s.pod != nil {
		in.Pod = &Pod{
			Attempt: ledger.Attempt{State: ledger.Waiting, Opened: opened}, SentImage: podImage, Version: versionIn(t, podImage),
			Server: &corev1.ContainerStatus{}, HasAgent: true, HasNode: true,
		}
		s.pod(in.Pod)
	}
	if s.change != nil {
		s.change(&in)
	}
	return in
}

// store passes a record and its attempt through the status, to the next reconciliation.
func store(in *Input, record ledger.Record, attempt ledger.Attempt) {
	var status chroma.ChromaStatus
	record.WriteStatus(&status)
	attempt.WriteStatus(&status)
	in.Remembered = Memory{Record: ledger.FromStatus(status), Attempt: ledger.AttemptInStatus(status)}
	in.Stored.Record = *in.Remembered.Record
}

// reported lets the agent of a Pod find a version of Chroma on the volume.
func reported(version string) func(*Pod) {
	return func(pod *Pod) {
		pod.Report = &chroma.VolumeStatus{
			State: chroma.VolumeIntact, Versions: map[chroma.Product]string{chroma.ProductChroma: version},
			LastProduct: chroma.ProductChroma, LastVersion: version,
		}
	}
}

func TestTransitions(t *testing.T) {
	const none, recorded, sent, waiting = ledger.NoAttempt, ledger.Recorded, ledger.Sent, ledger.Waiting
	const all, onlyPod = "Chroma 1.5.90", "Chroma 1.5.10"
	both := func(changes ...func(*Pod)) func(*Pod) {
		return func(pod *Pod) {
			for _, change := range changes {
				change(pod)
			}
		}
	}
	starting := both()
	running := func(pod *Pod) { pod.Server.State.Running = &corev1.ContainerStateRunning{} }
	unpulled := func(pod *Pod) { pod.Stuck = true }
	unscheduled := func(pod *Pod) { pod.HasNode = false }
	deleted := func(pod *Pod) { pod.Deleting = true }
	restarted := func(pod *Pod) { pod.Server.RestartCount, pod.MayHaveRestarted = 1, true }
	withoutAgent := func(pod *Pod) { pod.HasAgent = false }
	ofEarlierAttempt := func(pod *Pod) { pod.Attempt = ledger.Attempt{} }
	old := chromaImage + "1.5.9"
	statusNotWritten := func(in *Input) {
		in.Remembered.Record = new(openedRecord(t))
		in.Stored.Record = openedRecord(t).Raise(versionIn(t, in.Spec.Image))
	}
	refusedByAPI := func(in *Input) { in.PodNamed, in.PodRefused = true, true }
	nodeResponds := func(in *Input) { in.Pod.NodeResponds = true }
	cases := map[string]struct {
		situation

		// raises: the function records another version. sends: it sends the Pod.
		raises, sends bool
		from          ledger.AttemptState
		on            event
		to            ledger.AttemptState
		// highest version of the product that is last in the record.
		highest string
	}{
		"NewVersion": {situation{pod: both(running, ofEarlierAttempt)}, true, false, none, versionRecorded, recorded, all},
		"OldPodStillRuns": {
			situation{stored: recorded, podImage: old, spec: chromaImage + "1.5.10", pod: both(running, ofEarlierAttempt)},
			false, false, recorded, earlierPodStays, recorded, all,
		},
		"NewPodHasNoAttempt": {situation{stored: recorded, pod: both(running, ofEarlierAttempt)}, false, false, recorded, podRunning, none, all},
		"StaleOldPod": {
			situation{stored: sent, podImage: old, spec: chromaImage + "1.5.10", pod: both(running, ofEarlierAttempt)},
			false, false, sent, earlierPodStays, recorded, all,
		},
		"StatusMissedVersion": {
			situation{podImage: old, spec: chromaImage + "1.5.91", pod: both(running, ofEarlierAttempt), change: statusNotWritten},
			false, false, none, versionRecorded, recorded, "Chroma 1.5.91",
		},
		"StatusMissedRestart": {
			situation{podImage: old, spec: chromaImage + "1.5.91", pod: both(restarted, ofEarlierAttempt), change: statusNotWritten},
			false, false, none, podExited, none, "Chroma 1.5.91",
		},
		"OldPodIsGone":      {situation{stored: recorded}, false, false, recorded, podNotSent, recorded, all},
		"Sending":           {situation{stored: recorded}, false, true, recorded, podSent, sent, all},
		"ForbiddenPod":      {situation{stored: recorded, change: refusedByAPI}, false, false, recorded, podForbidden, recorded, all},
		"InvalidPod":        {situation{stored: sent, change: refusedByAPI}, false, false, sent, podForbidden, recorded, all},
		"SentAndNeverSeen":  {situation{stored: sent}, false, false, sent, podVanished, none, all},
		"NamedAndNeverSeen": {situation{stored: recorded, change: func(in *Input) { in.PodNamed = true }}, false, false, recorded, podVanished, none, all},
		"RestoredOlderStatus": {
			situation{stored: recorded, change: func(in *Input) { in.Stored.Record.Serial++ }}, false, false, recorded, recordUnreliable, none, all,
		},
		"AnotherPVC": {situation{pod: unpulled, change: func(in *Input) { in.Stored.Record.PVCUID = "other" }}, false, false, waiting, recordUnreliable, none, all},
		"ManualEdit": {situation{pod: unpulled, change: func(in *Input) { in.Edit.Manual = true }}, false, false, waiting, podEdited, none, all},

		"NoNode":               {situation{pod: unscheduled}, false, false, waiting, podUnscheduled, waiting, onlyPod},
		"NoNodeAndNextImage":   {situation{pod: unscheduled, spec: chromaImage + "1.5.91"}, false, false, waiting, podUnscheduled, waiting, "Chroma 1.5.91"},
		"Starting":             {situation{pod: starting}, false, false, waiting, podStarting, waiting, all},
		"ImageDoesNotExist":    {situation{pod: unpulled}, false, false, waiting, podStuck, waiting, all},
		"DeletedUnpulled":      {situation{pod: both(unpulled, deleted), change: nodeResponds}, false, false, waiting, podRemoved, recorded, all},
		"DeletedOnLostNode":    {situation{pod: both(unpulled, deleted)}, false, false, waiting, podStuck, waiting, all},
		"DeletedWhileItStarts": {situation{pod: deleted, change: nodeResponds}, false, false, waiting, podOvertaken, none, all},

		"VolumeAgrees":         {situation{pod: reported("1.5.9")}, false, false, waiting, reportAgrees, waiting, all},
		"VolumeIsNewer":        {situation{pod: reported("1.5.10")}, false, false, waiting, reportAdds, waiting, all},
		"VolumeWithoutAttempt": {situation{pod: both(reported("1.5.9"), ofEarlierAttempt)}, false, false, none, reportAdds, waiting, all},
		"VolumeAfterDeclaration": {
			situation{pod: reported("1.5.10"), change: func(in *Input) { in.Stored.Record.Settled = []string{"code"} }},
			false, false, waiting, reportUnreliable, none, all,
		},

		"Runs":             {situation{pod: running}, false, false, waiting, podRunning, none, onlyPod},
		"RunsAndNextImage": {situation{pod: running, spec: chromaImage + "1.5.91"}, false, false, waiting, podRunning, none, "Chroma 1.5.91"},
		"Restarted":        {situation{pod: restarted}, false, false, waiting, podExited, none, all},
		"OtherProductMayStart": {
			situation{pod: starting, podImage: vecturaDB, spec: chromaImage + "1.5.91"}, false, false, waiting, podOvertaken, none, "VecturaDB 1.0.0-preview.3",
		},
		"OtherProductHasCrashed": {
			situation{pod: both(restarted, withoutAgent), podImage: vecturaDB, spec: chromaImage + "1.5.91"}, false,
			false, waiting, podExitedWithoutAgent, none, "VecturaDB 1.0.0-preview.3",
		},
		"RestartedWithoutAgent": {situation{pod: both(restarted, withoutAgent)}, false, false, waiting, podExitedWithoutAgent, none, all},
	}
	untested := transitions()
	for name, tc := range cases {
		untested = slices.DeleteFunc(untested, func(row transition) bool { return row.from == tc.from && row.on == tc.on })
		t.Run(name, func(t *testing.T) {
			in := tc.input(t)
			a := Assess(in)
			if !slices.Contains([]event{versionRecorded, earlierPodStays, podSent, reportAgrees, reportAdds, reportUnreliable}, tc.on) {
				observed := Record{Record: in.Stored.Record, Attempt: ledger.Attempt{State: tc.from, Opened: openedRecord(t)}}
				if got := a.attempts.observedEvent(observed); got != tc.on {
					t.Errorf("want the event %s, got %s", tc.on, got)
				}
			}
			written := a.Record
			if tc.raises {
				written = written.with(written.Raise(versionIn(t, chromaImage+"1.6.0")))
			}
			got := []any{a.AttemptAfter(written, tc.sends).State, a.Record.Versions[a.Record.Last].Title()}
			if diff := gocmp.Diff([]any{tc.to, tc.highest}, got); diff != "" {
				t.Errorf("state of the attempt, and version in the record: -want, +got:\n%s", diff)
			}
		})
	}
	if len(untested) > 0 {
		t.Errorf("these transitions have no case: %v", untested)
	}
}

// The report gives an attempt to a Pod without the annotation. That attempt must end when the server starts after all.
func TestAttemptEndsIfDeletedPodStarts(t *testing.T) {
	for name, annotated := range map[string]bool{"WithAnnotation": true, "WithoutAnnotation": false} {
		t.Run(name, func(t *testing.T) {
			in := situation{spec: chromaImage + "1.5.9", podImage: chromaImage + "1.5.10", pod: reported("1.5.9")}.input(t)
			in.Pod.Deleting, in.Pod.NodeResponds = true, true
			if !annotated {
				in.Pod.Attempt = ledger.Attempt{}
			}
			var got []string
			reconcileOnce := func() {
				a := Assess(in)
				attempt := a.AttemptAfter(a.Record, false)
				store(&in, a.Record.Record, attempt)
				got = append(got, fmt.Sprintf("%s, way back: %t", cmp.Or(attempt.State, "none"), a.Desired.Allowed()))
			}
			reconcileOnce()
			in.Pod.Server.ContainerID, in.Pod.Server.State.Running = "id", &corev1.ContainerStateRunning{}
			reconcileOnce()
			in.Pod = nil
			reconcileOnce()
			if diff := gocmp.Diff([]string{"Recorded, way back: true", "none, way back: false", "none, way back: false"}, got); diff != "" {
				t.Errorf("deleted, running, gone: -want, +got:\n%s", diff)
			}
		})
	}
}

// UPDATE=1 writes the table into the page.
func TestTransitionsAreDocumented(t *testing.T) {
	const file, head = "../../../../docs/development/version-record.md", "| Attempt | Event | Next | The versions of the attempt |\n|---|---|---|---|\n"
	table := &strings.Builder{}
	for _, row := range append(transitions(), transitionOn("any", "any other")) {
		fmt.Fprintf(table, "| %s | %s | %s | %s |\n", cmp.Or(row.from, "none"), row.on, cmp.Or(row.to, "none"), row.effect)
	}
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	above, rest, _ := strings.Cut(string(page), head)
	_, below, _ := strings.Cut("\n"+rest, "\n\n")
	golden.CompareFile(t, file, above+head+table.String()+"\n"+below)
	for _, row := range transitions() {
		if !strings.Contains(below, "| "+string(row.on)+" |") {
			t.Errorf("%s does not explain the event %s", file, row.on)
		}
	}
}

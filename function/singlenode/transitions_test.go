package singlenode

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/settings"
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
	pod    func(*corev1.Pod)
	change func(*assessment)
}

func (s situation) assess(t *testing.T) assessment {
	t.Helper()
	first, podImage := versionIn(t, chromaImage+"1.5.9"), cmp.Or(s.podImage, chromaImage+"1.5.10")
	opened := ledger.Record{PVCUID: "pvc", Schema: ledger.Schema}.Raise(first).Opened(first)
	a := assessment{world: worldOf(nil, chroma.ChromaStatus{}, nil, nil)}
	a.chroma.Spec.Image = cmp.Or(s.spec, podImage)
	a.blueprint.spec = &a.chroma.Spec
	a.record.Record = opened.Raise(versionIn(t, chromaImage+"1.5.90")).Raise(versionIn(t, podImage)).Raise(versionIn(t, a.chroma.Spec.Image))
	a.record.WriteStatus(&a.memory.stored)
	ledger.Attempt{State: s.stored, Opened: opened}.WriteStatus(&a.memory.stored)
	var err error
	if a.settings, err = settings.Parse(nil, settings.Environment{}); err != nil {
		t.Fatal(err)
	}
	if s.pod != nil {
		a.pod = observedPod(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Annotations: ledger.Attempt{State: ledger.Recorded, Opened: opened}.PodAnnotations()},
			Spec: corev1.PodSpec{
				NodeName: "node", InitContainers: []corev1.Container{{Name: objects.Prepare}}, Containers: []corev1.Container{{Name: objects.Container, Image: podImage}},
			},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: objects.Container}}},
		})
		a.pod.Annotations[chroma.AnnotationWantedImage] = podImage
		s.pod(a.pod.Pod)
	}
	if s.change != nil {
		s.change(&a)
	}
	a.reread()
	return a
}

func trackerOf(a assessment) attemptTracker {
	return a.attemptTracker(a.edit, a.imageJudge(a.blueprint, a.volume.state, nil))
}

func TestTransitions(t *testing.T) {
	const none, recorded, sent, waiting = ledger.NoAttempt, ledger.Recorded, ledger.Sent, ledger.Waiting
	const all, onlyPod = "Chroma 1.5.90", "Chroma 1.5.10"
	both := func(changes ...func(*corev1.Pod)) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			for _, change := range changes {
				change(pod)
			}
		}
	}
	server := func(state corev1.ContainerState) func(*corev1.Pod) {
		return func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].State = state }
	}
	starting, running := both(), server(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	unpulled := server(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}})
	unscheduled := func(pod *corev1.Pod) { pod.Spec.NodeName = "" }
	deleted := func(pod *corev1.Pod) { pod.DeletionTimestamp = new(born()) }
	restarted := func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].RestartCount = 1 }
	withoutAgent := func(pod *corev1.Pod) { pod.Spec.InitContainers = nil }
	ofEarlierAttempt := func(pod *corev1.Pod) { delete(pod.Annotations, chroma.AnnotationDataBefore) }
	old := chromaImage + "1.5.9"
	reported := func(version string) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			report := fmt.Sprintf(`{"state":"Intact","versions":{"chroma":%q},"lastProduct":"chroma","lastVersion":%[1]q}`, version)
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{endedWith(objects.Prepare, 1, report)}
		}
	}
	statusNotWritten := func(a *assessment) {
		opened := ledger.Record{PVCUID: "pvc", Schema: ledger.Schema}.Raise(versionIn(t, old)).Opened(versionIn(t, old))
		opened.WriteStatus(&a.memory.stored)
		a.desired.release.Version = versionIn(t, a.chroma.Spec.Image)
		a.record.Record = opened.Raise(a.desired.release.Version)
	}
	refusedByAPI := func(a *assessment) {
		a.namesPod = true
		a.Conditions = []metav1.Condition{{Type: "Synced", Status: metav1.ConditionFalse, Message: "Unsynced resources: pod"}}
	}
	nodeIs := func(ready corev1.ConditionStatus) func(*assessment) {
		return func(a *assessment) {
			node := corev1.Node{TypeMeta: metav1.TypeMeta{Kind: "Node"}, ObjectMeta: metav1.ObjectMeta{Name: "node"}}
			node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
			found := []*unstructured.Unstructured{reconcile.Convert[unstructured.Unstructured](node)}
			a.answers = map[string]reconcile.Found{askNode: {Answered: true, Objects: found}}
		}
	}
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
		"NewVersion":          {situation{pod: both(running, ofEarlierAttempt)}, true, false, none, versionRecorded, recorded, all},
		"OldPodStillRuns":     {situation{stored: recorded, podImage: old, spec: chromaImage + "1.5.10", pod: both(running, ofEarlierAttempt)}, false, false, recorded, earlierPodStays, recorded, all},
		"NewPodHasNoAttempt":  {situation{stored: recorded, pod: both(running, ofEarlierAttempt)}, false, false, recorded, podRunning, none, all},
		"StaleOldPod":         {situation{stored: sent, podImage: old, spec: chromaImage + "1.5.10", pod: both(running, ofEarlierAttempt)}, false, false, sent, earlierPodStays, recorded, all},
		"StatusMissedVersion": {situation{podImage: old, spec: chromaImage + "1.5.91", pod: both(running, ofEarlierAttempt), change: statusNotWritten}, false, false, none, versionRecorded, recorded, "Chroma 1.5.91"},
		"StatusMissedRestart": {situation{podImage: old, spec: chromaImage + "1.5.91", pod: both(restarted, ofEarlierAttempt), change: statusNotWritten}, false, false, none, podExited, none, "Chroma 1.5.91"},
		"OldPodIsGone":        {situation{stored: recorded}, false, false, recorded, podNotSent, recorded, all},
		"Sending":             {situation{stored: recorded}, false, true, recorded, podSent, sent, all},
		"ForbiddenPod":        {situation{stored: recorded, change: refusedByAPI}, false, false, recorded, podForbidden, recorded, all},
		"InvalidPod":          {situation{stored: sent, change: refusedByAPI}, false, false, sent, podForbidden, recorded, all},
		"SentAndNeverSeen":    {situation{stored: sent}, false, false, sent, podVanished, none, all},
		"NamedAndNeverSeen":   {situation{stored: recorded, change: func(a *assessment) { a.namesPod = true }}, false, false, recorded, podVanished, none, all},
		"RestoredOlderStatus": {situation{stored: recorded, change: func(a *assessment) { a.record.Serial++ }}, false, false, recorded, recordUnreliable, none, all},
		"AnotherPVC":          {situation{pod: unpulled, change: func(a *assessment) { a.record.PVCUID = "other" }}, false, false, waiting, recordUnreliable, none, all},
		"ManualEdit":          {situation{pod: unpulled, change: func(a *assessment) { a.edit.manual = true }}, false, false, waiting, podEdited, none, all},

		"NoNode":               {situation{pod: unscheduled}, false, false, waiting, podUnscheduled, waiting, onlyPod},
		"NoNodeAndNextImage":   {situation{pod: unscheduled, spec: chromaImage + "1.5.91"}, false, false, waiting, podUnscheduled, waiting, "Chroma 1.5.91"},
		"Starting":             {situation{pod: starting}, false, false, waiting, podStarting, waiting, all},
		"ImageDoesNotExist":    {situation{pod: unpulled}, false, false, waiting, podStuck, waiting, all},
		"DeletedUnpulled":      {situation{pod: both(unpulled, deleted), change: nodeIs(corev1.ConditionTrue)}, false, false, waiting, podRemoved, recorded, all},
		"DeletedOnLostNode":    {situation{pod: both(unpulled, deleted), change: nodeIs(corev1.ConditionUnknown)}, false, false, waiting, podStuck, waiting, all},
		"DeletedWhileItStarts": {situation{pod: deleted, change: nodeIs(corev1.ConditionTrue)}, false, false, waiting, podOvertaken, none, all},

		"VolumeAgrees":           {situation{pod: reported("1.5.9")}, false, false, waiting, reportAgrees, waiting, all},
		"VolumeIsNewer":          {situation{pod: reported("1.5.10")}, false, false, waiting, reportAdds, waiting, all},
		"VolumeWithoutAttempt":   {situation{pod: both(reported("1.5.9"), ofEarlierAttempt)}, false, false, none, reportAdds, waiting, all},
		"VolumeAfterDeclaration": {situation{pod: reported("1.5.10"), change: func(a *assessment) { a.record.Settled = []string{"code"} }}, false, false, waiting, reportUnreliable, none, all},

		"Runs":                   {situation{pod: running}, false, false, waiting, podRunning, none, onlyPod},
		"RunsAndNextImage":       {situation{pod: running, spec: chromaImage + "1.5.91"}, false, false, waiting, podRunning, none, "Chroma 1.5.91"},
		"Restarted":              {situation{pod: restarted}, false, false, waiting, podExited, none, all},
		"OtherProductMayStart":   {situation{pod: starting, podImage: vecturaDB, spec: chromaImage + "1.5.91"}, false, false, waiting, podOvertaken, none, "VecturaDB 1.0.0-preview.3"},
		"OtherProductHasCrashed": {situation{pod: both(restarted, withoutAgent), podImage: vecturaDB, spec: chromaImage + "1.5.91"}, false, false, waiting, podExitedWithoutAgent, none, "VecturaDB 1.0.0-preview.3"},
		"RestartedWithoutAgent":  {situation{pod: both(restarted, withoutAgent)}, false, false, waiting, podExitedWithoutAgent, none, all},
	}
	untested := transitions()
	for name, tc := range cases {
		untested = slices.DeleteFunc(untested, func(row transition) bool { return row.from == tc.from && row.on == tc.on })
		t.Run(name, func(t *testing.T) {
			a := tc.assess(t)
			if observed := a.record; !slices.Contains([]event{versionRecorded, earlierPodStays, podSent, reportAgrees, reportAdds, reportUnreliable}, tc.on) {
				observed.attempt = ledger.Attempt{State: tc.from, Opened: ledger.Record{PVCUID: "pvc"}}
				if got := trackerOf(a).observedEvent(observed); got != tc.on {
					t.Errorf("want the event %s, got %s", tc.on, got)
				}
			}
			a.record = trackerOf(a).withAttempt(a.record)
			raised, plan := a.record, podPlan{}
			if tc.raises {
				raised = raised.with(raised.Raise(versionIn(t, chromaImage+"1.6.0")))
			}
			if tc.sends {
				plan.policy = protocol.Apply
			}
			got := []any{trackerOf(a).attemptAfter(a.record, raised, a.desired, plan.policy).State, a.record.Versions[a.record.Last].Title()}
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
			a := situation{spec: chromaImage + "1.5.9", podImage: chromaImage + "1.5.10", pod: func(pod *corev1.Pod) {
				if !annotated {
					delete(pod.Annotations, chroma.AnnotationDataBefore)
				}
				pod.DeletionTimestamp = new(born())
				pod.Status.InitContainerStatuses = []corev1.ContainerStatus{
					endedWith(objects.Prepare, 1, `{"state":"Intact","versions":{"chroma":"1.5.9"},"lastProduct":"chroma","lastVersion":"1.5.9"}`),
				}
			}}.assess(t)
			a.answers = map[string]reconcile.Found{askNode: {Answered: true}}
			var got []string
			reconcileOnce := func() {
				a.record = trackerOf(a).withAttempt(record{Record: *ledger.FromStatus(a.memory.stored)})
				a.desired = trackerOf(a).images.desiredImage(a.record.opened())
				attempt := trackerOf(a).attemptAfter(a.record, a.record, a.desired, protocol.Keep)
				a.record.WriteStatus(&a.memory.stored)
				attempt.WriteStatus(&a.memory.stored)
				a.reread()
				got = append(got, fmt.Sprintf("%s, way back: %t", cmp.Or(attempt.State, "none"), a.desired.allowed()))
			}
			reconcileOnce()
			a.pod.Status.ContainerStatuses[0].ContainerID, a.pod.Status.ContainerStatuses[0].State.Running = "id", &corev1.ContainerStateRunning{}
			reconcileOnce()
			a.pod = nil
			reconcileOnce()
			if diff := gocmp.Diff([]string{"Recorded, way back: true", "none, way back: false", "none, way back: false"}, got); diff != "" {
				t.Errorf("deleted, running, gone: -want, +got:\n%s", diff)
			}
		})
	}
}

// UPDATE=1 writes the table into the page.
func TestTransitionsAreDocumented(t *testing.T) {
	const file, head = "../../docs/development/version-record.md", "| Attempt | Event | Next | The versions of the attempt |\n|---|---|---|---|\n"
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
	want := above + head + table.String() + "\n" + below
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(file, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	} else if diff := gocmp.Diff(want, string(page)); diff != "" {
		t.Errorf("%s: -want, +got. To update it: UPDATE=1 go test ./function/singlenode\n%s", file, diff)
	}
	for _, row := range transitions() {
		if !strings.Contains(below, "| "+string(row.on)+" |") {
			t.Errorf("%s does not explain the event %s", file, row.on)
		}
	}
}

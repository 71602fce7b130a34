package singlenode

import (
	"cmp"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const readyImage, newerImage, olderImage = chromaImage + "1.5.8", chromaImage + "1.5.9", chromaImage + "1.4.1"

// askedFor an image by a Chroma that was ready with readyImage, and has no Pod.
func askedFor(t *testing.T, image string, change func(*world)) assessment {
	t.Helper()
	w, ready := worldOf(nil, chroma.ChromaStatus{PVCUID: "pvc", Image: readyImage}), versionIn(t, readyImage)
	var err error
	if w.settings, err = settings.Parse(nil, settings.Environment{}); err != nil {
		t.Fatal(err)
	}
	w.chroma.Spec.Image, w.memory.stored.LastReadySpec = image, readySpecOf(w.chroma.Spec, readyImage).text
	ledger.Record{PVCUID: "pvc", Schema: ledger.Schema}.Raise(ready).Opened(ready).WithRecoveryImage(readyImage).WriteStatus(&w.memory.stored)
	if change != nil {
		change(&w)
	}
	w.reread()
	w.Retries = w.memory.refusals.writes
	asked, err := w.assess(blueprint{spec: &w.chroma.Spec})
	if err != nil {
		t.Fatal(err)
	}
	return asked
}

func withPodOf(image string) func(*world) {
	return func(w *world) {
		w.pod = observedPod(&corev1.Pod{Annotations: map[string]string{
			chroma.AnnotationWantedImage: image, chroma.AnnotationUserHash: objects.UserHash(&w.chroma.Spec, image),
		}})
	}
}

func TestChoose(t *testing.T) {
	type choice struct {
		Source source
		Image  string
		// Refused says that the status keeps the refusal of the spec, and Tried that the last ready spec has got its Pod.
		Refused, Tried bool
	}
	invalid := func(w *world) { w.chroma.Spec.NodeSelector = map[string]string{"not a key": "a"} }
	newerData := func(w *world) {
		ledger.FromStatus(w.memory.stored).Raise(versionIn(t, newerImage)).WriteStatus(&w.memory.stored)
	}
	refusedSpec := chroma.Retry{Role: "pod-spec", Attempts: refusalsOfSpec}
	cases := map[string]struct {
		image string
		// retry in the status, about the user's spec.
		retry  chroma.Retry
		change func(*world)
		want   choice
	}{
		"Allowed":          {want: choice{fromSpec, newerImage, false, false}},
		"RefusedImage":     {image: olderImage, want: choice{fromRecoveryImage, readyImage, false, false}},
		"InvalidPod":       {change: invalid, want: choice{fromLastReady, readyImage, false, false}},
		"FirstRefusal":     {retry: chroma.Retry{Role: chroma.RolePod, Attempts: 1}, want: choice{fromSpec, newerImage, false, false}},
		"RepeatedRefusal":  {retry: chroma.Retry{Role: chroma.RolePod, Attempts: refusalsOfSpec}, want: choice{fromSpec, newerImage, true, false}},
		"RefusedSpec":      {retry: refusedSpec, want: choice{fromLastReady, readyImage, true, false}},
		"LastReadyRuns":    {retry: refusedSpec, change: withPodOf(readyImage), want: choice{fromLastReady, readyImage, true, true}},
		"LastReadyPodLost": {retry: chroma.Retry{Role: "pod-spec", Attempts: refusalsOfSpec, Tried: true}, want: choice{fromSpec, newerImage, false, false}},
		"SpecGotItsPod":    {retry: refusedSpec, change: withPodOf(newerImage), want: choice{fromSpec, newerImage, false, false}},
		"NoOtherSpec":      {image: readyImage, retry: refusedSpec, want: choice{fromSpec, readyImage, false, false}},
		"LastReadyCannotRead": {
			retry: refusedSpec, want: choice{fromSpec, newerImage, true, false},
			change: func(w *world) {
				newerData(w)
				w.memory.stored.RecoveryImage = ""
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			image := cmp.Or(tc.image, newerImage)
			chosen, err := choose(askedFor(t, image, func(w *world) {
				if tc.retry.Role != "" {
					tc.retry.Refused = objects.UserHash(&w.chroma.Spec, image)
					w.memory.stored.Retries = []chroma.Retry{tc.retry}
				}
				if tc.change != nil {
					tc.change(w)
				}
			}))
			if err != nil {
				t.Fatal(err)
			}
			got := chosen.target
			if diff := gocmp.Diff(tc.want, choice{got.source, got.Image, got.refusedSpec.Attempts > 0, got.refusedSpec.Tried}); diff != "" {
				t.Errorf("choose(...): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestLastReadyBlueprint(t *testing.T) {
	access := &chroma.Access{}
	cases := map[string]struct {
		image     string
		change    func(*world)
		fallsBack bool
		// want is nil if there is no other blueprint.
		want *chroma.ChromaSpec
	}{
		"OtherImage":         {want: &chroma.ChromaSpec{Image: readyImage}},
		"SameSpec":           {image: readyImage},
		"SummaryOfOldStatus": {change: func(w *world) { w.memory.stored.LastReadySpec = "image " + readyImage }},
		"AfterRollback":      {change: func(w *world) { w.memory.stored.RecoveryImage = olderImage }, want: &chroma.ChromaSpec{Image: olderImage}},
		"PodOfFallback":      {change: withPodOf(olderImage), fallsBack: true, want: &chroma.ChromaSpec{Image: olderImage}},
		"OtherPod":           {change: withPodOf(olderImage), want: &chroma.ChromaSpec{Image: readyImage}},
		"AccessStays": {
			change: func(w *world) { w.chroma.Spec.Access, w.chroma.Spec.PriorityClassName = access, "high" },
			want:   &chroma.ChromaSpec{Image: readyImage, Access: access},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			asked := askedFor(t, cmp.Or(tc.image, newerImage), tc.change)
			asked.blueprint.allowances = map[string]string{chroma.AnnotationAllowDowngrade: chroma.AnnotationTrue}
			got, differs := asked.lastReadyBlueprint(tc.fallsBack)
			if !differs {
				got.spec = nil
			}
			if tc.want != nil {
				tc.want.Storage = asked.chroma.Spec.Storage
			}
			if diff := gocmp.Diff(blueprint{spec: tc.want}, got, gocmp.AllowUnexported(blueprint{})); diff != "" {
				t.Errorf("lastReadyBlueprint(...): -want, +got:\n%s", diff)
			}
		})
	}
}

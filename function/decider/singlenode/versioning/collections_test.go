package versioning

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
)

func TestAgentsRefusalLastsUntilRecoveryPodIsLost(t *testing.T) {
	const ready, refused = chromaImage + "1.5.9", chromaImage + "1.5.10"
	report := &chroma.VolumeStatus{State: chroma.VolumeRefused, Collections: []string{"docs"}}
	once, tried := chroma.Retry{Attempts: 1, Refused: refused}, chroma.Retry{Attempts: 1, Refused: refused, Tried: true}
	cases := map[string]struct {
		image        string
		pod          *Pod
		before, want chroma.Retry
	}{
		"AgentRefuses":      {image: refused, pod: &Pod{SentImage: refused, Report: report}, want: once},
		"RefusedPodEnds":    {image: refused, pod: &Pod{SentImage: refused, Deleting: true}, before: once, want: once},
		"RefusedPodIsGone":  {image: refused, before: once, want: once},
		"RecoveryPodRuns":   {image: refused, pod: &Pod{SentImage: ready}, before: once, want: tried},
		"RecoveryPodIsLost": {image: refused, before: tried},
		"NextTry":           {image: refused, pod: &Pod{SentImage: refused}, before: once},
		"OtherImage":        {image: ready, before: once},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := situation{spec: tc.image}.input(t)
			store(&in, openedRecord(t), ledger.Attempt{})
			in.UserImage, in.Pod, in.Remembered.RefusedImage = tc.image, tc.pod, tc.before
			got := Assess(in)
			if diff := cmp.Diff([]any{tc.want, tc.want.Attempts == 0}, []any{got.RefusedImage, got.Desired.Allowed()}); diff != "" {
				t.Errorf("the refusal, and whether the image is allowed: -want, +got:\n%s", diff)
			}
		})
	}
}

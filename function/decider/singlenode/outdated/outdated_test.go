package outdated

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestOnlyAnotherAgentNeedsRestart(t *testing.T) {
	const old, next, mirror = "ghcr.io/org/agent:v1", "ghcr.io/org/agent:v2", "mirror.example.org:5000/ghcr-org-agent"
	const pending, current = "True AgentOutdated", "False AgentCurrent"
	digest, another := "@sha256:"+strings.Repeat("a", 64), "@sha256:"+strings.Repeat("b", 64)
	pod := func(sent, admitted string) *corev1.Pod {
		return &corev1.Pod{
			Annotations: map[string]string{chroma.AnnotationWantedAgent: sent},
			Spec: corev1.PodSpec{
				InitContainers: []corev1.Container{{Name: objects.Prepare, Image: admitted}},
				Containers:     []corev1.Container{{Name: objects.Watch, StartupProbe: &corev1.Probe{}}},
			},
		}
	}
	stopping := pod(old, old)
	stopping.DeletionTimestamp = &metav1.Time{}
	withoutProxy := pod(next, next)
	withoutProxy.Spec.Containers[0].StartupProbe = nil
	upgraded := settings.Agent{Image: next}
	cases := map[string]struct {
		server Server
		// want is the condition after an earlier problem. Without one, only a problem is reported.
		want string
	}{
		"Same":                 {Server{pod(next, next), upgraded}, current},
		"Other":                {Server{pod(old, old), upgraded}, pending},
		"SameWithoutProxy":     {Server{withoutProxy, upgraded}, pending},
		"Mirror":               {Server{pod(next, mirror+":rebuilt"), upgraded}, current},
		"OtherInMirror":        {Server{pod(old, mirror+digest), upgraded}, pending},
		"ReleasedPod":          {Server{pod("", old), upgraded}, pending},
		"ReleasedPodInMirror":  {Server{pod("", mirror+":v2"+digest), upgraded}, current},
		"ReleasedPodPinned":    {Server{pod("", mirror+digest), upgraded}, current},
		"ReleasedPodByDigest":  {Server{pod("", mirror+digest), settings.Agent{Image: next + digest}}, current},
		"ReleasedPodRebuilt":   {Server{pod("", next+digest), settings.Agent{Image: next + another}}, pending},
		"PodWithoutAgent":      {Server{&corev1.Pod{}, upgraded}, current},
		"Hibernated":           {Server{nil, upgraded}, current},
		"Stopping":             {Server{stopping, upgraded}, current},
		"AgentDisabled":        {Server{pod(old, old), settings.Agent{Image: next, Disabled: true}}, current},
		"ImageOfNewPodUnknown": {Server{pod(old, old), settings.Agent{FunctionRevision: "function"}}, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			after := func(previous feature.Condition) (got string) {
				for _, condition := range tc.server.Decide(feature.Input{Previous: previous}, nil).Conditions {
					got += string(condition.Status) + " " + string(condition.Reason)
				}
				return got
			}
			want := []string{strings.TrimPrefix(tc.want, current), tc.want}
			got := []string{after(feature.Condition{}), after(feature.Condition{Reason: finding.AgentOutdated})}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

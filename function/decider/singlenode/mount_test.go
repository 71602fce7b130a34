package singlenode

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestMountState(t *testing.T) {
	const (
		tokens, tls = access.VolumeTokens, access.VolumeCertificate
		absent, old = time.Duration(0), 2 * time.Hour
		// The last reconciliation before two minutes have passed can be this early.
		due = 2*time.Minute - ttlWaiting
	)
	type ages map[string]time.Duration
	type state struct {
		Reason      finding.Reason
		TokenAdvice bool
	}
	unmounted := state{Reason: finding.VolumeNotMounted}
	now := born().Add(24 * time.Hour)
	for name, tc := range map[string]struct {
		waited  time.Duration
		phase   corev1.PodPhase
		secrets ages
		want    state
	}{
		"OldPodAfterReboot": {waited: time.Minute},
		"WithoutAccess":     {waited: due, want: unmounted},
		"Ended":             {waited: due, phase: corev1.PodFailed},
		"SlowAttach":        {waited: time.Minute, secrets: ages{tokens: old}},
		"SecretsExist":      {waited: due, secrets: ages{tokens: old, tls: old}, want: unmounted},
		"NoTokens":          {waited: 20 * time.Second, secrets: ages{tokens: absent}, want: state{finding.AccessNeedsSecrets, true}},
		"NoCertificate":     {waited: due, secrets: ages{tokens: old, tls: absent}, want: state{finding.AccessNeedsSecrets, false}},
		"KubeletBacksOff":   {waited: time.Hour, secrets: ages{tokens: 125 * time.Second}},
		"SecretDidNotHelp":  {waited: time.Hour, secrets: ages{tokens: 4 * time.Minute}, want: unmounted},
	} {
		pod := observedPod(&corev1.Pod{CreationTimestamp: born()})
		pod.Status = corev1.PodStatus{Phase: tc.phase, Conditions: []corev1.PodCondition{{
			Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(now.Add(-tc.waited)),
		}}}
		for secret := range tc.secrets {
			source := corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: secret}}
			pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: secret, VolumeSource: source})
		}
		answers := map[string]reconcile.Found{}
		for question, wanted := range pod.mountQuestions(now) {
			answer, secret := reconcile.Found{Answered: true}, &unstructured.Unstructured{}
			if tc.secrets[wanted.Name] != absent {
				secret.SetName(wanted.Name)
				secret.SetCreationTimestamp(metav1.NewTime(now.Add(-tc.secrets[wanted.Name])))
				answer.Objects = append(answer.Objects, secret)
			}
			answers[question] = answer
		}
		found := pod.mountState(answers, now)
		if diff := cmp.Diff(tc.want, state{found.Reason, found.Facts["tokens-secret"] != ""}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

package backup

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

func TestPodReachesTwoChromasWithoutTheirKeys(t *testing.T) {
	pod, container := applycorev1.PodSpec(), applycorev1.Container()
	got := []arguments.Chroma{
		ReachChroma(pod, container, "open-", "demo", "http://open", nil),
		ReachChroma(pod, container, "source-", "demo", "http://a", &chroma.Access{TokensSecret: chroma.SecretReference{Name: "a"}}),
		ReachChroma(pod, container, "target-", "demo", "https://b", &chroma.Access{
			TokensSecret: chroma.SecretReference{Name: "b"}, TLSSecret: &chroma.SecretReference{Name: "b-tls"},
		}),
		ReachChroma(pod, container, "issued-", "demo", "http://c", &chroma.Access{Clients: []chroma.Client{{Name: "app", ReadOnly: true}}}),
	}
	want := []arguments.Chroma{
		{Server: "http://open"}, {Server: "http://a", Tokens: "/source-tokens"},
		{Server: "https://b", Tokens: "/target-tokens", Certificate: "/target-certificate"}, {Server: "http://c", Tokens: "/issued-tokens"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("arguments: -want, +got:\n%s", diff)
	}
	secrets, mounted := map[string]string{}, map[string]string{}
	for _, volume := range pod.Volumes {
		secrets[*volume.Name] = *volume.Secret.SecretName
		for _, item := range volume.Secret.Items {
			secrets[*volume.Name] += " " + *item.Key
		}
	}
	for _, mount := range container.VolumeMounts {
		mounted[*mount.MountPath] = secrets[*mount.Name]
	}
	wantMounted := map[string]string{
		"/source-tokens": "a", "/target-tokens": "b", "/target-certificate": "b-tls tls.crt ca.crt", "/issued-tokens": "demo-issued-tokens system.admin",
	}
	if diff := cmp.Diff(wantMounted, mounted); diff != "" {
		t.Errorf("Secrets by folder: -want, +got:\n%s", diff)
	}
}

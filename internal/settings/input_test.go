package settings

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestStepOverridesInstallation(t *testing.T) {
	pvcs := func(mode corev1.PersistentVolumeAccessMode, kind, name string) PVCs {
		return PVCs{AccessMode: mode, ProviderConfig: ProviderConfig{Kind: kind, Name: name}}
	}
	const once, pod, cluster, ours = corev1.ReadWriteOnce, corev1.ReadWriteOncePod, "ClusterProviderConfig", "function-chroma"
	const onePod = `{"pvcs": {"accessMode": "ReadWriteOncePod"}}`
	cases := map[string]struct {
		reason, config, installation, step string
		want                               PVCs
	}{
		"EarlierManifests": {"They have only the config default.", "", "", "", pvcs(once, cluster, "default")},
		"Manifests":        {"The config default may lead to another cluster.", ours, "{}", "", pvcs(once, cluster, ours)},
		"Installation":     {"Its settings apply without a copy of the Composition.", ours, onePod, "", pvcs(pod, cluster, ours)},
		"OtherSection":     {"A step replaces only its sections.", ours, onePod, `{"checks": {}}`, pvcs(pod, cluster, ours)},
		"SameSection":      {"A step replaces a whole section.", ours, onePod, `{"pvcs": {}}`, pvcs(once, cluster, ours)},
		"OnlyKind": {
			"A reference without a name has always meant default.", ours, "", `{"pvcs": {"providerConfigRef": {"kind": "ProviderConfig"}}}`,
			pvcs(once, "ProviderConfig", "default"),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			decode := func(text string) map[string]any {
				content, err := DecodeInput(text)
				if err != nil {
					t.Fatal(err)
				}
				return content
			}
			environment := Environment{ProviderConfig: tc.config, Input: decode(tc.installation)}
			got, err := Parse(decode(tc.step), environment)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got.PVCs); diff != "" {
				t.Errorf("\n%s\nParse(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(decode(tc.installation), environment.Input); diff != "" {
				t.Errorf("Parse(...) changed the settings of the next call: -want, +got:\n%s", diff)
			}
		})
	}
}

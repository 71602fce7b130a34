package objects

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	backups "github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/test/support/argo"
)

func fromYAML[T any](t *testing.T, text string) T {
	t.Helper()
	var out T
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// podsOf a spec: that of the server with its agent, and that of a backup.
func podsOf(t *testing.T, spec string) (server, backup corev1.PodTemplateSpec) {
	t.Helper()
	of := &chroma.Chroma{Name: "demo", Namespace: "vectors", Spec: fromYAML[chroma.ChromaSpec](t, spec)}
	agent := settings.Agent{Image: "agent:1", PullSecrets: []string{"registry", "agent"}}
	server = *reconcile.Convert[corev1.PodTemplateSpec](WithAgent(Pod(of, "chroma:1.5.9", chroma.ProductChroma, settings.Security{}), agent, arguments.Prepare{}))
	job := backups.Backups{Name: of.Name, Namespace: of.Namespace, Spec: of.Spec.Backup}.
		CronJob(backups.Server{Spec: of.Spec, AgentImage: agent.Image, PullSecrets: server.Spec.ImagePullSecrets})
	return server, *reconcile.Convert[corev1.PodTemplateSpec](job.Spec.JobTemplate.Spec.Template)
}

func TestSettingsReachTheirPods(t *testing.T) {
	const nodes = "nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}"
	const affinity = "{" + nodes + ", podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}"
	server, backup := podsOf(t, `
podMetadata: {labels: {team: search}, annotations: {note: server}}
serviceAccountName: chroma
imagePullSecrets: [{name: registry}, {name: registry}]
affinity: `+affinity+`
backup: {serviceAccountName: backup, podMetadata: {labels: {team: backups}, annotations: {note: backup}}}`)
	type settings struct {
		Team, Note, Account string
		Token               bool
		Secrets             []corev1.LocalObjectReference
		Affinity            *corev1.Affinity
	}
	of := func(pod corev1.PodTemplateSpec) settings {
		return settings{
			pod.Labels["team"], pod.Annotations["note"], pod.Spec.ServiceAccountName, *pod.Spec.AutomountServiceAccountToken,
			pod.Spec.ImagePullSecrets, pod.Spec.Affinity,
		}
	}
	secrets := []corev1.LocalObjectReference{{Name: "registry"}, {Name: "agent"}}
	want := []settings{
		{"search", "server", "chroma", false, secrets, fromYAML[*corev1.Affinity](t, affinity)},
		{"backups", "backup", "backup", false, secrets, fromYAML[*corev1.Affinity](t, nodes)},
	}
	if diff := cmp.Diff(want, []settings{of(server), of(backup)}); diff != "" {
		t.Errorf("the server and a backup: -want, +got:\n%s", diff)
	}
}

func TestWhichSettingsReplaceThePod(t *testing.T) {
	for spec, want := range map[string]bool{
		"podMetadata: {labels: {a: b}, annotations: {a: b}}": false,
		"storage: {metadata: {labels: {a: b}}}":              false,
		"{affinity: {}, imagePullSecrets: []}":               false,
		"affinity: {podAffinity: {}}":                        true,
		"serviceAccountName: chroma":                         true,
		"imagePullSecrets: [{name: registry}]":               true,
		"backup: {serviceAccountName: a, podMetadata: {labels: {a: b}}, resources: {limits: {cpu: 1}}}": false,
	} {
		if got := UserHash(fromYAML[*chroma.ChromaSpec](t, spec), "chroma:1.5.9") != UserHash(&chroma.ChromaSpec{}, "chroma:1.5.9"); got != want {
			t.Errorf("%s: want another hash: %t, got %t", spec, want, got)
		}
	}
}

func TestBackupResourcesReplaceDefaultsByName(t *testing.T) {
	const server = "resources: {limits: {cpu: 2, memory: 4Gi, ephemeral-storage: 10Mi}}\n"
	cases := map[string]struct{ reason, own, want string }{
		"None": {"The server needs less of the node's disk than a backup.", "{}", "{requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: 2, memory: 4Gi}}"},
		"Disk": {
			"A quota still asks for CPU and memory.", "{requests: {ephemeral-storage: 20Gi}}",
			"{requests: {cpu: 100m, memory: 128Mi, ephemeral-storage: 20Gi}, limits: {cpu: 2, memory: 4Gi}}",
		},
		"LargeRequest": {"It is above the default limit.", "{requests: {memory: 8Gi}}", "{requests: {cpu: 100m, memory: 8Gi}, limits: {cpu: 2}}"},
		"SmallLimit":   {"It is below the default request.", "{limits: {cpu: 50m}}", "{requests: {memory: 128Mi}, limits: {cpu: 50m, memory: 4Gi}}"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, backup := podsOf(t, server+"backup: {resources: "+tc.own+"}")
			if diff := cmp.Diff(fromYAML[corev1.ResourceRequirements](t, tc.want), backup.Spec.Containers[0].Resources); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestArgoCDSparesPVC(t *testing.T) {
	cases := map[string]struct{ reason, has, want string }{
		"New":      {"The PVC has no options.", "", "Prune=false,Delete=false"},
		"Others":   {"Other options stay.", "Replace=false", "Replace=false,Prune=false,Delete=false"},
		"Opposite": {"The first value would count.", "Prune=true,Prune=false,Delete=confirm", "Prune=false,Delete=false"},
		"FromGit":  {"Argo CD would undo another text.", "Delete=false, Prune=false", "Delete=false, Prune=false"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pvc := PVC{
				Chroma: "demo", Annotated: map[string]string{argoSyncOptions: tc.has},
				Metadata: chroma.Metadata{Annotations: map[string]string{argoSyncOptions: "Prune=true", argoCompareOptions: ""}},
			}
			object := reconcile.Convert[corev1.PersistentVolumeClaim](pvc.manifest())
			if diff := cmp.Diff([]any{argo.Fate{}, tc.want}, []any{argo.FateOf(object, "demo"), object.Annotations[argoSyncOptions]}); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

package hold

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
)

const (
	inMemory = `{defaults: {image: {tag: v1}}, agent: {minReplicas: 4, maxReplicas: 4, resources: {requests: {cpu: 500m}},
  ngt: {dimension: 384, distance_type: cos}}}`
	volumes = `agent: {ngt: {enable_in_memory_mode: false, index_path: /a/b}, persistentVolume: {enabled: true, storageClass: a, accessMode: RWO}}`
	scaled  = `agent: {hpa: {enabled: true}, maxReplicas: 9}`
)

func layers(t *testing.T, texts ...string) (out values.Values) {
	t.Helper()
	for _, text := range texts {
		layer := map[string]any{}
		if err := yaml.Unmarshal([]byte(text), &layer); err != nil {
			t.Fatal(err)
		}
		out = release.Overlay(out, layer)
	}
	return out
}

type risks map[finding.Reason]string

func wantRisks(t *testing.T, want risks, change Change) {
	t.Helper()
	got := risks{}
	for _, risk := range change.Risks() {
		got[risk.Reason] = risk.Facts["changes"]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestRisks(t *testing.T) {
	restart := func(path string) risks { return risks{finding.RestartLosesVectors: path} }
	for name, tc := range map[string]struct {
		base, change string
		want         risks
	}{
		"Unchanged":         {"", "", risks{}},
		"Dimension":         {volumes, "agent: {ngt: {dimension: 256}}", risks{finding.IndexSettingsChange: "dimension from 384 to 256"}},
		"DimensionInMemory": {"", "agent: {ngt: {dimension: 256}}", risks{finding.IndexSettingsChange: "dimension from 384 to 256"}},
		"DimensionRemoved":  {volumes, "agent: {ngt: {dimension: null}}", risks{finding.IndexSettingsChange: "dimension from 384 to 4096"}},
		"Distance":          {volumes, "agent: {ngt: {distance_type: l2}}", risks{finding.IndexSettingsChange: "distanceType from cosine to l2"}},
		"DistanceRenamed":   {volumes, "agent: {ngt: {distance_type: cosine}}", risks{}},
		"ObjectType":        {volumes, "agent: {ngt: {object_type: uint8}}", risks{finding.IndexSettingsChange: "objectType from float to uint8"}},
		"Faiss":             {"agent: {algorithm: faiss}", "agent: {faiss: {dimension: 8}}", risks{finding.IndexSettingsChange: "agent.faiss.dimension"}},
		"FewerAgents":       {volumes, "agent: {minReplicas: 3}", risks{finding.FewerAgents: "agents from 4 to 3"}},
		"AgentsDisabled":    {"", "agent: {enabled: false}", risks{finding.FewerAgents: "agents from 4 to 0"}},
		"MoreAgents":        {"", "agent: {minReplicas: 6, maxReplicas: 6}", risks{}},
		"Autoscaler":        {volumes, scaled, risks{finding.FewerAgents: "agent.hpa.enabled from false to true"}},
		"AutoscalerStays":   {scaled, "", risks{}},
		"AutoscalerLower":   {scaled, "agent: {minReplicas: 2}", risks{finding.FewerAgents: "agents from 4 to 2"}},
		"Resources":         {"", "agent: {resources: {requests: {cpu: 600m}}}", restart("agent.resources.requests.cpu")},
		"SameQuantity":      {"", "agent: {resources: {requests: {cpu: 0.5}}}", risks{}},
		"Tag":               {"", "defaults: {image: {tag: v2}}", restart("agent.image.tag")},
		"Registry":          {"", "defaults: {image: {registry: example.org}}", restart("defaults.image.registry")},
		"TagOfOthers":       {"", "{defaults: {image: {tag: v2}}, agent: {image: {tag: v1}}}", risks{}},
		"TagWithVolumes":    {volumes, "defaults: {image: {tag: v2}}", risks{}},
		"Probe":             {"", "defaults: {server_config: {healths: {liveness: {port: 1}}}}", restart("defaults.server_config.healths.liveness.port")},
		"Environment":       {"", "agent: {env: [{name: A, value: secret}]}", restart("agent.env")},
		"ServiceAccount":    {"", "agent: {ngt: {enable_export_index_info_to_k8s: true}}", restart("agent.ngt.enable_export_index_info_to_k8s")},
		"OnlyConfiguration": {
			"", "agent: {logging: {level: debug}, ngt: {search_edge_size: 50}, server_config: {servers: {grpc: {server: {restart: false}}}}}", risks{},
		},
		"Gateway":     {"", "gateway: {lb: {minReplicas: 1, image: {tag: v2}}}", risks{}},
		"NoAgentsYet": {"agent: {minReplicas: 0}", "{defaults: {image: {tag: v2}}, agent: {ngt: {dimension: 2}}}", risks{}},
		"VolumesOn":   {"", volumes, risks{finding.StatefulSetChange: `volumes from none to StorageClass "a" with RWO`}},
		"VolumesIgnored": {
			volumes, "agent: {ngt: {enable_in_memory_mode: true}}", risks{finding.StatefulSetChange: `volumes from StorageClass "a" with RWO to none`},
		},
		"StorageClass": {volumes, "agent: {persistentVolume: {storageClass: b}}", risks{
			finding.StatefulSetChange: `volumes from StorageClass "a" with RWO to StorageClass "b" with RWO`,
		}},
		"IndexPath": {volumes, "agent: {ngt: {index_path: /a/c}}", risks{finding.AgentsStartEmpty: "agent.ngt.index_path from /a/b to /a/c"}},
		"Renamed":   {volumes, "agent: {name: other}", risks{finding.AgentsStartEmpty: "agent.name from vald-agent to other"}},
		"Several": {"", "agent: {minReplicas: 2, nodeSelector: {type: agent}}", risks{
			finding.FewerAgents: "agents from 4 to 2", finding.RestartLosesVectors: "agent.nodeSelector.type",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			wantRisks(t, tc.want, Change{From: layers(t, inMemory, tc.base), To: layers(t, inMemory, tc.base, tc.change)})
		})
	}
}

func TestRisksFollowCluster(t *testing.T) {
	memory, disk, resize := layers(t, inMemory), layers(t, inMemory, volumes), "agent.resources.requests.cpu"
	pvc := func(name string, dimension int64) []PVC {
		index := disk.Index()
		index.Dimension = dimension
		return []PVC{ReadPVC(&corev1.PersistentVolumeClaim{Name: name, Annotations: Annotations(values.Values{}.WithIndex(index))})}
	}
	const first, fifth = "vald-agent-pvc-vald-agent-0", "vald-agent-pvc-vald-agent-4"
	for name, tc := range map[string]struct {
		change Change
		want   risks
	}{
		"NoAgentRuns":       {Change{From: memory, To: memory.With(resize, "1"), AgentsDown: true}, risks{}},
		"DownWithVolumes":   {Change{From: disk, To: disk.With("agent.minReplicas", int64(1)), AgentsDown: true}, risks{finding.FewerAgents: "agents from 4 to 1"}},
		"RevertedFailure":   {Change{From: disk, To: memory, StatefulSet: &appsv1.StatefulSet{}}, risks{}},
		"VolumesNeverCame":  {Change{From: disk, To: memory.With(resize, "1"), StatefulSet: &appsv1.StatefulSet{}}, risks{finding.RestartLosesVectors: resize}},
		"OldPVC":            {Change{To: disk, PVCs: pvc(first, 8)}, risks{finding.PVCHasOtherIndex: first + " (dimension from 8 to 384)"}},
		"FittingPVC":        {Change{To: disk, PVCs: pvc(first, 384)}, risks{}},
		"UnusedPVC":         {Change{To: disk, PVCs: pvc(fifth, 8)}, risks{}},
		"PVCWithoutVolumes": {Change{To: memory, PVCs: pvc(first, 8)}, risks{}},
		"PVCOfRunningAgent": {Change{From: disk, To: disk, PVCs: pvc(first, 8)}, risks{}},
		"PVCOfNewAgent": {
			Change{From: disk, To: disk.With("agent.minReplicas", int64(5)), PVCs: pvc(fifth, 8)},
			risks{finding.PVCHasOtherIndex: fifth + " (dimension from 8 to 384)"},
		},
		"AutoscalerRemoved": {
			Change{From: layers(t, inMemory, scaled), To: memory, StatefulSet: &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: new(int32(7))}}},
			risks{finding.FewerAgents: "agents from 7 to 4"},
		},
	} {
		t.Run(name, func(t *testing.T) { wantRisks(t, tc.want, tc.change) })
	}
}

func TestAppliedKeepsFieldsOfOthers(t *testing.T) {
	const (
		ours   = `{manager: apiextensions.crossplane.io/composed/1, operation: Apply, fieldsV1: {"f:spec": {"f:agent": {"f:a": {}, "f:b": {}}}}}`
		theirs = `{manager: vald-operator, operation: Update, fieldsV1: {"f:spec": {"f:agent": {"f:b": {}}}}}`
	)
	for name, tc := range map[string]struct{ metadata, want string }{
		"OnlyOurs":       {"{uid: u, managedFields: [" + ours + "]}", "agent: {c: 4}"},
		"Shared":         {"{uid: u, managedFields: [" + ours + "," + theirs + "]}", "agent: {b: 2, c: 4}"},
		"NeverApplied":   {"{uid: u}", "agent: {a: 1, b: 2, c: 4}"},
		"InsideAnObject": {"{}", "agent: {c: 4}"},
	} {
		t.Run(name, func(t *testing.T) {
			existing := &unstructured.Unstructured{Object: layers(t, "metadata: "+tc.metadata, "spec: {agent: {a: 1, b: 2, c: 3}}")}
			if diff := cmp.Diff(layers(t, tc.want), Applied(existing, layers(t, "agent: {c: 4}"))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

package values

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// The chart gives these labels to its workloads and their Pods.
const (
	// LabelName has the value ChartName.
	LabelName = "app.kubernetes.io/name"
	ChartName = "vald"
	// LabelInstance has the name of the ValdRelease.
	LabelInstance = "app.kubernetes.io/instance"
	// LabelApp has the name of the workload. It is the only label of the agents' PVCs.
	LabelApp = "app"
)

// KindStatefulSet is the only kind of workload whose agents can have volumes.
const KindStatefulSet = "StatefulSet"

// A Workload runs one component of Vald.
type Workload struct {
	Kind, Name string
	// Replicas is the least number of Pods. It is 0 if the component is disabled.
	Replicas int64
}

// Agents returns the workload of the agents.
func (v Values) Agents() Workload {
	return v.workload("agent", Workload{Kind: KindStatefulSet, Name: "vald-agent", Replicas: 20})
}

// Gateway returns the workload of the load-balancing gateway.
func (v Values) Gateway() Workload {
	return v.workload("gateway.lb", Workload{Kind: "Deployment", Name: "vald-lb-gateway", Replicas: 3})
}

// IndexReplicas is the number of agents that should store each vector. Zero: it is not set.
func (v Values) IndexReplicas() int64 { return v.Number("gateway.lb.gateway_config.index_replica", 0) }

func (v Values) workload(path string, usual Workload) Workload {
	out := Workload{Kind: v.Text(path+".kind", usual.Kind), Name: v.Text(path+".name", usual.Name)}
	if v.Flag(path+".enabled", true) {
		out.Replicas = v.Number(path+".minReplicas", usual.Replicas)
	}
	return out
}

func (w Workload) pvcPrefix() string { return w.Name + "-pvc-" + w.Name + "-" }

// FirstPVC returns the name of the PVC that each Vald with volumes has.
func (w Workload) FirstPVC() string { return w.pvcPrefix() + "0" }

// Ordinal returns the number of the agent that uses a PVC.
func (w Workload) Ordinal(pvc string) (ordinal int64, ok bool) {
	suffix, ok := strings.CutPrefix(pvc, w.pvcPrefix())
	ordinal, err := strconv.ParseInt(suffix, 10, 64)
	return ordinal, ok && err == nil && ordinal >= 0
}

// Index returns the settings that the stored vectors depend on. Of several names for a distance, it returns the longest.
func (v Values) Index() valdv1.Index {
	distance := v.Text("agent.ngt.distance_type", "l2")
	longNames := map[string]string{
		"ang": "angle", "ham": "hamming", "cos": "cosine", "poinc": "poincare", "loren": "lorentz", "jac": "jaccard",
		"spjac": "sparsejaccard", "norml2": "normalizedl2", "normang": "normalizedangle", "normcos": "normalizedcosine",
		"dotproduct": innerProduct, "dp": innerProduct, "ip": innerProduct,
	}
	return valdv1.Index{
		Dimension:    v.Number("agent.ngt.dimension", 4096),
		DistanceType: cmp.Or(longNames[distance], distance),
		ObjectType:   v.Text("agent.ngt.object_type", "float"),
	}
}

const innerProduct = "innerproduct"

// IgnoresDistance says whether the agents search with l2 instead of the distance in the values.
func (v Values) IgnoresDistance() bool { return v.Index().DistanceType == innerProduct }

// Edges are the numbers of edges in the graph of an index. A saved index keeps them.
type Edges struct{ Creation, Search int64 }

// ChangesTo describes the sizes that differ.
func (e Edges) ChangesTo(other Edges) (changes []string) {
	if e.Creation != other.Creation {
		changes = append(changes, fmt.Sprintf("creationEdgeSize from %d to %d", e.Creation, other.Creation))
	}
	if e.Search != other.Search {
		changes = append(changes, fmt.Sprintf("searchEdgeSize from %d to %d", e.Search, other.Search))
	}
	return changes
}

// Edges returns those of a new index.
func (v Values) Edges() Edges {
	const usual = 50
	return Edges{Creation: v.Number("agent.ngt.creation_edge_size", usual), Search: v.Number("agent.ngt.search_edge_size", usual)}
}

// WithIndex returns the values with other settings of the index.
func (v Values) WithIndex(index valdv1.Index) Values {
	return v.With("agent.ngt", map[string]any{
		"dimension": index.Dimension, "distance_type": index.DistanceType, "object_type": index.ObjectType,
	})
}

// IndexPath returns the folder into which the agents save. Empty: they never save.
func (v Values) IndexPath() string {
	if v.Flag("agent.ngt.enable_in_memory_mode", true) {
		return ""
	}
	return v.Text("agent.ngt.index_path", "")
}

// A Volume describes the PVC of each agent. With the zero value, the vectors of an agent end with its Pod.
type Volume struct {
	StorageClass, AccessMode, Size string
}

// Exists says whether the agents have PVCs.
func (v Volume) Exists() bool { return v != Volume{} }

// Kind describes the volume without its size.
func (v Volume) Kind() string {
	if !v.Exists() {
		return "none"
	}
	if v.StorageClass == "" {
		return "the default StorageClass with " + v.AccessMode
	}
	return fmt.Sprintf("StorageClass %q with %s", v.StorageClass, v.AccessMode)
}

// Volume returns the PVC of each agent. The chart ignores persistentVolume for agents that never save.
func (v Values) Volume() Volume {
	if v.IndexPath() == "" || !v.Flag("agent.persistentVolume.enabled", false) || v.Agents().Kind != KindStatefulSet {
		return Volume{}
	}
	class, set := v.At("agent.persistentVolume.storageClass").(string)
	if !set {
		class = "vald-sc"
	}
	return Volume{
		StorageClass: class,
		AccessMode:   v.Text("agent.persistentVolume.accessMode", "ReadWriteOncePod"),
		Size:         v.Text("agent.persistentVolume.size", "100Gi"),
	}
}

// VolumeOf returns the PVC of each agent of an existing StatefulSet.
func VolumeOf(set *appsv1.StatefulSet) Volume {
	if len(set.Spec.VolumeClaimTemplates) == 0 {
		return Volume{}
	}
	spec := set.Spec.VolumeClaimTemplates[0].Spec
	out := Volume{StorageClass: ptr.Deref(spec.StorageClassName, ""), Size: spec.Resources.Requests.Storage().String()}
	if len(spec.AccessModes) > 0 {
		out.AccessMode = string(spec.AccessModes[0])
	}
	return out
}

package simulator

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// Volume is the data behind a PVC. It remembers every server that opened it.
type Volume struct {
	Openings []Opening
	// Record that the agent keeps on the volume.
	Record versions.Record
	// Filled before its first server here: a user restored or cloned the PVC.
	Filled bool
	// LogKept says that the log can restore the indexes.
	LogKept bool
	// Compacts are the results of all requests to compact. The agent remembers only the last one.
	Compacts []chroma.CompactResult
}

// Opening of a volume by a container.
type Opening struct {
	Pod     types.UID
	PodName string
	Node    string
	Image   string
	At      time.Time
	// Closed is when the container ended, zero while it runs.
	Closed time.Time
	// Forced: a user removed the Pod by force while the container was running.
	Forced bool
}

// Running servers on the volume.
func (v *Volume) Running() []Opening {
	var out []Opening
	if v == nil {
		return nil
	}
	for _, o := range v.Openings {
		if o.Closed.IsZero() {
			out = append(out, o)
		}
	}
	return out
}

// volume of a PVC. If a user created the PVC, the volume has data already.
func (c *Cluster) volume(pvc string) *Volume {
	if c.volumes[pvc] == nil {
		live := c.store.ByUID(types.UID(pvc))
		c.volumes[pvc] = &Volume{Filled: live != nil && slices.ContainsFunc(live.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
			return entry.Manager == ManagerApply
		})}
	}
	return c.volumes[pvc]
}

// FillVolume of a PVC with data from before the simulation. The record has the versions that the agent finds there.
func (c *Cluster) FillVolume(pvc types.UID, record versions.Record) {
	c.volumes[string(pvc)] = &Volume{Filled: true, Record: record}
}

// answered is what the agent notes when the server first answers.
func (v *Volume) answered() { v.Record = v.Record.Answered() }

// Empty says that the volume has no data.
func (v *Volume) Empty() bool { return len(v.Openings) == 0 && !v.Filled }

func (c *Cluster) open(pvc string, k *container, pod *unstructured.Unstructured) {
	v := c.volume(pvc)
	v.Openings = append(v.Openings, Opening{Pod: pod.GetUID(), PodName: k.key.Name, Node: k.node, Image: k.Image, At: c.Now()})
}

func (v *Volume) close(pod string, now time.Time) {
	for i := range v.Openings {
		if o := &v.Openings[i]; string(o.Pod) == pod && o.Closed.IsZero() {
			o.Closed = now
		}
	}
}

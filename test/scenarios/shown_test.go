package scenarios

import (
	"cmp"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/plugin/simulator"
)

// shown is the truth of a volume whose version record was lost: only what the agent recorded on the volume.
func shown(volume *simulator.Volume) *truth {
	t, record := newTruth(), volume.Record.After(len(volume.Openings))
	for _, version := range record.Highest {
		t.Versions[version.Product] = version
	}
	t.Last, t.openings, t.told = record.Last.Product, len(volume.Openings), true
	t.Unknown = len(record.Highest) == 0 && (volume.Filled || t.openings > 0) // Nothing has opened an empty volume.
	if !record.Last.IsZero() {
		t.served[record.Last], t.latest = true, record.Last
	}
	return t
}

// complete says whether the records have all that a user has left to know before the current opening: what the truth has, or else the volume.
func (o *oracle) complete(uid types.UID, known compatibility.Data) bool {
	t, before := o.truths[uid], *o.w.Volume(uid)
	before.Openings = before.Openings[:t.openings]
	found := shown(&before).Versions
	return covers(known.Versions, t.Versions) || covers(known.Versions, found) && covers(found, t.Versions)
}

// covers says whether a record has none of the versions too low.
func covers(record, versions map[chroma.Product]compatibility.Version) bool {
	for product, version := range versions {
		if highest, ok := record[product]; !ok || version.NewerThan(highest) {
			return false
		}
	}
	return true
}

// rebase the truth of the PVC that is there on what the records say.
func (o *oracle) rebase() {
	clear(o.truths)
	clear(o.pinned)
	var holder *chroma.Chroma
	pvc, volumes := o.w.pvc("demo"), maps.Clone(o.w.Volumes())
	if pvc != nil && o.w.Volume(pvc.GetUID()) == nil {
		volumes[string(pvc.GetUID())] = &simulator.Volume{} // No server has opened it yet.
	}
	for _, of := range o.w.xrs() {
		if of.Status.PVCUID != "" {
			o.pinned[of.GetUID()] = of.Status.PVCUID
		}
		if pvc != nil && of.Status.PVCUID == string(pvc.GetUID()) {
			holder = of
		}
	}
	for _, composed := range o.composed {
		composed.restored = true
	}
	for uid, volume := range volumes {
		t := newTruth()
		if pvc != nil && string(pvc.GetUID()) == uid {
			pod, record := o.w.pod("demo"), records(holder, pvc)
			if t = recorded(*cmp.Or(beforeUnstarted(holder, pod), &record)); record.Lost() || len(volume.Openings) == 0 && len(record.Settled) == 0 {
				t = shown(volume) // What a user has declared still counts.
			}
			// A record that is known has taken in, or a user has declared, what was restored with it.
			if pod != nil && !t.Unknown {
				t.settled[sighting{pod: pod.GetUID(), image: pod.Spec.Containers[0].Image}] = compatibility.Version{}
			}
			if object := o.w.Get(kindPod, namespace, "demo-1"); pod != nil && serverReady(object) {
				version, _ := versionOf(pod.Status.ContainerStatuses[0].Image)
				t.served[version] = true // The Pod in the snapshot can be ready before the version record says so.
			}
		}
		t.openings, t.told = len(volume.Openings), true
		// The record on the volume is not restored: the server may start with the version that opened the data last. The function
		// learns that version only from the agent.
		if last := volume.Record.After(t.openings).Last; !last.IsZero() {
			t.served[last] = true
		}
		o.truths[types.UID(uid)] = t
	}
}

// beforeUnstarted is the record from before the versions that never started, nil if all may have started.
func beforeUnstarted(of *chroma.Chroma, pod *corev1.Pod) *ledger.Record {
	switch {
	case of == nil:
		return nil
	case pod == nil:
		return ledger.Parse(of.Status.DataBefore)
	case len(pod.Status.ContainerStatuses) == 0:
		return ledger.Parse(pod.GetAnnotations()[chroma.AnnotationDataBefore])
	}
	return nil
}

// recorded is the truth of restored data: what its record says.
func recorded(record ledger.Record) *truth {
	t := newTruth()
	t.Data, t.told = copied(record.Data()), true
	t.servesRecorded(record)
	if version, _ := versionOf(record.RecoveryImage); !version.IsZero() {
		t.served[version] = true // It may start: the function cannot know whether it was ready.
	}
	for _, version := range t.Versions {
		t.granted[version] = true
	}
	return t
}

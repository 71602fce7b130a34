package scenarios

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

const gibibyte = 1 << 30

func quantityOf(text string) *resource.Quantity {
	if text == "" {
		return nil
	}
	return new(resource.MustParse(text))
}

// sizes of the PVC and of the server's memory. 0: there is none.
func (w *world) sizes() (disk, memory int64) {
	if pvc := w.pvc("demo"); pvc != nil {
		disk = pvc.Spec.Resources.Requests.Storage().Value()
	}
	if pod := w.pod("demo"); pod != nil {
		memory = pod.Spec.Containers[0].Resources.Limits.Memory().Value()
	}
	return disk, memory
}

// need reports needs, and says whether an agent runs beside the server.
func (w *world) need(needs chroma.Needs) bool {
	if w.pvc("demo") == nil || w.demoVolume() == nil {
		return false
	}
	volume := w.demoVolume()
	return w.report(volume.Record.After(len(volume.Openings)).Report(chroma.VolumeStatus{State: chroma.VolumeIntact, Needs: &needs}))
}

// shortage of the present volume and the present memory.
func (w *world) shortage() chroma.Needs {
	disk, memory := w.sizes()
	return chroma.Needs{Size: 2 * disk, FileSystem: disk, Memory: memory / 10 * 9}
}

func (r *run) setCeilings(c *choice) bool {
	r.spec.Spec.Storage.MaxSize = quantityOf(pick(c, []string{"", "30Gi", "80Gi", "80Gi"}))
	r.spec.Spec.MaxMemory = quantityOf(pick(c, []string{"", "3Gi", "8Gi", "8Gi"}))
	if r.spec.Spec.Resources == nil {
		r.spec.Spec.Resources = memoryOf("1Gi")
	}
	return r.applySpec()
}

// outgrow the sizes, with or without a warning from the agent.
func (r *run) outgrow(c *choice) bool {
	pod, needs := r.pod("demo"), r.shortage()
	if pod == nil {
		return false
	}
	if c.between(0, 3) == 0 {
		return r.CrashPod(namespace, "demo-1", 137, true)
	}
	needs.Full, needs.RestartFreesMemory = c.coin(), c.between(0, 2) == 0
	if !r.need(needs) {
		return false
	}
	r.oracle.stalled[pod.GetUID()] = r.oracle.stalled[pod.GetUID()] || needs.RestartFreesMemory
	return true
}

// noteCeilings keeps the largest sizes that a spec has ever allowed. A size outlasts its ceiling.
func (o *oracle) noteCeilings(spec chroma.ChromaSpec) {
	limit := cmp.Or(spec.Resources, &chroma.Resources{}).Limits.Memory()
	o.mostDisk = max(o.mostDisk, spec.Storage.Size.Value(), cmp.Or(spec.Storage.MaxSize, spec.Storage.Size).Value())
	o.mostMemory = max(o.mostMemory, limit.Value(), cmp.Or(spec.MaxMemory, limit).Value())
}

// checkCeilings is rule 18, for a size in the status.
func (o *oracle) checkCeilings(c store.Change) {
	if c.After == nil || c.Key.Name != "demo" || c.Key.GVK != kindChroma {
		return
	}
	of := decode[chroma.Chroma](o.w.t, c.After)
	if of.Spec.Storage == nil || of.Spec.Storage.Size == nil {
		return
	}
	o.noteCeilings(of.Spec)
	if sizes := of.Status.Sizes; sizes != nil && sizes.Memory != nil && sizes.Memory.Value() > o.mostMemory {
		o.violatef(ruleCeilings, "the memory has grown to %s", sizes.Memory)
	}
}

// checkGrownPVC is rule 18, for a write of the provider.
func (o *oracle) checkGrownPVC(c store.Change) {
	size := decode[corev1.PersistentVolumeClaim](o.w.t, c.After).Spec.Resources.Requests.Storage()
	before := decode[corev1.PersistentVolumeClaim](o.w.t, c.Before).Spec.Resources.Requests.Storage()
	if c.Actor == "provider-kubernetes" && size.Cmp(*before) > 0 && size.Value() > o.mostDisk {
		o.violatef(ruleCeilings, "the PVC has grown to %s", size)
	}
}

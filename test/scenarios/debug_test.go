package scenarios

import (
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// debug prints what matters of every write, with SIM_DEBUG set.
func (r *run) debug(c store.Change) {
	if os.Getenv("SIM_DEBUG") == "" || c.After == nil {
		return
	}
	at := r.Now().Format("15:04:05.000")
	switch c.Key.GVK.Kind {
	case "PersistentVolumeClaim":
		a := c.After.GetAnnotations()
		fmt.Fprintf(os.Stderr, "%s %s %s PVC: record %s versions %s last %s ahead %q unknown %q recovery %s\n",
			at, c.Actor, c.Outcome, a[chroma.AnnotationDataRecord], a[chroma.AnnotationDataVersions], a[chroma.AnnotationDataProduct],
			a[chroma.AnnotationDataAhead], a[chroma.AnnotationDataVersionUnknown], a[chroma.AnnotationRecoveryImage])
	case "Pod":
		pod := decode[podLike](r.t, c.After)
		if len(pod.Spec.Containers) > 0 {
			fmt.Fprintf(os.Stderr, "%s %s %s pod %s: image %s wanted %s memory %s\n", at, c.Actor, c.Outcome, c.After.GetUID(), pod.Spec.Containers[0].Image,
				c.After.GetAnnotations()[chroma.AnnotationWantedImage], pod.Spec.Containers[0].Resources.Limits.Memory())
		}
	case kindChroma.Kind:
		of := decode[chroma.Chroma](r.t, c.After)
		fmt.Fprintf(os.Stderr, "%s %s %s chroma %s: spec %s record %s versions %v last %s ahead %v unknown %s recovery %s volume %+v\n",
			at, c.Actor, c.Outcome, c.After.GetUID(), of.Spec.Image, of.Status.DataRecord, of.Status.DataVersions, of.Status.DataProduct,
			of.Status.DataAhead, of.Status.DataVersionUnknownIncident, of.Status.RecoveryImage, of.Status.Volume)
	}
}

type podLike struct {
	Spec struct {
		Containers []struct {
			Image     string                      `json:"image"`
			Resources corev1.ResourceRequirements `json:"resources"`
		} `json:"containers"`
	} `json:"spec"`
}

package distributed

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// ignoredFields are the paths of the fields in a spec that only a single-node Chroma uses. The API server accepts these, because a
// release did. It refuses all newer ones, so this list never grows.
func ignoredFields(spec v1alpha1.ChromaSpec) []string {
	var paths []string
	for _, field := range []struct {
		name string
		set  bool
	}{
		{"image", spec.Image != ""},
		{"product", spec.Product != ""},
		{"storage", spec.Storage != nil},
		{"resources", spec.Resources != nil},
		{"config", spec.Config != nil},
		{"service", spec.Service != nil},
		{"nodeSelector", len(spec.NodeSelector) > 0},
		{"tolerations", len(spec.Tolerations) > 0},
		{"priorityClassName", spec.PriorityClassName != ""},
		// The API server writes the defaults of these two into every spec.
		{"imagePullPolicy", spec.ImagePullPolicy != "" && spec.ImagePullPolicy != corev1.PullIfNotPresent},
		{"pvcDeletionPolicy", spec.PVCDeletionPolicy == v1alpha1.PVCDelete},
	} {
		if field.set {
			paths = append(paths, "spec."+field.name)
		}
	}
	return paths
}

package continuous

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/admission"
)

// The cluster autoscaler keeps a Node for each emptyDir that the annotation does not name.
func TestPodKeepsNoNode(t *testing.T) {
	const key = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"
	for _, ofUser := range [][]string{nil, {"istio-data"}} {
		spec := &chroma.Backup{}
		if err := json.Unmarshal(fmt.Appendf(nil, `{"continuous":{},"podMetadata":{"annotations":{%q:%q}}}`, key, strings.Join(ofUser, ",")), spec); err != nil {
			t.Fatal(err)
		}
		pod := Backup{Full: backup.Backups{Spec: spec}}.Template(backup.Server{}, admission.Rules{})
		var local []string
		for _, volume := range pod.Spec.Volumes {
			if volume.EmptyDir != nil {
				local = append(local, volume.Name)
			}
		}
		if diff := cmp.Diff(slices.Concat(local, ofUser), strings.Split(pod.Annotations[key], ",")); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

package job

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// retryNote is the end of a state: why the Job needs another Pod. Empty: no Pod has failed, or the Job has no retries.
func (s state) retryNote() string {
	if retries, isSet, _ := unstructured.NestedInt64(s.job.Object, "spec", "backoffLimit"); isSet && retries == 0 {
		return ""
	}
	for _, one := range slices.Backward(s.attempts) {
		cause := one.cause()
		if cause == "" {
			continue
		}
		var saved chroma.BackupStatus
		if json.Unmarshal([]byte(cause), &saved) == nil && len(saved.IncompleteCollections()) > 0 {
			cause = fmt.Sprintf("its backup %.8s lacks all or a part of %s. %s",
				saved.Snapshot, strings.Join(saved.IncompleteCollections(), ", "), saved.Warnings())
		}
		return fmt.Sprintf(". Pod %s has failed: %s. To stop the retries: kubectl delete job %s -n %s",
			one.pod.Name, strings.TrimRight(cause, ". "), s.job.GetName(), s.job.GetNamespace())
	}
	return ""
}

package job

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestRetryNamesTheFailedAttempt(t *testing.T) {
	job := &unstructured.Unstructured{}
	job.SetName("demo")
	job.SetNamespace("apps")
	for message, cause := range map[string]string{
		"wrong password": "wrong password",
		`{"snapshot":"1a2b3c4d5e","incomplete":["docs"],"message":"Too large."}`: "its backup 1a2b3c4d lacks " +
			"all or a part of docs. Too large",
	} {
		var failed attempt
		failed.pod.Name = "first"
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: message}}
		failed.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: ended}}
		want := ". Pod first has failed: " + cause + ". To stop the retries: kubectl delete job demo -n apps"
		if diff := cmp.Diff(want, state{job: job, attempts: []attempt{failed, {}}}.retryNote()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		once := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"backoffLimit": int64(0)}}}
		if note := (state{job: once, attempts: []attempt{failed}}).retryNote(); note != "" {
			t.Errorf("want no note for a Job without retries, got %q", note)
		}
	}
}

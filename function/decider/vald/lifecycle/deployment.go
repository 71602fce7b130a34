package lifecycle

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// silence of the Vald Helm Operator after which it is probably not running. It reports within seconds.
const silence = 5 * time.Minute

// A report of the Vald Helm Operator about a ValdRelease.
type report struct {
	// status is empty without a report, True if Vald is deployed, and False if the last change failed.
	status metav1.ConditionStatus
	// reason and message of the operator.
	reason, message string
	// begun: the operator has seen the ValdRelease.
	begun bool
}

func (r report) deployed() bool { return r.status == metav1.ConditionTrue }

// reportOf the operator about what an observed resource has installed.
func reportOf(object *unstructured.Unstructured) report {
	release := installed(object)
	if release != nil && release.GetDeletionTimestamp() != nil {
		return report{begun: true} // While the operator uninstalls it, Deployed is False. That is no failure.
	}
	for _, failure := range []string{"ReleaseFailed", "Irreconcilable"} {
		if condition := protocol.ConditionOf(release, failure); condition.Status == metav1.ConditionTrue {
			return report{metav1.ConditionFalse, condition.Reason, condition.Message, true}
		}
	}
	condition := protocol.ConditionOf(release, "Deployed")
	return report{condition.Status, condition.Reason, condition.Message, condition.Type != "" || protocol.ConditionOf(release, "Initialized").Type != ""}
}

// installed is the ValdRelease in its cluster: the observed resource, or what an Object has written, without its spec. Empty: the provider
// has not reported.
func installed(object *unstructured.Unstructured) *unstructured.Unstructured {
	if object == nil || object.GetKind() != protocol.ObjectKind {
		return object
	}
	return &unstructured.Unstructured{Object: untyped.At[map[string]any](object, "status", "atProvider", "manifest")}
}

// deployment is the last phase: the Vald Helm Operator has deployed every ValdRelease.
func (w world) deployment(wishes []wish) outcome {
	var waiting []string
	var silent finding.Finding
	for _, wish := range wishes {
		observed, name := w.observed[wish.role], wish.release.Name
		reported := reportOf(observed)
		switch created := installed(observed).GetCreationTimestamp(); {
		case reported.deployed():
			continue
		case reported.status == metav1.ConditionFalse:
			return outcome{state: finding.Failed, found: w.releaseFailure(wishes, wish, reported), ttl: ttlSettled}
		case silent.None() && !reported.begun && !created.IsZero() && w.Now.Sub(created.Time) > silence:
			silent = finding.New(finding.NoHelmOperator, finding.Facts{"vald-release": name})
		}
		waiting = append(waiting, name)
	}
	switch {
	case !silent.None():
		return outcome{state: finding.Failed, found: silent, ttl: ttlSettled}
	case len(waiting) > 0:
		return outcome{state: finding.Progressing, detail: "Waiting until the Vald Helm Operator has deployed: " + finding.Few(waiting), ttl: ttlRequired}
	}
	return outcome{state: finding.Succeeded, ttl: ttlSettled}
}

// withRetry changes an annotation once a minute while the installation fails, so that the Vald Helm Operator tries again. By itself, it
// waits up to 17 minutes, and notices neither a new permission nor that the old Vald has left the namespace.
func (w world) withRetry(manifest map[string]any, observed *unstructured.Unstructured) map[string]any {
	if reportOf(observed).reason != "InstallError" {
		return manifest
	}
	request := fmt.Sprint(w.minute(), "/", len(w.observed)) // The deletion of an old Vald changes it at once.
	return values.Values(manifest).With("metadata.annotations", map[string]any{protocol.AnnotationReconcileRequest: request})
}

// reconcileRequest makes provider-kubernetes read the operator's report once a minute until Vald is deployed. Otherwise it does so every
// ten minutes.
func (w world) reconcileRequest(object *unstructured.Unstructured) string {
	switch {
	case object == nil:
		return ""
	case reportOf(object).deployed():
		return object.GetAnnotations()[protocol.AnnotationReconcileRequest]
	}
	return w.minute()
}

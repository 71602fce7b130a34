package distributed

import (
	"maps"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	parts "github.com/function-chroma/function-chroma/function/shared/workload"
)

// The names of the questions.
const (
	askPostgresSecret = "secret-postgres"
	askBucketSecret   = "secret-object-storage"
	askMigrationPods  = "pods-migration"
	askPodsPrefix     = "pods-"
)

func askName(role string) string      { return "name-" + role }
func askPods(component string) string { return askPodsPrefix + component }
func askList(component string) string { return "memberlist-" + component }

// requiredKind and apiVersion of the object that has the name of an object of the chart.
func requiredKind(object chart.Object) (kind, apiVersion string) {
	if object.Kind == chart.KindMemberList {
		return protocol.ObjectKind, protocol.ObjectAPIVersion
	}
	return object.Kind, object.APIVersion
}

// requirements of the next call. They depend only on what is observed, so that the second call of a reconciliation asks
// for the same as the first. Only the Nodes of Pods need a third call.
func (s system) requirements() map[string]reconcile.Requirement {
	out := map[string]reconcile.Requirement{}
	spec := s.chroma.Spec.Distributed
	if s.Namespace == "" || spec == nil {
		return out
	}
	ask := func(question, apiVersion, kind, name string, labels map[string]string) {
		out[question] = reconcile.Requirement{APIVersion: apiVersion, Kind: kind, Namespace: s.Namespace, Name: name, Labels: labels}
	}
	for question, secret := range map[string]*v1alpha1.SecretReference{
		askPostgresSecret: &spec.Postgres.CredentialsSecret, askPostgresCA: spec.Postgres.CASecret,
		askBucketSecret: &spec.ObjectStorage.S3.CredentialsSecret, askBucketCA: spec.ObjectStorage.S3.CASecret,
	} {
		if secret != nil && secret.Name != "" {
			ask(question, "v1", "Secret", secret.Name, nil)
		}
	}
	maps.Copy(out, s.nodeQuestions())
	maps.Copy(out, s.door.questions(s.writes))
	maps.Copy(out, s.backups.Questions(s.writes))
	if s.wantsProxy() || s.chroma.Spec.Backup != nil {
		maps.Copy(out, parts.AgentQuestions(s.Settings.Agent))
	}

	// The ServiceAccounts come first: they show whether another Chroma has the namespace.
	ours := s.live(namespaceRole()) != nil
	for _, object := range s.objects {
		if s.Observed[object.Role] == nil && (ours || object.Kind == chart.KindServiceAccount) {
			kind, apiVersion := requiredKind(object)
			ask(askName(object.Role), apiVersion, kind, object.Name, nil)
		}
	}
	for _, component := range s.layout.Components {
		// The copy that an Object has of its MemberList can be ten minutes old.
		if component.MemberList != "" && ours {
			ask(askList(component.Name), chart.MemberListAPIVersion, chart.KindMemberList, component.MemberList, nil)
		}
		if _, exists := s.workloads[component.Name]; exists { // Also a ready Pod can have been killed.
			ask(askPods(component.Name), "v1", "Pod", "", map[string]string{"app": component.Workload})
		}
	}
	// Neither migrated nor done: they depend on the check of Postgres, which can answer between the two calls.
	if job := s.data.job(); job != nil && !jobHas(job, batchv1.JobComplete) {
		ask(askMigrationPods, "v1", "Pod", "", map[string]string{"batch.kubernetes.io/job-name": job.GetName()})
	}
	return out
}

// nodeQuestions has the Nodes of all Pods of a component that is not ready. Crossplane reads the Pods again for
// each call, and fails if the questions still change after six calls. So they must not follow each Pod's readiness.
func (w world) nodeQuestions() map[string]reconcile.Requirement {
	questions := nodes.Questions(w.unreadyPods()...)
	for component, observed := range w.workloads {
		for _, pod := range w.pods[askPods(component)] {
			if node := pod.Spec.NodeName; node != "" && !observed.rolledOut() {
				questions[nodes.Question(node)] = nodes.Requirement(node)
			}
		}
	}
	return questions
}

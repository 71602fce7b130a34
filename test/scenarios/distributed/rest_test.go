package distributed_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// command that a message has for the user.
var command = regexp.MustCompile(`kubectl delete (pod|job)[ /](\S+) -n (\S+)$`)

// restart of a Deployment that a message has for the user.
var restart = regexp.MustCompile(`kubectl rollout restart deployment/(\S+) -n (\S+)$`)

// confirmation of another database or bucket that a message has for the user.
var confirmation = regexp.MustCompile(`kubectl chroma allow data-change \S+ -n \S+ --from (\S+) --to (\S+)$`)

// obey runs the commands in the conditions UpgradeBlocked and ServerReady.
func (s *system) obey() {
	_, _, blocked := s.condition("UpgradeBlocked")
	if found := confirmation.FindStringSubmatch(blocked); found != nil {
		s.must(s.Annotate(kindChroma(), namespace, name, v1alpha1.AnnotationAllowDataChange,
			v1alpha1.DataChange(strings.Trim(found[1], "'"), strings.Trim(found[2], "'"))))
	}
	_, _, message := s.condition("ServerReady")
	if found := restart.FindStringSubmatch(message); found != nil {
		s.must(s.Edit(store.Kind("apps/v1", "Deployment"), found[2], found[1], simulator.ManagerEdit, func(of *unstructured.Unstructured) {
			_ = unstructured.SetNestedField(of.Object, s.Now().Format(time.RFC3339), "spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt")
		}))
	}
	found := command.FindStringSubmatch(message)
	if found == nil {
		return
	}
	kind := kindPod()
	if found[1] == "job" {
		kind = kindJob()
	}
	if s.Get(kind, found[3], found[2]) != nil {
		s.must(s.Delete(kind, found[3], found[2], "Background"))
	}
}

// rest after all faults end, while the user runs the commands in the conditions: the system gets ready in the version, is
// complete, and then nothing writes any more.
func (s *system) rest(version string) {
	s.Heal()
	s.fix()
	s.secrets(password)
	s.delete(rival)
	s.spec["version"] = version
	s.spec["imageRegistry"] = "docker.io/chromadb"
	s.apply(name)
	s.must(s.Annotate(kindChroma(), namespace, name, v1alpha1.AnnotationAllowDowngrade, "true"))
	for range s.rounds {
		if s.Advance(30 * time.Second); s.is(version) && s.complete(version) {
			break
		}
		s.obey()
	}
	if !s.is(version) {
		s.oracle.t.Fatalf("the system does not get ready in version %s", version)
	}
	if !s.complete(version) {
		s.oracle.t.Fatalf("the system is ready and not complete: its roles are %v", s.observed())
	}
	s.oracle.objectsAreFreeOfSecrets()
	if s.brief {
		return
	}
	// After five minutes Crossplane's circuit breaker may close, and after ten the provider looks at its Objects by itself.
	s.Advance(16 * time.Minute)
	before := s.writes
	if s.Advance(4 * time.Minute); s.writes != before {
		s.oracle.t.Fatalf("a settled system was written to %d times", s.writes-before)
	}
	s.oracle.objectsAreFreeOfSecrets()
}

// observed roles of the Chroma, sorted.
func (s *system) observed() []string {
	var out []string
	uid := s.chroma().GetUID()
	for _, of := range s.Objects() {
		for _, owner := range of.GetOwnerReferences() {
			if owner.UID == uid {
				out = append(out, of.GetAnnotations()[annotationRole])
			}
		}
	}
	slices.Sort(out)
	return out
}

// complete says whether the version has all its objects and no others, and whether the MemberLists have all ready Pods. The
// completed Job may be deleted.
func (s *system) complete(version string) bool {
	of, _ := distributed.Version(version)
	wanted, roles := maps.Clone(s.oracle.roles[version]), map[string]bool{}
	for _, component := range of.Components { // Only several replicas have a PodDisruptionBudget.
		own, _ := s.spec[component.Name].(map[string]any)
		if replicas, has := own["replicas"]; has {
			budget := chart.RoleOf("PodDisruptionBudget", component.Workload)
			if delete(wanted, budget); *reconcile.Convert[int](replicas) > 1 {
				wanted[budget] = true
			}
		}
	}
	for _, role := range s.observed() {
		if !wanted[role] {
			return false
		}
		roles[role] = true
	}
	for role := range wanted {
		if !roles[role] && role != "job-sysdb-migration-"+version {
			return false
		}
	}
	for _, component := range of.Components {
		if component.MemberList == "" {
			continue
		}
		list := s.Get(kindMemberList(), namespace, component.MemberList)
		if list == nil || len(members(list)) != len(s.ready(component.Workload)) {
			return false
		}
	}
	return true
}

// ready Pods of a workload.
func (s *system) ready(app string) []*unstructured.Unstructured {
	return slices.DeleteFunc(s.PodsOf(namespace, app), func(pod *unstructured.Unstructured) bool {
		status, _, _ := simulator.Condition(pod, "Ready")
		return status != "True" || pod.GetDeletionTimestamp() != nil
	})
}

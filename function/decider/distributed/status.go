package distributed

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Endpoint of a distributed Chroma for clients.
func Endpoint(namespace string) string {
	return "http://" + chart.FrontendWorkload + "." + namespace + ".svc:8000"
}

// endpoint with the scheme that the frontends serve.
func (w world) endpoint() string {
	return access.URL(Endpoint(w.Namespace), w.servedAccess())
}

// status of the Chroma. Crossplane removes what it leaves out.
func (s system) status(server finding.Finding, repairs map[string]repair, retries []v1alpha1.Retry) *v1alpha1.ChromaStatus {
	status := &v1alpha1.ChromaStatus{
		Phase:              s.phase(server),
		ObservedGeneration: s.chroma.GetGeneration(),
		Version:            s.runningVersion(),
		Components:         s.components(),
		IssuedTokensSecret: s.clients().IssuedTokensSecret(),
		Retries:            retries,
		Restart:            s.restart(),
		PassedChecks:       s.health.passedChecks(),
		StalledCollections: s.health.stalledCollections(),
	}
	status.OutdatedCollections, status.LostCollections = s.health.comparedCollections()
	if s.Namespace != "" {
		status.Endpoint = s.endpoint()
	}
	s.record(status)
	if migrated := len(status.VersionHistory); migrated > 0 {
		status.MigratedVersion = status.VersionHistory[migrated-1]
	}
	for component, known := range repairs {
		if status.Repairs == nil {
			status.Repairs = map[string]v1alpha1.Repair{}
		}
		status.Repairs[component] = known.Repair
	}
	return status
}

// phase of the Chroma in one word.
func (s system) phase(server finding.Finding) v1alpha1.Phase {
	checking := server.Reason == finding.WaitingForChecks && (s.postgres.pending() || s.bucket.pending())
	switch {
	case server.Reason == finding.ComponentsReady:
		return v1alpha1.PhaseReady
	case server.Reason == finding.MigrationRunning:
		return v1alpha1.PhaseMigrating
	case server.Level() == finding.Problem && !checking:
		return v1alpha1.PhaseFailed
	case len(s.workloads) < len(s.layout.Components), s.chroma.Status.Phase == v1alpha1.PhaseCreating:
		return v1alpha1.PhaseCreating
	}
	return v1alpha1.PhaseUpdating
}

// runningVersion is the version that all Pods of all components have. Empty: they differ.
func (s system) runningVersion() string {
	version := ""
	for i, component := range s.layout.Components {
		observed, exists := s.workloads[component.Name]
		if !exists || !observed.updated() {
			return ""
		}
		commit, pinned := observed.commit()
		if pinned && s.refused.None() && observed.Annotations[v1alpha1.AnnotationUserHash] == s.wanted[workloadRole(component)].UserHash {
			commit = s.version.Commit // The hash covers the version.
		}
		if i > 0 && commit != version {
			return ""
		}
		version = commit
	}
	return version
}

func (s system) components() []v1alpha1.ComponentStatus {
	var out []v1alpha1.ComponentStatus
	for _, component := range s.layout.Components {
		observed, exists := s.workloads[component.Name]
		if !exists {
			continue
		}
		status := v1alpha1.ComponentStatus{Name: component.Workload, Replicas: observed.replicas(), Ready: observed.Status.ReadyReplicas}
		if s.refused.None() {
			status.Replicas = s.values.Components[component.Name].Replicas
		}
		if members, listed := s.members(component); listed {
			status.Members = new(int32(len(members))) //nolint:gosec // A MemberList of one namespace.
		}
		out = append(out, status)
	}
	return out
}

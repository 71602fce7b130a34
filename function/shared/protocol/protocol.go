// Package protocol has the rules that are the same for every composed resource. A decider says whether to apply, keep or delete
// each resource. The protocol answers what to send to Crossplane, which obstacles exist, and when to reconcile again.
//
// Crossplane 2.3 makes these rules necessary. It deletes a composed resource that the response leaves out. It takes over an
// existing object without a controller. If the API server refuses a write, for example because of a quota, Crossplane does not
// write the status. If the response has an object that is being deleted, Crossplane creates it again. Crossplane 2.4 also forgets
// a composed resource without a controller instead of deleting it.
package protocol

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Input of the protocol: what one reconciliation observes.
type Input struct {
	Owner Owner
	// Labels of all composed resources. A label that a user removes or changes is restored on kept objects, too.
	Labels map[string]string
	// OwnLabels, by role, take the place of Labels.
	OwnLabels map[string]map[string]string
	// Observed composed resources by role, those of this decider only: other steps of the pipeline compose too.
	Observed map[string]*unstructured.Unstructured
	// Names has Crossplane's answers by the name of their question. For a role, the answer is the object that has the
	// name of a resource that is not observed.
	Names map[string]reconcile.Found
	// Content identifies, by role, what is wanted. The API server refused the earlier content: other content is tried at once.
	Content map[string]string
	// Trials, by role, is the number of first tries that ask for more than the resource needs. The next try follows soon.
	Trials map[string]int32
	// Conditions and Retries in the status of the composite.
	Conditions []metav1.Condition
	Retries    []chroma.Retry
	Now        time.Time
}

// A State is what the protocol knows before the decider decides.
type State struct {
	Input

	refusals    map[string]Refusal
	interrupted bool
}

// Observe the state of the composed resources.
func Observe(in Input) State {
	synced := ""
	if condition := conditionOf(in.Conditions, "Synced"); condition.Status == metav1.ConditionFalse {
		synced = condition.Message
	}
	s := State{Input: in, refusals: refusalsOf(in, synced)}
	for role := range reported(synced) {
		// A refused resource of another step of the pipeline can interrupt each reconciliation. Waiting would not help.
		ours := in.Content[role] != "" || in.Observed[role] != nil
		s.interrupted = s.interrupted || ours && strings.Contains(synced, refusedPrefix)
	}
	return s
}

// An Obstacle keeps a resource from being written.
type Obstacle int

const (
	// None is in the way.
	None Obstacle = iota
	// NameUnanswered means that Crossplane has not answered yet whether the name is free.
	NameUnanswered
	// Deleting means that the object is being deleted. It can be created again when it is gone.
	Deleting
	// HeldByPredecessor means that an old object still has the name: Kubernetes is deleting it, or its composite was deleted.
	HeldByPredecessor
	// HeldByAnother owner, whose object is not touched.
	HeldByAnother
	// Refused by the API server: the write waits for its next try.
	Refused
	// Interrupted means that a refused write ended the last reconciliation before it wrote the status. This one writes the status
	// only. If another write were refused now, no user would ever see the first refusal.
	Interrupted
)

// Obstacle in the way of writing a resource.
func (s State) Obstacle(role string) Obstacle {
	observed := s.Observed[role]
	switch {
	case observed != nil && observed.GetDeletionTimestamp() != nil:
		return Deleting
	case s.interrupted:
		return Interrupted
	case s.refusals[role].Wait > 0:
		return Refused
	case observed != nil:
		return None
	}
	return s.Owner.ObstacleIn(s.Names[role])
}

// Refusal of the last write of a resource, if the API server refused it.
func (s State) Refusal(role string) (Refusal, bool) {
	refused, ok := s.refusals[role]
	return refused, ok
}

// KeepsRefusal says whether the status will still have the refusal of a resource, after a plan that applies the resource or does not.
func (s State) KeepsRefusal(role string, applied bool) bool {
	refusal, refused := s.refusals[role]
	return refused && (refusal.Wait > 0 || s.interrupted || applied && s.Obstacle(role) == None)
}

// A Policy says what a decider wants of a resource.
type Policy int

const (
	// Keep the object unchanged: what was sent before is sent again. It is the default.
	Keep Policy = iota
	// Apply the manifest, unless an obstacle is in the way. Then the object is kept.
	Apply
	// Delete the object, even if the last reconciliation was interrupted: perhaps the API server refuses this object. An object that
	// needs adoption is kept for one more reconciliation.
	Delete
)

// A Resource as a decider wants it.
type Resource struct {
	Role   string
	Policy Policy
	// Manifest to apply.
	Manifest any
	// Kept is sent with the policy Keep instead of what was sent before.
	Kept  map[string]any
	Ready bool
}

// Applied returns a resource to apply, which counts as ready.
func Applied(role string, manifest any) Resource {
	return Resource{Role: role, Policy: Apply, Manifest: manifest, Ready: true}
}

// A Plan is what to send.
type Plan struct {
	// Resources by role, sorted.
	Resources []reconcile.Resource
	// Retries for the status.
	Retries []chroma.Retry
	// Again is when to reconcile again because of refused writes. Zero: they need nothing.
	Again time.Duration
}

// Plan what to send. An observed resource that is not among the wanted ones is kept.
func (s State) Plan(wanted []Resource) (Plan, error) {
	var plan Plan
	named := make(map[string]bool, len(wanted))
	for _, resource := range wanted {
		named[resource.Role] = true
	}
	wanted = slices.Clone(wanted)
	for role := range s.Observed {
		if !named[role] {
			wanted = append(wanted, Resource{Role: role, Ready: true})
		}
	}
	tried := map[string]bool{}
	for _, resource := range wanted {
		manifest := resource.Manifest
		tried[resource.Role] = resource.Policy == Apply && s.Obstacle(resource.Role) == None
		if !tried[resource.Role] {
			var err error
			if manifest, err = s.kept(resource); err != nil {
				return Plan{}, fmt.Errorf("cannot keep the composed resource %q: %w", resource.Role, err)
			}
		}
		if manifest != nil {
			plan.Resources = append(plan.Resources, reconcile.Resource{Role: resource.Role, Manifest: manifest, Ready: resource.Ready})
		}
	}
	slices.SortFunc(plan.Resources, func(a, b reconcile.Resource) int { return cmp.Compare(a.Role, b.Role) })
	s.retry(&plan, tried)
	return plan, nil
}

// kept is what was sent before of a resource, nil when there is nothing to keep.
func (s State) kept(resource Resource) (any, error) {
	observed, intent := s.Observed[resource.Role], resource.Kept
	if resource.Policy != Keep || intent == nil {
		if resource.Policy == Delete && !s.NeedsAdoption(resource.Role) || observed == nil || observed.GetDeletionTimestamp() != nil {
			return nil, nil
		}
		var err error
		if intent, err = previous.Intent(observed); err != nil {
			return nil, err
		}
	}
	object := &unstructured.Unstructured{Object: intent}
	if object.GetKind() == "Secret" { // An outdated copy would bring back a revoked token.
		object.SetResourceVersion(s.Version(resource.Role))
	}
	ours, own := s.OwnLabels[resource.Role]
	if !own {
		ours = s.Labels
	}
	if len(ours) > 0 {
		object.SetLabels(labels.Merge(object.GetLabels(), ours))
	}
	return object.Object, nil
}

// Existing returns the object of a role: the observed one, or the one with its name if that can be adopted. Nil: there is neither.
func (s State) Existing(role string) *unstructured.Unstructured {
	if named := s.Names[role]; s.Observed[role] == nil && s.Owner.ObstacleIn(named) == None {
		return named.Object()
	}
	return s.Observed[role]
}

// Version returns the resourceVersion with which a write changes only what this reconciliation has seen. The API server ignores the
// version when it creates an object. So a version that no object of ours can have lets a write create, and never overwrite.
func (s State) Version(role string) string {
	const onlyCreate = "1"
	if object := s.Existing(role); object != nil {
		return object.GetResourceVersion()
	}
	return onlyCreate
}

// NeedsAdoption says whether a composed resource has lost its controller, for example in a restore by a backup tool. Crossplane 2.4
// does not delete it then, so it is sent once more. After a refused write, the deletion is tried anyway.
func (s State) NeedsAdoption(role string) bool {
	observed := s.Observed[role]
	_, refused := s.refusals[role]
	return observed != nil && metav1.GetControllerOfNoCopy(observed) == nil && s.Owner.Marks(observed) && !refused && !s.LastRefused(role)
}

// soon is when the next reconciliation knows whether a write was refused again.
const soon = 2 * time.Second

// retry writes that were refused. A refusal whose time has come is forgotten unless this plan tries the write: the write
// is not wanted now, and its refusal would hide why.
func (s State) retry(plan *Plan, tried map[string]bool) {
	again := func(after time.Duration) {
		if plan.Again == 0 || after < plan.Again {
			plan.Again = after
		}
	}
	for _, refused := range s.refusals {
		switch {
		case refused.Wait > 0:
			again(refused.Wait)
		case tried[refused.Role]:
			refused.Tried = true
			again(soon)
		case !s.interrupted:
			continue
		}
		plan.Retries = append(plan.Retries, refused.Retry)
	}
	if s.interrupted {
		again(soon)
	}
	slices.SortFunc(plan.Retries, func(a, b chroma.Retry) int { return cmp.Compare(a.Role, b.Role) })
}

// Package preview runs the function in a simulated cluster, for the commands that preview its decisions.
package preview

import (
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

const (
	// waits is longer than the function ever waits for a change.
	waits = 3 * time.Minute
	// steps are many more than a few composites need.
	steps = 20000
	// revision is the name of the simulated FunctionRevision.
	revision = "function-chroma"
)

// A Setting of the simulated cluster.
type Setting struct {
	// Claims serves Chroma as the claim of XChroma.
	Claims bool
	// Inputs of the composition step by kind of composite. Default: none.
	Inputs map[schema.GroupVersionKind]map[string]any
	// Start of the simulated time.
	Start time.Time
	// Environment of the function's process.
	Environment settings.Environment
	// Others are objects that exist. They enter the cluster when the function asks for them.
	Others Pool
	// Quick gives the same objects in a fraction of the time, but no Steps, and not the times of a real cluster.
	Quick bool
}

// Offline is the environment of a function that connects to nothing, and finds the image of its agent in Release.
func Offline() settings.Environment {
	return settings.Environment{ChecksDisabled: true, FunctionRevision: revision}
}

// A Simulation of a cluster with the function in it.
type Simulation struct {
	*simulator.Cluster
	// Steps are the reconciliations, and the changes by others between them.
	Steps []Step

	quick  bool
	others Pool
	// results are the last ones of the function, by composite.
	results map[store.Key]reconcile.Result
	placed  map[*unstructured.Unstructured]bool
	// unsupplied says which of the other objects the cluster has refused.
	unsupplied error
}

// A Step is a reconciliation, or a change by others.
type Step struct {
	// Pass is the reconciliation. Nil: a change by others.
	Pass   *simulator.Reconciliation
	Change *store.Change
	At     time.Time
}

// New simulation.
func New(with Setting) (*Simulation, error) {
	s := &Simulation{
		quick: with.Quick, others: with.Others,
		placed: map[*unstructured.Unstructured]bool{}, results: map[store.Key]reconcile.Result{},
	}
	function, err := composition.New(logging.NewNopLogger(), with.Environment, func() time.Time { return s.Now() })
	if err != nil {
		return nil, err
	}
	kinds := []simulator.Composite{{Kind: chroma.GroupVersionKind()}, {Kind: vald.GroupVersionKind()}}
	if with.Claims {
		kinds[0] = simulator.Composite{
			Kind:  chroma.GroupVersion().WithKind(chroma.KindXChroma),
			Claim: chroma.GroupVersionKind(),
		}
	}
	for i := range kinds {
		kinds[i].Function = simulated{function: function, in: s}
		if input := with.Inputs[kinds[i].Kind]; input != nil {
			kinds[i].Input, err = structpb.NewStruct(input)
			if err != nil {
				return nil, fmt.Errorf("cannot encode the Input for %s: %w", kinds[i].Kind.Kind, err)
			}
		}
	}
	config := simulator.Config{Composites: kinds, Start: with.Start, Quick: with.Quick}
	if !with.Quick {
		config.Reconciled, config.Changed = s.passed, s.changed
	}
	s.Cluster, err = simulator.New(config)
	return s, err
}

func (s *Simulation) passed(pass *simulator.Reconciliation) {
	s.Steps = append(s.Steps, Step{Pass: pass, At: pass.At})
}

// changed gets every write. The ones of Crossplane are part of its reconciliations.
func (s *Simulation) changed(change store.Change) {
	if s.Cluster == nil || change.Actor == simulator.ActorCrossplane {
		return
	}
	s.Steps = append(s.Steps, Step{Change: &change, At: s.Now()})
}

// Run until nothing changes any more.
func (s *Simulation) Run() error {
	if s.quick && s.Hurry(steps) {
		return s.unsupplied
	}
	s.Advance(waits)
	if err := s.Settle(steps); err != nil {
		return fmt.Errorf("the simulated cluster does not settle: %w", err)
	}
	return s.unsupplied
}

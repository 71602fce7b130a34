package simulator

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Function under test. Its request has only the fields that the function's server decodes. It must not change them.
type Function interface {
	RunFunction(ctx context.Context, request *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error)
}

// Composite is a kind of composite resources and its Composition: a pipeline with the one step "compose".
type Composite struct {
	Kind schema.GroupVersionKind
	// Claim is the kind of claims in front of cluster-scoped composite resources. Empty: they are namespaced and have none.
	Claim    schema.GroupVersionKind
	Function Function
	Input    *structpb.Struct
}

// Config of a cluster.
type Config struct {
	Composites []Composite
	Seed       uint64
	// Crossplane that reconciles them. Default: 2.3, without answers to the requirements of a function.
	Crossplane Line
	// Start of the simulated time. Default: 2026-01-01 UTC.
	Start time.Time
	// Nodes by name. Default: "node-1".
	Nodes []string
	// Changed is called after every single write that changed something, by whomever.
	Changed func(store.Change)
	// Called is called after every call of a function.
	Called func(Call)
	// Reconciled is called after every reconciliation of a composite resource.
	Reconciled func(*Reconciliation)
	// Quick leaves out work that does not change which objects result. See Hurry.
	Quick bool
}

// Namespace that exists from the start.
const Namespace = "default"

// Cluster with all its controllers. It is not safe for concurrent use.
type Cluster struct {
	// Faults that disturb the cluster. It has none at first.
	Faults Faults
	// Agent runs the init containers of a Pod with this PVC instead of simulating them. It returns the exit code and the termination message.
	Agent func(pvc types.UID, arguments []string) (code int32, message string)
	// Repository plays the commands restore and import. Nil: there are only the backups of Faults.
	Repository func(arguments []string) (code int32, message string)

	config      Config
	store       *store.Store
	queue       *queue
	random      *rand.Rand
	controllers map[string]controller
	watches     []func(store.Change)
	events      []Event
	volumes     map[string]*Volume

	// What the controllers keep in memory.
	breakers map[store.Key]*breaker
	failures map[Task]int
	kubelet  *kubelet
	pods     map[store.Key]typedPod

	narrower observe.Narrower
	narrowed map[store.Key]narrowed

	current        *Reconciliation
	lastChange     time.Time
	lastReconciled map[store.Key]time.Time
}

// controller of objects of some kinds.
type controller struct {
	reconcile func(store.Key)
	kinds     []schema.GroupVersionKind
}

// New cluster with its Nodes, a Namespace, ProviderConfigs "default", and a StorageClass whose volumes can grow.
func New(config Config) (*Cluster, error) {
	config.Start = cmp.Or(config.Start, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	config.Crossplane = cmp.Or[Line](config.Crossplane, oneCall{})
	if len(config.Nodes) == 0 {
		config.Nodes = []string{"node-1"}
	}
	if config.Changed == nil {
		config.Changed = func(store.Change) {}
	}
	if config.Called == nil {
		config.Called = func(Call) {}
	}
	if config.Reconciled == nil {
		config.Reconciled = func(*Reconciliation) {}
	}
	random := rand.New(rand.NewPCG(config.Seed, 0))
	c := &Cluster{
		config: config, random: random, queue: &queue{now: config.Start.UTC(), tasks: map[Task]due{}}, volumes: map[string]*Volume{},
		breakers: map[store.Key]*breaker{}, failures: map[Task]int{}, pods: map[store.Key]typedPod{},
		lastReconciled: map[store.Key]time.Time{},
		narrower:       observe.NewNarrower(), narrowed: map[store.Key]narrowed{},
	}
	var composites, claims []schema.GroupVersionKind
	for _, composite := range config.Composites {
		composites, claims = append(composites, composite.Kind), append(claims, composite.Claim)
	}
	c.kubelet = &kubelet{Cluster: c}
	c.controllers = map[string]controller{
		ActorCrossplane: {c.reconcileComposite, composites},
		ActorClaims:     {c.reconcileClaim, claims},
		ActorProvider:   {c.reconcileObject, []schema.GroupVersionKind{kindObject()}},
		ActorCollector:  {garbageCollector{c}.collect, nil},
		ActorScheduler:  {scheduler{c}.schedule, []schema.GroupVersionKind{kindPod()}},
		ActorBinder:     {scheduler{c}.bind, []schema.GroupVersionKind{kindPVC()}},
		ActorKubelet:    {c.kubelet.runPod, []schema.GroupVersionKind{kindPod()}},
		ActorNodes:      {c.kubelet.reportNode, []schema.GroupVersionKind{kindNode()}},
		ActorWorkloads:  {c.rollOut, workloads()},
		ActorHelm:       {helmOperator{c}.deployVald, []schema.GroupVersionKind{kindValdRelease()}},
		ActorQuotas:     {c.countQuota, []schema.GroupVersionKind{kindQuota()}},
	}
	var managed func(store.Request) bool
	if config.Quick {
		managed = readByFunction
	}
	c.store = store.New(store.Config{
		Now: c.Now, Changed: c.changed, Admission: c.admit, Requested: func(actor string) func() { return c.Faults.Requested(actor) },
		Managed: managed,
	})
	c.Faults = noFaults{c}
	return c, c.furnish()
}

// furnish makes what every cluster has.
func (c *Cluster) furnish() error {
	for _, node := range c.config.Nodes {
		if err := c.Apply(object(kindNode(), "", node, map[string]any{"spec": map[string]any{}})); err != nil {
			return err
		}
	}
	if err := c.AddNamespace(Namespace); err != nil {
		return err
	}
	return c.Apply(
		object(kindStorageClass(), "", "standard", map[string]any{
			"provisioner": "csi.example.org", "allowVolumeExpansion": true, "volumeBindingMode": "WaitForFirstConsumer",
			"metadata": map[string]any{"annotations": map[string]any{"storageclass.kubernetes.io/is-default-class": "true"}},
		}),
		object(kindProviderConfig("ClusterProviderConfig"), "", "default", nil),
	)
}

// AddNamespace with a ProviderConfig "default" in it.
func (c *Cluster) AddNamespace(name string) error {
	return c.Apply(object(kindNamespace(), "", name, nil), object(kindProviderConfig("ProviderConfig"), name, "default", nil))
}

// SetInput changes the Input of a composite kind's Composition. Crossplane reconciles all its composite resources then.
func (c *Cluster) SetInput(kind schema.GroupVersionKind, input *structpb.Struct) {
	c.composite(kind).Input = input
	c.ReconcileAll(ActorCrossplane)
}

// composite kind, or nil.
func (c *Cluster) composite(kind schema.GroupVersionKind) *Composite {
	for i := range c.config.Composites {
		if c.config.Composites[i].Kind == kind {
			return &c.config.Composites[i]
		}
	}
	return nil
}

// Now is the simulated time.
func (c *Cluster) Now() time.Time { return c.queue.now }

// Random choices of the cluster.
func (c *Cluster) Random() *rand.Rand { return c.random }

// Store of the cluster, for what Get and Apply cannot do.
func (c *Cluster) Store() *store.Store { return c.store }

// Get an object, nil when it is absent. It is shared: do not change it.
func (c *Cluster) Get(kind schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	return c.store.Peek(store.Key{GVK: kind, Namespace: namespace, Name: name})
}

// Objects are all objects in order of kind, namespace and name. They are shared: do not change them.
func (c *Cluster) Objects() []*unstructured.Unstructured { return c.store.All() }

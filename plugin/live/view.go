// Package live reads one Chroma or ValdOperatorRelease with its composed resources, and asks the plugin's own copy of the function
// about it.
package live

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live/target"
)

// A View of one Chroma or ValdOperatorRelease at one moment.
type View struct {
	// Object that users know: a composite, or a claim.
	Object *unstructured.Unstructured
	// XR is the composite: Object itself, or the composite of the claim. Nil until Crossplane has created it.
	XR *unstructured.Unstructured
	// Chroma is Object decoded, with the status of the XR. Nil for other kinds.
	Chroma *chroma.Chroma

	// Observed are the composed objects by role.
	Observed map[string]*unstructured.Unstructured
	// Replaced is the finding about a composed object without its role, which ends every reconciliation. None: there is none.
	Replaced finding.Finding
	// PVC is the PVC with the data. Nil without a PVCError: it does not exist.
	PVC *unstructured.Unstructured
	// PVCError says why the PVC cannot be read. It may exist.
	PVCError error
	// Pod of a single-node server. Nil without a PodError: it does not exist.
	Pod *unstructured.Unstructured
	// PodError says why the Pod cannot be read. It may exist.
	PodError error
	// SecretAssumed says that the function's answer assumes that a Secret exists, because the user cannot read it.
	SecretAssumed bool
	// Volume as the agent sees it. Nil until ReadVolume has an answer.
	Volume *report.Volume
	// Clients of the server, with their tokens. Empty until ReadClients has read them.
	Clients []token.Client
	// Progress of the agent before the server starts. Nil until ReadProgress has found it.
	Progress *report.Progress

	Machinery Machinery
	Events    []v1.Event
	// Notes are what could not be read, in sentences.
	Notes []string
	// Answer of the function, nil when it could not be asked.
	Answer *Answer
	Now    time.Time

	// below has the objects that Kubernetes creates for composed resources, like Pods. A glance leaves them out.
	below []*unstructured.Unstructured
	// rawEvents are Events as the API server has them.
	rawEvents []*corev1.Event
	// userPolicies are the NetworkPolicies that ReadPolicies has found.
	userPolicies []string
	// xrError says why the composite of the claim cannot be read.
	xrError error
	// transient is the first failed read of a part that can succeed later.
	transient error
	function  *composition.Function

	// answers of the API server, by what was asked.
	answers map[string]func() ([]*unstructured.Unstructured, error)
	lock    *sync.Mutex
	// gone is the UID of an object that answers leave out, as if it did not exist.
	gone types.UID
	// glance leaves out what a distributed Chroma composes.
	glance bool
	// eventless leaves out the events, which are all those of the namespace.
	eventless bool
}

// Gather a view. The error is about the object itself; the notes say what else cannot be read.
func Gather(ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, namespace, name string, now time.Time) (*View, error) {
	return gather(ctx, client, kind, namespace, name, now, false)
}

// Glance is Gather without the composed resources of a distributed Chroma, which are about sixty.
func Glance(ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, namespace, name string, now time.Time) (*View, error) {
	return gather(ctx, client, kind, namespace, name, now, true)
}

func gather(ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, namespace, name string, now time.Time, glance bool) (*View, error) {
	object, err := client.Get(ctx, kind, namespace, name)
	if err != nil {
		return nil, err
	}
	v := newView(object, now)
	v.glance = glance
	if err := v.read(ctx, client); err != nil || v.Distributed() {
		return v, err // The function needs the credentials of Postgres and the bucket, which many users cannot read.
	}
	v.Answer, err = v.Ask(ctx, client, nil)
	v.note(err)
	return v, nil
}

// Basis of a decision about an object: what the function reads of it. It has no events, and no answer of the function.
func Basis(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured, now time.Time) (*View, error) {
	v := newView(object, now)
	v.glance, v.eventless = true, true
	return v, v.read(ctx, client)
}

// Object is the Chroma that an argument names, with a client that reached it.
func Object(ctx context.Context, f factory.Factory, argument string) (*cluster.Client, *unstructured.Unstructured, error) {
	name, err := target.Chroma(argument)
	if err != nil {
		return nil, nil, err
	}
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return nil, nil, err
	}
	object, err := client.Get(ctx, cluster.Chroma(), namespace, name)
	return client, object, err
}

// Chroma is the basis of a decision about the Chroma that an argument names. Most commands begin with it.
func Chroma(ctx context.Context, f factory.Factory, argument string) (*cluster.Client, *View, error) {
	client, object, err := Object(ctx, f, argument)
	if err != nil {
		return nil, nil, err
	}
	v, err := Basis(ctx, client, object, f.Now())
	return client, v, err
}

func newView(object *unstructured.Unstructured, now time.Time) *View {
	return &View{
		Object: object, XR: object, Observed: map[string]*unstructured.Unstructured{}, Now: now,
		answers: map[string]func() ([]*unstructured.Unstructured, error){}, lock: &sync.Mutex{},
	}
}

// Objects that were read: the Chroma or ValdOperatorRelease, its composite, and what belongs to it, each once.
func (v *View) Objects() []*unstructured.Unstructured {
	all := []*unstructured.Unstructured{v.Object, v.XR}
	for _, role := range slices.Sorted(maps.Keys(v.Observed)) {
		all = append(all, v.Observed[role])
	}
	var out []*unstructured.Unstructured
	for _, object := range append(all, v.PVC, v.Pod) {
		if object != nil && !slices.Contains(out, object) {
			out = append(out, object)
		}
	}
	return out
}

// CompositeError says why the composite of the claim cannot be read. It is then unknown whether the composite has the claim's
// spec.
func (v *View) CompositeError() error { return v.xrError }

// TransientError of a part that the view lacks. A wait must then read again, because that part can show unfinished work.
func (v *View) TransientError() error { return v.transient }

// IsClaim tells whether the object is a claim.
func (v *View) IsClaim() bool { return IsClaim(v.Object) }

// IsClaim tells whether an object is a claim. Only a claim refers to its composite.
func IsClaim(object *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedMap(object.Object, "spec", "resourceRef")
	return found && object.GetKind() == chroma.Kind
}

// Owns tells whether an owner is the composite. A deleted composite is recognized by its name.
func (v *View) Owns(owner metav1.OwnerReference) bool {
	if v.XR != nil {
		return owner.UID == v.XR.GetUID()
	}
	return owner.Kind == chroma.KindXChroma && owner.Name == v.compositeName()
}

// Name that users know.
func (v *View) Name() string { return v.Object.GetName() }

// Namespace of the object and of all that it composes.
func (v *View) Namespace() string { return v.Object.GetNamespace() }

// compositeName of a claim.
func (v *View) compositeName() string { return Text(v.Object, "spec", "resourceRef", "name") }

// decode the spec of the object with the status of the composite.
func (v *View) decode() error {
	if v.Object.GetKind() != chroma.Kind {
		return nil
	}
	v.Chroma = &chroma.Chroma{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(v.Object.Object, v.Chroma); err != nil {
		return fmt.Errorf("cannot read %s %s: %w", v.Object.GetKind(), v.Name(), err)
	}
	if v.XR != nil && v.XR != v.Object {
		behind := &chroma.Chroma{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(v.XR.Object, behind); err != nil {
			return fmt.Errorf("cannot read %s %s: %w", v.XR.GetKind(), v.XR.GetName(), err)
		}
		v.Chroma.Status = behind.Status
	}
	return nil
}

// readComposite of a claim, and decode the object.
func (v *View) readComposite(ctx context.Context, client *cluster.Client) error {
	if v.IsClaim() {
		v.XR, v.xrError = client.Find(ctx, cluster.XChroma(), "", v.compositeName())
		v.note(v.xrError)
	}
	return v.decode()
}

// read the composite of a claim, and then what belongs to the object, all at once.
func (v *View) read(ctx context.Context, client *cluster.Client) error {
	if err := v.readComposite(ctx, client); err != nil {
		return err
	}
	var group sync.WaitGroup
	if v.XR != nil {
		if !v.glance || !v.Distributed() || v.failed() {
			for kind, references := range byKind(References(v.XR, v.Namespace())) {
				group.Go(func() { v.readComposed(ctx, client, kind, references) })
			}
		}
		group.Go(func() {
			v.Machinery = ReadMachinery(ctx, client, v.XR, v.note)
			if composition := v.Machinery.Composition; v.Machinery.CompositionMissing && composition != (Composition{}) {
				v.note(fmt.Errorf("%w: Composition %s does not exist", errNoSettings, composition.Name))
			}
		})
		if !v.glance && v.Distributed() {
			group.Go(func() { v.readBelow(ctx, client) })
		}
	}
	if v.SingleNode() {
		group.Go(func() {
			v.PVC, v.PVCError = v.fetch(ctx, client, cluster.PersistentVolumeClaim(), v.Namespace(), chroma.PVCName(v.Name()))
			v.note(v.PVCError)
		})
	}
	if !v.eventless {
		group.Go(func() { v.note(v.readEvents(ctx, client)) })
	}
	group.Wait()
	if !v.glance && v.SingleNode() && v.Gateway() != nil {
		var err error
		v.below, err = v.GatewayPods(ctx, client)
		v.note(err)
	}
	v.Pod = v.Observed[chroma.RolePod]
	if v.Pod == nil && v.SingleNode() {
		// A Pod that the function deletes is not composed any more, but can still stop.
		v.Pod, v.PodError = v.fetch(ctx, client, cluster.Pod(), v.Namespace(), chroma.PodName(v.Name()))
		v.note(v.PodError)
	}
	v.markRoutineEvents()
	return nil
}

// SingleNode tells whether the object is a Chroma of one server.
func (v *View) SingleNode() bool {
	return v.Chroma != nil && v.Chroma.Spec.Mode != chroma.ModeDistributed
}

// Distributed tells whether the object is a Chroma of many components.
func (v *View) Distributed() bool {
	return v.Chroma != nil && v.Chroma.Spec.Mode == chroma.ModeDistributed
}

// Assume that objects exist as given, whatever the cluster has under their names.
func (v *View) Assume(objects ...*unstructured.Unstructured) {
	v.lock.Lock()
	defer v.lock.Unlock()
	for _, object := range objects {
		question := questionKey(object.GroupVersionKind(), object.GetNamespace(), object.GetName(), "")
		v.answers[question] = func() ([]*unstructured.Unstructured, error) { return []*unstructured.Unstructured{object}, nil }
	}
}

func questionKey(kind schema.GroupVersionKind, namespace, name, labels string) string {
	return strings.Join([]string{kind.String(), namespace, name, labels}, "|")
}

// ask for an object by its name, or for objects by their labels, once. Errors are kept too, since the next try could take
// until the timeout again.
func (v *View) ask(
	ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, namespace, name, labels string,
) ([]*unstructured.Unstructured, error) {
	question := questionKey(kind, namespace, name, labels)
	v.lock.Lock()
	answer, asked := v.answers[question]
	if !asked {
		answer = sync.OnceValues(func() ([]*unstructured.Unstructured, error) {
			if name == "" {
				return client.List(ctx, kind, namespace, labels)
			}
			object, err := client.Find(ctx, kind, namespace, name)
			return []*unstructured.Unstructured{object}, err
		})
		v.answers[question] = answer
	}
	v.lock.Unlock()
	objects, err := answer()
	if err != nil && factory.IsTransient(err) && !meta.IsNoMatchError(err) {
		v.lock.Lock()
		v.transient = cmp.Or(v.transient, err)
		v.lock.Unlock()
	}
	return slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool { return o == nil || v.gone != "" && o.GetUID() == v.gone }), err
}

// fetch an object once. Nil when it is absent.
func (v *View) fetch(ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, namespace, name string) (*unstructured.Unstructured, error) {
	objects, err := v.ask(ctx, client, kind, namespace, name, "")
	if len(objects) == 0 {
		return nil, err
	}
	return objects[0], err
}

// note once what could not be read.
func (v *View) note(err error) {
	v.lock.Lock()
	defer v.lock.Unlock()
	if err != nil && !slices.Contains(v.Notes, err.Error()) {
		v.Notes = append(v.Notes, err.Error())
	}
}

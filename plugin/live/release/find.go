// Package release finds the one ValdRelease that an argument names, and reaches its Pods.
package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A Vald is a ValdRelease in the cluster of a client.
type Vald struct {
	Client  *cluster.Client
	Release *unstructured.Unstructured
	// Owner is the ValdOperatorRelease, if it is in the same cluster.
	Owner *unstructured.Unstructured

	context string
}

// Values of the ValdRelease.
func (v *Vald) Values() values.Values { return values.Of(v.Release.Object) }

// Status returns the command that shows why Vald does not serve.
func (v *Vald) Status() string {
	command := "kubectl get pods -n " + v.Release.GetNamespace()
	if v.Owner != nil {
		command = fmt.Sprintf("kubectl chroma status vor/%s -n %s", v.Owner.GetName(), v.Owner.GetNamespace())
	}
	if v.context != "" {
		command += " --context " + v.context
	}
	return command
}

// A Place is where a Vald runs. Empty fields are those of the command.
type Place struct {
	Namespace, Context string
	// Flag is the one with which the user chooses the context.
	Flag string
}

// Find a Vald. With delivery: Objects, its ValdOperatorRelease can be in the command's own context.
func Find(ctx context.Context, f factory.Factory, name Name, at Place) (*Vald, error) {
	client, namespace, err := f.InContext(at.Context).ClientAndNamespace()
	if err != nil {
		return nil, err
	}
	namespace = cmp.Or(at.Namespace, namespace)
	v := &Vald{Client: client, context: at.Context}
	if name.kind == kindRelease {
		return v, v.readRelease(ctx, namespace, name.name)
	}
	owner, err := client.Get(ctx, cluster.ValdOperatorRelease(), namespace, name.name)
	if err == nil {
		v.Owner = owner
		return v, v.choose(ctx, client, owner, at.Flag)
	}
	// A cluster without the kind answers Forbidden to most users.
	if at.Context == "" || !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return nil, err
	}
	home, namespace, unread := f.ClientAndNamespace()
	if unread == nil {
		owner, unread = home.Get(ctx, cluster.ValdOperatorRelease(), cmp.Or(at.Namespace, namespace), name.name)
	}
	if unread != nil || !delivers(owner) {
		return nil, err
	}
	return v, v.choose(ctx, home, owner, at.Flag)
}

func delivers(owner *unstructured.Unstructured) bool {
	return slices.ContainsFunc(live.ValdStatus(owner.Object["status"]).Clusters, func(one valdv1.ClusterStatus) bool {
		return one.ProviderConfig != ""
	})
}

func (v *Vald) readRelease(ctx context.Context, namespace, name string) (err error) {
	if v.Release, err = v.Client.Get(ctx, cluster.ValdRelease(), namespace, name); err != nil {
		return err
	}
	if owner := metav1.GetControllerOf(v.Release); owner != nil && owner.Kind == valdv1.Kind {
		v.Owner, err = v.Client.Find(ctx, cluster.ValdOperatorRelease(), namespace, owner.Name)
	}
	return err
}

// choose the only ValdRelease of an owner that runs in the cluster of the Vald. It can be an old one of a switch.
func (v *Vald) choose(ctx context.Context, home *cluster.Client, owner *unstructured.Unstructured, flag string) error {
	all, err := composedBy(ctx, home, owner)
	if err != nil {
		return err
	}
	var running, elsewhere []string
	for _, one := range all {
		found, err := v.Client.Find(ctx, cluster.ValdRelease(), owner.GetNamespace(), one.name)
		if err != nil && !cluster.NoKind(err) {
			return err
		}
		// Another cluster can have a ValdRelease of the same name.
		if found == nil || string(found.GetUID()) != one.uid {
			elsewhere = append(elsewhere, one.String())
			continue
		}
		pods, err := (&Vald{Client: v.Client, Release: found}).Pods(ctx)
		if err != nil {
			return err
		}
		if len(pods) > 0 {
			running = append(running, one.String())
		}
		if len(pods) > 0 || v.Release == nil {
			v.Release = found
		}
	}
	switch name := owner.GetName(); {
	case len(running) > 1:
		return exit.Errorf(exit.Usage, "vor/%s has several Valds. Name one: %s", name, strings.Join(running, ", "))
	case v.Release != nil:
		return nil
	case len(elsewhere) > 0:
		return exit.Errorf(exit.Usage, "vor/%s has no Vald in the chosen cluster. "+
			"Name one of these, and choose its cluster with --%s: %s", name, flag, strings.Join(elsewhere, ", "))
	}
	return exit.Errorf(exit.Unhealthy, "vor/%s has no ValdRelease yet. To see why: kubectl chroma status vor/%[1]s -n %s",
		owner.GetName(), owner.GetNamespace())
}

// A composed ValdRelease has a ProviderConfig if an Object has delivered it.
type composed struct{ name, uid, providerConfig string }

func (c composed) String() string {
	name := Name{kindRelease, c.name}.String()
	if c.providerConfig != "" {
		name += " (ProviderConfig " + c.providerConfig + ")"
	}
	return name
}

// composedBy returns each ValdRelease once. Several Objects can lead to the same one.
func composedBy(ctx context.Context, home *cluster.Client, owner *unstructured.Unstructured) (all []composed, _ error) {
	for _, reference := range live.References(owner, owner.GetNamespace()) {
		if reference.Kind != valdv1.KindValdRelease && reference.Kind != protocol.ObjectKind {
			continue
		}
		object, err := home.Find(ctx, reference.GroupVersionKind(), reference.Namespace, reference.Name)
		if err != nil {
			return nil, err
		}
		field := func(path ...string) string {
			if reference.Kind == protocol.ObjectKind {
				path = append([]string{"status", "atProvider", "manifest"}, path...)
			}
			return live.Text(object, path...)
		}
		one := composed{
			name: field("metadata", "name"), uid: field("metadata", "uid"),
			providerConfig: live.Text(object, "spec", "providerConfigRef", "name"),
		}
		isKnown := slices.ContainsFunc(all, func(other composed) bool { return other.uid == one.uid })
		if field("kind") == valdv1.KindValdRelease && !isKnown {
			all = append(all, one)
		}
	}
	return all, nil
}

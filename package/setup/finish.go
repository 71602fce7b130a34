package setup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/untyped"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
)

const (
	// pause between two reads of the cluster.
	pause = 500 * time.Millisecond
	// labelName is on each object that belongs to the installation alone.
	labelName = "app.kubernetes.io/name"
)

// An Installation in a cluster.
type Installation struct {
	Client *cluster.Client
	// Before can be applied at once. After need kinds of provider-kubernetes.
	Before, After []*unstructured.Unstructured
	// Tell the user the current state. It can be the same many times.
	Tell func(state string)
}

// New installation of some manifests.
func New(client *cluster.Client, of manifests.Manifests, tell func(string)) (Installation, error) {
	before, beforeErr := manifests.Objects(of.Before)
	after, afterErr := manifests.Objects(of.After)
	return Installation{Client: client, Before: before, After: after, Tell: tell}, errors.Join(beforeErr, afterErr)
}

func packageKind(name string) schema.GroupVersionKind {
	return cluster.Function().GroupVersion().WithKind(name)
}

// Finish applies the objects that need the provider as soon as the API server knows their kind. It returns when users can create Chromas.
func (i Installation) Finish(ctx context.Context, apply func(context.Context, *unstructured.Unstructured) error) error {
	left, definitions := i.After, &definitionWatch{Installation: i, tried: map[string]string{}}
	return i.await(ctx, func() (string, error) {
		for len(left) > 0 {
			if err := apply(ctx, left[0]); apierrors.IsNotFound(err) {
				break
			} else if err != nil {
				return "", err
			}
			left = left[1:]
		}
		pending, err := i.pending(ctx, definitions)
		if err == nil && pending == "" && len(left) > 0 {
			return "the kind " + left[0].GetKind(), nil
		}
		return pending, err
	})
}

// pending says what is not ready yet. Empty: everything is.
func (i Installation) pending(ctx context.Context, definitions *definitionWatch) (string, error) {
	var waiting []string
	for _, wanted := range i.Before {
		kind := wanted.GroupVersionKind()
		if kind != cluster.Function() && kind != packageKind("Configuration") {
			continue
		}
		found, err := i.Client.Get(ctx, kind, "", wanted.GetName())
		if err != nil {
			return "", err
		}
		if trouble := TroubleOf(found); trouble != "" {
			waiting = append(waiting, trouble)
		} else if kind != cluster.Function() {
			// A Configuration is healthy even if the API server refuses the CRDs of its definitions.
			unapplied, err := definitions.pending(ctx, untyped.Text(found, "status", "currentRevision"))
			if err != nil {
				return "", err
			}
			waiting = append(waiting, unapplied...)
		}
	}
	providers, err := i.Client.List(ctx, packageKind("Provider"), "", "")
	if err != nil {
		return "", err
	}
	if trouble := troubleOfProvider(providers); trouble != "" {
		waiting = append(waiting, trouble)
	}
	if len(waiting) > 0 {
		return strings.Join(waiting, ", "), nil
	}
	for _, kind := range []schema.GroupVersionKind{cluster.Chroma(), cluster.ValdOperatorRelease(), cluster.Object()} {
		// With this selector, a large cluster sends nothing.
		if _, err := i.Client.List(ctx, kind, "", labelName+"="+manifests.Name); apierrors.IsNotFound(err) {
			return "the kind " + kind.Kind, nil
		} else if err != nil {
			return "", err
		}
	}
	return "", nil
}

// TroubleOf a package. Empty: it is healthy at the address in its spec.
func TroubleOf(of *unstructured.Unstructured) string {
	name := of.GetKind() + " " + of.GetName()
	for _, kind := range []string{"Installed", "Healthy"} {
		switch condition := conditionOf(of, kind); {
		case condition.Status == metav1.ConditionTrue:
		case condition.Message != "":
			return name + " (" + condition.Message + ")"
		default:
			return name
		}
	}
	if untyped.Text(of, "status", "currentIdentifier") != untyped.Text(of, "spec", "package") { // The conditions are about the previous version.
		return name
	}
	return ""
}

// troubleOfProvider among all providers, whatever its name and its registry are.
func troubleOfProvider(providers []*unstructured.Unstructured) string {
	trouble := "provider-kubernetes"
	for _, provider := range providers {
		if strings.Contains(untyped.Text(provider, "spec", "package"), "provider-kubernetes") {
			if trouble = TroubleOf(provider); trouble == "" {
				break
			}
		}
	}
	return trouble
}

// await a step until it names nothing to wait for. An API server with new kinds can fail for a moment, so only a refusal ends the wait.
func (i Installation) await(ctx context.Context, step func() (pending string, err error)) error {
	last := "the API server"
	for {
		pending, err := step()
		switch {
		case err == nil && pending == "":
			return nil
		case apierrors.IsForbidden(err), apierrors.IsUnauthorized(err), apierrors.IsInvalid(err), exit.CodeOf(err) == exit.Refused:
			return err
		case err == nil:
			last = pending
		case ctx.Err() == nil:
			last = "the API server (" + err.Error() + ")"
		}
		i.Tell("waiting for " + last)
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return exit.Errorf(exit.TimedOut, "timed out waiting for %s. To see the packages: kubectl get pkg", last)
			}
			return fmt.Errorf("stopped waiting for %s: %w", last, ctx.Err())
		}
	}
}

// conditionOf returns a condition of an object. Its fields are empty if the object has none.
func conditionOf(object *unstructured.Unstructured, kind string) metav1.Condition {
	var typed struct {
		Status struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &typed) // The API server has checked them.
	return ptr.Deref(meta.FindStatusCondition(typed.Status.Conditions, kind), metav1.Condition{})
}

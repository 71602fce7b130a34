package setup

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/xcrd"
	xpv1 "github.com/crossplane/crossplane/apis/v2/apiextensions/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// DefinitionNames are the names of our XRDs, and of the CRDs that Crossplane derives from them. A cluster has only one of the first two XRDs.
func DefinitionNames() []string {
	var out []string
	for _, kind := range []schema.GroupVersionKind{cluster.Chroma(), cluster.XChroma(), cluster.ValdOperatorRelease()} {
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		out = append(out, resource.GroupResource().String())
	}
	return out
}

// A Definition is one of our XRDs in a cluster.
type Definition struct {
	xrd xpv1.CompositeResourceDefinition
}

// Definitions that a cluster has.
func Definitions(ctx context.Context, client *cluster.Client) ([]*Definition, error) {
	var out []*Definition
	for _, name := range DefinitionNames() {
		found, err := client.Get(ctx, cluster.CompositeResourceDefinition(), "", name)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		definition := &Definition{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(found.Object, &definition.xrd); err != nil {
			return nil, fmt.Errorf("cannot read the definition %s: %w", name, err)
		}
		out = append(out, definition)
	}
	return out, nil
}

// Name of the XRD.
func (d *Definition) Name() string { return d.xrd.Name }

// Applied tells whether Crossplane has applied the CRDs of the current spec. After a refused upgrade, the conditions are still true,
// but for the previous generation.
func (d *Definition) Applied() bool {
	established, offered := d.xrd.GetCondition(xpv1.TypeEstablished), d.xrd.GetCondition(xpv1.TypeOffered)
	// Crossplane never adds a generation to a condition that an older Crossplane wrote without one.
	current := func(status corev1.ConditionStatus, generation int64) bool {
		return status == corev1.ConditionTrue && (generation == d.xrd.Generation || generation == 0)
	}
	return current(established.Status, established.ObservedGeneration) && (!d.xrd.OffersClaim() || current(offered.Status, offered.ObservedGeneration))
}

// Try the CRDs of the definition in a dry run. The error has the code exit.Refused if the API server finds a CRD invalid.
//
// Crossplane reports a refusal only in an event. That event can be about an earlier spec, or be dropped by Crossplane's rate limit.
func (d *Definition) Try(ctx context.Context, client *cluster.Client) error {
	crds, err := d.derive()
	if err != nil {
		return fmt.Errorf("cannot derive the CRD of the definition %s: %w", d.Name(), err)
	}
	// The API server compiles every rule of the schema, which takes seconds.
	const slower = 6
	for _, crd := range crds {
		if err := client.WithTimeout(slower*client.Timeout()).Apply(ctx, crd, true, true); err != nil {
			if message := invalidity(err); message != "" {
				return exit.Errorf(exit.Refused, "the API server refuses the CRD %s: %s. Install another version of function-chroma, or upgrade Kubernetes. "+
					"To see the whole message: kubectl describe xrd %s", crd.GetName(), message, d.Name())
			}
			return err
		}
	}
	return nil
}

// derive the CRDs with Crossplane's own code.
func (d *Definition) derive() ([]*unstructured.Unstructured, error) {
	composite, err := xcrd.ForCompositeResource(&d.xrd)
	crds := []any{composite}
	if err == nil && d.xrd.OffersClaim() {
		var claim any
		claim, err = xcrd.ForCompositeResourceClaim(&d.xrd)
		crds = append(crds, claim)
	}
	if err != nil {
		return nil, err //nolint:wrapcheck // Try names the definition.
	}
	var out []*unstructured.Unstructured
	for _, typed := range crds {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
		if err != nil {
			return nil, err
		}
		delete(fields, "status")
		crd := &unstructured.Unstructured{Object: fields}
		crd.SetGroupVersionKind(cluster.CustomResourceDefinition())
		crd.SetOwnerReferences(nil) // On OpenShift, an owner needs more permissions.
		out = append(out, crd)
	}
	return out, nil
}

// invalidity is the start of the API server's message about invalid fields. It is empty for other errors, also for the refusal of an
// admission policy: that names no field, and may not apply to Crossplane.
func invalidity(err error) string {
	var refusal apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &refusal) || refusal.Status().Details == nil {
		return ""
	}
	var causes []string
	for _, cause := range refusal.Status().Details.Causes {
		if cause.Field != "" {
			causes = append(causes, cause.Field+": "+cause.Message)
		}
	}
	// One rule can be in dozens of fields.
	const enough = 2
	if more := len(causes) - enough; more > 0 {
		causes = append(causes[:enough], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(causes, "; ")
}

// definitionWatch follows the definitions during one installation.
type definitionWatch struct {
	Installation
	// tried has the end of the waiting message for each spec whose dry run has an answer, so that no dry run is repeated.
	tried map[string]string
	// unreadable: the user may not read XRDs.
	unreadable bool
}

// pending names the definitions that Crossplane has not applied yet for a revision of the Configuration. A refusal is an error.
func (w *definitionWatch) pending(ctx context.Context, revision string) ([]string, error) {
	if w.unreadable {
		return nil, nil
	}
	definitions, err := Definitions(ctx, w.Client)
	w.unreadable = apierrors.IsForbidden(err)
	if w.unreadable {
		w.Tell("note: the definitions are not checked: " + err.Error())
		return nil, nil
	}
	var waiting []string
	for _, definition := range definitions {
		name := "the definition " + definition.Name()
		// On the way back to an earlier version, the Configuration is healthy before its revision has replaced the definitions.
		if controller := metav1.GetControllerOf(&definition.xrd); controller == nil || controller.Name != revision {
			waiting = append(waiting, name)
		} else if !definition.Applied() {
			remark, err := w.try(ctx, definition)
			if err != nil {
				return nil, err
			}
			waiting = append(waiting, name+remark)
		}
	}
	return waiting, err
}

func (w *definitionWatch) try(ctx context.Context, definition *Definition) (remark string, err error) {
	spec := fmt.Sprint(definition.Name(), definition.xrd.UID, definition.xrd.Generation)
	if remark, tried := w.tried[spec]; tried {
		return remark, nil
	}
	switch err := definition.Try(ctx, w.Client); {
	case exit.CodeOf(err) == exit.Refused:
		return "", err
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err): // Crossplane may have more permissions.
		remark = " (its dry run failed: " + err.Error() + ")"
	case err != nil:
		return "", err
	}
	w.tried[spec] = remark
	return remark, nil
}

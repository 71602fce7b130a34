package check

import (
	"cmp"
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/image"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
)

const (
	installCommand = "kubectl chroma install --registry REGISTRY --version VERSION --apply"
	// oldestCrossplane is that of package/crossplane.yaml.
	oldestCrossplane = "2.3"
	crossplaneChart  = "crossplane --repo https://charts.crossplane.io/stable --version 2.5.0"
)

// installation checks whether users can create a Chroma. Unless a flag has named the namespace of Crossplane, its Deployment does.
func (c *checker) installation(ctx context.Context, hasNamespace bool) error {
	client, namespace, err := c.factory.ClientAndNamespace()
	if err != nil {
		return err
	}
	c.client = client
	functions, listing := client.List(ctx, cluster.Function(), "", "")
	// If no API server answers, all checks would be skipped, and the command would succeed.
	if listing != nil && !apierrors.IsNotFound(listing) && !apierrors.IsForbidden(listing) {
		return listing
	}
	c.kubernetes(ctx)
	c.storageClass(ctx, "")
	c.otherOperators(ctx)
	if apierrors.IsNotFound(listing) {
		c.addf("Crossplane", failed,
			"it is not installed. To install it: helm install crossplane %s -n %s --create-namespace --wait --set replicas=2 --set 'args={--circuit-breaker-burst=500}'",
			crossplaneChart, c.namespace)
	} else {
		c.crossplane(ctx, hasNamespace)
	}
	functions = slices.DeleteFunc(functions, func(function *unstructured.Unstructured) bool { return !pipeline.IsFunction(function.GetName()) })
	switch {
	case apierrors.IsForbidden(listing):
		c.addf("Function", skipped, "%v", listing)
	case len(functions) == 0:
		c.addf("Function", failed, "function-chroma is not installed. Push its packages to a registry, as docs/start/install.md says. To install them: %s",
			installCommand)
		return nil
	}
	for _, function := range functions {
		c.healthy("Function", function, setup.TroubleOf(function))
		c.functionSpread(ctx, function.GetName())
	}
	c.configuration(ctx)
	c.provider(ctx)
	// Any name shows whether the kind exists.
	_, reading := client.Find(ctx, cluster.Chroma(), namespace, "any")
	c.definitions(ctx, reading)
	c.permissions(ctx, false, true)
	return nil
}

// crossplane has to run, in a version that is new enough.
func (c *checker) crossplane(ctx context.Context, hasNamespace bool) {
	const name = "Crossplane"
	where := ""
	if hasNamespace {
		where = c.namespace
	}
	found, err := c.client.List(ctx, appsv1.SchemeGroupVersion.WithKind("Deployment"), where, "app=crossplane")
	if err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	deployment := &appsv1.Deployment{}
	if len(found) == 0 || reconcile.Decode(found[0], deployment) != nil {
		c.addf(name, warning, "its kinds exist, but no Deployment has the label app=crossplane. Check that Crossplane %s or newer runs: kubectl get deployments -A",
			oldestCrossplane)
		return
	}
	c.namespace = deployment.Namespace
	switch current := versionOf(deployment); {
	case current != nil && current.LessThan(version.MustParseGeneric(oldestCrossplane)):
		c.addf(name, failed, "%s is too old. Upgrade it to %s or newer, one minor version at a time. To find its release: helm list -n %s",
			current, oldestCrossplane, c.namespace)
	case deployment.Status.AvailableReplicas == 0:
		c.addf(name, failed, "it does not run. To see why: kubectl describe pods -n %s -l app=crossplane", c.namespace)
	case current == nil:
		c.addf(name, warning, "it runs in namespace %s, but its version is unknown. It must be %s or newer", c.namespace, oldestCrossplane)
	default:
		c.addf(name, passed, "%s in namespace %s", current, c.namespace)
	}
	c.memory(ctx, deployment)
}

// versionOf a Deployment, from the tag of its image or from the label of its chart. Nil: neither has one.
func versionOf(deployment *appsv1.Deployment) *version.Version {
	tag := ""
	if containers := deployment.Spec.Template.Spec.Containers; len(containers) > 0 {
		reference, _ := image.Parse(containers[0].Image)
		tag = reference.Tag
	}
	tagged, _ := version.ParseGeneric(tag)
	labelled, _ := version.ParseGeneric(deployment.Labels["app.kubernetes.io/version"])
	return cmp.Or(tagged, labelled)
}

// otherOperators that define one of our kinds. A CRD of ours belongs to a definition of Crossplane.
func (c *checker) otherOperators(ctx context.Context) {
	const name = "Other operators"
	before := len(c.results)
	for _, definition := range setup.DefinitionNames() {
		crd, err := c.client.Find(ctx, cluster.CustomResourceDefinition(), "", definition)
		if err != nil {
			c.addf(name, skipped, "%v", err)
			return
		}
		if crd == nil || slices.ContainsFunc(crd.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
			return owner.Kind == cluster.CompositeResourceDefinition().Kind
		}) {
			continue
		}
		result, page := warning, "guides/vald.md"
		if strings.HasSuffix(definition, chroma.Group) {
			result, page = failed, "start/moving.md"
		}
		c.addf(name, result, "another operator has installed the CRD %s. Deleting it deletes its objects, so follow docs/%s. To list them: kubectl get %[1]s -A",
			definition, page)
	}
	if len(c.results) == before {
		c.addf(name, passed, "none defines the kind Chroma or ValdOperatorRelease")
	}
}

// healthy package, unless it has a trouble.
func (c *checker) healthy(name string, of *unstructured.Unstructured, trouble string) {
	if trouble != "" {
		c.addf(name, failed, "%s is not healthy. To see why: kubectl describe %s.pkg.crossplane.io %s", trouble, strings.ToLower(of.GetKind()), of.GetName())
		return
	}
	c.addf(name, passed, "%s", live.Text(of, "spec", "package"))
}

// packages of a kind whose address has a text.
func (c *checker) packages(ctx context.Context, kind, text string) ([]*unstructured.Unstructured, error) {
	all, err := c.client.List(ctx, cluster.Function().GroupVersion().WithKind(kind), "", "")
	return slices.DeleteFunc(all, func(one *unstructured.Unstructured) bool {
		return !strings.Contains(live.Text(one, "spec", "package"), text)
	}), err
}

// configuration has the definitions and the Compositions.
func (c *checker) configuration(ctx context.Context) {
	const name = "Configuration"
	switch found, err := c.packages(ctx, name, manifests.ConfigurationName(false)); {
	case err != nil:
		c.addf(name, skipped, "%v", err)
	case len(found) == 0:
		c.addf(name, failed, "it is missing. To install it: %s", installCommand)
	default:
		c.healthy(name, found[0], setup.TroubleOf(found[0]))
	}
}

// provider writes the PVCs, with the identity in our ClusterProviderConfig.
func (c *checker) provider(ctx context.Context) {
	const name = "Provider"
	found, err := c.packages(ctx, name, "provider-kubernetes")
	if err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	if len(found) == 0 {
		c.addf(name, failed, "provider-kubernetes is missing. Install again, without --skip-provider: %s", installCommand)
		return
	}
	best := found[max(0, slices.IndexFunc(found, func(one *unstructured.Unstructured) bool { return setup.TroubleOf(one) == "" }))]
	_, err = c.client.Get(ctx, cluster.Object().GroupVersion().WithKind("ClusterProviderConfig"), "", manifests.Name)
	if trouble := setup.TroubleOf(best); trouble != "" || !apierrors.IsNotFound(err) {
		c.healthy(name, best, trouble)
		return
	}
	c.addf(name, failed, "ClusterProviderConfig %s is missing. Install again, with the same flags as before: %s", manifests.Name, installCommand)
}

package install

import (
	"context"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/settings"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
	"github.com/function-chroma/function-chroma/plugin/manifest/inputfile"
)

// checkPrevious installation. A forgotten flag must not remove its settings, like the list of allowed images.
func (o *options) checkPrevious(ctx context.Context) error {
	config, err := o.Cluster.Get(ctx, cluster.DeploymentRuntimeConfig(), "", manifests.Name)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil
	}
	if err != nil {
		return err
	}
	if release := config.GetAnnotations()[setup.AnnotationHelmRelease]; release != "" {
		return exit.Errorf(exit.Refused, "the Helm release %s has installed function-chroma, so nothing was changed. Use helm upgrade", release)
	}
	if o.inputFile != "" {
		return nil
	}
	installed, err := settings.DecodeInput(inputfile.EncodedInput(config))
	if o.with.OpenShift {
		if security, _ := installed["security"].(map[string]any); len(security) == 1 {
			delete(installed, "security") // The flag sets it again.
		}
	}
	if len(installed) > 0 {
		return exit.Errorf(exit.Refused,
			"the installation has settings for %s, so nothing was changed. Repeat its --input or --openshift. To remove the settings, give --input an empty file",
			strings.Join(slices.Sorted(maps.Keys(installed)), ", "))
	}
	return err
}

// checkPackages of the previous installation, for a forgotten --claims or --pull-secret.
func (o *options) checkPackages(ctx context.Context) error {
	if o.with.Version == "" {
		return nil
	}
	for _, claims := range []bool{false, true} {
		name := manifests.ConfigurationName(claims)
		installed, err := o.Cluster.Get(ctx, cluster.Function().GroupVersion().WithKind("Configuration"), "", name)
		switch {
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
		case err != nil:
			return err
		case claims && !o.with.Claims:
			return exit.Errorf(exit.Refused, "Configuration %s is installed, so nothing was changed. Repeat its --claims", name)
		case !claims && o.with.Claims:
			return exit.Errorf(exit.Refused, "Configuration %s is installed without claims, so nothing was changed. Omit --claims", name)
		case o.with.PullSecrets == nil && hasOurPullSecrets(installed):
			return exit.Errorf(exit.Refused,
				"Configuration %s has pull secrets, so nothing was changed. Repeat its --pull-secret. To remove them, add --pull-secret=", name)
		}
	}
	return nil
}

// checkRoles of the previous installation. A forgotten --aggregate-roles would take the Chromas from the owners of all namespaces.
func (o *options) checkRoles(ctx context.Context) error {
	if o.with.AggregateRoles || o.choseRoles {
		return nil
	}
	role, err := o.Cluster.Get(ctx, rbacv1.SchemeGroupVersion.WithKind("ClusterRole"), "", manifests.EditRole)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil
	}
	if err != nil || role.GetLabels()[rbacv1.GroupName+"/aggregate-to-edit"] != "true" {
		return err
	}
	return exit.Errorf(exit.Refused, "the roles edit and admin include ClusterRole %s, so nothing was changed. Repeat --aggregate-roles. "+
		"To take these permissions away, add --aggregate-roles=false", manifests.EditRole)
}

// hasOurPullSecrets says whether the plugin has applied pull secrets to a package. Those of others stay without the flag.
func hasOurPullSecrets(of *unstructured.Unstructured) bool {
	secrets, _, _ := unstructured.NestedSlice(of.Object, "spec", "packagePullSecrets")
	return len(secrets) > 0 && slices.ContainsFunc(of.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == cluster.ManifestManager && entry.FieldsV1 != nil &&
			strings.Contains(entry.FieldsV1.GetRawString(), `"f:packagePullSecrets"`)
	})
}

package check

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// permissions of Crossplane's ServiceAccount. Without one of them, reconciliation hangs silently.
func (c *checker) permissions(ctx context.Context, distributed, hasBudgets bool) {
	const name = "Permissions of Crossplane"
	composed := []string{
		"configmaps", "secrets", "services", "pods", "cronjobs.batch", "networkpolicies.networking.k8s.io", "objects.kubernetes.m.crossplane.io",
	}
	required := []string{"nodes", "persistentvolumeclaims", "resourcequotas", "limitranges", "storageclasses.storage.k8s.io", "priorityclasses.scheduling.k8s.io"}
	if distributed {
		composed = append(composed, "serviceaccounts", "deployments.apps", "statefulsets.apps", "jobs.batch",
			"roles.rbac.authorization.k8s.io", "rolebindings.rbac.authorization.k8s.io")
		required = append(required, "memberlists.chroma.cluster")
	}
	if hasBudgets && !distributed {
		composed = append(composed, "deployments.apps") // Only a gateway gives it a budget.
	}
	if hasBudgets {
		composed = append(composed, "poddisruptionbudgets.policy")
	}
	resources := slices.Concat(composed, required)
	missing := make([][]string, len(resources))
	var group errgroup.Group
	for i, resource := range resources {
		verbs := []string{"list", "watch"}
		if i < len(composed) {
			verbs = append(verbs, "create", "patch", "delete")
		}
		group.Go(func() error {
			for _, verb := range verbs {
				allowed, err := c.may(ctx, verb, schema.ParseGroupResource(resource))
				if err != nil {
					return err
				}
				if !allowed {
					missing[i] = append(missing[i], verb)
				}
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		c.addf(name, skipped, "cannot check them: %v", err)
		return
	}
	var lacks []string
	for i, verbs := range missing {
		if len(verbs) > 0 {
			lacks = append(lacks, strings.Join(verbs, ", ")+" "+resources[i])
		}
	}
	if len(lacks) == 0 {
		c.addf(name, passed, "%s has them", c.user())
		return
	}
	// An account that does not exist lacks every permission.
	if account, err := c.client.Find(ctx, corev1.SchemeGroupVersion.WithKind("ServiceAccount"), c.namespace, c.account); err == nil && account == nil {
		c.addf(name, warning, "unknown: namespace %s has no ServiceAccount %s. Name the ones of Crossplane with --crossplane-namespace and --crossplane-account",
			c.namespace, c.account)
		return
	}
	c.addf(name, failed,
		"%s cannot %s. To grant the permissions, install again, with the same flags as before: kubectl chroma install | kubectl apply --server-side -f -",
		c.user(), strings.Join(lacks, "; "))
}

// user name of Crossplane's ServiceAccount.
func (c *checker) user() string {
	return fmt.Sprintf("system:serviceaccount:%s:%s", c.namespace, c.account)
}

func (c *checker) may(ctx context.Context, verb string, resource schema.GroupResource) (bool, error) {
	review := map[string]any{
		"apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview",
		"spec": map[string]any{
			"user": c.user(), "groups": []any{"system:serviceaccounts", "system:serviceaccounts:" + c.namespace, "system:authenticated"},
			"resourceAttributes": map[string]any{"verb": verb, "group": resource.Group, "resource": resource.Resource},
		},
	}
	answer := struct {
		Status struct {
			Allowed bool `json:"allowed"`
		} `json:"status"`
	}{}
	err := c.client.Call(ctx, http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review, &answer)
	return answer.Status.Allowed, err
}

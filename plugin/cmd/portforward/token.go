package portforward

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// adviseToken ends a sentence with the token to send. A listed client comes first, because system.admin is for the Jobs and the plugin.
func adviseToken(ctx context.Context, client *cluster.Client, object, pod *unstructured.Unstructured) string {
	access, namespace := live.AccessOf(pod), pod.GetNamespace()
	for _, listed := range listedClients(object, access) {
		name, limit := chroma.ClientSecretName(object.GetName(), listed.Name), ""
		if isLimited(listed) {
			limit = " It has the limits of its entry in spec.access.clients."
		}
		switch secret, err := client.Find(ctx, cluster.Secret(), namespace, name); {
		case err != nil: // The command that reads the token would fail too.
			return fmt.Sprintf("the token of Secret %s.%s", name, limit)
		case live.IsSecretOfClient(secret, listed.Name):
			return fmt.Sprintf("the token of Secret %s.%s%s", name, limit, howToRead(listed.Name, namespace, name, token.KeyToken))
		}
	}
	advice := fmt.Sprintf("a token of Secret %s.", access.Administrators())
	if key, _, err := live.Token(ctx, client, pod); err == nil {
		advice += howToRead(key, namespace, access.Administrators(), key)
	}
	return advice
}

// listedClients whose tokens the Pod accepts. Those without limits come first.
func listedClients(object *unstructured.Unstructured, served live.Access) []chroma.Client {
	spec := reconcile.Convert[chroma.Chroma](object.Object).Spec.Access
	if spec == nil || served.IssuedTokens == "" {
		return nil
	}
	whole := slices.DeleteFunc(slices.Clone(spec.Clients), isLimited)
	return append(whole, slices.DeleteFunc(spec.Clients, func(c chroma.Client) bool { return !isLimited(c) })...)
}

func isLimited(client chroma.Client) bool {
	return client.ReadOnly || client.Tenant != "" || client.Database != ""
}

func howToRead(client, namespace, secret, key string) string {
	path := finding.Quote("jsonpath={.data." + strings.ReplaceAll(key, ".", `\.`) + "}")
	return fmt.Sprintf(" To read the token of %s:\n  kubectl get secret %s -n %s -o %s | base64 -d", client, secret, namespace, path)
}

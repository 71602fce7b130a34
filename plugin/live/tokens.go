package live

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// SecretData of a Secret. Nil: there is no name, or the Secret does not exist.
func SecretData(ctx context.Context, client *cluster.Client, namespace, name string) (map[string][]byte, error) {
	if name == "" {
		return nil, nil
	}
	object, err := client.Find(ctx, cluster.Secret(), namespace, name)
	if object == nil {
		return nil, err
	}
	secret := &corev1.Secret{}
	if err := reconcile.Decode(object, secret); err != nil {
		return nil, fmt.Errorf("cannot read Secret %s: %w", name, err)
	}
	return secret.Data, nil
}

// Clients in all Secrets. If only some Secrets cannot be read, the other clients come with the error.
func (a Access) Clients(ctx context.Context, client *cluster.Client, namespace string) ([]token.Client, error) {
	whole, wholeErr := SecretData(ctx, client, namespace, a.Tokens)
	issued, issuedErr := SecretData(ctx, client, namespace, a.IssuedTokens)
	if err := cmp.Or(wholeErr, issuedErr); err != nil && whole == nil && issued == nil {
		return nil, err
	}
	limited, err := SecretData(ctx, client, namespace, a.LimitedTokens)
	return token.Clients(whole, limited, token.IssuedClients(issued)...), cmp.Or(wholeErr, issuedErr, err)
}

// Sources of the tokens, as a part of a sentence.
func (a Access) Sources() string {
	var sources []string
	if a.IssuedTokens != "" {
		sources = append(sources, "from spec.access.clients")
	}
	if secrets := strings.Fields(a.Tokens + " " + a.LimitedTokens); len(secrets) > 0 {
		sources = append(sources, "in Secret "+strings.Join(secrets, " or "))
	}
	return strings.Join(sources, ", or ")
}

// SecretOf a client.
func (a Access) SecretOf(client token.Client) string {
	switch {
	case client.Issued:
		return a.IssuedTokens
	case client.InLimitedSecret:
		return a.LimitedTokens
	}
	return a.Tokens
}

// Describe a client without its token.
func (a Access) Describe(client token.Client) v1.Client {
	return v1.Client{
		Name: client.Name, Secret: a.SecretOf(client), Tenant: client.Tenant, Database: client.Database, ReadOnly: client.ReadOnly, Problem: client.Problem,
	}
}

// ReadClients of the server in the Pod. Many users cannot read Secrets: Clients then stays empty, without a note.
func (v *View) ReadClients(ctx context.Context, client *cluster.Client) {
	v.Clients, _ = AccessOf(v.Pod).Clients(ctx, client, v.Namespace())
}

// InvalidClients are the entries that the agent ignores.
func (v *View) InvalidClients() []v1.Client {
	var out []v1.Client
	for _, client := range v.Clients {
		if client.Problem != "" {
			out = append(out, AccessOf(v.Pod).Describe(client))
		}
	}
	return out
}

// ClientsProblem is the message of the condition ClientsReady if a user must act. Empty: the Secrets are written, or will be soon.
func (v *View) ClientsProblem() string {
	condition := ConditionOf(v.Reported(), string(finding.ClientsReady))
	if condition.Status != "False" || finding.Lookup(finding.Reason(condition.Reason)).Level != finding.Problem {
		return ""
	}
	return condition.Message
}

// IsSecretOfClient says whether the function has composed a Secret for an entry of spec.access.clients. The Secret can be nil.
func IsSecretOfClient(secret *unstructured.Unstructured, client string) bool {
	return Text(secret, "metadata", "annotations", "crossplane.io/composition-resource-name") == chroma.RoleClientPrefix+client
}

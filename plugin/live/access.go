package live

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// An Access is how clients reach the server in a Pod. The spec can already have another one.
type Access struct {
	// Tokens is the user's Secret with the tokens for the whole server. It can be empty.
	Tokens string
	// LimitedTokens is the Secret with the tokens for one tenant or database. Empty: the server accepts no such token.
	LimitedTokens string
	// IssuedTokens is the Secret with the tokens of spec.access.clients. It can be empty.
	IssuedTokens string
	TLS          bool
}

// AccessOf a Pod.
func AccessOf(pod *unstructured.Unstructured) Access {
	out := Access{}
	for volume := range untyped.Items(pod, "spec", "volumes") {
		switch volume["name"] {
		case access.VolumeTokens:
			out.Tokens, _, _ = unstructured.NestedString(volume, "secret", "secretName")
		case access.VolumeLimitedTokens:
			out.LimitedTokens, _, _ = unstructured.NestedString(volume, "secret", "secretName")
		case access.VolumeIssuedTokens:
			out.IssuedTokens, _, _ = unstructured.NestedString(volume, "secret", "secretName")
		case access.VolumeCertificate:
			out.TLS = true
		}
	}
	return out
}

// RequiresTokens says whether each request needs a token.
func (a Access) RequiresTokens() bool { return a.Administrators() != "" }

// Administrators is the Secret that has a token for the whole server. Empty: the server needs no token.
func (a Access) Administrators() string { return cmp.Or(a.IssuedTokens, a.Tokens) }

// Scheme of the server's URL.
func (a Access) Scheme() string {
	if a.TLS {
		return "https"
	}
	return "http"
}

// Authorize requests to the server in a Pod, if it needs a token.
func Authorize(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) (*cluster.Client, error) {
	if !AccessOf(pod).RequiresTokens() {
		return client, nil
	}
	_, token, err := Token(ctx, client, pod)
	if err != nil {
		return nil, err
	}
	return client.WithHeader(chroma.TokenHeader, token), nil
}

// Token for the whole server in a Pod, and its key in the Secret. A token that may change data is preferred.
func Token(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) (key, value string, err error) {
	secrets := AccessOf(pod)
	clients, err := secrets.Clients(ctx, client, pod.GetNamespace())
	switch chosen, found := token.Administrator(clients); {
	case found:
		return chosen.Name, chosen.Token, nil
	case err != nil:
		return "", "", fmt.Errorf("cannot read a token: %w", err)
	}
	return "", "", fmt.Errorf("cannot find a token in Secret %s", secrets.Administrators())
}

// IsStillOpen says whether the spec asks for tokens, but the Pod serves without them.
func (v *View) IsStillOpen() bool {
	return v.Chroma != nil && v.Chroma.Spec.Access.RequiresTokens() && IsServing(v.Pod) && !AccessOf(v.Pod).RequiresTokens()
}

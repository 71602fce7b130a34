package token

import (
	"bytes"
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const (
	// labelTokenOf names the Chroma for which the plugin wrote an application's Secret.
	labelTokenOf = chroma.Group + "/token-of"
	// annotationClient names the client. A name of a client can be too long for a label.
	annotationClient = chroma.Group + "/client"
)

// An application gets all that it needs to connect in one Secret.
type application struct {
	keyring

	secret string
	// authority of the server's certificate. Nil: there is no TLS, or the clients' own list of CAs must have it.
	authority []byte
}

func (k keyring) newApplication(ctx context.Context, secret string) (*application, error) {
	out, tls := &application{keyring: k, secret: secret}, k.view.Chroma.EffectiveAccess().TLSSecret
	if secret == k.access.Tokens || secret == k.access.LimitedTokens || secret == k.access.IssuedTokens || tls != nil && secret == tls.Name {
		return nil, exit.Errorf(exit.Usage, "--secret %s is a Secret of spec.access, which an application must not get. Choose another name", secret)
	}
	if tls == nil {
		return out, nil
	}
	data, err := live.SecretData(ctx, k.cluster, k.view.Namespace(), tls.Name)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read the CA for --secret: %w", err)
	case data == nil:
		return nil, exit.Errorf(exit.Refused,
			"Secret %s of spec.access.tlsSecret has no certificate yet, so the CA for --secret is unknown. Create the certificate first", tls.Name)
	}
	out.authority = token.AuthorityIn(data)
	return out, nil
}

// holder is the client whose token an existing Secret has. It is an error if the plugin did not write the Secret for this Chroma.
func (a application) holder(secret *corev1.Secret) (string, error) {
	if secret.Labels[labelTokenOf] != a.view.Name() {
		return "", exit.Errorf(exit.Refused, "Secret %s exists, and token create did not write it for this Chroma. Choose another name for --secret", secret.Name)
	}
	return secret.Annotations[annotationClient], nil
}

// edit of the Secret for a client. Keys that the user has added stay.
func (a application) edit(secret *corev1.Secret, client token.Client) edit {
	service := chroma.ServiceName(a.view.Name())
	if a.view.Distributed() {
		service = chart.FrontendWorkload
	}
	data := token.Connection{Service: service, Namespace: a.view.Namespace(), Port: workload.Port, TLS: a.access.TLS, Authority: a.authority}.Data(client)
	data[token.KeyCA] = a.authority // Nil removes an earlier one.
	maps.DeleteFunc(data, func(key string, value []byte) bool { return bytes.Equal(value, secret.Data[key]) })
	return edit{
		data: data, labels: map[string]string{labelTokenOf: a.view.Name()}, annotations: map[string]string{annotationClient: client.Name},
		summary: "the address and the token for client " + client.Name,
	}
}

// usage tells the user how the application gets the Secret.
func (a application) usage() string {
	text := fmt.Sprintf("next: give the variables to the container of your application: envFrom: [{secretRef: {name: %s}}]", a.secret)
	switch {
	case a.authority != nil:
		text += "\nMount the key " + token.KeyCA + " of this Secret as a file, and let the client trust it."
	case a.access.TLS:
		text += "\nThe TLS Secret has no " + token.KeyCA + ", so the client must already trust the CA of the certificate."
	}
	return text
}

package clients

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// A record has the tokens that the server accepts, as they were observed in its Secret.
type record struct {
	// version is unique among all versions of all Secrets. Empty: the Secret does not exist.
	version       string
	administrator string
	issued        []token.Issued
}

func recordIn(state protocol.State) record {
	secret := state.Existing(chroma.RoleIssuedTokens)
	if secret == nil || secret.GetDeletionTimestamp() != nil {
		return record{}
	}
	data := dataOf(secret)
	return record{
		version:       string(secret.GetUID()) + "/" + secret.GetResourceVersion(),
		administrator: string(data[token.KeyAdministrator]), issued: token.IssuedIn(data),
	}
}

// tokenOf a client. A token stays while its name and its rotation do, also if its permissions change.
func (r record) tokenOf(client chroma.Client) (token.Issued, bool) {
	at := slices.IndexFunc(r.issued, func(i token.Issued) bool {
		return i.Name == client.Name && i.Rotation == client.Rotation && i.Token != ""
	})
	if at < 0 {
		return token.Issued{}, false
	}
	return r.issued[at], true
}

// next content of the Secret. It is created empty, so that crossplane render, which observes nothing, prints no token.
func (r record) next(clients []chroma.Client, seed []byte) content {
	if r.version == "" {
		return content{data: map[string][]byte{}}
	}
	administrator, issued := r.administrator, make([]token.Issued, 0, len(clients))
	if administrator == "" {
		administrator = r.draw(seed, token.KeyAdministrator)
	}
	for _, client := range clients {
		known, isIssued := r.tokenOf(client)
		if !isIssued {
			known.Token = r.draw(seed, client.Name)
		}
		issued = append(issued, entryOf(client, known.Token))
	}
	return content{data: token.IssuedData(administrator, issued)}
}

// draw a new token. Only one write can follow a version of the Secret, so no token is issued twice.
func (r record) draw(seed []byte, name string) string {
	mac := hmac.New(sha256.New, seed)
	fmt.Fprintf(mac, "%q %q", r.version, name)
	return hex.EncodeToString(mac.Sum(nil))
}

// The content of a Secret after this reconciliation.
type content struct {
	// data is nil if the Secret must stay unchanged for now.
	data map[string][]byte
	// awaits says what only a user or another controller can provide.
	awaits string
}

// isIn an observed Secret, which can be nil. Keys that others have added do not count.
func (c content) isIn(secret *unstructured.Unstructured) bool {
	data := dataOf(secret)
	for key, value := range c.data {
		if !bytes.Equal(data[key], value) {
			return false
		}
	}
	return len(c.data) > 0
}

// dataOf a Secret, which can be nil. It returns no error, which could quote a value.
func dataOf(secret *unstructured.Unstructured) map[string][]byte {
	data := map[string][]byte{}
	for key, value := range untyped.At[map[string]any](secret, "data") {
		text, _ := value.(string)
		data[key], _ = base64.StdEncoding.DecodeString(text) // The API server has encoded it.
	}
	return data
}

// placeholder takes the place of each token in output. No header can carry its line break, so it would open no server.
const placeholder = "(left out)\n"

// WithoutTokens returns a copy of a Secret that this feature has composed, with a placeholder for each token. The function would keep
// such a Secret unchanged. For any other object, it returns nil.
func WithoutTokens(secret *unstructured.Unstructured) *unstructured.Unstructured {
	var data map[string][]byte
	switch role := roleIn(secret); {
	case secret.GetKind() != "Secret":
		return nil
	case role == chroma.RoleIssuedTokens:
		issued := token.IssuedIn(dataOf(secret))
		for i := range issued {
			issued[i].Token = placeholder
		}
		data = token.IssuedData(placeholder, issued)
	case strings.HasPrefix(role, chroma.RoleClientPrefix):
		observed := dataOf(secret)
		data = map[string][]byte{token.KeyToken: []byte(placeholder)}
		for _, key := range []string{token.KeyHost, token.KeyPort, token.KeySSL, token.KeyTenant, token.KeyDatabase, token.KeyCA} {
			if value, has := observed[key]; has {
				data[key] = value
			}
		}
	default:
		return nil
	}
	encoded, out := map[string]any{}, secret.DeepCopy()
	for key, value := range data {
		encoded[key] = base64.StdEncoding.EncodeToString(value)
	}
	out.Object["data"] = encoded
	return out
}

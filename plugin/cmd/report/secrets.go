package report

import (
	"context"
	"encoding/base64"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const left = "<left out>"

// secrets that the report must not contain.
type secrets struct {
	// values of credentials, the longest first, since one can be a part of another.
	values []string
	// unknown: a Secret cannot be read. So every text of a server can contain credentials.
	unknown bool
}

// secrets of the view. The servers of a distributed Chroma have credentials in their flags, and log them.
func (c *collector) secrets(ctx context.Context) secrets {
	out := secrets{}
	if !c.view.Distributed() || c.view.Chroma.Spec.Distributed == nil {
		return tokensOf(c.view.Clients)
	}
	spec := c.view.Chroma.Spec.Distributed
	add := func(name string, keys ...string) {
		secret, err := c.client.Find(ctx, cluster.Secret(), c.view.Namespace(), name)
		c.note(err)
		for _, key := range keys {
			value, err := base64.StdEncoding.DecodeString(live.Text(secret, "data", key))
			if err != nil || len(value) == 0 {
				out.unknown = true
				continue
			}
			out.values = append(out.values, string(value), url.QueryEscape(string(value)), url.PathEscape(string(value)))
		}
	}
	// The user name is no secret, and often an ordinary word.
	add(spec.Postgres.CredentialsSecret.Name, "password")
	if name := spec.ObjectStorage.S3.CredentialsSecret.Name; name != "" { // A workload identity has no keys.
		add(name, "accessKeyId", "secretAccessKey")
	}
	slices.SortFunc(out.values, longestFirst)
	return out
}

func longestFirst(a, b string) int { return len(b) - len(a) }

// shortestToken that is replaced. A shorter one is a part of ordinary words.
const shortestToken = 8

// tokensOf clients. The agent logs no token, but a client can send its token in the wrong place, like the name of a collection.
func tokensOf(clients []token.Client) secrets {
	out := secrets{}
	for _, client := range clients {
		if len(client.Token) >= shortestToken {
			out.values = append(out.values, client.Token, url.PathEscape(client.Token))
		}
	}
	slices.SortFunc(out.values, longestFirst)
	return out
}

// text of a server without credentials.
func (s secrets) text(text string) string {
	if s.unknown {
		return left
	}
	for _, value := range s.values {
		text = strings.ReplaceAll(text, value, left)
	}
	return text
}

// object without secrets, also in manifests that it contains.
func (s secrets) object(object *unstructured.Unstructured) *unstructured.Unstructured {
	out := object.DeepCopy()
	out.SetManagedFields(nil)
	s.redact(out.Object)
	return out
}

func (s secrets) redact(value any) {
	switch v := value.(type) {
	case []any:
		for _, inner := range v {
			s.redact(inner)
		}
	case map[string]any:
		s.fields(v)
		for _, inner := range v {
			s.redact(inner)
		}
	}
}

func (s secrets) fields(of map[string]any) {
	for _, field := range []string{"data", "stringData"} {
		if _, found := of[field]; found && of["kind"] == "Secret" {
			of[field] = left
		}
	}
	environment, _ := of["env"].([]any)
	for _, one := range environment {
		if variable, ok := one.(map[string]any); ok && variable["value"] != nil {
			variable["value"] = left
		}
	}
	if ended, ok := of["terminated"].(map[string]any); ok {
		if message, ok := ended["message"].(string); ok {
			ended["message"] = s.text(message)
		}
	}
	if annotations, ok := of["annotations"].(map[string]any); ok {
		delete(annotations, corev1.LastAppliedConfigAnnotation)
	}
}

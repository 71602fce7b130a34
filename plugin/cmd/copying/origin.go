package copying

import (
	"context"
	"fmt"
	"os"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// An origin of a token or of a CA is a file, a key of a Secret, or neither.
type origin struct {
	file, secret, key string
}

func (o *origin) isSet() bool { return o.file != "" || o.secret != "" }

// parse NAME:KEY in the field secret, and say whether it is valid.
func (o *origin) parse() bool {
	if o.secret == "" {
		return true
	}
	if name, key, hasKey := strings.Cut(o.secret, ":"); hasKey {
		o.secret, o.key = name, key
	}
	return len(validation.IsDNS1123Subdomain(o.secret)) == 0 && len(validation.IsConfigMapKey(o.key)) == 0
}

// read the content, without the white space around it. Empty: the origin is not set.
func (o *origin) read(ctx context.Context, client *cluster.Client, namespace string) (string, error) {
	switch {
	case o.file != "":
		content, err := os.ReadFile(o.file)
		if text := strings.TrimSpace(string(content)); err != nil || text != "" {
			return text, err
		}
		return "", fmt.Errorf("the file %s is empty", o.file)
	case o.secret != "":
		data, err := live.SecretData(ctx, client, namespace, o.secret)
		if text := strings.TrimSpace(string(data[o.key])); err != nil || text != "" {
			return text, err
		}
		if data == nil {
			return "", fmt.Errorf("the Secret %s does not exist in namespace %s, or is empty", o.secret, namespace)
		}
		return "", fmt.Errorf("the Secret %s has no key %s: name the key, as in %[1]s:KEY", o.secret, o.key)
	}
	return "", nil
}

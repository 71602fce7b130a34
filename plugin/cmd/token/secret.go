package token

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// An edit of a Secret.
type edit struct {
	// data by key. A nil value removes the key. Empty: there is nothing to change.
	data                map[string][]byte
	labels, annotations map[string]string
	// summary for the user, without values.
	summary string
}

// An editor changes the Secrets of a namespace. The methods of change.Options would print the values.
type editor struct {
	*change.Options

	namespace string
	// log gets a line for each write.
	log io.Writer
}

// read a Secret. One that does not exist has only its name.
func (e editor) read(ctx context.Context, name string) (secret *corev1.Secret, exists bool, err error) {
	secret = &corev1.Secret{}
	secret.Name, secret.Namespace = name, e.namespace
	object, err := e.Cluster.Find(ctx, cluster.Secret(), e.namespace, name)
	if object == nil {
		return secret, false, err
	}
	if err := reconcile.Decode(object, secret); err != nil {
		return nil, true, fmt.Errorf("cannot read Secret %s: %w", name, err)
	}
	return secret, true, nil
}

// update or create a Secret. If another writer was faster, it decides again.
func (e editor) update(ctx context.Context, name string, decide func(secret *corev1.Secret, exists bool) (edit, error)) error {
	outdated := func(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }
	return retry.OnError(wait.Backoff{Steps: 12, Duration: 20 * time.Millisecond, Factor: 1.5, Jitter: 1}, outdated, func() error {
		secret, exists, err := e.read(ctx, name)
		if err != nil {
			return err
		}
		wanted, err := decide(secret, exists)
		if err != nil || len(wanted.data) == 0 {
			return err
		}
		return e.write(ctx, secret, exists, wanted)
	})
}

func (e editor) write(ctx context.Context, secret *corev1.Secret, exists bool, wanted edit) error {
	data := map[string]any{}
	for key, value := range wanted.data {
		if value != nil {
			data[key] = base64.StdEncoding.EncodeToString(value)
		} else if exists {
			data[key] = nil
		}
	}
	object := untyped.New(cluster.Secret(), secret.Namespace, secret.Name, map[string]any{"data": data})
	object.SetResourceVersion(secret.ResourceVersion)
	object.SetLabels(wanted.labels)
	object.SetAnnotations(wanted.annotations)
	if exists {
		return e.Write(e.log, object, "changed", ": "+wanted.summary, func(dryRun bool) error { return e.Cluster.Merge(ctx, object, object.Object, dryRun) })
	}
	return e.Write(e.log, object, "created", ": "+wanted.summary, func(dryRun bool) error { return e.Cluster.Create(ctx, object, dryRun) })
}

// plan the edit of some keys. A value is only set or nil. The list is empty if the Secret does not exist.
func (e editor) plan(
	ctx context.Context, name string, keys map[string]any, caution change.Caution,
) ([]change.Edit, error) {
	secret, err := e.Cluster.Find(ctx, cluster.Secret(), e.namespace, name)
	if secret == nil {
		return nil, err
	}
	return []change.Edit{{Object: secret, Fields: map[string]any{"data": keys}, Caution: caution}}, nil
}

// Package cluster is the plugin's client of the API server.
package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/pager"

	"github.com/function-chroma/function-chroma/internal/exit"
)

const (
	// Manager is the field manager of the plugin's changes. Flux would remove those of a name that begins with kubectl.
	Manager = "chroma-plugin"
	// ManifestManager is the field manager of whole objects. Flux and Helm take its fields
	// over if the object moves to them.
	ManifestManager = "kubectl-chroma"
	// timeout is the default time limit of one request.
	timeout = 5 * time.Second
)

// A Client of one API server. It needs no discovery, since the kinds that the plugin uses have regular plurals.
type Client struct {
	dynamic dynamic.Interface
	http    *http.Client
	config  *rest.Config
	timeout time.Duration
	login   func(context.Context)
	// base is the URL before the path of each Call, which also sends the header.
	base   string
	header http.Header
	// applier is the field manager of Apply.
	applier string
}

// New client. A timeout in the config (--request-timeout) replaces the default.
func New(config *rest.Config) (*Client, error) {
	config = rest.CopyConfig(config)
	// The API server has its own priority and fairness, so the client does not limit itself.
	config.QPS = -1
	wait := cmp.Or(config.Timeout, timeout)
	config.Timeout = 0
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return cut{next: next} })
	direct, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client: %w", err)
	}
	client, err := dynamic.NewForConfigAndClient(config, direct)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client: %w", err)
	}
	address, _, _ := rest.DefaultServerUrlFor(config) // The dynamic client has accepted it.
	base := strings.TrimSuffix(address.String(), "/")
	return &Client{dynamic: client, http: direct, config: config, timeout: wait, login: newLogin(config), base: base, applier: ManifestManager}, nil
}

// Timeout is the time limit of one request.
func (c *Client) Timeout() time.Duration { return c.timeout }

// WithTimeout has another time limit for each request.
func (c *Client) WithTimeout(limit time.Duration) *Client {
	out := *c
	out.timeout = limit
	return &out
}

// WithHeader sends a header with each Call.
func (c *Client) WithHeader(name, value string) *Client {
	out := *c
	out.header = http.Header{}
	maps.Copy(out.header, c.header)
	out.header.Set(name, value)
	return &out
}

// ForChanges applies single fields of an object that others manage, instead of a whole manifest.
func (c *Client) ForChanges() *Client {
	out := *c
	out.applier = Manager
	return &out
}

// Config of the connection.
func (c *Client) Config() *rest.Config { return rest.CopyConfig(c.config) }

func (c *Client) resource(kind schema.GroupVersionKind, namespace string) dynamic.ResourceInterface {
	plural, _ := meta.UnsafeGuessKindToResource(kind)
	return c.dynamic.Resource(plural).Namespace(namespace)
}

// Get an object.
func (c *Client) Get(ctx context.Context, kind schema.GroupVersionKind, namespace, name string) (*unstructured.Unstructured, error) {
	ctx, cancel := c.limited(ctx)
	defer cancel()
	object, err := c.resource(kind, namespace).Get(ctx, name, metav1.GetOptions{})
	return object, c.explain(err, "read", kind, namespace, name)
}

// Find is Get, but returns nil if the object does not exist. It is an error if the API server does not serve the kind, or if
// a proxy answered instead: the object may exist then.
func (c *Client) Find(ctx context.Context, kind schema.GroupVersionKind, namespace, name string) (*unstructured.Unstructured, error) {
	object, err := c.Get(ctx, kind, namespace, name)
	switch {
	case err == nil:
		return object, nil
	case apierrors.IsNotFound(err) && !NoKind(err):
		return nil, nil
	}
	return nil, err
}

// List the objects of a kind, read page by page. An empty namespace means all.
func (c *Client) List(ctx context.Context, kind schema.GroupVersionKind, namespace, labels string) ([]*unstructured.Unstructured, error) {
	return c.list(ctx, kind, namespace, metav1.ListOptions{LabelSelector: labels})
}

// ListWhere is List of those whose fields have the values that a field selector gives.
func (c *Client) ListWhere(ctx context.Context, kind schema.GroupVersionKind, namespace, fields string) ([]*unstructured.Unstructured, error) {
	return c.list(ctx, kind, namespace, metav1.ListOptions{FieldSelector: fields})
}

func (c *Client) list(ctx context.Context, kind schema.GroupVersionKind, namespace string, options metav1.ListOptions) ([]*unstructured.Unstructured, error) {
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		ctx, cancel := c.limited(ctx)
		defer cancel()
		return c.resource(kind, namespace).List(ctx, options)
	})
	var out []*unstructured.Unstructured
	err := pages.EachListItem(ctx, options, func(object runtime.Object) error {
		out = append(out, object.(*unstructured.Unstructured)) //nolint:forcetypeassert // The dynamic client has no others.
		return nil
	})
	return out, c.explain(err, "list", kind, namespace, "")
}

// Apply the fields of an object. Without force, a field of another manager is a conflict.
func (c *Client) Apply(ctx context.Context, object *unstructured.Unstructured, force, dryRun bool) error {
	return c.write(ctx, "apply", object, dryRun, func(ctx context.Context, resource dynamic.ResourceInterface) error {
		options := metav1.ApplyOptions{FieldManager: c.applier, Force: force, DryRun: dryRunOf(dryRun)}
		_, err := resource.Apply(ctx, object.GetName(), object, options)
		return err
	})
}

// Merge fields into an object with a JSON merge patch.
func (c *Client) Merge(ctx context.Context, object *unstructured.Unstructured, fields map[string]any, dryRun bool) error {
	patch, err := json.Marshal(fields)
	if err != nil {
		return fmt.Errorf("cannot encode the change of %s: %w", object.GetName(), err)
	}
	return c.write(ctx, "change", object, dryRun, func(ctx context.Context, resource dynamic.ResourceInterface) error {
		_, err := resource.Patch(ctx, object.GetName(), types.MergePatchType, patch, metav1.PatchOptions{FieldManager: Manager, DryRun: dryRunOf(dryRun)})
		return err
	})
}

// TryPatch returns what a patch by a field manager would make of an object. Like kubectl, it refuses unknown fields.
func (c *Client) TryPatch(
	ctx context.Context, object *unstructured.Unstructured, manager string, kind types.PatchType, patch []byte,
) (result *unstructured.Unstructured, err error) {
	options := metav1.PatchOptions{
		FieldManager: manager, DryRun: dryRunOf(true), FieldValidation: metav1.FieldValidationStrict,
	}
	if kind == types.ApplyPatchType {
		options.Force = new(true)
	}
	err = c.write(ctx, "apply", object, true, func(ctx context.Context, resource dynamic.ResourceInterface) (err error) {
		result, err = resource.Patch(ctx, object.GetName(), kind, patch, options)
		return err
	})
	return result, err
}

// Create an object.
func (c *Client) Create(ctx context.Context, object *unstructured.Unstructured, dryRun bool) error {
	return c.write(ctx, "create", object, dryRun, func(ctx context.Context, resource dynamic.ResourceInterface) error {
		_, err := resource.Create(ctx, object, metav1.CreateOptions{FieldManager: ManifestManager, DryRun: dryRunOf(dryRun)})
		return err
	})
}

// Delete an object, unless another one has its name by now.
func (c *Client) Delete(ctx context.Context, object *unstructured.Unstructured, dryRun bool) error {
	options := metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: new(object.GetUID())}, DryRun: dryRunOf(dryRun)}
	if object.GroupVersionKind() == Job() { // Unlike other kinds, a Job would leave what it owns.
		options.PropagationPolicy = new(metav1.DeletePropagationBackground)
	}
	return c.write(ctx, "delete", object, dryRun, func(ctx context.Context, resource dynamic.ResourceInterface) error {
		return resource.Delete(ctx, object.GetName(), options)
	})
}

func (c *Client) write(
	ctx context.Context, verb string, object *unstructured.Unstructured, dryRun bool, do func(context.Context, dynamic.ResourceInterface) error,
) error {
	ctx, cancel := c.limited(ctx)
	defer cancel()
	kind, namespace := object.GroupVersionKind(), object.GetNamespace()
	err := do(ctx, c.resource(kind, namespace))
	if errors.Is(err, context.DeadlineExceeded) && !dryRun {
		return exit.Errorf(exit.TimedOut, "the request to %s %s got no answer within %s, but it may have taken effect. To wait longer, use --request-timeout",
			verb, describe(kind, namespace, object.GetName()), c.timeout)
	}
	return c.explain(err, verb, kind, namespace, object.GetName())
}

// describe an object, or all objects of a kind if the name is empty.
func describe(kind schema.GroupVersionKind, namespace, name string) string {
	what := kind.Kind
	if name != "" {
		what += " " + name
	}
	if namespace != "" {
		what += " in namespace " + namespace
	}
	return what
}

func dryRunOf(on bool) []string {
	if on {
		return []string{metav1.DryRunAll}
	}
	return nil
}

// explain an error of the API server. For a missing permission, its own message names the verb and the resource.
func (c *Client) explain(err error, verb string, kind schema.GroupVersionKind, namespace, name string) error {
	if err == nil {
		return nil
	}
	what := describe(kind, namespace, name)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return exit.Errorf(exit.TimedOut, "cannot %s %s: no answer within %s. To wait longer, use --request-timeout", verb, what, c.timeout)
	case meta.IsNoMatchError(err), NoKind(err):
		return fmt.Errorf("cannot %s %s: the API server does not serve %s: %w", verb, what, kind.GroupVersion(), err)
	case verb == "read" && apierrors.IsNotFound(err) && (kind == Chroma() || kind == ValdOperatorRelease()):
		return fmt.Errorf("cannot read %s: %w. To list all: kubectl chroma status -A", what, err)
	}
	return fmt.Errorf("cannot %s %s: %w", verb, what, err)
}

// NoKind tells whether the server does not know the kind, rather than the object.
func NoKind(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) && apierrors.IsNotFound(err) && (status.Status().Details == nil || status.Status().Details.Name == "")
}

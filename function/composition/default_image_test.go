package composition_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/requests"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestUnusableDefaultImageStopsOnlyChromasThatNeedIt(t *testing.T) {
	skip.Below(t, level.Merge)
	const variable, field = "variable CHROMA_DEFAULT_IMAGE", "images.default in the installation's settings"
	const before, after = "docker.io/chromadb/chroma:1.5.8", "docker.io/chromadb/chroma:1.5.9"
	cases := map[string]struct {
		environment, input string
		reason             finding.Reason
		setting            string
	}{
		"Latest":        {"docker.io/chromadb/chroma:latest", "", finding.ImageWithoutVersion, variable},
		"NoReference":   {"no image", "", finding.ImageInvalid, variable},
		"TooOld":        {"docker.io/chromadb/chroma:0.6.3", "", finding.VersionNotSupported, variable},
		"NotAllowed":    {"", "example.org/chroma:1.5.9", finding.ImageNotAllowed, field},
		"LatestInInput": {after, "docker.io/chromadb/chroma:latest", finding.ImageWithoutVersion, field},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newDefaults(t)
			c.configure(before, "")
			c.create("older", "")

			c.configure(tc.environment, tc.input)
			c.create("own", after)
			c.create("needs", "")
			c.expect(map[string]images{"older": {Pod: before, Kept: before}, "own": {Pod: after}, "needs": {}})
			for _, kind := range []finding.ConditionType{finding.ServerReady, finding.UpgradeBlocked} {
				_, reason, message := simulator.Condition(c.Get(chroma.GroupVersionKind(), simulator.Namespace, "needs"), string(kind))
				if reason != string(tc.reason) || !strings.Contains(message, tc.setting) || !strings.Contains(message, "Set spec.image") {
					t.Errorf("%s: want %s with %q and the fix, got %s: %s", kind, tc.reason, tc.setting, reason, message)
				}
			}

			c.configure(after, "")
			c.Advance(2 * time.Minute)
			c.settle()
			c.expect(map[string]images{"older": {Pod: before, Kept: before}, "needs": {Pod: after, Kept: after}})
		})
	}
}

// defaults is a simulated cluster whose function restarts with other settings.
type defaults struct {
	*simulator.Cluster
	t        *testing.T
	function *composition.Function
	images   map[string]any
}

// images of a Chroma: that of its Pod, and the default in its status.
type images struct{ Pod, Kept string }

func newDefaults(t *testing.T) *defaults {
	t.Helper()
	c := &defaults{t: t}
	var err error
	config := simulator.Config{
		Crossplane: crossplane.New(crossplane.Line23),
		Composites: []simulator.Composite{{Kind: chroma.GroupVersionKind(), Function: c}},
	}
	if c.Cluster, err = simulator.New(config); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *defaults) RunFunction(ctx context.Context, request *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	request.Input = requests.Struct(c.t, map[string]any{"images": c.images})
	return c.function.RunFunction(ctx, request)
}

func (c *defaults) configure(environment, input string) {
	c.t.Helper()
	var err error
	if c.function, err = composition.New(logging.NewNopLogger(), settings.Environment{DefaultImage: environment},
		func() time.Time { return c.Now() }); err != nil {
		c.t.Fatal(err)
	}
	c.images = map[string]any{"default": input}
}

func (c *defaults) create(name, image string) {
	c.t.Helper()
	object := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"image": image, "storage": map[string]any{"size": "1Gi"}}}}
	object.SetGroupVersionKind(chroma.GroupVersionKind())
	object.SetName(name)
	object.SetNamespace(simulator.Namespace)
	if err := c.Apply(object); err != nil {
		c.t.Fatal(err)
	}
	c.settle()
}

func (c *defaults) settle() {
	c.t.Helper()
	if err := c.Settle(200); err != nil {
		c.t.Fatal(err)
	}
}

func (c *defaults) expect(want map[string]images) {
	c.t.Helper()
	got := map[string]images{}
	for name := range want {
		var found images
		found.Kept, _, _ = unstructured.NestedString(c.Get(chroma.GroupVersionKind(), simulator.Namespace, name).Object, "status", "defaultImage")
		if pod := c.Get(corev1.SchemeGroupVersion.WithKind("Pod"), simulator.Namespace, chroma.PodName(name)); pod != nil {
			containers, _, _ := unstructured.NestedSlice(pod.Object, "spec", "containers")
			found.Pod = containers[0].(map[string]any)["image"].(string)
		}
		got[name] = found
	}
	if diff := cmp.Diff(want, got); diff != "" {
		c.t.Errorf("images: -want, +got:\n%s", diff)
	}
}

package setup

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
)

// RunHook of the Helm chart for an event: takeover, install or delete. The values are those of the chart, as JSON.
func RunHook(ctx context.Context, client *cluster.Client, event, values string, log io.Writer) error {
	var with manifests.Parameters
	if err := json.Unmarshal([]byte(values), &with); err != nil {
		return fmt.Errorf("cannot read the values of the chart: %w", err)
	}
	// These objects belong to the provider, which stays. An invalid Input must not prevent the removal.
	if event == "delete" {
		with.OpenShiftProvider, with.KeepDefault, with.Input = false, false, nil
	}
	rendered, err := manifests.Render(with)
	if err != nil {
		return err
	}
	told := ""
	installation, err := New(client, rendered, func(state string) {
		if state != told {
			told = state
			_, _ = fmt.Fprintln(log, state)
		}
	})
	switch {
	case err != nil:
		return err
	case event == "takeover":
		return installation.handOver(ctx)
	case event == "delete":
		return installation.Remove(ctx)
	}
	if err := installation.createShared(ctx); err != nil {
		return err
	}
	err = installation.Finish(ctx, func(ctx context.Context, object *unstructured.Unstructured) error {
		return client.Apply(ctx, object, true, false)
	})
	// Helm 3 compares the packages with the last successful release, so an upgrade to that version would not change them.
	if exit.CodeOf(err) == exit.Refused {
		return fmt.Errorf("%w\nTo return to the previous version, use helm rollback, not helm upgrade", err)
	}
	return err
}

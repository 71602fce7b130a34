package valdprobe

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// MetricsPath is the discovery document of the metrics API. Every user may read it, and the metrics server itself answers.
const MetricsPath = "/apis/metrics.k8s.io/v1beta1"

// Metrics finds a missing or unavailable metrics API. After an error, its state is unknown.
func Metrics(ctx context.Context, client *cluster.Client) (finding.Finding, error) {
	err := client.Call(ctx, http.MethodGet, MetricsPath, nil, nil)
	plain, _ := errors.AsType[cluster.ServerError](err)
	switch {
	case err == nil:
		return finding.Finding{}, nil
	case apierrors.IsNotFound(err), plain.Code == http.StatusNotFound:
		return finding.New(finding.MetricsAPIMissing, nil), nil
	case apierrors.IsServiceUnavailable(err), plain.Code == http.StatusServiceUnavailable:
		return finding.New(finding.MetricsAPIUnavailable, nil), nil
	}
	return finding.Finding{}, fmt.Errorf("cannot ask the metrics API: %w", err)
}

package releases

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// functionMetrics adds the metrics of a function that has refused a call.
func (t tree) functionMetrics(ctx context.Context, to surface) (err error) {
	addresses, err := freeAddresses(ctx, 2)
	if err != nil {
		return err
	}
	calls, metrics := addresses[0], "http://"+addresses[1]+"/metrics"
	stop, err := start(ctx, metrics, t.program(programFunction), "--insecure", "--address="+calls, "--metrics-address="+addresses[1])
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	connection, err := grpc.NewClient(calls, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer connection.Close()
	if _, err := fnv1.NewFunctionRunnerServiceClient(connection).RunFunction(ctx, &fnv1.RunFunctionRequest{}); err != nil {
		return err
	}
	return scrape(ctx, to, programFunction, metrics)
}

// agentMetrics adds the metrics of an agent whose proxy has refused a request.
func (t tree) agentMetrics(ctx context.Context, to surface, volume string) (err error) {
	addresses, err := freeAddresses(ctx, 2)
	if err != nil {
		return err
	}
	tokens := t.program("tokens")
	if err := os.MkdirAll(tokens, 0o700); err != nil {
		return err
	}
	watching, err := t.agent("").watch(ctx, volume, "http://"+addresses[0], "--tokens="+tokens, "--proxy="+addresses[1], "--continuous")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, watching.stop()) }()
	if _, _, err := call(ctx, http.MethodGet, "http://"+addresses[1]+"/api/v2/auth/identity"); err != nil {
		return err
	}
	return scrape(ctx, to, programAgent, watching.url+"/metrics")
}

// gatewayMetrics adds the metrics of a gateway whose server is away.
func (t tree) gatewayMetrics(ctx context.Context, to surface) (err error) {
	addresses, err := freeAddresses(ctx, 4)
	if err != nil {
		return err
	}
	metrics := "http://" + addresses[0] + "/metrics"
	stop, err := start(ctx, metrics, t.program(programAgent), "gateway", "--address="+addresses[0], "--proxy="+addresses[1], "--hibernated="+addresses[2],
		"--server=http://"+addresses[3])
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	return scrape(ctx, to, "gateway", metrics)
}

// scrape the metrics of a program, except those of the Go runtime and of the process: they depend on the platform.
func scrape(ctx context.Context, to surface, program, url string) error {
	_, text, err := call(ctx, http.MethodGet, url)
	if err != nil {
		return err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	for name, family := range families {
		if strings.HasPrefix(name, "go_") || strings.HasPrefix(name, "process_") {
			continue
		}
		to.add("metric", program, name, strings.ToLower(family.GetType().String()))
		for _, metric := range family.GetMetric() {
			for _, label := range metric.GetLabel() {
				to.add("metric", program, name, "label", label.GetName())
			}
		}
	}
	return err
}

// stateValues are the Helm values for kube-state-metrics.
type stateValues struct {
	Chart struct {
		CustomResourceState struct {
			Config struct {
				Spec struct {
					Resources []struct {
						stateLabels

						MetricNamePrefix string        `json:"metricNamePrefix"`
						Metrics          []stateMetric `json:"metrics"`
					} `json:"resources"`
				} `json:"spec"`
			} `json:"config"`
		} `json:"customResourceState"`
	} `json:"kube-state-metrics"`
}

type stateMetric struct {
	stateLabels

	Name string `json:"name"`
	Each struct {
		Type     string      `json:"type"`
		Gauge    stateLabels `json:"gauge"`
		Info     stateLabels `json:"info"`
		StateSet stateLabels `json:"stateSet"`
	} `json:"each"`
}

type stateLabels struct {
	LabelsFromPath map[string][]string `json:"labelsFromPath"`
	LabelName      string              `json:"labelName"`
}

// stateMetrics adds the metrics that kube-state-metrics has with the example's configuration.
func (t tree) stateMetrics(_ context.Context, to surface) error {
	const file = "examples/monitoring/kube-state-metrics.yaml"
	values := stateValues{}
	if err := readYAML(filepath.Join(t.source, file), &values); err != nil {
		return err
	}
	for _, resource := range values.Chart.CustomResourceState.Config.Spec.Resources {
		for _, metric := range resource.Metrics {
			name := "metric kube-state-metrics " + resource.MetricNamePrefix + "_" + metric.Name
			to.add(name, strings.ToLower(metric.Each.Type))
			for _, labels := range []stateLabels{resource.stateLabels, metric.stateLabels, metric.Each.Gauge, metric.Each.Info, metric.Each.StateSet} {
				for label := range labels.LabelsFromPath {
					to.add(name, "label", label)
				}
				if labels.LabelName != "" {
					to.add(name, "label", labels.LabelName)
				}
			}
		}
	}
	return nil
}

package logs

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// allComponents of all versions of distributed Chroma, each once.
func allComponents() []chart.Component {
	var out []chart.Component
	for _, version := range distributed.Versions() {
		for _, one := range version.Components {
			if !slices.ContainsFunc(out, func(other chart.Component) bool { return other.Workload == one.Workload }) {
				out = append(out, one)
			}
		}
	}
	return out
}

// findComponent by its name in the spec, or by the name of its workload: queryService or query-service.
func findComponent(among []chart.Component, name string) (chart.Component, error) {
	names := make([]string, 0, len(among))
	for _, one := range among {
		if name == one.Name || name == one.Workload || name == strings.TrimPrefix(one.Workload, "rust-") {
			return one, nil
		}
		names = append(names, one.Name)
	}
	return chart.Component{}, exit.Errorf(exit.Usage, "unknown component %q. The components are: %s", name, strings.Join(names, ", "))
}

// withoutComponents is the error about --component for a single-node Chroma.
func withoutComponents(object *unstructured.Unstructured) error {
	return exit.Errorf(exit.Usage, "%s has one server and no components: omit --component", change.Name(object))
}

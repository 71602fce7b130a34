package explain

import (
	_ "embed"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

//go:embed limits.yaml
var limitsFile []byte

// Limits returns the rare limits of the guarantees, by the reason in whose entry they stand.
func Limits() (limits map[finding.Reason][]string, err error) {
	if err := yaml.UnmarshalStrict(limitsFile, &limits); err != nil {
		return nil, fmt.Errorf("cannot read the limits of the reasons: %w", err)
	}
	return limits, nil
}

// listOfLimits below a title. Without limits, it is empty.
func listOfLimits(palette terminal.Palette, limits []string) string {
	if len(limits) == 0 {
		return ""
	}
	const bullet, indent = "  - ", "    "
	var list strings.Builder
	for _, limit := range limits {
		list.WriteString(bullet + strings.Join(terminal.Wrap(limit, terminal.DefaultWidth-len(indent)), "\n"+indent) + "\n")
	}
	return "\n" + palette.Strong("Limits") + "\n" + list.String()
}

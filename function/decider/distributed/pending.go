package distributed

import (
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// restartFinding names the components that keep an earlier Pod template. A template has the checksum of the config
// file, so this also finds each new setting.
func (s system) restartFinding() finding.Finding {
	var kept []string
	for _, component := range s.version.Components {
		if s.keepsTemplate(component.Name) {
			kept = append(kept, component.Workload)
		}
	}
	if len(kept) == 0 {
		return finding.New(finding.SettingsCurrent, nil)
	}
	return finding.New(finding.SettingsOutdated, finding.Facts{"components": strings.Join(kept, ", ")})
}

package releases

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
	api "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// TestVolumesEncodeTheirFields backs TestSurface, which reads only the fields of these types.
func TestVolumesEncodeTheirFields(t *testing.T) {
	type (
		agentFields  report.Volume
		pluginFields api.Volume
	)
	agent := report.Volume{Size: 1, Collections: 2, Records: 3, LogSize: 4, LogKept: true, VectorSize: 5}
	plugin := api.Volume{Size: 1, Collections: 2, Records: 3, LogSize: 4, LogKept: true}
	for name, tc := range map[string]struct{ value, fields any }{
		"Agent":       {agent, agentFields(agent)},
		"AgentZeros":  {report.Volume{}, agentFields{}},
		"Plugin":      {plugin, pluginFields(plugin)},
		"PluginZeros": {api.Volume{}, pluginFields{}},
	} {
		t.Run(name, func(t *testing.T) {
			encode := func(value any) string {
				text, err := json.Marshal(value)
				if err != nil {
					t.Fatal(err)
				}
				return string(text)
			}
			if diff := cmp.Diff(encode(tc.fields), encode(tc.value)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

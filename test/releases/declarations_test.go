package releases

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	api "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// TestVolumeEncodesItsFields backs TestSurface, which reads only the fields of this type.
func TestVolumeEncodesItsFields(t *testing.T) {
	type pluginFields api.Volume
	plugin := api.Volume{Size: 1, Collections: 2, Records: 3, LogSize: 4, LogKept: true}
	for name, tc := range map[string]struct{ value, fields any }{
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

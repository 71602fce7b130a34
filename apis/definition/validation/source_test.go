package validation

import (
	"fmt"
	"testing"

	"github.com/function-chroma/function-chroma/apis/definition"
)

func TestOnlyUsedSourceCanBeRemoved(t *testing.T) {
	const early, image = "source cannot be removed", "chromadb/chroma:1.5.9"
	with := fmt.Sprintf(sourced, "snapshot: latest")
	restore := func(data string) map[string]any {
		return map[string]any{"image": image, "restore": map[string]any{"data": data}}
	}
	for name, tc := range map[string]struct {
		old, spec string
		status    map[string]any
		want      string
	}{
		"NotReconciled":  {with, sized, nil, early},
		"NotBegun":       {with, sized, map[string]any{"phase": "Creating"}, early},
		"WritesRecords":  {with, sized, restore("New"), early},
		"Restored":       {with, sized, restore("InUse"), ""},
		"EarlierRelease": {with, sized, map[string]any{"image": image}, ""},
		"Added":          {sized, with, restore("InUse"), "source cannot change"},
	} {
		for _, kind := range []definition.Kind{definition.KindChroma, definition.KindChromaClaim} {
			old := chroma(t, "Chroma", "demo", tc.old)
			if tc.status != nil {
				old["status"] = tc.status
			}
			checkErrors(t, name, validator(t, kind).Validate(chroma(t, "Chroma", "demo", tc.spec), old), tc.want)
		}
	}
}

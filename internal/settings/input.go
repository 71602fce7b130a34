package settings

import (
	"encoding/json"
	"fmt"
	"maps"
)

// DecodeInput of an installation from JSON. An empty text has no settings.
func DecodeInput(text string) (map[string]any, error) {
	if text == "" {
		return nil, nil
	}
	var content map[string]any
	if err := json.Unmarshal([]byte(text), &content); err != nil {
		return nil, fmt.Errorf("cannot read the Input of the installation: %w", err)
	}
	return content, nil
}

// Overlay the Input of a composition step on that of the installation. A section of the step replaces the whole section: a mix of two
// valid sections can be invalid.
func Overlay(installation, step map[string]any) map[string]any {
	if len(installation) == 0 {
		return step
	}
	out := maps.Clone(installation)
	maps.Copy(out, step)
	return out
}

package report

import (
	"encoding/json"
	"fmt"
)

// MarshalJSON leaves out the figures that the agent could not read. A zero would be false.
func (v Volume) MarshalJSON() ([]byte, error) {
	type plain Volume
	var value any = plain(v)
	if v.ContentUnknown {
		value = struct {
			plain

			LogSize     *int64 `json:"logSize,omitempty"`
			LogKept     *bool  `json:"logKept,omitempty"`
			Collections *int64 `json:"collections,omitempty"`
			Records     *int64 `json:"records,omitempty"`
			VectorSize  *int64 `json:"vectorSize,omitempty"`
		}{plain: plain(v)}
	}
	text, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("cannot encode the volume: %w", err)
	}
	return text, nil
}

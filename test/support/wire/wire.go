// Package wire copies objects as a function receives them.
package wire

import "encoding/json"

// Object copies an object or an apply configuration. All numbers become float64, as protobuf carries them.
func Object(object any) map[string]any {
	return value(object).(map[string]any) //nolint:forcetypeassert // Only objects are sent.
}

func value(from any) any {
	switch typed := from.(type) {
	case map[string]any:
		out := make(map[string]any, len(typed))
		for key, child := range typed {
			out[key] = value(child)
		}
		return out
	case []any:
		out := make([]any, len(typed))
		for i, child := range typed {
			out[i] = value(child)
		}
		return out
	case nil, string, bool, float64:
		return from
	case int64:
		return float64(typed)
	}
	text, err := json.Marshal(from)
	if err != nil {
		panic(err)
	}
	var out any
	if err := json.Unmarshal(text, &out); err != nil {
		panic(err)
	}
	return out
}

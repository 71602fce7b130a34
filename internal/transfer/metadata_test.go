package transfer

import (
	"encoding/json"
	"testing"
)

func TestSameMetadata(t *testing.T) {
	for name, tc := range map[string]struct {
		a, b string
		want bool
	}{
		"NoneAndEmpty":  {`null`, `{}`, true},
		"OtherKey":      {`{"a": 1}`, `{"b": 1}`, false},
		"SurplusKey":    {`{"a": 1}`, `{"a": 1, "b": 1}`, false},
		"IntegerFloat":  {`{"a": 1}`, `{"a": 1.0}`, false},
		"LargeIntegers": {`{"a": 9223372036854775807}`, `{"a": 9223372036854775806}`, false},
		"LastDigit":     {`{"a": [0.30000000000000004]}`, `{"a": [3e-1]}`, true},
		"FourteenthOne": {`{"a": 0.30000000000001}`, `{"a": 0.3}`, false},
		"Escapes":       {`{"a": "\u003c"}`, `{"a": "<"}`, true},
		"TextNumber":    {`{"a": "1"}`, `{"a": 1}`, false},
		"OrderOfList":   {`{"a": [1, 2]}`, `{"a": [2, 1]}`, false},
		"ListOfOne":     {`{"a": [1]}`, `{"a": 1}`, false},
		"Sparse":        {`{"a": {"indices": [1], "values": [1.0]}}`, `{"a": {"values": [1.0], "indices": [2]}}`, false},
	} {
		var a, b Metadata
		if json.Unmarshal([]byte(tc.a), &a) != nil || json.Unmarshal([]byte(tc.b), &b) != nil {
			t.Fatalf("%s: no JSON", name)
		}
		if got := SameMetadata(a, b); got != tc.want || SameMetadata(b, a) != tc.want {
			t.Errorf("%s: SameMetadata(%s, %s): want %t in both orders, got %t", name, tc.a, tc.b, tc.want, got)
		}
	}
}

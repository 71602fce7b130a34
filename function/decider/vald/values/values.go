// Package values says what Vald's chart makes of a ValdRelease. A missing value has the default of the chart v1.8.0.
package values

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/release"
)

// Values are the spec of a ValdRelease. Its numbers can be int64 or float64.
type Values map[string]any

// Of returns the values of a ValdRelease.
func Of(manifest map[string]any) Values {
	spec, _ := manifest["spec"].(map[string]any)
	return spec
}

// AsSpec returns a ValdRelease that has only these values.
func (v Values) AsSpec() map[string]any { return map[string]any{"spec": map[string]any(v)} }

// At returns the value at a path like agent.ngt.dimension, or nil.
func (v Values) At(path string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(v, strings.Split(path, ".")...)
	return value
}

// Text returns the string at a path, or the default if it is missing or empty.
func (v Values) Text(path, otherwise string) string {
	text, _ := v.At(path).(string)
	return cmp.Or(text, otherwise)
}

// Flag returns the boolean at a path, or the default.
func (v Values) Flag(path string, otherwise bool) bool {
	if flag, ok := v.At(path).(bool); ok {
		return flag
	}
	return otherwise
}

// Number returns the integer at a path, or the default.
func (v Values) Number(path string, otherwise int64) int64 {
	switch number := v.At(path).(type) {
	case int64:
		return number
	case float64:
		return int64(number)
	}
	return otherwise
}

// With returns the values with one of them replaced. The original is unchanged.
func (v Values) With(path string, value any) Values {
	key, rest, nested := strings.Cut(path, ".")
	if nested {
		value = map[string]any(Values{}.With(rest, value))
	}
	return release.Overlay(v, map[string]any{key: value})
}

// Equal says whether both have the same values. It compares their JSON, in which int64 and float64 look the same.
func (v Values) Equal(other Values) bool {
	first, err := json.Marshal(v)
	second, otherErr := json.Marshal(other)
	return err == nil && otherErr == nil && bytes.Equal(first, second)
}

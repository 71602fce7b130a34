// Package release merges ValdReleases and checks them against their schema.
package release

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/function-chroma/function-chroma/internal/quantity"
)

// Conform reduces a document of a user to what counts in a ValdRelease: spec, and the labels and annotations of metadata.
// Unknown members are dropped, as the API server would prune them. A wrong type is an error, as the API server would
// refuse it. Nulls stay: laid over another document, a null removes. The error has the path below the given one.
func Conform(document map[string]any, path *field.Path) (map[string]any, error) {
	out := make(map[string]any, 2)
	if spec, ok := document["spec"]; ok {
		nodes := Schema()
		conformed, err := nodes[len(nodes)-1].conform(spec, path.Child("spec"))
		if err != nil {
			return nil, err
		}
		out["spec"] = conformed
	}
	if metadata, ok := document["metadata"]; ok {
		conformed, err := conformMetadata(metadata, path.Child("metadata"))
		if err != nil {
			return nil, err
		}
		out["metadata"] = conformed
	}
	return out, nil
}

// Unknown are the paths of a document that a ValdRelease does not have, sorted.
func Unknown(document map[string]any, path *field.Path) []string {
	root := Node{Type: "object", Properties: map[string]int{"spec": len(Schema()) - 1}}
	document = maps.Clone(document)
	for _, key := range []string{"apiVersion", "kind", "metadata"} {
		delete(document, key)
	}
	return root.unknown(document, path)
}

func (n *Node) unknown(value any, path *field.Path) []string {
	var paths []string
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if index, known := n.Properties[key]; known {
				paths = append(paths, Schema()[index].unknown(v[key], path.Child(key))...)
			} else if n.Type == "object" && !n.Free {
				paths = append(paths, path.Child(key).String())
			}
		}
	case []any:
		for i, item := range v {
			if n.Items != nil {
				paths = append(paths, Schema()[*n.Items].unknown(item, path.Index(i))...)
			}
		}
	}
	return paths
}

func conformMetadata(value any, path *field.Path) (any, error) {
	if value == nil {
		return nil, nil // A null removes.
	}
	metadata, ok := value.(map[string]any)
	if !ok {
		return nil, mismatch(path, "an object", value)
	}
	out := make(map[string]any, 2)
	for _, key := range []string{"annotations", "labels"} {
		member, ok := metadata[key]
		if !ok {
			continue
		}
		texts, isObject := member.(map[string]any)
		if !isObject && member != nil {
			return nil, mismatch(path.Child(key), "an object", member)
		}
		for _, name := range slices.Sorted(maps.Keys(texts)) {
			if _, isText := texts[name].(string); !isText && texts[name] != nil {
				return nil, mismatch(path.Child(key, name), "a string", texts[name])
			}
		}
		out[key] = member
	}
	return out, nil
}

// conform a value to its node. The value is not changed.
func (n *Node) conform(value any, path *field.Path) (any, error) {
	if value == nil {
		return nil, nil // A null removes.
	}
	switch n.Type {
	case "object":
		return n.conformObject(value, path)
	case "array":
		return n.conformArray(value, path)
	case "string":
		text, ok := value.(string)
		switch {
		case !ok:
			return nil, mismatch(path, "a string", value)
		case len(n.Enum) > 0 && !slices.Contains(n.Enum, text):
			return nil, mismatch(path, "one of "+strings.Join(n.Enum, ", "), value)
		case n.Pattern != nil && !n.Pattern.MatchString(text):
			return nil, mismatch(path, "text that matches "+n.Pattern.String(), value)
		}
		return value, nil
	case "boolean":
		if _, ok := value.(bool); !ok {
			return nil, mismatch(path, "a boolean", value)
		}
		return value, nil
	case "integer", "number":
		return n.conformNumber(whole(value), path)
	}
	return conformFree(value, path)
}

func (n *Node) conformNumber(value any, path *field.Path) (any, error) {
	integer, isInteger := value.(int64)
	number, isNumber := value.(float64)
	if isInteger {
		number = float64(integer)
	}
	switch {
	case n.Type == "integer" && !isInteger:
		return nil, mismatch(path, "an integer", value)
	case !isInteger && !isNumber:
		return nil, mismatch(path, "a number", value)
	case n.Minimum != nil && number < *n.Minimum:
		return nil, mismatch(path, fmt.Sprintf("at least %v", *n.Minimum), value)
	case n.Maximum != nil && number > *n.Maximum:
		return nil, mismatch(path, fmt.Sprintf("at most %v", *n.Maximum), value)
	}
	return value, nil
}

func (n *Node) conformObject(value any, path *field.Path) (any, error) {
	object, ok := value.(map[string]any)
	if !ok {
		return nil, mismatch(path, "an object", value)
	}
	out := make(map[string]any, len(object))
	// In order: a condition has the first error, and must not change.
	for _, key := range slices.Sorted(maps.Keys(object)) {
		index, known := n.Properties[key]
		var conformed any
		var err error
		switch {
		case known:
			conformed, err = Schema()[index].conform(object[key], path.Child(key))
		case n.Free:
			conformed, err = conformFree(object[key], path.Child(key))
		default:
			continue
		}
		if err == nil && key == "resources" {
			err = canonicalize(conformed, path.Child(key))
		}
		if err != nil {
			return nil, err
		}
		out[key] = conformed
	}
	return out, nil
}

func (n *Node) conformArray(value any, path *field.Path) (any, error) {
	array, ok := value.([]any)
	if !ok {
		return nil, mismatch(path, "an array", value)
	}
	conform := conformFree
	if n.Items != nil {
		conform = Schema()[*n.Items].conform
	}
	out := make([]any, 0, len(array))
	for i, item := range array {
		if item == nil && n.Items != nil {
			return nil, fmt.Errorf("%s: must not be null", path.Index(i))
		}
		conformed, err := conform(item, path.Index(i))
		if err != nil {
			return nil, err
		}
		out = append(out, withoutNulls(conformed))
	}
	return out, nil
}

// conformFree keeps all members, with whole numbers as integers and canonical quantities below resources.
func conformFree(value any, path *field.Path) (any, error) {
	switch value.(type) {
	case map[string]any:
		return (&Node{Free: true}).conformObject(value, path)
	case []any:
		return (&Node{}).conformArray(value, path)
	}
	return whole(value), nil
}

// canonicalize the quantities of a container's resources, like 0.5 to 500m. The Vald Operator and the API server do, too.
// The value is a conformed one, and is changed.
func canonicalize(value any, path *field.Path) error {
	resources, _ := value.(map[string]any)
	for _, key := range []string{"limits", "requests"} {
		amounts, _ := resources[key].(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(amounts)) {
			if amounts[name] == nil {
				continue // A null removes.
			}
			text := fmt.Sprint(amounts[name])
			if number, ok := amounts[name].(float64); ok {
				text = strconv.FormatFloat(number, 'f', -1, 64)
			}
			amount, err := quantity.Parse(text)
			if err != nil {
				return mismatch(path.Child(key, name), "a quantity", amounts[name])
			}
			amounts[name] = amount.String()
		}
	}
	return nil
}

// whole numbers are integers, however they are written: 3, 3.0 or 1e3.
func whole(value any) any {
	switch v := value.(type) {
	case int:
		return int64(v)
	case float64:
		// 2^63 is no int64. Each whole float64 below it is one.
		if v == math.Trunc(v) && v >= math.MinInt64 && v < math.MaxInt64 {
			return int64(v)
		}
	}
	return value
}

func mismatch(path *field.Path, want string, got any) error {
	shown := fmt.Sprint(got)
	switch v := got.(type) {
	case nil:
		shown = "null"
	case map[string]any:
		shown = "an object"
	case []any:
		shown = "an array"
	case string:
		shown = fmt.Sprintf("%.64q", v)
	}
	return fmt.Errorf("%s: must be %s, not %s", path, want, shown)
}

package store

import (
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Message is the object as functions receive it. It is made once for each version and must not be changed.
func (s *Store) Message(object *unstructured.Unstructured) (*structpb.Struct, error) {
	r := s.records[KeyOf(object)]
	if r == nil {
		r = &record{}
	}
	message, err := encode(object.Object, r.encoded)
	if err != nil {
		return nil, fmt.Errorf("cannot encode %s: %w", KeyOf(object), err)
	}
	if r.object == object {
		r.encoded = encoding{value: object.Object, message: message}
	}
	return message.GetStructValue(), nil
}

// An encoding is a JSON value with its message.
type encoding struct {
	value   any
	message *structpb.Value
}

// encode a value. The result shares all unchanged parts with the encoding of an earlier version.
func encode(value any, earlier encoding) (*structpb.Value, error) {
	if earlier.message == nil {
		return structpb.NewValue(value)
	}
	if untyped.Same(value, earlier.value) {
		return earlier.message, nil
	}
	switch value := value.(type) {
	case map[string]any:
		return encodeMap(value, earlier)
	case []any:
		return encodeList(value, earlier)
	}
	return structpb.NewValue(value)
}

func encodeMap(value map[string]any, earlier encoding) (*structpb.Value, error) {
	values, _ := earlier.value.(map[string]any)
	messages := earlier.message.GetStructValue().GetFields()
	out := &structpb.Struct{Fields: make(map[string]*structpb.Value, len(value))}
	for key, item := range value {
		message, err := encode(item, encoding{values[key], messages[key]})
		if err != nil {
			return nil, err
		}
		out.Fields[key] = message
	}
	return structpb.NewStructValue(out), nil
}

func encodeList(value []any, earlier encoding) (*structpb.Value, error) {
	values, _ := earlier.value.([]any)
	messages := earlier.message.GetListValue().GetValues()
	out := &structpb.ListValue{Values: make([]*structpb.Value, len(value))}
	for i, item := range value {
		var earlierItem encoding
		if i < len(values) {
			earlierItem = encoding{values[i], messages[i]}
		}
		message, err := encode(item, earlierItem)
		if err != nil {
			return nil, err
		}
		out.Values[i] = message
	}
	return structpb.NewListValue(out), nil
}

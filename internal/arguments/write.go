package arguments

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A Command is a pointer to the arguments of one command, like Prepare.
type Command interface{ name() string }

// Write returns a command as the arguments of a container, in the order of its fields. It leaves out a switch that has
// its default, and an empty field without the tag "required" or "always".
func Write(command Command) []string {
	written := []string{command.name()}
	eachFlag(reflect.ValueOf(command).Elem(), "--", func(name string, tag reflect.StructTag, field reflect.Value) {
		switch {
		case field.Kind() == reflect.Bool:
			if field.Bool() != (tag.Get("default") == "true") {
				written = append(written, strings.TrimSuffix(name+"="+strconv.FormatBool(field.Bool()), "=true"))
			}
		case !field.IsZero() || has(tag, "required") || has(tag, "always"):
			for _, value := range format(field.Interface()) {
				written = append(written, name+"="+value)
			}
		}
	})
	return written
}

// format returns one value for each time that the flag is written.
func format(field any) (values []string) {
	switch field := field.(type) {
	case []string:
		return field
	case *time.Time:
		return []string{field.UTC().Format(time.RFC3339)}
	case compatibility.Version:
		text, _ := field.MarshalText() // It never fails.
		return []string{string(text)}
	case []compatibility.Version:
		for _, version := range field {
			values = append(values, format(version)...)
		}
	case compatibility.Overrides:
		for _, key := range compatibility.Allowances() {
			if field[key] != "" {
				values = append(values, key+"="+field[key])
			}
		}
	case map[string]int:
		for _, key := range slices.Sorted(maps.Keys(field)) {
			if field[key] > 0 {
				values = append(values, key+"="+strconv.Itoa(field[key]))
			}
		}
	case map[string]ValdRestart:
		if len(field) > 0 {
			text, _ := json.Marshal(field) //nolint:errchkjson // It has only numbers and the times of Pods.
			return []string{string(text)}
		}
	default:
		return []string{fmt.Sprint(field)}
	}
	return values
}

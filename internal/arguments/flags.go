package arguments

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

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
			if field.Bool() != isOnByDefault(tag) {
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

// Parse reads what Write of any release has written. It skips unknown flags, and reads the other flags even after a
// wrong value. It does not use kong, with which the linker would keep every exported method in the plugin.
func Parse[T any, C interface {
	*T
	Command
}](written []string) (command T, err error) {
	eachFlag(reflect.ValueOf(&command).Elem(), "--", func(name string, tag reflect.StructTag, field reflect.Value) {
		if field.Kind() == reflect.Bool {
			field.SetBool(isOnByDefault(tag))
		}
		for _, argument := range written {
			if found, value, _ := strings.Cut(argument, "="); found == name {
				if wrong := set(field.Addr().Interface(), value); wrong != nil {
					err = errors.Join(err, fmt.Errorf("%s: %w", name, wrong))
				}
			}
		}
	})
	return command, err
}

// eachFlag visits the fields of a struct under the names that kong gives them.
func eachFlag(of reflect.Value, prefix string, visit func(name string, tag reflect.StructTag, field reflect.Value)) {
	for field, value := range of.Fields() {
		if value.Kind() == reflect.Struct && has(field.Tag, "embed") {
			eachFlag(value, prefix+field.Tag.Get("prefix"), visit)
		} else {
			visit(prefix+cmp.Or(field.Tag.Get("name"), dashed(field.Name)), field.Tag, value)
		}
	}
}

// dashed turns KeepLog into keep-log. A field with an acronym needs the tag "name".
func dashed(name string) string {
	var out []rune
	for i, letter := range name {
		if i > 0 && unicode.IsUpper(letter) {
			out = append(out, '-')
		}
		out = append(out, unicode.ToLower(letter))
	}
	return string(out)
}

func has(tag reflect.StructTag, key string) bool {
	_, found := tag.Lookup(key)
	return found
}

func isOnByDefault(tag reflect.StructTag) bool { return tag.Get("default") == "true" }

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
	default:
		return []string{fmt.Sprint(field)}
	}
	return values
}

// set reads one value into the field that a pointer names.
func set(field any, value string) (err error) {
	key, ofKey, _ := strings.Cut(value, "=")
	switch field := field.(type) {
	case *string:
		*field = value
	case *[]string:
		*field = append(*field, value)
	case *bool:
		*field, err = strconv.ParseBool(cmp.Or(value, "true"))
	case **time.Time:
		*field, err = pointer(time.Parse(time.RFC3339, value))
	case **time.Duration:
		*field, err = pointer(time.ParseDuration(value))
	case *compatibility.Version:
		err = field.UnmarshalText([]byte(value))
	case *[]compatibility.Version:
		var version compatibility.Version
		if err = set(&version, value); err == nil {
			*field = append(*field, version)
		}
	case *compatibility.Overrides:
		put(field, key, ofKey)
	case *map[string]int:
		var count int
		if count, err = strconv.Atoi(ofKey); err == nil {
			put(field, key, count)
		}
	default:
		err = fmt.Errorf("cannot read a flag of the type %T", field)
	}
	return err
}

func pointer[T any](value T, err error) (*T, error) {
	if err != nil {
		return nil, err
	}
	return &value, nil
}

func put[M ~map[string]V, V any](field *M, key string, value V) {
	if *field == nil {
		*field = M{}
	}
	(*field)[key] = value
}

package arguments

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A Command is a pointer to the arguments of one command, like Prepare.
type Command interface {
	// flags returns the name of the command, and its flags in the order in which they are written.
	flags() (string, []flag)
}

// Write a command as the arguments of a container.
func Write(command Command) []string {
	name, flags := command.flags()
	written := []string{name}
	for _, f := range flags {
		for _, value := range f.values() {
			if f.isSwitch && value == "true" {
				written = append(written, "--"+f.name)
			} else {
				written = append(written, "--"+f.name+"="+value)
			}
		}
	}
	return written
}

// Parse what Write of any release has written. It skips unknown flags, and reads the other flags even after a wrong value. It does not use
// kong, with which the linker would keep every exported method in the plugin.
func Parse[T any, C interface {
	*T
	Command
}](written []string) (command T, err error) {
	_, flags := C(&command).flags()
	for _, f := range flags {
		if f.isSwitch {
			err = errors.Join(err, f.set("")) // The default.
		}
		for _, argument := range written {
			name, value, hasValue := strings.Cut(argument, "=")
			if name != "--"+f.name {
				continue
			}
			if f.isSwitch && !hasValue {
				value = "true"
			}
			if wrong := f.set(value); wrong != nil {
				err = errors.Join(err, fmt.Errorf("%s: %w", name, wrong))
			}
		}
	}
	return command, err
}

// A flag connects a name with a field.
type flag struct {
	name string
	// isSwitch says that the name alone means true.
	isSwitch bool
	// values to write, each as an argument of its own.
	values func() []string
	// set the field from one value.
	set func(value string) error
}

// optional leaves out an empty value.
func optional(f flag) flag {
	values := f.values
	f.values = func() []string { return slices.DeleteFunc(values(), func(value string) bool { return value == "" }) }
	return f
}

func text(name string, field *string) flag {
	return flag{
		name:   name,
		values: func() []string { return []string{*field} },
		set:    func(value string) error { *field = value; return nil },
	}
}

// texts are written in their order, each as a flag of its own.
func texts(name string, field *[]string) flag {
	return flag{
		name:   name,
		values: func() []string { return *field },
		set:    func(value string) error { *field = append(*field, value); return nil },
	}
}

// boolean is written only if it differs from its default.
func boolean(name string, field *bool, byDefault bool) flag {
	return flag{
		name: name, isSwitch: true,
		values: func() []string {
			if *field == byDefault {
				return nil
			}
			return []string{strconv.FormatBool(*field)}
		},
		set: func(value string) (err error) {
			*field, err = strconv.ParseBool(cmp.Or(value, strconv.FormatBool(byDefault)))
			return err //nolint:wrapcheck // Parse adds the name of the flag.
		},
	}
}

func version(name string, field *compatibility.Version) flag {
	return flag{
		name:   name,
		values: func() []string { return []string{versionText(*field)} },
		set:    func(value string) error { return field.UnmarshalText([]byte(value)) },
	}
}

func versionList(name string, field *[]compatibility.Version) flag {
	return flag{
		name: name,
		values: func() (values []string) {
			for _, one := range *field {
				values = append(values, versionText(one))
			}
			return values
		},
		set: func(value string) error {
			one := compatibility.Version{}
			err := one.UnmarshalText([]byte(value))
			if err == nil {
				*field = append(*field, one)
			}
			return err
		},
	}
}

func versionText(version compatibility.Version) string {
	written, _ := version.MarshalText() // It never fails.
	return string(written)
}

// allowances are the annotations that allow a version, as KEY=VALUE.
func allowances(name string, field *map[string]string) flag {
	return flag{
		name: name,
		values: func() (values []string) {
			for _, key := range compatibility.Allowances() {
				if value := (*field)[key]; value != "" {
					values = append(values, key+"="+value)
				}
			}
			return values
		},
		set: func(pair string) error {
			key, value, _ := strings.Cut(pair, "=")
			put(field, key, value)
			return nil
		},
	}
}

// counts are written as KEY=NUMBER, sorted, if they are positive.
func counts(name string, field *map[string]int) flag {
	return flag{
		name: name,
		values: func() (values []string) {
			for _, key := range slices.Sorted(maps.Keys(*field)) {
				if count := (*field)[key]; count > 0 {
					values = append(values, key+"="+strconv.Itoa(count))
				}
			}
			return values
		},
		set: func(pair string) error {
			key, value, _ := strings.Cut(pair, "=")
			count, err := strconv.Atoi(value)
			if err == nil {
				put(field, key, count)
			}
			return err //nolint:wrapcheck // Parse adds the name of the flag.
		},
	}
}

func put[V any](field *map[string]V, key string, value V) {
	if *field == nil {
		*field = map[string]V{}
	}
	(*field)[key] = value
}

// timestamp is written in UTC, in whole seconds.
func timestamp(name string, field **time.Time) flag {
	return flag{
		name: name,
		values: func() []string {
			if *field == nil {
				return nil
			}
			return []string{(*field).UTC().Format(time.RFC3339)}
		},
		set: func(value string) error {
			parsed, err := time.Parse(time.RFC3339, value)
			if err == nil {
				*field = &parsed
			}
			return err //nolint:wrapcheck // Parse adds the name of the flag.
		},
	}
}

func duration(name string, field **time.Duration) flag {
	return flag{
		name: name,
		values: func() []string {
			if *field == nil {
				return nil
			}
			return []string{(*field).String()}
		},
		set: func(value string) error {
			parsed, err := time.ParseDuration(value)
			if err == nil {
				*field = &parsed
			}
			return err //nolint:wrapcheck // Parse adds the name of the flag.
		},
	}
}

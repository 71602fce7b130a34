package arguments

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// Annotations of a flag from Flags.
const (
	Required = "required" // The command needs the flag.
	Choices  = "choices"  // All values that the flag takes.
	Variable = "variable" // The environment variable that stands in for the flag.
)

// Flags binds the fields of the struct behind a pointer to flags, and gives the fields their defaults.
func Flags(command any) *pflag.FlagSet { return bindAll(command, true) }

// Check says which flag is missing after a set from Flags has been parsed, or has a value that is not among its choices.
func Check(flags *pflag.FlagSet) (err error) {
	flags.VisitAll(func(flag *pflag.Flag) {
		switch choices := flag.Annotations[Choices]; {
		case flag.Annotations[Required] != nil && !flag.Changed:
			err = errors.Join(err, fmt.Errorf("--%s is missing", flag.Name))
		case choices != nil && !slices.Contains(choices, flag.Value.String()):
			err = errors.Join(err, fmt.Errorf("--%s must be one of %q, not %q", flag.Name, choices, flag.Value))
		}
	})
	return err
}

// Parse undoes Write, so only a switch gets its default. The arguments of a running Pod can be those of another release. So Parse skips
// unknown flags, and reads the other flags even after a wrong value.
func Parse[T any, C interface {
	*T
	Command
}](written []string) (command T, err error) {
	flags := bindAll(&command, false)
	flags.ParseErrorsAllowlist.UnknownFlagsHandling = pflag.PassUnknownFlagToArgs
	malformed := flags.ParseAll(written, func(flag *pflag.Flag, value string) error {
		err = errors.Join(err, flags.Set(flag.Name, value))
		return nil
	})
	return command, errors.Join(err, malformed)
}

func bindAll(command any, withDefaults bool) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	flags.SetOutput(io.Discard)
	eachFlag(reflect.ValueOf(command).Elem(), "", func(name string, tag reflect.StructTag, field reflect.Value) {
		bind(flags, field.Addr().Interface(), name, tag.Get("short"), tag.Get("help"))
		flag := flags.Lookup(name)
		if value := tag.Get("default"); value != "" && (withDefaults || field.Kind() == reflect.Bool) {
			if err := flag.Value.Set(value); err != nil {
				panic(fmt.Sprintf("the default of --%s: %v", name, err))
			}
			flag.DefValue = value
		}
		if has(tag, "required") {
			flag.Usage += " Required."
			_ = flags.SetAnnotation(name, Required, []string{"true"}) // The flag exists.
		}
		if has(tag, "env") {
			flag.Usage += " ($" + tag.Get("env") + ")"
			_ = flags.SetAnnotation(name, Variable, []string{tag.Get("env")})
		}
		flag.Hidden = has(tag, "hidden")
		if has(tag, "enum") {
			_ = flags.SetAnnotation(name, Choices, strings.Split(tag.Get("enum"), ","))
		}
	})
	return flags
}

// bind the field behind a pointer. The lists and maps of pflag would split a value at commas, which a user's names can have.
func bind(flags *pflag.FlagSet, field any, name, short, help string) {
	with := func(kind string, set func(string) error) { flags.VarP(setter{kind, set}, name, short, help) }
	switch field := field.(type) {
	case *string:
		flags.StringVarP(field, name, short, "", help)
	case *[]string:
		flags.StringArrayVarP(field, name, short, nil, help)
	case *bool:
		flags.BoolVarP(field, name, short, false, help)
	case *int:
		flags.IntVarP(field, name, short, 0, help)
	case *int64:
		flags.Int64VarP(field, name, short, 0, help)
	case *time.Duration:
		flags.DurationVarP(field, name, short, 0, help)
	case **time.Duration:
		with("duration", optional(field, time.ParseDuration))
	case **time.Time:
		with("time", optional(field, func(text string) (time.Time, error) { return time.Parse(time.RFC3339, text) }))
	case *compatibility.Version:
		with("string", func(text string) error { return field.UnmarshalText([]byte(text)) })
	case *[]compatibility.Version:
		with("stringArray", func(text string) (err error) {
			var version compatibility.Version
			if err = version.UnmarshalText([]byte(text)); err == nil {
				*field = append(*field, version)
			}
			return err
		})
	case *compatibility.Overrides:
		with("stringToString", entry(field, func(text string) (string, error) { return text, nil }))
	case *map[string]int:
		with("stringToInt", entry(field, strconv.Atoi))
	case *map[string]ValdRestart:
		with("json", func(text string) error { return json.Unmarshal([]byte(text), field) })
	default:
		panic(fmt.Sprintf("--%s cannot have the type %T", name, field))
	}
}

// A setter is a pflag.Value whose help names its kind.
type setter struct {
	kind string
	set  func(string) error
}

func (s setter) Set(text string) error { return s.set(text) }
func (s setter) Type() string          { return s.kind }
func (setter) String() string          { return "" }

// optional sets a field that is nil without its flag.
func optional[T any](field **T, parse func(string) (T, error)) func(string) error {
	return func(text string) error {
		value, err := parse(text)
		if err == nil {
			*field = &value
		}
		return err
	}
}

// entry adds KEY=VALUE to a map.
func entry[M ~map[string]V, V any](field *M, parse func(string) (V, error)) func(string) error {
	return func(text string) error {
		key, text, isPair := strings.Cut(text, "=")
		if !isPair {
			return errors.New("it needs the form KEY=VALUE")
		}
		value, err := parse(text)
		if err != nil {
			return err
		}
		if *field == nil {
			*field = M{}
		}
		(*field)[key] = value
		return nil
	}
}

// eachFlag visits the fields that have the tag "help", also those of the structs in a struct.
func eachFlag(of reflect.Value, prefix string, visit func(name string, tag reflect.StructTag, field reflect.Value)) {
	for field, value := range of.Fields() {
		switch {
		case has(field.Tag, "help"):
			visit(prefix+cmp.Or(field.Tag.Get("name"), dashed(field.Name)), field.Tag, value)
		case value.Kind() == reflect.Struct:
			eachFlag(value, prefix+field.Tag.Get("prefix"), visit)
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

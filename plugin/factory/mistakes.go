package factory

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// annotationExample of a flag has a valid value.
const annotationExample = "example"

// SetExample gives a flag for a whole number the example that its error shows.
func SetExample(flags *pflag.FlagSet, name, example string) {
	_ = flags.SetAnnotation(name, annotationExample, []string{example}) // The caller has just added the flag.
}

// explainValue replaces the errors of Go's parsers, which do not say what to write instead.
func explainValue(err error) error {
	invalid, is := errors.AsType[*pflag.InvalidValueError](err)
	if !is {
		return err
	}
	flag := invalid.GetFlag()
	var form string
	switch flag.Value.Type() {
	case "int", "int32", "int64":
		form = "a whole number with digits only, like " + append(slices.Clip(flag.Annotations[annotationExample]), "100")[0]
	case "duration":
		form = "a duration with the unit s, m or h, like 10m"
	case "bool":
		form = "true or false"
	default:
		return err
	}
	return fmt.Errorf("--%s is %q: write %s", flag.Name, invalid.GetValue(), form)
}

var exclusiveFlags = regexp.MustCompile(`none of the others can be; \[(.*)\] were all set`)

// explainGroup replaces Cobra's error about flags that exclude each other. The error can be nil.
func explainGroup(err error) error {
	found := exclusiveFlags.FindStringSubmatch(fmt.Sprint(err))
	if found == nil {
		return err
	}
	return fmt.Errorf("--%s cannot be used together", strings.ReplaceAll(found[1], " ", " and --"))
}

// withDryRunValue lets a bare --dry-run mean client, as in kubectl. With pflag's own way, --dry-run server would no longer work.
func withDryRunValue(root *cobra.Command, args []string) []string {
	const name = "dry-run"
	at := slices.Index(args, "--"+name)
	if at < 0 || at+1 < len(args) && slices.Contains([]string{"none", "client", "server"}, args[at+1]) {
		return args
	}
	command, _, err := root.Find(slices.Delete(slices.Clone(args), at, at+1))
	if err != nil || command.Flags().Lookup(name) == nil || command.Flags().Lookup(name).NoOptDefVal != "" {
		return args
	}
	return slices.Replace(slices.Clone(args), at, at+1, "--"+name+"=client")
}

// unknownCommand names what the user probably means. A word that a command claims wins over a similar spelling: list is no typo of lint.
func unknownCommand(root *cobra.Command, typed string) error {
	similar := root.SuggestionsFor(typed)
	for _, command := range root.Commands() {
		if slices.Contains(command.SuggestFor, strings.ToLower(typed)) {
			similar = []string{command.Name()}
		}
	}
	if len(similar) == 0 {
		return fmt.Errorf("unknown command %q", typed)
	}
	return fmt.Errorf("unknown command %q; did you mean %s?", typed, strings.Join(similar, " or "))
}

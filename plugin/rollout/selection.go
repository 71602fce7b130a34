package rollout

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

// A Selection of Chromas by their namespace and labels.
type Selection struct {
	// All of the namespace. Only apply needs the flag: a script must not upgrade them because its name is empty.
	All           bool
	AllNamespaces bool
	Selector      string
}

// AddFlags adds --all, and the flags of AddScopeFlags.
func (s *Selection) AddFlags(flags *pflag.FlagSet, verb string) {
	flags.BoolVar(&s.All, "all", false, verb+" all Chromas of the namespace")
	s.AddScopeFlags(flags, verb)
}

// AddScopeFlags adds --all-namespaces and --selector.
func (s *Selection) AddScopeFlags(flags *pflag.FlagSet, verb string) {
	factory.AllNamespacesFlag(flags, &s.AllNamespaces)
	flags.VarP(&selectorFlag{text: &s.Selector}, "selector", "l", verb+" only Chromas with these labels")
}

// A selectorFlag joins its values. In kubectl only the last one counts, which would upgrade more Chromas.
type selectorFlag struct {
	text  *string
	parts []string
}

func (f *selectorFlag) String() string { return strings.Join(f.parts, ",") }

func (*selectorFlag) Type() string { return "string" }

func (f *selectorFlag) Set(part string) error {
	f.parts = append(f.parts, part)
	*f.text = f.String()
	return nil
}

// IsSet says whether a flag selects Chromas.
func (s *Selection) IsSet() bool { return s.All || s.AllNamespaces || s.Selector != "" }

// Validate the flags.
func (s *Selection) Validate() error {
	if s.All && s.Selector != "" {
		return exit.Errorf(exit.Usage, "--all cannot be used with --selector")
	}
	if _, err := labels.Parse(s.Selector); err != nil {
		return exit.Errorf(exit.Usage, "--selector: %w", err)
	}
	return nil
}

// ValidateForChange also refuses flags that would change more Chromas than the user means.
func (s *Selection) ValidateForChange(flags *pflag.FlagSet, verb string) error {
	switch {
	case flags.Changed("selector") && strings.TrimSpace(s.Selector) == "": // A variable of a script may be empty.
		return exit.Errorf(exit.Usage, "--selector is empty, and would select every Chroma")
	case s.AllNamespaces && flags.Changed("namespace"):
		return exit.Errorf(exit.Usage,
			"--all-namespaces cannot be used with --namespace: it would %s the other namespaces too", verb)
	}
	return s.Validate()
}

// Matches says whether an object has the selected labels.
func (s *Selection) Matches(object *unstructured.Unstructured) bool {
	selector, err := labels.Parse(s.Selector)
	return err == nil && selector.Matches(labels.Set(object.GetLabels()))
}

// List the selected Chromas, sorted by namespace and name.
func (s *Selection) List(
	ctx context.Context, client *cluster.Client, namespace string,
) ([]*unstructured.Unstructured, error) {
	if s.AllNamespaces {
		namespace = ""
	}
	objects, err := client.List(ctx, cluster.Chroma(), namespace, s.Selector)
	slices.SortFunc(objects, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return objects, err
}

// NothingFound says where the command has looked.
func (s *Selection) NothingFound(namespace string) string {
	text := "No Chromas found"
	if !s.AllNamespaces {
		text += " in namespace " + namespace
	}
	if s.Selector != "" {
		text += " with the labels " + s.Selector
	}
	return text + "."
}

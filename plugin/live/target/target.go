// Package target parses the arguments that name an object: NAME, chroma/NAME or vor/NAME.
package target

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// A Target is an object of a kind.
type Target struct {
	Kind schema.GroupVersionKind
	Name string
}

// Parse an argument. A name alone is a Chroma.
func Parse(argument string) (Target, error) {
	kind, name, found := strings.Cut(argument, "/")
	if !found {
		kind, name = "chroma", argument
	}
	if name == "" {
		return Target{}, exit.Errorf(exit.Usage, "%q has no name", argument)
	}
	kind, _, _ = strings.Cut(strings.ToLower(kind), ".")
	switch kind {
	case "chroma", "chromas":
		return Target{Kind: cluster.Chroma(), Name: name}, nil
	case "vor", "valdoperatorrelease", "valdoperatorreleases":
		return Target{Kind: cluster.ValdOperatorRelease(), Name: name}, nil
	}
	return Target{}, exit.Errorf(exit.Usage, "%q is neither a Chroma (NAME) nor a ValdOperatorRelease (vor/NAME)", argument)
}

// Chroma is Parse for commands that take only Chromas.
func Chroma(argument string) (string, error) {
	target, err := Parse(argument)
	if err != nil {
		return "", err
	}
	if target.Kind != cluster.Chroma() {
		return "", exit.Errorf(exit.Usage, "%q is a %s, and this command is for Chroma", argument, target.Kind.Kind)
	}
	return target.Name, nil
}

// Vald is Parse for commands that take only ValdOperatorReleases.
func Vald(argument string) (string, error) {
	target, err := Parse(argument)
	if err == nil && target.Kind != cluster.ValdOperatorRelease() {
		err = exit.Errorf(exit.Usage, "%q names a Chroma, and this command is for a ValdOperatorRelease: vor/%s", argument, target.Name)
	}
	return target.Name, err
}

// IsVald says whether an argument names a ValdOperatorRelease.
func IsVald(argument string) bool {
	_, err := Vald(argument)
	return err == nil
}

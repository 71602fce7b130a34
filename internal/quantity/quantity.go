// Package quantity keeps quantities like 1e-999999999 from Kubernetes' parser, which would compute all of their digits. The definitions
// refuse them, but files, free-form fields and objects that an earlier definition accepted can have them.
package quantity

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

const maxLength = 64

var (
	longExponent = regexp.MustCompile(`[eE][-+]?[0-9]{3}`)
	errExtreme   = errors.New("a quantity can have at most 64 characters and an exponent of two digits: write it like 500m or 2Gi")
)

func extreme(text string) bool { return len(text) > maxLength || longExponent.MatchString(text) }

// Parse a quantity, unless it is extreme.
func Parse(text string) (resource.Quantity, error) {
	if extreme(text) {
		return resource.Quantity{}, errExtreme
	}
	return resource.ParseQuantity(text)
}

// Check plain JSON values before they are decoded into a type. The error names the first extreme quantity, beginning with the path.
func Check(value any, path ...string) error {
	switch value := value.(type) {
	case string:
		if isQuantity(path) && extreme(value) {
			return fmt.Errorf("%s: %w", strings.Join(path, "."), errExtreme)
		}
	case []any:
		for _, item := range value {
			if err := Check(item, path...); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if err := Check(value[key], append(path, key)...); err != nil {
				return err
			}
		}
	}
	return nil
}

// isQuantity goes by the names of the fields, because other text can look the same: a label can have the commit 1e23456.
func isQuantity(path []string) bool {
	if len(path) < 2 {
		return false
	}
	switch parent, key := path[len(path)-2], path[len(path)-1]; parent {
	case "requests", "limits", "overhead", "capacity", "allocatable", "hard", "used", "min", "max", "default", "defaultRequest", "maxLimitRequestRatio":
		return true
	case "storage", "emptyDir", "resourceFieldRef":
		return key == "size" || key == "sizeLimit" || key == "divisor"
	}
	return false
}

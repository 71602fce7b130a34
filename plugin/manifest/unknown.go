package manifest

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
)

// Fields that a user can write in a kind, each as the steps of its path. A path has no step for the index of a list.
type Fields [][]string

// anyKey is the step for the keys of a map.
const anyKey = "*"

// metadataFields are those that users write. A schema does not list them.
func metadataFields() (out Fields) {
	for _, name := range []string{"annotations", "finalizers", "generateName", "labels", "name", "namespace", "ownerReferences"} {
		out = append(out, []string{"metadata", name})
	}
	return out
}

// FieldsOf the schema of a kind.
func FieldsOf(schema *extv1.JSONSchemaProps) Fields {
	out := metadataFields()
	var add func(node extv1.JSONSchemaProps, path []string)
	add = func(node extv1.JSONSchemaProps, path []string) {
		switch {
		case node.Items != nil && node.Items.Schema != nil:
			add(*node.Items.Schema, path)
		case node.AdditionalProperties != nil && node.AdditionalProperties.Schema != nil:
			add(*node.AdditionalProperties.Schema, append(slices.Clip(path), anyKey))
		}
		for _, name := range slices.Sorted(maps.Keys(node.Properties)) {
			field := append(slices.Clip(path), name)
			if field[0] == "status" || field[0] == "metadata" && len(field) > 1 {
				continue
			}
			out = append(out, field)
			add(node.Properties[name], field)
		}
	}
	add(*schema, nil)
	return out
}

var index = regexp.MustCompile(`\[\d+\]`)

// Unknown is the problem of a field that the kind does not have.
func (f Fields) Unknown(path string) Problem {
	if space.MatchString(path) {
		return Problem{Field: path, Unknown: true, Message: "unknown field, because its name has a no-break or wide space. Indent with plain spaces."}
	}
	return Problem{Field: path, Unknown: true, Message: "unknown field. " + f.advice(strings.Split(index.ReplaceAllString(path, ""), "."))}
}

// advice names the fields that the user probably means, or else those that can stand in this place.
func (f Fields) advice(path []string) string {
	// mostGuesses keeps the message short: each component has replicas.
	const mostGuesses = 3
	parent, name := path[:len(path)-1], path[len(path)-1]
	var siblings, meant []string
	var best guess
	for _, field := range f {
		last := len(field) - 1
		shared := sharedSteps(parent, field[:last])
		this, text := guess{likeness: likenessOf(name, field[last]), steps: len(parent) + last - 2*shared}, strings.Join(field, ".")
		if this.steps == 0 {
			if field[last] == name {
				return "A key cannot be a path with dots: write each part on its own line, and indent it."
			}
			text = field[last]
			siblings = append(siblings, text)
		}
		switch order := this.compare(best); {
		case this.likeness == otherName:
		case len(meant) == 0, order < 0:
			best, meant = this, []string{text}
		case order == 0 && len(meant) < mostGuesses:
			meant = append(meant, text)
		}
	}
	switch {
	case len(meant) > 0:
		return "Did you mean " + strings.Join(meant, " or ") + "?"
	case len(siblings) > 0:
		return "Remove it, or use one of these: " + strings.Join(siblings, ", ")
	}
	return "Remove it."
}

func sharedSteps(path, known []string) (count int) {
	for count < min(len(path), len(known)) && (path[count] == known[count] || known[count] == anyKey) {
		count++
	}
	return count
}

// A guess of what a user means: a field with a similar name, some steps away from the unknown one.
type guess struct {
	likeness likeness
	steps    int
}

// compare puts the better guess first. A wrong level counts as a little more than a typo.
func (g guess) compare(other guess) int {
	const perLikeness, wrongLevel = 2, 3
	cost := func(of guess) int { return perLikeness*int(of.likeness) + wrongLevel*min(of.steps, 1) }
	return cmp.Or(cmp.Compare(cost(g), cost(other)), cmp.Compare(g.steps, other.steps))
}

// likeness of two names, from the closest.
type likeness int

const (
	// sameName apart from capitals, hyphens and underscores.
	sameName likeness = iota
	mistypedName
	// partOfName: one name begins or ends the other, like storageClass and storageClassName.
	partOfName
	otherName
)

func likenessOf(typed, known string) likeness {
	// Short names differ from each other in few letters.
	const lettersPerTypo, mostTypos, shortestPart = 4, 2, 4
	plain := func(name string) string {
		return strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "-", ""), "_", ""))
	}
	short, long := plain(typed), plain(known)
	if len(short) > len(long) {
		short, long = long, short
	}
	typos := min(len(long)/lettersPerTypo, mostTypos)
	switch {
	case short == long:
		return sameName
	case len(long)-len(short) <= typos && (distance(short, long) <= typos || swapped(short, long)):
		return mistypedName
	case len(short) < shortestPart:
	case strings.HasPrefix(long, short) && 2*len(short) >= len(long), strings.HasSuffix(long, short) && 3*len(short) >= len(long):
		return partOfName
	}
	return otherName
}

// swapped says whether two texts differ only in the order of two neighbouring bytes.
func swapped(a, b string) bool {
	for i := 0; len(a) == len(b) && i+1 < len(a); i++ {
		if a[i] != b[i] {
			return a[i] == b[i+1] && a[i+1] == b[i] && a[i+2:] == b[i+2:]
		}
	}
	return false
}

package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	yaml "go.yaml.in/yaml/v3"
)

// Limits of one file. The comment of package lint states them.
const (
	maxBytes  = 32 << 20
	maxValues = 2_000_000
	// maxLevels of nesting. Large CustomResourceDefinitions have about 40.
	maxLevels = 100
)

// Limits of one file, for the help of a command.
func Limits() string {
	return fmt.Sprintf("A file can have up to %d MiB, %d million values and %d levels of nesting.", maxBytes>>20, maxValues/1_000_000, maxLevels)
}

var (
	errTooLarge = fmt.Errorf("the file is larger than %d MiB: split it", maxBytes>>20)
	errTooMany  = fmt.Errorf("the file has more than %d values: split it", maxValues)
	errTooDeep  = fmt.Errorf("values are nested more than %d levels deep: check the brackets and the indentation", maxLevels)
	errAliases  = fmt.Errorf("aliases expand the file to more than %d MiB or %d values: use fewer aliases", maxBytes>>20, maxValues)
)

// A RepeatedKey appears twice in one map.
type RepeatedKey struct {
	Source, Key string
	// First and Line are the lines of the two keys.
	First, Line int
}

// An outline is what the syntax tree of a file shows. Unlike kubectl's decoder, the tree has the lines of the file, and does
// not expand aliases.
type outline struct {
	source   string
	repeated []RepeatedKey
	// documents that are not empty.
	documents int
	// broken says why the rest of the file has no tree. kubectl's decoder can still accept it, for example a stream of JSON.
	broken error
	// anchors have the extents of the values that aliases can repeat.
	anchors map[*yaml.Node]extent
}

// extent of a value with its aliases expanded.
type extent struct{ bytes, values, levels int }

func (e extent) beyondLimits() bool { return e.bytes > maxBytes || e.values > maxValues }

// outlineOf a file. The error says which limit the file exceeds.
func outlineOf(source string, text []byte) (*outline, error) {
	if hasTooManyValues(text) {
		return nil, errTooMany
	}
	o := &outline{source: source, anchors: map[*yaml.Node]extent{}}
	var file extent
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		switch err := documents.Decode(&document); {
		case errors.Is(err, io.EOF):
			return o, nil
		case err != nil && strings.Contains(err.Error(), "exceeded max depth"):
			return nil, errTooDeep
		case err != nil:
			o.broken = err
			return o, nil
		}
		if len(document.Content) > 0 && document.Content[0].ShortTag() != "!!null" {
			o.documents++
		}
		of := o.measure(&document)
		file.bytes, file.values = file.bytes+of.bytes, file.values+of.values
		switch {
		case of.levels > maxLevels:
			return nil, fmt.Errorf("document at line %d: %w", document.Line, errTooDeep)
		case file.beyondLimits() && len(o.anchors) > 0:
			return nil, errAliases
		case file.beyondLimits():
			return nil, errTooMany
		}
	}
}

// hasTooManyValues estimates the values by the marks that begin them, because a parser needs some hundred bytes for each value.
func hasTooManyValues(text []byte) bool {
	if bytes.Count(text, []byte("\n")) > maxValues {
		return true
	}
	var brackets []byte
	values := 0
	for i := 0; i < len(text) && values <= maxValues; i++ {
		switch mark := text[i]; mark {
		case '[', '{':
			brackets = append(brackets, mark)
			values++
		case ']', '}':
			brackets = brackets[:max(0, len(brackets)-1)]
		case ',':
			values++
		case '-', '?', ':':
			// Between braces, a comma has counted the value of a key already.
			counted := mark == ':' && bytes.HasSuffix(brackets, []byte("{"))
			if !counted && (i+1 == len(text) || text[i+1] <= ' ') {
				values++
			}
		}
	}
	return values > maxValues
}

// measure a value, and note its repeated keys.
func (o *outline) measure(node *yaml.Node) extent {
	if node.Kind == yaml.AliasNode {
		return o.anchors[node.Alias]
	}
	if node.Kind == yaml.MappingNode {
		o.noteRepeated(node)
	}
	out := extent{bytes: len(node.Value), values: 1}
	for i, child := range node.Content {
		of := o.measure(child)
		if node.Kind == yaml.MappingNode && i%2 == 0 {
			of.values-- // A key counts with its value.
		}
		// The sums stop growing above the limits: aliases of aliases would overflow them.
		out = extent{min(out.bytes+of.bytes, maxBytes+1), min(out.values+of.values, maxValues+1), max(out.levels, of.levels)}
	}
	if node.Kind == yaml.MappingNode || node.Kind == yaml.SequenceNode {
		out.levels++
	}
	if node.Anchor != "" {
		o.anchors[node] = out
	}
	return out
}

func (o *outline) noteRepeated(mapping *yaml.Node) {
	lines := map[string]int{}
	for i := 0; i < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		if key.Kind != yaml.ScalarNode || key.Value == "<<" {
			continue
		}
		if first, found := lines[key.Value]; found {
			o.repeated = append(o.repeated, RepeatedKey{Source: o.source, Key: key.Value, First: first, Line: key.Line})
		}
		lines[key.Value] = key.Line
	}
}

var (
	tabs     = regexp.MustCompile(`(?m)^ *\t`)
	template = regexp.MustCompile(`\{\{.*\}\}`)
	fence    = regexp.MustCompile("(?m)^```")
	space    = regexp.MustCompile(`[\x{a0}\x{202f}\x{3000}]`)
	conflict = regexp.MustCompile(`(?m)^<<<<<<< `)
)

// explain why kubectl's decoder refuses a file. Its own errors count the lines from the start of the document.
func (o *outline) explain(text []byte, refusal error) error {
	line := 0
	switch {
	case startsAsJSON(text):
		line = lineOfBrokenJSON(text)
	case o.broken != nil:
		refusal = o.broken
		line = lineOf(withoutValues(text, refusal))
	}
	refusal = withoutValues(text, refusal)
	for _, cause := range []struct {
		mark *regexp.Regexp
		fix  string
	}{
		{conflict, "has a marker of a merge conflict: resolve the conflict"},
		{template, "has {{ }}: if the file is a template, check the output of the template"},
		{fence, "is a fence of Markdown: remove it"},
		{space, "has a no-break or wide space: use a plain space"},
		{tabs, "is indented with a tab: use spaces"},
	} {
		if at := cause.mark.FindIndex(text); at != nil {
			marked := 1 + newlines(text[:at[0]])
			// The parser notices a fault up to a line later. A mark elsewhere can be in a valid text.
			if line == 0 || line == marked+1 {
				line = marked
			}
			return lineError{error: fmt.Errorf("%w. Line %d %s", refusal, marked, cause.fix), line: line}
		}
	}
	return lineError{error: refusal, line: line}
}

// deeperThan says whether a decoded value has more levels of maps and lists.
func deeperThan(value any, levels int) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, inner := range value {
			if deeperThan(inner, levels-1) {
				return true
			}
		}
	case []any:
		for _, inner := range value {
			if deeperThan(inner, levels-1) {
				return true
			}
		}
	default:
		return false
	}
	return levels < 1
}

package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v3"
)

// Position is a file with its line, as editors and compilers write it. Line 0 means the whole file.
func Position(source string, line int) string {
	if line == 0 {
		return source
	}
	return fmt.Sprintf("%s:%d", source, line)
}

// Line of a field like spec.ports[0].name or metadata.labels[app]. If the file lacks the field, it is the line of the nearest
// parent, or of the object. Do not call it concurrently for objects of one file.
func (o Object) Line(field string) int {
	if o.file == nil {
		return 0
	}
	return o.file.line(o.document, o.item+"."+field)
}

// A locator finds the lines of a file. It parses on demand and keeps only one document, because most objects have no finding.
type locator struct {
	text []byte
	// offset and lines are the bytes and the lines up to the end of the current document.
	offset, lines int
	// number of the current document, from 1. Empty documents do not count.
	number int
	root   *yaml.Node
	// before are the lines above the current document.
	before int
	// pastJSON: like kubectl, read JSON only until the first document that is not JSON.
	pastJSON bool
}

// line of a path, like .items[0].spec, in a document.
func (l *locator) line(document int, path string) int {
	if document < l.number {
		*l = locator{text: l.text}
	}
	for l.number < document {
		if l.offset == len(l.text) {
			return 0
		}
		l.advance()
	}
	line := l.root.Line
	for node := l.root; ; {
		var start *yaml.Node
		if start, node, path = child(node, path); node == nil {
			return l.before + line
		}
		line = start.Line
	}
}

func (l *locator) advance() {
	rest := l.text[l.offset:]
	var root *yaml.Node
	var size int
	if !l.pastJSON {
		root, size = firstJSON(rest)
	}
	if root == nil {
		l.pastJSON = true
		root, size = firstYAML(rest)
	}
	if root != nil {
		l.number, l.root, l.before = l.number+1, root, l.lines
	}
	l.offset, l.lines = l.offset+size, l.lines+newlines(rest[:size])
}

func newlines(text []byte) int { return bytes.Count(text, []byte("\n")) }

// firstYAML returns the first document, or nil for an empty one, and its bytes. It ends where kubectl ends it.
func firstYAML(text []byte) (*yaml.Node, int) {
	if end := bytes.Index(text, []byte("\n---")); end >= 0 {
		text = text[:end+1]
	}
	var document yaml.Node
	switch err := yaml.Unmarshal(text, &document); {
	case err != nil: // kubectl has another parser, which has accepted it.
		return &yaml.Node{Line: 1}, len(text)
	case len(document.Content) == 0 || document.Content[0].ShortTag() == "!!null":
		return nil, len(text)
	}
	return document.Content[0], len(text)
}

// firstJSON returns the first object and its bytes, or nil. The YAML parser refuses streams of objects, and some escapes.
func firstJSON(text []byte) (*yaml.Node, int) {
	if !startsAsJSON(text) {
		return nil, 0
	}
	tokens, offset, line := json.NewDecoder(bytes.NewReader(text)), 0, 1
	tokens.UseNumber()
	var open []*yaml.Node
	for {
		token, err := tokens.Token()
		if err != nil {
			return nil, 0
		}
		end := int(tokens.InputOffset())
		offset, line = end, line+newlines(text[offset:end])
		node := &yaml.Node{Kind: yaml.ScalarNode, Line: line}
		switch token {
		case json.Delim('}'), json.Delim(']'):
			if len(open) == 1 {
				return open[0], offset
			}
			open = open[:len(open)-1]
			continue
		case json.Delim('{'):
			node.Kind = yaml.MappingNode
		case json.Delim('['):
			node.Kind = yaml.SequenceNode
		default:
			node.Value, _ = token.(string)
		}
		if len(open) > 0 {
			parent := open[len(open)-1]
			parent.Content = append(parent.Content, node)
		}
		if node.Kind != yaml.ScalarNode {
			open = append(open, node)
		}
	}
}

func startsAsJSON(text []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) }

// child follows the first step of a path. It returns where the child starts, its value or nil, and the rest of the path.
func child(node *yaml.Node, path string) (start, value *yaml.Node, rest string) {
	node = resolved(node)
	if node.Kind == yaml.SequenceNode {
		number, rest, _ := strings.Cut(strings.TrimPrefix(path, "["), "]")
		if i, err := strconv.Atoi(number); err == nil && i >= 0 && i < len(node.Content) {
			return node.Content[i], node.Content[i], rest
		}
		return nil, nil, ""
	}
	// A key can have dots, so the longest one counts. Of repeated keys, the last one counts.
	entries := entriesOf(node)
	for i := 0; i+1 < len(entries); i += 2 {
		for _, step := range []string{"." + entries[i].Value, "[" + entries[i].Value + "]"} {
			after, found := strings.CutPrefix(path, step)
			if found && (after == "" || after[0] == '.' || after[0] == '[') && (value == nil || len(after) <= len(rest)) {
				start, value, rest = entries[i], entries[i+1], after
			}
		}
	}
	return start, value, rest
}

// entriesOf a map, as keys and values in turn. Those that << merges come first.
func entriesOf(mapping *yaml.Node) []*yaml.Node {
	var merged []*yaml.Node
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Tag != "!!merge" {
			continue
		}
		sources := []*yaml.Node{mapping.Content[i+1]}
		if sources[0].Kind == yaml.SequenceNode {
			sources = sources[0].Content
		}
		for _, source := range sources {
			merged = append(entriesOf(resolved(source)), merged...)
		}
	}
	return append(merged, mapping.Content...)
}

func resolved(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

// A lineError says in which line a file cannot be read.
type lineError struct {
	error

	line int
}

func (e lineError) Unwrap() error { return e.error }

var lineInError = regexp.MustCompile(`^(?:yaml: )?line (\d+):`)

// lineOf an error of the YAML parser, or 0.
func lineOf(err error) (line int) {
	if found := lineInError.FindStringSubmatch(err.Error()); found != nil {
		line, _ = strconv.Atoi(found[1])
	}
	return line
}

// lineOfBrokenJSON is the line of the first syntax error in a stream of JSON, or 0.
func lineOfBrokenJSON(text []byte) int {
	var value json.RawMessage
	start := 0
	for values := json.NewDecoder(bytes.NewReader(text)); values.Decode(&value) == nil; {
		start = int(values.InputOffset())
	}
	syntax, broken := errors.AsType[*json.SyntaxError](json.Unmarshal(text[start:], &value))
	if !broken || !startsAsJSON(text[start:]) {
		return 0
	}
	return 1 + newlines(text[:start+max(0, int(syntax.Offset)-1)])
}

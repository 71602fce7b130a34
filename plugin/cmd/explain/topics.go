package explain

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

const troubleshooting, fieldsPage = "docs/guides/troubleshooting.md", "docs/reference/fields.md"

var (
	number = regexp.MustCompile(`^\d+$`)
	// fieldPath has a dot, or is a whole part of an object. An argument with a slash names an object.
	fieldPath = regexp.MustCompile(`^(spec|status|[^/]*\.[^/]*)$`)
	subscript = regexp.MustCompile(`\[[^]]*\]`)
)

// explainTopic explains a status code or a field, which users type although it is no reason. For other arguments, it returns nothing.
func explainTopic(argument string) ([]explanation, error) {
	switch {
	case number.MatchString(argument):
		return explainCode(argument), nil
	case fieldPath.MatchString(argument):
		return explainField(argument)
	}
	return nil, nil
}

// explainCode of an HTTP answer, or of the end of a container.
func explainCode(code string) []explanation {
	if reason, is := map[string]finding.Reason{"132": finding.IllegalInstruction, "137": finding.OOMKilled, "139": finding.SegmentationFault}[code]; is {
		found := explainName(string(reason))
		found[0].meaning = "The exit code " + code + " usually has this reason. " + found[0].meaning
		return found
	}
	known := map[string]struct{ meaning, section string }{
		"400": {"The request is not valid. The message of the answer names the field and the fix.", "#clients-get-400"},
		"401": {"The token is missing or wrong.", "#clients-get-401"},
		"403": {"The token is read-only, or it is for another tenant or database.", "#clients-get-403"},
		"500": {
			"The server has failed to carry out the request, for example because its volume is full, or because a search overlapped with a deletion.",
			"#clients-get-500",
		},
		"502": {"The server did not answer. If the request was a write, check whether it took effect.", "#clients-get-503-or-502"},
		"503": {
			"The request has changed nothing. The server was away for too long, it hibernates, or its volume has lost the database. " +
				"Or the server has stalled, or the client sends too many requests at once.", "#clients-get-503-or-502",
		},
		"507": {
			"The write has failed, because the disk is full, a quota of the file system is used up, or the disk has returned an error. " +
				"Writes return by themselves when the disk takes them again. " +
				"If only the deletion of a collection or a database fails, delete its records first.", "#clients-get-507",
		},
	}[code]
	return []explanation{{
		topic: code, meaning: cmp.Or(known.meaning, "The plugin has no explanation of this number."),
		nextSteps: []v1.NextStep{
			{Why: "To see whether a Chroma has a problem", Command: "kubectl chroma explain NAME -n NAMESPACE"},
			{Why: "For causes and fixes, read Troubleshooting: " + troubleshooting + known.section},
		},
	}}
}

// explainField with its description in the definition. The kind and spec are optional, like in storage.size.
func explainField(argument string) ([]explanation, error) {
	kinds := []definition.Kind{definition.KindChroma, definition.KindValdOperatorRelease}
	path := strings.FieldsFunc(subscript.ReplaceAllString(argument, ""), func(r rune) bool { return r == '.' })
	switch first := append(slices.Clip(path), "")[0]; first {
	case "chroma", "chromas":
		kinds, path = kinds[:1], path[1:]
	case "vor", "valdoperatorrelease", "valdoperatorreleases":
		kinds, path = kinds[1:], path[1:]
	}
	isComplete := len(path) > 0 && slices.Contains([]string{"spec", "status", "metadata"}, path[0])
	if !isComplete {
		path = slices.Insert(path, 0, "spec")
	}
	var advice string
	deepest := -1
	for _, kind := range kinds {
		crd, err := definition.CustomResourceDefinition(kind)
		if err != nil {
			return nil, err
		}
		schema := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
		field, depth := descend(*schema, path)
		// A field without properties has free keys, like the memory in limits.
		if depth == len(path) || len(field.Properties) == 0 {
			return []explanation{describeField(crd.Spec.Names.Kind, strings.Join(path[:depth], "."), field.Description)}, nil
		}
		if depth > deepest {
			deepest, advice = depth, unknownField(kind, schema, strings.Join(path[:depth+1], "."))
		}
	}
	if !isComplete && deepest <= 1 {
		return nil, nil // Only its dot makes the argument look like a field.
	}
	return nil, exit.Errorf(exit.Usage, "%s\nFor all fields, read %s", advice, fieldsPage)
}

// unknownField says the same as lint.
func unknownField(kind definition.Kind, schema *extv1.JSONSchemaProps, path string) string {
	if advice := lint.ReplicasAdvice(path, strings.HasPrefix(path, "spec.distributed.")); advice != "" && kind == definition.KindChroma {
		return path + ": unknown field. " + advice
	}
	return path + ": " + manifest.FieldsOf(schema).Unknown(path).Message
}

// descend a schema along a path as far as it has the fields. It enters the items of lists.
func descend(field extv1.JSONSchemaProps, path []string) (extv1.JSONSchemaProps, int) {
	for depth, name := range path {
		if field.Items != nil && field.Items.Schema != nil {
			field.Properties = field.Items.Schema.Properties
		}
		next, has := field.Properties[name]
		if !has {
			return field, depth
		}
		field = next
	}
	return field, len(path)
}

func describeField(kind, path, description string) explanation {
	return explanation{
		topic: path, meaning: strings.Join(strings.Fields("A field of a "+kind+". "+description), " "),
		nextSteps: []v1.NextStep{
			{Why: "To see its type and its fields in your cluster", Command: "kubectl explain " + strings.ToLower(kind) + "." + path},
			{Why: "Without a cluster, read Fields: " + fieldsPage},
		},
	}
}

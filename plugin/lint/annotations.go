package lint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// A valueForm is what the value of an annotation must look like to have an effect.
type valueForm struct {
	pattern *regexp.Regexp
	fix     string
}

// Forms of values. They depend on no cluster, so a value of the right form can still name the wrong version, incident or PVC.
var (
	permissionValue  = regexp.MustCompile(`^(true|false)$`)
	versionValue     = regexp.MustCompile(`^\d+\.\d+\.\d+(-preview\.[^/]+)?$`)
	dataChangeValue  = regexp.MustCompile(`^.+ -> .+$`)
	declarationValue = regexp.MustCompile(`^((chroma|vecturadb):)?\d+\.\d+\.\d+(-preview\.[^/]+)?/.+$`)
	pvcValue         = regexp.MustCompile(`^(` + chroma.AcceptNewPVCPrefix + `)?[0-9a-f]+(-[0-9a-f]+){4}$`)
)

// formOf the value of an annotation. It has no pattern if any value counts.
func formOf(key string) valueForm {
	switch key {
	case chroma.AnnotationAllowDowngrade, chroma.AnnotationAllowProductChange:
		return valueForm{permissionValue, `use "true"`}
	case chroma.AnnotationAllowFormatDowngrade:
		return valueForm{versionValue, `use the version to allow, like "1.4.1"`}
	case chroma.AnnotationAllowUntestedUpgrade:
		return valueForm{versionValue, `use the version to allow, like "1.0.0-preview.10"`}
	case chroma.AnnotationAllowDataChange:
		return valueForm{dataChangeValue, `use "<old> -> <new>"`}
	case chroma.AnnotationDeclaredDataVersion:
		return valueForm{declarationValue, `use "<version>/<code of the incident>"`}
	case chroma.AnnotationAcceptPVC:
		return valueForm{pvcValue, `use "<uid>" or "new/<lost uid>"`}
	}
	return valueForm{}
}

// doubtfulAnnotations are those of our group with a name or a value that the function never reads,
// and permissions without an end. A ValdOperatorRelease shares only the annotation restore.
func doubtfulAnnotations(of subject) []manifest.Problem {
	isChroma := of.GroupVersionKind().Group == chroma.Group
	if !isChroma && of.GroupVersionKind() != valdv1.GroupVersionKind() {
		return nil
	}
	var out []manifest.Problem
	annotations := of.GetAnnotations()
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		var message string
		switch form, value := formOf(key), annotations[key]; {
		case key == chroma.AnnotationRestore && value != "":
			message = "a request to restore takes effect once, and a sync can undo the next one: remove it. " +
				"A new object with spec.backup restores its latest backup by itself"
		case !isChroma:
			continue
		case strings.HasPrefix(key, chroma.Group+"/") && !slices.Contains(chroma.UserAnnotations(), key):
			message = "this annotation has no effect on a Chroma: correct its name, or remove it"
		case form.pattern != nil && value != "" && !form.pattern.MatchString(value):
			message = fmt.Sprintf("the value %q has no effect: %s", manifest.MaskValue(value), form.fix)
		case form.pattern == permissionValue && value == chroma.AnnotationTrue:
			message = "this permission never expires, so it also allows a later mistake. Remove it when the change is done"
		default:
			continue
		}
		out = append(out, manifest.Problem{Field: "metadata.annotations[" + key + "]", Message: message, Warning: true})
	}
	return out
}

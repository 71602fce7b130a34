package render

import (
	"regexp"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// messageInFile returns the message of a condition for an object that is only in a file. Crossplane's own conditions have no finding.
func messageInFile(c reconcile.Condition) string {
	if c.Finding.None() {
		return manifest.MaskCredentials(c.Message)
	}
	text := c.Finding.Text()
	if c.Finding.Level() != finding.Waiting {
		for _, fix := range c.Finding.Fixes() {
			if advice := fixInFile(fix); advice != "" {
				text = strings.TrimSpace(text + " " + advice)
				break
			}
		}
	}
	return manifest.MaskCredentials(text)
}

// fixInFile is a fix without its command, which needs a cluster. It is empty if no advice remains.
func fixInFile(fix finding.Fix) string {
	words := strings.Join(fix.Command, " ") + " "
	starts := func(commands ...string) bool {
		return slices.ContainsFunc(commands, func(command string) bool { return strings.HasPrefix(words, command+" ") })
	}
	switch {
	case len(fix.Command) == 0:
		return fix.String()
	case starts("kubectl create", "kubectl get storageclass") && !strings.Contains(fix.Purpose, "To "):
		return fix.Purpose + "."
	case fix.InFile() != fix.String():
		return fix.InFile()
	case starts("kubectl chroma allow") && annotationThatAllows(fix.Command[3]) != "":
		key := annotationThatAllows(fix.Command[3])
		return strings.TrimSuffix(fix.Purpose+", set the annotation "+key+" in the file: "+formOf(key).fix, ": ") + "."
	case starts("kubectl chroma upgrade apply"):
		return fix.Purpose + ", set spec.image to " + fix.Command[len(fix.Command)-1] + "."
	case starts("kubectl annotate"):
		annotation := fix.Command[len(fix.Command)-1]
		if key, removes := strings.CutSuffix(annotation, "-"); removes {
			return fix.Purpose + ", remove " + key + " from the file."
		}
		return fix.Purpose + ", set the annotation " + annotation + " in the file."
	}
	// Only the last sentence of a purpose introduces the command.
	return fix.Purpose[:strings.LastIndex(fix.Purpose, ". ")+1]
}

// annotationThatAllows is the one that a subcommand of allow sets.
func annotationThatAllows(change string) string {
	return map[string]string{
		"downgrade": chroma.AnnotationAllowDowngrade, "format-downgrade": chroma.AnnotationAllowFormatDowngrade,
		"product-change": chroma.AnnotationAllowProductChange, "untested-upgrade": chroma.AnnotationAllowUntestedUpgrade,
		"data-change": chroma.AnnotationAllowDataChange, "change": vald.AnnotationAllowChange,
	}[change]
}

// fieldInText matches a path in a sentence, and the path that begins an error about a schema.
var fieldInText = regexp.MustCompile(`^\.[\w.\[\]/-]*[\w\]]|\bspec\.[\w.\[\]/-]*[\w\]]`)

// fieldAtFault of a finding that has no field of its own: the usual one of its reason, or the first that its message names.
func fieldAtFault(reason finding.Reason, message string) string {
	switch reason {
	case finding.ImageInvalid, finding.ImageNotAllowed, finding.ImageWithoutVersion, finding.VersionNotSupported, finding.UnknownProduct,
		finding.Downgrade, finding.DowngradeChangesFormat, finding.ProductChange, finding.ProductChangeNotKnown, finding.DataFormatUnknown:
		return "spec.image"
	case finding.NameConflict:
		return "metadata.name"
	case finding.DistributedNamespaceTaken:
		return "metadata.namespace"
	case finding.CompactInvalid:
		return "metadata.annotations[" + chroma.AnnotationCompact + "]"
	case finding.BackupsAtRisk, finding.BackupNeedsLocalVald, finding.BackupCannotReachVald:
		return "spec.backup"
	case finding.HistoryTooShort:
		return "spec.storage.history"
	case finding.TooFewAgents:
		return "spec.vectorEngine.vald.gateway.indexReplica"
	}
	return strings.TrimPrefix(fieldInText.FindString(message), ".")
}

package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

const askCluster = "To ask the cluster: kubectl chroma upgrade check -f FILE"

// assuming says what a verdict on two files rests on.
func assuming(earlier string) string {
	return "lint has no version record, so it assumes that " + earlier + " has run."
}

// refusedImage judges the image of a single-node Chroma, on data that only the earlier image has opened.
func refusedImage(before chroma.ChromaSpec, after *chroma.Chroma, images settings.Images) []manifest.Problem {
	const field = "spec.image"
	if before.Image == after.Spec.Image && (before.Image == "" || before.Product == after.Spec.Product) {
		return nil
	}
	if after.Spec.Image == "" {
		return notCompared(field, "without this field, the function chooses the image by the status of the Chroma, which lint cannot see. "+askCluster)
	}
	earlier := cmp.Or(before.Image, images.Default)
	from, known := versionOf(earlier, before.Product, images.Allowed)
	to, _ := versionOf(after.Spec.Image, after.Spec.Product, images.Allowed) // The function has accepted it.
	if !known {
		return notCompared(field, "the earlier image names no known product and version, and lint has no version record. "+askCluster)
	}
	verdict := compatibility.Judge(compatibility.Question{
		Data:   compatibility.Data{Versions: map[chroma.Product]compatibility.Version{from.Product: from}, Last: from.Product, Ready: from},
		Wanted: to, Overrides: after.GetAnnotations(),
	})
	if verdict.Allowed {
		return nil
	}
	refused := verdict.Finding().With(finding.Facts{"running": earlier})
	message := refused.MessageForFile()
	// The fix of the table names one annotation, but a downgrade can need two. A tested way through another version is better than either.
	if len(verdict.Needed) > 0 && refused.Facts["first"] == "" {
		message = refused.Text() + " " + keepOrAllow(earlier, verdict.Needed...)
	}
	ran := from.Title()
	if before.Image == "" {
		ran = "the default image"
	}
	message += " " + assuming(ran) + " If it never started, or if you will restore a backup, add no annotation. " + askCluster
	// A Chroma keeps the default image of the day of its creation, and an unknown version can be a mistyped tag.
	isDoubtful := before.Image == "" || !from.Known()
	return []manifest.Problem{{Reason: refused.Reason, Field: field, Warning: isDoubtful, Message: message}}
}

// versionOf an image, even if the settings no longer allow its repository.
func versionOf(text string, specified chroma.Product, allowed image.AllowList) (compatibility.Version, bool) {
	reference, err := image.Parse(text)
	if err != nil {
		return compatibility.Version{}, false
	}
	product, unknown := allowed.Product(reference, specified)
	if !unknown.None() {
		return compatibility.Version{}, false
	}
	version, inexact := image.ExactVersion(reference, product)
	return version, inexact.None()
}

// refusedCommit judges the version of a distributed Chroma, on a database that the earlier version has migrated.
func refusedCommit(before *chroma.Distributed, after *chroma.Chroma) []manifest.Problem {
	const field = "spec.distributed.version"
	if before == nil || after.Spec.Distributed == nil {
		return nil
	}
	age := func(commit string) int {
		known, _ := distributed.Version(commit)
		return slices.IndexFunc(distributed.Versions(), func(version chart.Version) bool { return version.Commit == known.Commit })
	}
	from, to := before.Version, after.Spec.Distributed.Version
	allowance := compatibility.Annotation{Key: chroma.AnnotationAllowDowngrade, Value: chroma.AnnotationTrue}
	switch {
	case after.GetAnnotations()[allowance.Key] == allowance.Value:
		return nil
	case age(from) < 0:
		return notCompared(field, "this plugin does not know the earlier version, so the change can be a downgrade. Use the plugin of your function's release.")
	case age(to) >= age(from):
		return nil
	}
	refused := finding.New(finding.Downgrade, finding.Facts{"version": "Chroma " + to, "data": "Chroma " + from})
	return []manifest.Problem{
		{Reason: refused.Reason, Field: field, Message: refused.Text() + " " + keepOrAllow(from, allowance) + " " + assuming("Chroma "+from)},
	}
}

// keepOrAllow is the fix for a refused version.
func keepOrAllow(earlier string, needed ...compatibility.Annotation) string {
	lines := make([]string, 0, len(needed))
	for _, annotation := range needed {
		lines = append(lines, fmt.Sprintf("%s: %q", annotation.Key, annotation.Value))
	}
	return "Keep " + earlier + ", or back up the data and add " + strings.Join(lines, " and ") + " to metadata.annotations."
}

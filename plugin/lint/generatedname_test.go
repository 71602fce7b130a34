package lint

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestLintWarnsOfGeneratedName(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		backup   = "backup: {schedule: '@daily', repositorySecret: {name: a}}"
		valdBase = "{apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease, spec: {" + backup + "}}"
		exported = "generateName: shop-, name: shop-0a1b"
	)
	inMetadata, inBase := []string{"metadata.generateName"}, []string{"spec.pipeline[0].input.resources[0].base"}
	chromaOf := func(metadata, spec string) string {
		return "{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {" + metadata + "}, spec: {storage: {size: 1Gi}, " + spec + "}}"
	}
	composing := func(base, patch string) string {
		return chromaOf("name: other", "") + "\n---\n{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: shop}, " +
			"spec: {pipeline: [{step: a, input: {patchSets: [{name: named, patches: [{fromFieldPath: metadata.name}]}], " +
			"resources: [{name: a, base: " + base + ", patches: [" + patch + "]}]}}, {step: b}, {step: c, input: {resources: text}}]}}"
	}
	unnamed := chromaOf("", backup)
	for name, tc := range map[string]struct {
		file string
		want []string
	}{
		"Generated":              {chromaOf("generateName: demo-", backup), inMetadata},
		"WithoutBackups":         {chromaOf("generateName: demo-", ""), nil},
		"NameWins":               {chromaOf(exported, backup), nil},
		"Rendered":               {chromaOf(exported+", annotations: {"+render.AnnotationRole+": a}", backup), inMetadata},
		"Composed":               {composing(unnamed, ""), inBase},
		"ComposedVald":           {composing(valdBase, ""), inBase},
		"ComposedWithoutBackups": {composing(chromaOf("", ""), ""), nil},
		"PatchedBackups":         {composing(chromaOf("", ""), "{toFieldPath: spec.backup.schedule}"), inBase},
		"NameInBase":             {composing(chromaOf("name: demo", backup), ""), nil},
		"NameInPatch":            {composing(unnamed, "{fromFieldPath: spec.name, toFieldPath: metadata.name}"), nil},
		"NameInPatchSet":         {composing(unnamed, "{type: PatchSet, patchSetName: named}"), nil},
		"OnlyNamespace":          {composing(unnamed, "{fromFieldPath: metadata.namespace}"), inBase},
		"NameIsOnlyRead":         {composing(unnamed, "{type: ToCompositeFieldPath, fromFieldPath: metadata.name}"), inBase},
		"NoBase":                 {composing("null", ""), nil},
	} {
		var got []string
		for _, found := range lintOf(t, "---\n"+tc.file) {
			if found.Level == v1.LevelError {
				t.Errorf("%s: %s", name, Text(found))
			}
			if strings.Contains(found.Message, "Set metadata.name") {
				got = append(got, found.Field)
			}
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

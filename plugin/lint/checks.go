package lint

import (
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// A check finds problems of one object. They get its reason, unless they have one of the function.
type check struct {
	reason finding.Reason
	find   func(subject) []manifest.Problem
}

// A subject is the object to check, with what else a check can need.
type subject struct {
	manifest.Object

	cluster *render.Cluster
	// before is what the earlier objects of the files use.
	before neighbours
	// expected is what the function makes of the object, from the stage predicted on.
	expected render.Prediction
}

// A stage says what its checks can rely on. An error ends the checks of an object after its stage.
type stage int

const (
	anyObject         stage = iota
	validObject             // The API server accepts it.
	validComposite          // It is a Chroma or a ValdOperatorRelease.
	predicted               // Only lint runs this stage and the next one. render and upgrade plan simulate instead.
	acceptedComposite       // The function accepts it.
)

// checks by their stage, in the order of their findings.
func checks() map[stage][]check {
	return map[stage][]check{
		anyObject: {
			{finding.DuplicateObject, duplicate},
			{finding.GeneratedName, generatedNamesIn},
			{finding.InvalidObject, refusedByAPIServer},
			{finding.SettingsAssumed, unclearComposition},
		},
		validObject: {
			{finding.IneffectiveTokens, ineffectiveTokens},
		},
		validComposite: {
			{finding.UnusableValue, refusedInComposed},
			{finding.ImplausibleAmount, func(of subject) []manifest.Problem { return implausibleAmounts(of.Unstructured.Object["spec"], "spec") }},
			{finding.ImplausibleAmount, smallGateway},
			{finding.OpenToEveryone, exposed},
			{finding.KeyWithoutValue, emptyProtections},
			{finding.GeneratedName, generatedName},
			{finding.DoubtfulAnnotation, doubtfulAnnotations},
			{finding.QuotaTooSmall, storageAboveQuota},
		},
		predicted: {
			{finding.InvalidSpec, func(of subject) []manifest.Problem { return render.Objection(of.expected.Conditions) }},
			{finding.NodesNotVisible, wrongNodes},
		},
		acceptedComposite: {
			{finding.NameConflict, conflicts},
			{finding.DependsOnOneNode, fragileComponents},
			{finding.NoMemoryLimit, unlimitedMemory},
			{finding.CeilingTooLow, lowCeilings},
			{finding.DataFormatUnknown, unprotectedImage},
			{finding.BackupsNeverDeleted, keptForever},
			{finding.ChangeNotCompared, refusedChange},
			{finding.ChangeNotCompared, riskyChange},
			{finding.UnusableValue, unusableValdValues},
			{finding.OnlyInMemory, unsavedVectors},
		},
	}
}

// warn of a finding of the table. Its fixes are for a cluster, so its detail has the advice.
func warn(found finding.Finding) []manifest.Problem {
	if found.None() {
		return nil
	}
	return []manifest.Problem{{Reason: found.Reason, Message: found.Text(), Warning: true}}
}

// Package feature has the feature gates of a program.
package feature

import "k8s.io/component-base/featuregate"

// The feature gates, and how the program changes them.
var (
	DefaultMutableFeatureGate                         = featuregate.NewFeatureGate()
	DefaultFeatureGate        featuregate.FeatureGate = DefaultMutableFeatureGate
)

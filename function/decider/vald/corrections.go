package vald

import (
	"time"

	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// This file corrects the ValdRelease of the Vald Operator, for each set of defaults.

// safeRatio of a volume to the memory that its agent requests. A volume holds the last two saves, and agents have no memory limit.
const safeRatio = 2.5

// operatorRatio is too small for two saves of a full agent.
const operatorRatio = 1.5

// bufferRatio replaces the default of the Vald Operator, which its configuration file spells out. Any other ratio is a choice.
func bufferRatio(volumes config.PersistentVolume) float64 {
	if volumes.BufferRatio == operatorRatio {
		return safeRatio
	}
	return volumes.BufferRatio
}

// withSaves lets saveDuration take effect. The Vald Operator writes it only to a key that Vald never uses. An interval of the overlay
// wins, and so does a shorter one of the configuration.
func withSaves(base, overlay values.Values, saveDuration string) values.Values {
	merged := values.Values(release.Overlay(base, overlay))
	if merged.IndexPath() == "" || !merged.Flag("manager.index.enabled", true) {
		return base
	}
	wanted, err := time.ParseDuration(saveDuration)
	configured, _ := time.ParseDuration(base.Text(values.SaveIntervalPath, ""))
	if err != nil || wanted <= 0 || values.Shortest(wanted, configured) != wanted {
		return base
	}
	return base.With(values.SaveIntervalPath, saveDuration)
}

// withFittingTrafficPolicy leaves out the policy of a NodePort if the overlay gives the discoverer a ClusterIP. Kubernetes would refuse it.
func withFittingTrafficPolicy(base, overlay values.Values) values.Values {
	if overlay.Text("discoverer.serviceType", "") != "ClusterIP" {
		return base
	}
	return release.Overlay(base, map[string]any{"discoverer": map[string]any{"externalTrafficPolicy": nil}})
}

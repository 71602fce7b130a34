package check

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// network says who can connect. The other checks forward a port, so they pass even if no client can.
func (c *checker) network(v *live.View) {
	switch network := v.Network(); {
	case network == nil:
	case network.ManifestLine != "":
		c.addf("Network", warning, "%s. A new cluster would admit only namespace %s. For the line that your manifest needs: kubectl chroma status %s -n %[2]s",
			network.Message, v.Namespace(), v.Name())
	case network.Audience == string(chroma.AudiencePending):
		c.addf("Network", warning, "%s", network.Message)
	default:
		c.addf("Network", passed, "%s", network.Message)
	}
}

package explain

import (
	"slices"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// sizingSteps lead to a size for a reason about too little memory. Without an object, its fixes have only a placeholder.
func sizingSteps(name string) []v1.NextStep {
	if !slices.Contains([]finding.Reason{finding.OOMKilled, finding.RecentlyKilled, "ChromaOutOfMemory", "ChromaMemoryLimitTooLow"}, finding.Reason(name)) {
		return nil
	}
	return []v1.NextStep{
		{Why: "To get the command with a limit for your Chroma", Command: "kubectl chroma status NAME -n NAMESPACE"},
		{
			Why:     "To estimate the limit of a single node, print a manifest for your numbers. These vectors need 5Gi",
			Command: "kubectl chroma create example --vectors 1000000 --dimension 768",
		},
	}
}

package workload

import (
	"strconv"

	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// LimitBacklog tells an agent how many bytes of large records may wait for a compactor. Zero is no limit.
func LimitBacklog(container *applycorev1.ContainerApplyConfiguration, bytes int) {
	if bytes > 0 {
		container.WithEnv(applycorev1.EnvVar().WithName(arguments.VariableBacklog).WithValue(strconv.Itoa(bytes)))
	}
}

// TellCompactorMemory lets an agent warn of a collection that is too large for the compactors. Zero is unknown.
func TellCompactorMemory(container *applycorev1.ContainerApplyConfiguration, bytes int64) {
	if bytes > 0 {
		container.WithEnv(applycorev1.EnvVar().
			WithName(arguments.VariableCompactorMemory).WithValue(strconv.FormatInt(bytes, 10)))
	}
}

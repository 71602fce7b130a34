package backup

import (
	"path"

	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// OriginOf returns the fingerprint of a source. Backups store it, so its computation must never change.
func OriginOf(source chroma.BackupSource) arguments.Origin {
	namespace, name := path.Split(source.Of)
	return arguments.Origin{
		Choice: protocol.Hash([]any{name, source.Snapshot, source.Before, source.At}),
		Place:  protocol.Hash([]any{namespace, source.RepositorySecret.Name}),
	}
}

// originVariables tell a backup from which source its data descends.
func (s Server) originVariables() []*applycorev1.EnvVarApplyConfiguration {
	if s.Source == nil {
		return nil
	}
	origin := OriginOf(*s.Source)
	origin.Unproven = s.Restore != nil && s.Restore.Phase != chroma.RestoreSucceeded
	return []*applycorev1.EnvVarApplyConfiguration{
		applycorev1.EnvVar().WithName(arguments.VariableOrigin).WithValue(origin.String()),
	}
}

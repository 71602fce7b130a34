package report

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// This file reads the reports of earlier agents, which a running Pod keeps after an upgrade, and which a status can store.

// HasSuspectVectors says whether a status has MessageSuspectVectors. An older agent says so only in words.
func HasSuspectVectors(status chroma.VolumeStatus) bool {
	return status.SuspectVectors || finding.SaysSuspectVectors.In(status.Message)
}

// LacksFigures says whether the agent could not read the figures of the database. An older agent answers with zeros then.
func (v Volume) LacksFigures() bool {
	unchecked := v.Prepared != nil && v.Prepared.State == chroma.VolumeNotChecked
	return v.ContentUnknown || unchecked && v.Settings == nil && v.Collections == 0 && v.LogSize == 0 && !v.LogKept
}

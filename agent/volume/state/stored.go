package state

import (
	"os"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// This file has the forms in which earlier releases have stored the state, and which they must find after a rollback.

// storedLog is a Log as all releases read and write it. The first one knows only logComplete. It does not keep the other fields true, and
// drops them.
type storedLog struct {
	Complete  bool `json:"logComplete"`
	Whole     bool `json:"wholeLog,omitempty"`
	Shortened bool `json:"historyShortened,omitempty"`
}

func (l Log) stored() storedLog {
	return storedLog{Complete: l.HasVectors(), Whole: l.HasHistory(), Shortened: l == LogShortened}
}

func (s storedLog) log() Log {
	switch {
	case s.Complete && s.Whole && s.Shortened:
		return LogShortened
	case s.Complete && s.Whole:
		return LogRecords
	case s.Complete:
		return LogVectors
	case s.Whole:
		return LogCopied
	}
	return LogGaps
}

// StillOnlyInLog is OnlyInLog, unless an earlier release has set it only because it did not know the version of the server.
func (s State) StillOnlyInLog() bool {
	unknownVersion := s.Prepared != nil && s.Prepared.State == v1alpha1.VolumeNotChecked && !s.KeepLog && s.Unprotected == ""
	return s.OnlyInLog && !unknownVersion
}

// writeAsLink stores a text as the target of a symbolic link, if the file system allows that. After an erasure, an older agent warns that
// each unknown regular file can have deleted data.
func writeAsLink(path string, text []byte) error {
	if os.Symlink(string(text), path) == nil {
		return nil
	}
	return os.WriteFile(path, text, 0o600)
}

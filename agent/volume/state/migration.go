package state

import "github.com/function-chroma/function-chroma/internal/compatibility"

// A Migration of the data by a server that the agent does not know. The record of versions cannot tell whether it has finished: the server
// counts its start before it migrates.
type Migration struct {
	// Pending says that the agent has removed its SQL index and triggers, and that the server has not answered since.
	Pending bool `json:"pending,omitempty"`
	// Version that has finished its migrations.
	Version compatibility.Version `json:"version,omitzero"`
	// Count of the migrations afterwards. A user can replace the database with an earlier one.
	Count int64 `json:"count,omitempty"`
}

// Before the start of a version that the agent does not know, on data with a number of migrations.
func (m Migration) Before(wanted compatibility.Version, count int64) Migration {
	if !m.Version.IsZero() && m.Version.Equal(wanted) && m.Count == count {
		return m
	}
	return Migration{Pending: true}
}

// Package report has what the agent reports about a volume: its HTTP interface, and the rule for when data counts as protected.
package report

import (
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	// Port of the agent for the plugin and Prometheus, without TLS.
	Port = 8001
	// PortBackups of the agent needs TLS and the token for backups.
	PortBackups = 8003
	// PathVolume answers GET with a Volume.
	PathVolume = "/volume"
	// PathCheck takes POST: the next start of the Pod compares every vector. The answer has no body.
	PathCheck = "/check"
	// PathExport answers GET on the port for backups with a copy of the database.
	PathExport = "/export"
	// PathBackup takes POST on the port for backups with the time when a successful backup began. The answer has no body.
	PathBackup = "/backup"
	// PathMetrics answers GET with metrics for Prometheus.
	PathMetrics = "/metrics"
)

// LeastFree is the share of the volume that the log leaves free. Chroma cannot start on a full volume.
const LeastFree = 0.15

// A Volume that a server uses. Sizes are in bytes.
type Volume struct {
	// Size of the file system, without the space that it reserves for root.
	Size int64 `json:"size"`
	// Free space of the file system.
	Free int64 `json:"free"`
	// LogSize is the space that the log uses.
	LogSize int64 `json:"logSize"`
	// LogKept tells whether the server keeps the log.
	LogKept bool `json:"logKept"`
	// Collections is their number.
	Collections int64 `json:"collections"`
	// Records of all collections.
	Records int64 `json:"records"`
	// VectorSize is the size of all vectors, which tells how long a rebuild takes.
	VectorSize int64 `json:"vectorSize"`
	// Prepared is what the agent reported before the server started. Nil: unknown.
	Prepared *chroma.VolumeStatus `json:"prepared,omitempty"`
	// Checked is when the agent last checked the data. Zero: never.
	Checked time.Time `json:"checked,omitzero"`
	// BackedUp is when the last successful backup was started. Zero: unknown.
	BackedUp time.Time `json:"backedUp,omitzero"`
	// Product and Version of the server.
	Product chroma.Product `json:"product,omitempty"`
	Version string         `json:"version,omitempty"`
}

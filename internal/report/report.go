// Package report has what the agent reports about a volume: its HTTP interface, and the rule for when data counts as protected.
package report

import (
	"slices"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

const (
	// Port of the agent for the plugin and Prometheus, without TLS. Everyone can reach it, and gets numbers and states.
	// Names and work need a token for the whole server. If the server has no tokens, they need a forwarded port or PrefixForClients.
	Port = 8001
	// PrefixForClients comes before the paths of Port on the port for clients, if the server has no tokens.
	PrefixForClients = "/function-chroma"
	// PortBackups of the agent needs TLS and the token for backups.
	PortBackups = 8003
	// PathVolume answers GET with a Volume. A caller whom the server would not admit gets its Totals.
	PathVolume = "/volume"
	// PathCheck takes POST: the next start of the Pod compares every vector. The answer has no body.
	// On the port for backups, it also starts a check of the database beside the server.
	PathCheck = "/check"
	// PathExport answers GET on the port for backups with a copy of the database. With an unknown format, it answers 501.
	// A backup then reads the API of the server on this port.
	PathExport = "/export"
	// PathGraph answers GET on the port for backups with the links of the index that has a segment and a dimension.
	PathGraph = "/graph"
	// PathTenants answers GET on the port for backups with the names of all tenants. On Port, it answers only through
	// a forwarded port.
	PathTenants = "/tenants"
	// PathBackup takes POST on the port for backups with the time when a successful backup began. The answer has no body.
	PathBackup = "/backup"
	// PathHistory answers GET with the Activity of the collections.
	PathHistory = "/history"
	// PathMetrics answers GET with metrics for Prometheus.
	PathMetrics = "/metrics"
)

// LeastFree is the share of the volume that must stay free when the agent completes a log that lacks records.
const LeastFree = 0.15

// FreeWithHistory is the share of the volume that the history leaves free. Below it, the agent shortens the history.
const FreeWithHistory = 0.20

// A Volume that a server uses. Sizes are in bytes.
type Volume struct {
	// Size of the file system, without the space that it reserves for root.
	Size int64 `json:"size"`
	// Free space of the file system.
	Free int64 `json:"free"`
	// FreePages is the space inside the database that new writes use first. It counts as free for the log.
	FreePages int64 `json:"freePages,omitempty"`
	// Room is the space that additions may still take. Nil: the agent does not limit them, or is older than this field.
	Room *int64 `json:"room,omitempty"`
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
	// IndexMemory is an estimate of the memory that the server needs for all indexes, deleted vectors included. The server also needs
	// memory for itself.
	IndexMemory int64 `json:"indexMemory,omitempty"`
	// DeletedIndexMemory is the part of IndexMemory for deleted collections. A new Pod frees it.
	DeletedIndexMemory int64 `json:"deletedIndexMemory,omitempty"`
	// Largest collections by their memory, at most MostCollections. Nil: there are none, or the agent is older than this field.
	Largest []Collection `json:"largest,omitempty"`
	// Tenants that have collections, by their memory. Nil: there are none, or the agent is older than this field.
	Tenants []Tenant `json:"tenants,omitempty"`
	// OpenFilesLimit is how many files the server may open. 0: the agent has not seen its process.
	OpenFilesLimit int64 `json:"openFilesLimit,omitempty"`
	// HistorySince is the first second that a backup could restore now. Zero: the log has no history.
	HistorySince time.Time `json:"historySince,omitzero"`
	// NotCompacted says, as a sentence, why the agent does not compact the log. Empty: it does, or the agent is older than this field.
	NotCompacted string `json:"notCompacted,omitempty"`
	// Compact is what a request to compact would do. Nil: the agent cannot compact this volume, or is older than this field.
	Compact *CompactEstimate `json:"compact,omitempty"`
	// Prepared is what the agent reported before the server started. Nil: unknown.
	Prepared *chroma.VolumeStatus `json:"prepared,omitempty"`
	// Checked is when the agent last checked the data. Zero: never.
	Checked time.Time `json:"checked,omitzero"`
	// BackedUp is when the last successful backup was started. Zero: unknown.
	BackedUp time.Time `json:"backedUp,omitzero"`
	// Continuous is nil if the server has no continuous backup.
	Continuous *Continuous `json:"continuous,omitempty"`
	// Product and Version of the server.
	Product chroma.Product `json:"product,omitempty"`
	Version string         `json:"version,omitempty"`
	// OnlyTotals says that the names of collections are left out, because the server would not give the caller all data.
	OnlyTotals bool `json:"onlyTotals,omitempty"`
	// ContentUnknown says that the agent does not know the data format. Then the JSON has no figure of the database or the log.
	ContentUnknown bool `json:"contentUnknown,omitempty"`
	// Settings of the collections. Nil: the agent cannot read them, or is older than this field.
	Settings *Settings `json:"settings,omitempty"`
}

// MostCollections in Volume.Largest.
const MostCollections = 10

// A Collection with its size.
type Collection struct {
	Tenant   string `json:"tenant"`
	Database string `json:"database"`
	Name     string `json:"name"`
	Records  int64  `json:"records"`
	// Memory is an estimate of the bytes that its index needs.
	Memory int64 `json:"memory"`
}

// A Tenant with the sum of its collections.
type Tenant struct {
	Name        string `json:"name"`
	Collections int64  `json:"collections"`
	Records     int64  `json:"records"`
	// Memory is an estimate of the bytes that its indexes need.
	Memory int64 `json:"memory"`
	// Disk is an estimate of the bytes of its indexes, and of its part of the database with the history.
	Disk int64 `json:"disk"`
}

// Settings of the collections of a volume.
type Settings struct {
	// Outside the limits of some data format. A long list is cut.
	Outside []compatibility.Setting `json:"outside,omitempty"`
}

// Totals of a volume are its numbers and states, without the names of collections, and without messages, which can have them.
func (v Volume) Totals() Volume {
	v.OnlyTotals, v.Largest, v.Tenants = true, nil, nil
	if v.NotCompacted != "" {
		v.NotCompacted = "A token for the whole server shows why the agent does not compact the log."
	}
	if v.Compact != nil {
		v.Compact = &CompactEstimate{Frees: v.Compact.Frees, Needs: v.Compact.Needs, Database: v.Compact.Database}
	}
	if v.Settings != nil {
		v.Settings = &Settings{Outside: slices.Clone(v.Settings.Outside)}
		for i := range v.Settings.Outside {
			v.Settings.Outside[i].Collection = ""
		}
	}
	if v.Prepared != nil {
		v.Prepared = v.Prepared.DeepCopy()
		v.Prepared.Collections, v.Prepared.Message = nil, ""
		if v.Prepared.Compact != nil {
			v.Prepared.Compact.Message = ""
		}
	}
	return v
}

// A CompactEstimate says what a request to compact would do. Sizes are in bytes.
type CompactEstimate struct {
	// Frees this space.
	Frees int64 `json:"frees"`
	// Needs this free space of the file system meanwhile.
	Needs int64 `json:"needs"`
	// Database is the size of the database afterwards, which tells how long copying it takes.
	Database int64 `json:"database"`
	// Folders *.damaged and lost-*, which can have deleted vectors.
	Folders []string `json:"folders,omitempty"`
}

// Activity is how many records of a collection were written in one interval. Writes that the server ignored do not count.
type Activity struct {
	Tenant     string `json:"tenant"`
	Database   string `json:"database"`
	Collection string `json:"collection"`
	// Begin of the interval.
	Begin time.Time `json:"begin"`
	// First and Last are the seconds of the first and the last write in the interval.
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Added, Changed and Deleted count writes. A record that was changed twice counts twice.
	Added   int64 `json:"added"`
	Changed int64 `json:"changed"`
	Deleted int64 `json:"deleted"`
	// Drop is set if the row is the end of the whole collection. Deleted then has its records.
	Drop Drop `json:"drop,omitempty"`
	// Forgotten says that the history lacks the records of that collection.
	Forgotten bool `json:"forgotten,omitempty"`
}

// A Drop says what a client has deleted as a whole.
type Drop string

// The drops.
const (
	DropCollection Drop = "collection"
	DropDatabase   Drop = "database"
)

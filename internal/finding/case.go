package finding

import "strconv"

// A Case is a circumstance that decides whether a fix applies. It is a fact without a value: see Facts.Set.
type Case string

// Cases of backups and restores.
const (
	HasRepository       Case = "has-repository"    // spec.backup is set.
	HasBackup           Case = "has-backup"        // The status has a complete backup.
	BackupFits          Case = "backup-fits"       // The backups of a Vald fit its index.
	BackupOfFiles       Case = "backup-of-files"   // The backup before a loss has the files of a volume.
	BackupOfRecords     Case = "backup-of-records" // It was read through the API.
	BackupRuns          Case = "backup-runs"
	BehindBackups       Case = "behind-backups" // The volume has gone back in time.
	LossUnconfirmed     Case = "loss-unconfirmed"
	DamagedCopy         Case = "damaged-copy"
	RestartCompletesLog Case = "restart-completes-log"
	AwaitsRestore       Case = "awaits-restore" // The volume is empty, and no server starts on it.
	ServesEmpty         Case = "serves-empty"   // A server has started on it.
	SeeksBackup         Case = "seeks-backup"   // The Chroma is new, and may have no backup at all.
)

// Cases of the PVC.
const (
	FoundPVC       Case = "found-pvc" // Another PVC has the name of the lost one.
	MissingPVC     Case = "missing-pvc"
	OwnedPVC       Case = "owned-pvc" // The PVC that has taken the name has an owner.
	FreePVC        Case = "free-pvc"
	UnboundPVC     Case = "unbound-pvc"   // It has never had a volume.
	ReplacingPVC   Case = "replacing-pvc" // It is the new one of restore --replace.
	FixedPVC       Case = "fixed-pvc"     // Its StorageClass cannot expand it.
	StuckPVC       Case = "stuck-pvc"     // Its driver does not finish an expansion.
	SharedDisk     Case = "shared-disk"   // It is a folder on a larger disk.
	FullDisk       Case = "full-disk"
	FullQuota      Case = "full-quota" // A quota of the file system allows no more data.
	FailingDisk    Case = "failing-disk"
	ReadOnlyVolume Case = "read-only-volume"
	ForeignFolder  Case = "foreign-folder"  // It belongs to another user.
	ReplaceablePVC Case = "replaceable-pvc" // Its disk may be lost, and a backup could replace it.
)

// Cases of the spec, the server and the installation.
const (
	LacksTokens        Case = "tokens-secret" // The fact is the name of the missing Secret.
	InvalidName        Case = "invalid-name"
	GrowingPVC         Case = "growing-pvc"
	HasCeiling         Case = "has-ceiling" // The size in question may grow.
	LogNotKept         Case = "log-not-kept"
	NoProfile          Case = "no-profile"
	ServerKept         Case = "server-kept"  // The function does not restart a stalled server.
	KilledProxy        Case = "killed-proxy" // It ran out of memory.
	CanRetry           Case = "can-retry"    // A restart tries the refused spec again.
	NeverServed        Case = "never-served"
	AgentOff           Case = "agent-off"
	NoAgentImage       Case = "no-agent-image"
	OldValdInNamespace Case = "old-vald-in-namespace"
	SpreadOverLostNode Case = "spread-over-lost-node"
)

// Cases of the compactors of distributed Chroma.
const (
	KilledCompactor Case = "killed-compactor"
	LowCPULimit     Case = "low-cpu-limit"
	LowCPURequest   Case = "low-cpu-request"
)

// Set whether a case holds. Finding.With keeps this value.
func (f Facts) Set(c Case, holds bool) {
	f[string(c)] = strconv.FormatBool(holds)
}

// In returns the finding in a case, unless it already says whether the case holds.
func (f Finding) In(c Case) Finding { return f.With(Facts{string(c): "true"}) }

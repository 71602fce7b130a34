package finding

// A Damage says which records of a server can be wrong or missing. A copy from such a server overwrites nothing.
type Damage int

const (
	// NoDamage is known.
	NoDamage Damage = iota
	// DamagedCollections are those that status.volume lists.
	DamagedCollections
	// DamagedServer can lack any record, or have a wrong one.
	DamagedServer
)

// Damages has each problem of DataIntact and DataRestored, and the other problems that damage data. A test makes a new
// reason choose.
func Damages() map[Reason]Damage {
	return map[Reason]Damage{
		IndexDamaged: DamagedCollections, IndexNotBuilt: DamagedCollections, IndexLacksRoom: DamagedCollections,

		DatabaseDamaged: DamagedServer, DataMissing: DamagedServer, ServerStalled: DamagedServer,
		VolumeOutdated: DamagedServer, PostgresOutdated: DamagedServer, BucketOutdated: DamagedServer,
		RestoreBlocked: DamagedServer, RestoreIncomplete: DamagedServer,

		VolumeNotWritable: NoDamage, WritesRefused: NoDamage,
		// These only weaken the protection.
		LogIncomplete: NoDamage, WithoutWAL: NoDamage, NotChecked: NoDamage, LeftInWAL: NoDamage,
	}
}

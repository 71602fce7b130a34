package finding

import "slices"

// A ConditionType of a composite. Most appear only with their feature, or with their first problem.
type ConditionType string

// Condition types. Conditions has their meanings.
const (
	Synced                ConditionType = "Synced"
	WaitingClusterCreate  ConditionType = "WaitingClusterCreate"
	WaitingCreateVrs      ConditionType = "WaitingCreateVrs"
	ValdCompleted         ConditionType = "Completed"
	ServerReady           ConditionType = "ServerReady"
	DataRestored          ConditionType = "DataRestored"
	DataIntact            ConditionType = "DataIntact"
	CapacityAvailable     ConditionType = "CapacityAvailable"
	BackupReady           ConditionType = "BackupReady"
	ContinuousBackupReady ConditionType = "ContinuousBackupReady"
	VectorsSaved          ConditionType = "VectorsSaved"
	UpgradeBlocked        ConditionType = "UpgradeBlocked"
	Indexing              ConditionType = "Indexing"
	GatewayReady          ConditionType = "GatewayReady"
	ClientsReady          ConditionType = "ClientsReady"
	GarbageCollected      ConditionType = "GarbageCollected"
	Compacted             ConditionType = "Compacted"
	SwitchPending         ConditionType = "SwitchPending"
	FieldsIgnored         ConditionType = "FieldsIgnored"
	RestartPending        ConditionType = "RestartPending"
	HistoryKept           ConditionType = "HistoryKept"
	PostgresReady         ConditionType = "PostgresReady"
	ObjectStorageReady    ConditionType = "ObjectStorageReady"
	Migrated              ConditionType = "Migrated"
	MembersReady          ConditionType = "MembersReady"
	ResetAllowed          ConditionType = "ResetAllowed"
	ChartVerified         ConditionType = "ChartVerified"
	Repaired              ConditionType = "Repaired"
	DefinitionCurrent     ConditionType = "DefinitionCurrent"
	Ready                 ConditionType = "Ready"
	Responsive            ConditionType = "Responsive"
)

// An Effect says what a failed condition means for the clients.
type Effect int

const (
	// Stops means that the object does not serve.
	Stops Effect = iota
	// Impairs means that the object serves, but a user must know of the problem first.
	Impairs
	// Warns means that the problem does not reach the clients.
	Warns
)

// A Condition describes a condition type.
type Condition struct {
	Type   ConditionType
	Effect Effect
	// failsWith these statuses.
	failsWith []string
	Meaning   string
}

// Conditions in the one order in which all commands choose the worst problem. An earlier problem often causes the later ones.
func Conditions() []Condition {
	onFalse, onTrue, unlessTrue := []string{"False"}, []string{"True"}, []string{"False", "Unknown"}
	return []Condition{
		{Synced, Stops, onFalse, "Whether Crossplane could write all composed resources. Crossplane sets this condition."},
		// An unfinished phase is the cause of a Vald that does not serve.
		{WaitingClusterCreate, Stops, unlessTrue, "Whether every active cluster has an id and a name."},
		{WaitingCreateVrs, Stops, unlessTrue, "Whether every ValdRelease exists."},
		{ValdCompleted, Stops, unlessTrue, "Whether the Vald Helm Operator has deployed every ValdRelease."},
		{ServerReady, Stops, onFalse, "Whether the server answers."},
		{DataRestored, Stops, onFalse, "Whether the last restore is verified, or was not needed."},
		{
			DataIntact, Impairs, onFalse,
			"Whether the vector indexes are intact, and a power failure cannot lose records. The agent checks this before the server starts.",
		},
		{CapacityAvailable, Impairs, onFalse, "Whether a Chroma has enough space and memory, or gets more by itself."},
		{BackupReady, Warns, onFalse, "Whether the last backup succeeded, and the next one is possible."},
		{ContinuousBackupReady, Warns, onFalse, "Whether the repository has the latest writes. It never affects the condition Ready."},
		{VectorsSaved, Warns, onFalse, "Whether the agents of Vald save their vectors on volumes regularly. False is only a warning."},
		{UpgradeBlocked, Impairs, onTrue, "Whether the function refuses or delays a change of the spec, for example another image. The running server continues."},
		{Indexing, Impairs, onFalse, "Whether the compactors of distributed Chroma index all collections, and keep up with the writes."},
		{GatewayReady, Impairs, onFalse, "Whether clients reach the server through the gateway, and the gateway has its Pods."},
		{ClientsReady, Impairs, onFalse, "Whether the Secrets have the tokens of spec.access.clients, and no others."},
		{GarbageCollected, Impairs, onFalse, "Whether the garbage collector of distributed Chroma deletes old versions from the bucket."},
		{Compacted, Warns, onFalse, "Whether the last request to compact the volume erased all deleted data."},
		{SwitchPending, Impairs, onTrue, "Whether old Valds still run although the ValdOperatorRelease no longer needs them."},
		{FieldsIgnored, Impairs, onTrue, "Whether a ValdOperatorRelease or a distributed Chroma has fields that do not have their full effect."},
		{
			HistoryKept, Warns, onFalse,
			"Whether the log keeps spec.storage.history, and this is enough to restore each second between two backups. False is only a warning.",
		},
		{PostgresReady, Warns, onFalse, "Whether distributed Chroma can use Postgres with the given credentials."},
		{ObjectStorageReady, Warns, onFalse, "Whether distributed Chroma can use the bucket with the given credentials."},
		{Migrated, Warns, onFalse, "Whether the wanted version of distributed Chroma has migrated Postgres."},
		{MembersReady, Warns, onFalse, "Whether the components of distributed Chroma find all Pods."},
		{ResetAllowed, Warns, onTrue, "Whether every client can delete all data with one request."},
		{ChartVerified, Warns, onFalse, "Whether the objects of this version were compared with its own chart."},
		{Repaired, Warns, onTrue, "Which component the function last restarted because of a known failure of Chroma."},
		{DefinitionCurrent, Warns, onFalse, "Whether the CompositeResourceDefinition declares all fields that the function writes into the status."},
		{RestartPending, Impairs, onTrue, "Whether a restart would give a single node another agent, or components of distributed Chroma new settings."},
		{Ready, Warns, onFalse, "Whether all composed resources are ready. Crossplane sets this condition. Other conditions have the reason."},
		{Responsive, Warns, onFalse, "Whether Crossplane reacts to changes at once. After many changes, it reacts more slowly for some minutes."},
	}
}

// EffectOf a failure with this reason. An outdated agent goes on with what it has done before the upgrade.
func (c Condition) EffectOf(why Reason) Effect {
	if why == AgentOutdated {
		return Warns
	}
	return c.Effect
}

// Rank of a type in Conditions. An unknown type comes last.
func (c ConditionType) Rank() int {
	all := append(Conditions(), Condition{Type: c})
	return slices.IndexFunc(all, func(one Condition) bool { return one.Type == c })
}

func (c ConditionType) described() Condition { return append(Conditions(), Condition{})[c.Rank()] }

// Meaning of a condition type. Empty: the type is unknown.
func (c ConditionType) Meaning() string { return c.described().Meaning }

// Fails says whether a condition has its effect. LogIncomplete is no failure, because no data is lost yet.
func (c ConditionType) Fails(status string, why Reason) bool {
	return slices.Contains(c.described().failsWith, status) && why != LogIncomplete
}

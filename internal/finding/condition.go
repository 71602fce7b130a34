package finding

// Meaning of a condition type. Empty: the type is unknown.
func (c ConditionType) Meaning() string {
	return map[ConditionType]string{
		ServerReady:          "Whether the server answers.",
		UpgradeBlocked:       "Whether the function refuses or delays a change of the spec, for example another image. The running server continues.",
		DataIntact:           "Whether the vector indexes are intact, and a power failure cannot lose records. The agent checks this before the server starts.",
		BackupReady:          "Whether the last backup succeeded, and the next one is possible.",
		DataRestored:         "Whether the last restore is verified, or was not needed.",
		GatewayReady:         "Whether clients reach the server through the gateway, and the gateway has its Pods.",
		HistoryKept:          "Whether the log keeps spec.storage.history, and this is enough to restore each second between two backups. False is only a warning.",
		Compacted:            "Whether the last request to compact the volume erased all deleted data.",
		PostgresReady:        "Whether distributed Chroma can use Postgres with the given credentials.",
		ObjectStorageReady:   "Whether distributed Chroma can use the bucket with the given credentials.",
		Migrated:             "Whether the wanted version of distributed Chroma has migrated Postgres.",
		MembersReady:         "Whether the components of distributed Chroma find all Pods.",
		ResetAllowed:         "Whether every client can delete all data with one request.",
		RestartPending:       "Whether a restart would give components of distributed Chroma new settings.",
		ChartVerified:        "Whether the objects of this version were compared with its own chart.",
		Repaired:             "Which component the function last restarted because of a known failure of Chroma.",
		Indexing:             "Whether the compactors of distributed Chroma index all collections.",
		GarbageCollected:     "Whether the garbage collector of distributed Chroma deletes old versions from the bucket.",
		WaitingClusterCreate: "Whether every active cluster has an id and a name.",
		WaitingCreateVrs:     "Whether every ValdRelease exists.",
		ValdCompleted:        "Whether the Vald Helm Operator has deployed every ValdRelease.",
		SwitchPending:        "Whether old Valds still run although the ValdOperatorRelease no longer needs them.",
		VectorsSaved:         "Whether the agents of Vald save their vectors on volumes regularly. False is only a warning.",
		FieldsIgnored:        "Whether a ValdOperatorRelease or a distributed Chroma has fields that do not have their full effect.",
		DefinitionCurrent:    "Whether the CompositeResourceDefinition declares all fields that the function writes into the status.",
		"Ready":              "Whether all composed resources are ready. Crossplane sets this condition. Other conditions have the reason.",
		"Synced":             "Whether Crossplane could write all composed resources. Crossplane sets this condition.",
		"Responsive":         "Whether Crossplane reacts to changes at once. After many changes, it reacts more slowly for some minutes.",

		ContinuousBackupReady: "Whether the repository has the latest writes. It never affects the condition Ready.",
	}[c]
}

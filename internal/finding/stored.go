package finding

// Phrases that earlier agents wrote instead of a field. Running Pods and stored statuses still have them, so never reword one.
const (
	SaysDamage         Phrase = "SQLite finds damage in chroma.sqlite3"       // BackupFailure.Damaged
	SaysSuspectVectors Phrase = "The agent took vectors from a damaged index" // VolumeStatus.SuspectVectors
)

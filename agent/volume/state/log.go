package state

// Log is what the agent vouches for in the log of a volume. Only After changes it.
type Log int

const (
	// LogGaps can lack vectors, so a damaged index can lose records.
	LogGaps Log = iota
	// LogCopied is a copy of a log with all records, which no agent has checked yet. It restores earlier times.
	LogCopied
	// LogVectors has the vector of each record, so each index can be built again. It can lack documents and metadata.
	LogVectors
	// LogRecords has all records with their documents and metadata, since the start of the history in the database.
	LogRecords
	// LogShortened is LogRecords with less history than the user wants, because space was short.
	LogShortened
)

func (l Log) String() string {
	return [...]string{"Gaps", "Copied", "Vectors", "Records", "Shortened"}[l]
}

// HasVectors says whether a power failure cannot lose records.
func (l Log) HasVectors() bool { return l == LogVectors || l == LogRecords || l == LogShortened }

// HasHistory says whether the log restores earlier times.
func (l Log) HasHistory() bool { return l == LogCopied || l == LogRecords || l == LogShortened }

// An Event that concerns the log.
type Event int

const (
	// EntriesLost says that entries are, or can soon be, deleted or changed, other than by a compaction.
	EntriesLost Event = iota
	// VectorsProven says that a check has found the vector of each record in the log, and that the server keeps the log.
	VectorsProven
	// RecordsCompleted says that the entries have all documents and metadata, and that the database has the start of the history.
	RecordsCompleted
	// HistoryFailed says that the agent could not complete the entries, or could not store the start of the history.
	HistoryFailed
	// HistoryShortened says that a compaction has merged entries that are younger than the wanted history.
	HistoryShortened
	// HistoryRegained says that the history is as long as wanted, or has begun again at the user's wish.
	HistoryRegained
	// DatabaseCopied says that the state is for a copy of the database.
	DatabaseCopied
)

// After returns the state after some events.
func (l Log) After(events ...Event) Log {
	table := [...][5]Log{
		// From:          Gaps, Copied, Vectors, Records, Shortened.
		EntriesLost:      {LogGaps, LogGaps, LogGaps, LogGaps, LogGaps},
		VectorsProven:    {LogVectors, LogRecords, LogVectors, LogRecords, LogShortened},
		RecordsCompleted: {LogGaps, LogCopied, LogRecords, LogRecords, LogShortened},
		HistoryFailed:    {LogGaps, LogGaps, LogVectors, LogVectors, LogVectors},
		HistoryShortened: {LogGaps, LogCopied, LogVectors, LogShortened, LogShortened},
		HistoryRegained:  {LogGaps, LogCopied, LogVectors, LogRecords, LogRecords},
		DatabaseCopied:   {LogGaps, LogCopied, LogGaps, LogCopied, LogCopied},
	}
	for _, event := range events {
		l = table[event][l]
	}
	return l
}

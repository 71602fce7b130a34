package finding

// history is the part of the table for the history in the log, and for requests to compact a volume.
//
// <request> is the value of the annotation compact.
func history() []Entry {
	again := do("To try again", "kubectl chroma compact <name> -n <namespace>")
	return []Entry{
		good(HistoryAsSpecified, on(HistoryKept), "Nothing limits spec.storage.history."),
		problem(HistoryShortened, on(HistoryKept), "The volume is short of space, so the log keeps less history than <history>. The data is still protected.",
			editSpec("To raise spec.storage.size, or to lower spec.storage.history")).
			inGeneral("The volume is short of space, so the log keeps less history than spec.storage.history. The data is still protected.").
			because("The agent shortens the history first. When the present data does not fit, the server refuses additions."),
		problem(HistoryTooShort, on(HistoryKept),
			"spec.storage.history is <history>, but up to <gap> pass between two backups. You cannot restore every second between them.",
			patch("To raise spec.storage.history, which needs more space and restarts the server",
				`{"storage":{"history":"<gap>"}}`),
			editSpec("To back up more often instead")).
			inGeneral("spec.storage.history is shorter than the time between two backups. You cannot restore every second between them.").
			because("A backup restores its own time, and each second of the history before it. The data is protected, and the backups are complete."),
		problem(HistoryWithoutLog, on(HistoryKept), "spec.storage.history has no effect, because spec.storage.keepLog is false.",
			patch("To keep the log", `{"storage":{"keepLog":true}}`),
			patch("To remove spec.storage.history instead", `{"storage":{"history":null}}`)),

		good(CompactNotRequested, on(Compacted), "The Chroma has no request to compact its volume."),
		problem(CompactInvalid, on(Compacted), "The function ignores the annotation chroma.chromadotnet.org/compact: its value must have <rule>.",
			do("To compact the volume with a valid request", "kubectl chroma compact <name> -n <namespace>"),
			editSpec("To set another value, like 2026-12-18")).at("metadata.annotations[chroma.chromadotnet.org/compact]").
			inGeneral("The function ignores the annotation chroma.chromadotnet.org/compact: its value must have the form that the message names."),
		waiting(CompactPending, on(Compacted), "The request <request> to compact the volume waits for the next start of the server.",
			do("To withdraw the request", "kubectl annotate chroma <name> -n <namespace> chroma.chromadotnet.org/compact-")),
		waiting(Compacting, on(Compacted), "The agent is compacting the volume for the request <request>. The server starts after that.",
			do("To follow it", "kubectl logs <pod> -n <namespace> -c prepare -f")).
			because("The agent builds the indexes again and copies the database. On a large volume this takes minutes. An interruption loses no record."),
		good(CompactErased, on(Compacted), "The request <request> freed <freed>, and erased the data that was deleted or overwritten until then.").
			inGeneral("The request freed some space, and erased the data that was deleted or overwritten until then.").
			because("Earlier backups have this data until spec.backup.keep removes them, and in a versioned bucket " +
				"until their old versions expire. The free blocks of the disk are not overwritten."),
		problem(CompactIncomplete, on(Compacted), "The request <request> freed <freed>, but the erasure is incomplete: the volume can still have deleted data.",
			do("To also remove the folders *.damaged and lost-* (<folders> in all)", "kubectl chroma compact <name> --remove-folders -n <namespace>").
				inGeneral("To also remove the folders *.damaged and lost-*"),
			advise("Correct the cause.").then(do("Then try again", "kubectl chroma compact <name> -n <namespace>"))).
			inGeneral("The request freed some space, but the erasure is incomplete: the volume can still have deleted data.").
			because("The folders *.damaged and lost-* have old indexes, which can be the only copy of some vectors. In a manifest, give the annotations " +
				"compact and compact-remove-folders the same new value."),
		problem(CompactNoSpace, on(Compacted), "The request <request> changed nothing: compacting needs <needed> of free space on the volume.",
			advise("Enlarge the volume with spec.storage.size.").then(do("Then try again", "kubectl chroma compact <name> -n <namespace>"))).
			inGeneral("The request changed nothing: compacting needs more free space on the volume.").
			because("The agent writes the new files before it removes the old ones."),
		problem(CompactUnsupported, on(Compacted), "The request <request> changed nothing: the agent cannot compact this volume.",
			advise("Correct the cause.").then(do("Then try again", "kubectl chroma compact <name> -n <namespace>"))).
			because("The agent compacts only the data of the versions that it knows."),
		problem(CompactFailed, on(Compacted), "The request <request> failed, so the volume can still have deleted data. No record is lost:", again).
			because("The function never repeats a request. In a manifest, give the annotation compact a new value."),
	}
}

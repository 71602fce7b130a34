package finding

import (
	"fmt"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Volume is the part of the table for what the agent finds on the volume of a server.
//
// <collections> are the names of the collections that a finding is about.
func Volume() []Entry {
	const unknownFiles = "The agent protects its data only if it knows the files that the server writes. " +
		"If this lasts while the server runs, update function-chroma, or take snapshots of the volume."
	return append([]Entry{
		good(Intact, on(DataIntact), "The start found no damage in the vector indexes, "+
			"and a power failure cannot lose records. A full backup or repair checks the whole database."),
		good(IndexRebuilt, on(DataIntact), "The agent built the vector indexes of <collections> again from Chroma's write-ahead log. No record is lost.").
			inGeneral("The agent built the vector indexes of some collections again from Chroma's write-ahead log. No record is lost.").
			because("This is normal after a restore, because a backup has no indexes. It also happens after a power failure, " +
				"because Chroma never syncs its indexes to the disk."),
		problem(IndexNotBuilt, on(DataIntact),
			"The vector indexes of <collections> are damaged, and the memory limit is too small to build them again. Until you raise "+
				"the limit, requests to these collections fail. No record is lost.",
			patch("To raise the memory limit", `{"resources":{"limits":{"memory":"<more-memory>"}}}`),
			editSpec("To choose another limit, or a larger Node")).
			inGeneral("The vector indexes of some collections are damaged, and the memory limit is too small to build them again. " +
				"Until you raise the limit, requests to these collections fail. No record is lost."),
		problem(IndexLacksRoom, on(DataIntact), "The vector indexes of <collections> must be built again, and do not fit on the volume. "+
			"Until it has room, requests to these collections can fail. The agent has removed no data.",
			patch("To enlarge the volume, after which the server restarts by itself", `{"storage":{"size":"<more-space>"}}`),
			do("If the volume cannot grow, delete other collections. Then", "kubectl chroma restart <name> -n <namespace>")).
			inGeneral("Some vector indexes must be built again, and do not fit on the volume. Until it has room, requests to their collections can fail. " +
				"The agent has removed no data.").
			because("If other files have filled a shared disk, the server restarts by itself when they have given up enough space."),
		problem(IndexDamaged, on(DataIntact),
			"The vector indexes of <collections> are damaged, and Chroma's write-ahead log cannot restore them. Chroma still serves the records, "+
				"documents and metadata, but not all vectors.",
			advise("Upsert the records of these collections again, with their vectors. An update does not repair the index."),
			do("If you lack the vectors, go back to the latest complete backup, and give up all later writes",
				"kubectl chroma restore latest --into <name> -n <namespace> --replace").when(HasRepository)).
			inGeneral("The vector indexes of some collections are damaged, and Chroma's write-ahead log cannot restore them. " +
				"Chroma still serves the records, documents and metadata, but not all vectors."),
		problem(DatabaseDamaged, on(DataIntact), "The database is damaged, so requests can fail or lack records. "+
			"The agent no longer protects the data. SQLite's check of chroma.sqlite3 failed:",
			do("To restore the latest backup on a new volume",
				"kubectl chroma restore latest --into <name> -n <namespace> --replace").when(HasBackup),
			do("To find a backup from before the damage", "kubectl chroma backup list <name> -n <namespace>").when(HasRepository),
			advise("Without a backup, rescue the readable records.").
				then(do("To create a Chroma for them", "kubectl chroma create <name>-rescued -n <namespace> --apply")),
			do("To copy them", "kubectl chroma copy <name> <name>-rescued -n <namespace> --all-tenants")).
			because("The database has the records and Chroma's write-ahead log, so the agent cannot build it again. " +
				"A damaged database never becomes a backup. Each start checks it again, until it passes or is replaced."),
		problem(ServerStalled, on(DataIntact), "The server has stalled, so requests can fail.",
			do("To let the agent repair the volume, restart the server", "kubectl chroma restart <name> -n <namespace>").when(ServerKept),
			do("If the server stalls again, collect the details for a bug report", "kubectl chroma report <name> -n <namespace>")).
			because("One entry that Chroma cannot apply stops the writes to all collections. The agent notices this, " +
				"and asks the function for one restart. Before the next server starts, the agent repairs the entry. " +
				"DataIntact then says what it repaired. The agent also asks for a restart if the server was killed during writes, " +
				"if SQLite's write lock stays taken, or if the server has not answered for a minute."),
		problem(WritesRefused, on(DataIntact), "The agent refuses all writes, because the server cannot store them. Reads and backups go on.",
			advise("Make room on the disk of PVC <pvc>, on Node <node>. Other files than those of Chroma can have filled it.").when(FullDisk).
				inGeneral("If the disk is full, free space on it. Other files than those of Chroma can have filled it."),
			patch("If the PVC has a disk of its own, enlarge it", `{"storage":{"size":"<more-space>"}}`).when(FullDisk),
			advise("Raise the quota of the file system behind PVC <pvc>, or remove other files that count against it.").when(FullQuota).
				inGeneral("If a quota of the file system is used up, raise it, or remove other files that count against it."),
			advise("Look for errors of the disk in the kernel log of Node <node>.").when(FailingDisk).
				inGeneral("After an error of the disk, read the kernel log of the Node."),
			do("To read the log of the agent", "kubectl logs <pod> -n <namespace> -c watch")).
			because("After such an error, Chroma can acknowledge writes that it never stores. So the proxy answers each write with 507, " +
				"also a deletion. When the disk takes writes again, the server restarts if it has to, and writes return."),
		problem(LeftInWAL, on(DataIntact), "The server runs without the agent, and its database may still be in SQLite's WAL mode. "+
			"After a full disk, Chroma can then acknowledge writes that it never stores.",
			advise("Set agent.mode to Enabled in the installation's settings (the chart's value input, or install --input).").
				then(do("Then restart the server", "kubectl chroma restart <name> -n <namespace>")).when(AgentOff),
			advise("Correct the cause, or set another image in agent.image in the installation's settings. "+
				"After an hour, the next Pod tries the image <agent-image> again.").unless(AgentOff),
			do("To start a Pod with the agent", "kubectl chroma restart <name> -n <namespace>").unless(AgentOff)).
			because("The agent switches WAL mode off when its Pod stops. The last agent may not have done that: it was older, " +
				"did not run, met a full disk, or lost its Node. After one orderly stop of a Pod with the agent, the server can run without it. " +
				"Without the agent, a power failure can also damage the data."),
		problem(DataMissing, on(DataIntact, ServerReady, DataRestored), "The volume has lost the data that an earlier server had on it.",
			do("To restore the latest backup on a new volume", "kubectl chroma restore latest --into <name> -n <namespace> --replace").
				when(AwaitsRestore, HasRepository),
			advise("The server has started empty, so newer backups lack the data.").
				then(do("To find the ID for restore --replace", "kubectl chroma backup list <name> -n <namespace>")).when(ServesEmpty, HasRepository).
				inGeneral("If a server has already started on the empty volume, the latest backup can lack the data. To find an earlier one"),
			advise("If the storage still has the old data, connect it again before you write new data.").unless(AwaitsRestore),
			advise("If the storage still has the old data, connect it again.").
				then(do("To start without the data instead", "kubectl chroma volume accept <name> -n <namespace> --new")).when(AwaitsRestore).
				inGeneral("To start the server without the old data")).
			because("The volume may now point to a different folder or disk, for example after a node was reinstalled."),
		problem(VolumeOutdated, on(DataIntact), "The volume has gone back in time: it lacks writes that the backup <newer> from <time> has. "+
			"That backup stays, and is still latest.",
			do("To restore it, and give up the writes since the volume went back", "kubectl chroma restore latest --into <name> -n <namespace> --replace"),
			do("To keep the data of the volume instead, and give up the writes that it lacks",
				"kubectl chroma backup create <name> -n <namespace> --confirm-loss <newer>")).
			inGeneral("The volume has gone back in time: it lacks writes that the last backup has. That backup stays, and is still latest.").
			because("This happens after the revert of a snapshot, or with a stale replica of the disk. The server keeps running. " +
				"Until you choose, its new backups count as incomplete, so they replace no earlier one."),
		problem(LogIncomplete, on(DataIntact), "The data is intact, but a power failure can lose records of <collections>.",
			do("To keep the log, which needs a restart", "kubectl patch chroma <name> -n <namespace> --type=merge -p "+
				`{"spec":{"storage":{"keepLog":true}}} && kubectl chroma restart <name> -n <namespace>`).forFile(editTheFile).when(LogNotKept),
			advise("The protection returns at the next start, if the present data fits. If needed, raise spec.storage.size first.").
				then(do("To restart the server", "kubectl chroma restart <name> -n <namespace>"))).
			inGeneral("The data is intact, but a power failure can lose records of some collections.").
			because("The agent builds a damaged index again from Chroma's write-ahead log. The log needs about as much space as the vectors. " +
				"To complete it, 15 % of the volume must stay free."),
		problem(WithoutWAL, on(DataIntact), "The data is intact, but a power failure can undo the creation of a collection, and lose its records.",
			advise("Move the data to a PVC on a local or block disk.")).
			because("SQLite's WAL mode does not work on this volume, for example on NFS. Without it, SQLite does not sync the end of a transaction."),
		problem(NotChecked, on(DataIntact), "The agent has not checked the data, so a power failure can damage it.",
			do("To check the whole database", "kubectl chroma repair <name> -n <namespace>").when(DamagedCopy),
			advise("Set agent.image in the installation's settings (the chart's value input, or install --input). The next Pod then has the agent.").when(NoAgentImage),
			advise("Correct the cause, or set another image in agent.image in the installation's settings (the chart's value input, or install --input). "+
				"After an hour, the next Pod tries the image <agent-image> again."),
			advise("This release of function-chroma does not know <new-version>. "+unknownFiles).
				inGeneral("This release of function-chroma does not know this version. "+unknownFiles),
			do("To check the data, restart the server", "kubectl chroma restart <name> -n <namespace>")).
			because("The agent checks the data before the server starts, and keeps Chroma's write-ahead log, from which it builds damaged indexes again."),
		good(AgentDisabled, on(DataIntact), "The agent is disabled, so a power failure can damage the data.",
			advise("To enable it, set agent.mode to Enabled in the installation's settings (the chart's value input, or install --input).")),
		problem(AgentOutdated, on(RestartPending), "The Pod has an outdated agent, and gets the present one only with a restart.",
			do("To restart the server", "kubectl chroma restart <name> -n <namespace>"),
			do("To restart all such Chromas, one at a time", "kubectl chroma restart --pending --all-namespaces")).
			because("Upgrading function-chroma restarts no server. Until the restart, the server lacks the newer protections and metrics."),
		good(AgentCurrent, on(RestartPending), "No outdated agent waits for a restart."),
	}, history()...)
}

// OfEmptiedVolume says that the server of a Chroma waits for a restore, because its volume has lost the data.
func OfEmptiedVolume(name string) Finding {
	return Finding{Reason: DataMissing, Detail: "The server does not start on it.", Facts: Facts{"name": name}}.In(AwaitsRestore)
}

// OfOutdatedVolume names the backup whose writes a volume lacks.
func OfOutdatedVolume(ahead chroma.NewerBackup) Finding {
	return New(VolumeOutdated, Facts{"newer": fmt.Sprintf("%.8s", ahead.Snapshot), "time": ahead.Time.UTC().Format(time.RFC3339)})
}

// OfFault says why the agent refuses all writes. A fault of the server is a stall, and the others are of the disk.
func OfFault(fault chroma.Fault) Finding {
	switch fault {
	case chroma.FaultDiskFull:
		return Finding{Reason: WritesRefused, Detail: "The disk is full."}.In(FullDisk)
	case chroma.FaultQuotaExceeded:
		return Finding{Reason: WritesRefused, Detail: "A quota of the file system allows no more data."}.In(FullQuota)
	case chroma.FaultDiskError:
		return Finding{Reason: WritesRefused, Detail: "The disk has returned an error."}.In(FailingDisk)
	case chroma.FaultWriteLock:
		return Finding{Reason: ServerStalled, Detail: "SQLite's write lock stays taken, so the agent refuses all writes."}
	case chroma.FaultNoAnswer:
		return Finding{Reason: ServerStalled, Detail: "It no longer answers."}
	}
	return Finding{Reason: WritesRefused, Detail: fmt.Sprintf("The agent reports the fault %q.", fault)}
}

// AfterFault says how a fault ends, while the agent has not yet asked for a restart.
func AfterFault(fault chroma.Fault) string {
	if OfFault(fault).Reason == ServerStalled {
		return "If this lasts, the server restarts by itself."
	}
	return "Writes return by themselves when the disk takes them again."
}

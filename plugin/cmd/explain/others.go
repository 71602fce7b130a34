package explain

import (
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// others are the names that users meet, but that the function does not write.
func others() []finding.Entry { return slices.Concat(ofCrossplane(), ofKubelet(), faults(), Alerts()) }

func entry(name, meaning string, fixes ...finding.Fix) finding.Entry {
	return finding.Entry{Reason: finding.Reason(name), Message: meaning, Fixes: fixes}
}

func do(purpose, command string) finding.Fix {
	return finding.Fix{Purpose: purpose, Command: strings.Fields(command)}
}

// ofCrossplane are the reasons of Crossplane's own conditions.
func ofCrossplane() []finding.Entry {
	const refused = "Crossplane cannot reconcile the object: the function has failed, or the API server has refused a write."
	why := do("To see the error", "kubectl chroma status NAME -n NAMESPACE --verbose")
	return []finding.Entry{
		entry("WatchCircuitOpen",
			"The object and its composed resources have changed often, so Crossplane reacts more slowly for some minutes. Running servers continue.",
			finding.Fix{Purpose: "Wait. If it happens often, start Crossplane with the argument --circuit-breaker-burst=500."}),
		entry("WatchCircuitClosed", "Crossplane reacts to changes at once."),
		entry("ReconcileSuccess", "Crossplane has written all composed resources."),
		entry("ReconcileError", refused, why),
		entry("ReconcilePaused", "The annotation crossplane.io/paused stops Crossplane. Changes to the spec have no effect.",
			do("To let Crossplane continue", "kubectl annotate chroma NAME -n NAMESPACE crossplane.io/paused-")),
		entry("ApiError", "This reason of ChromaDB.Operator is now ReconcileError. "+refused, why),
	}
}

// faults are the values of status.volume.fault, and of the label cause of the metric chroma_server_fault.
func faults() (entries []finding.Entry) {
	for _, fault := range []chroma.Fault{
		chroma.FaultDiskFull, chroma.FaultQuotaExceeded, chroma.FaultDiskError, chroma.FaultWriteLock, chroma.FaultNoAnswer,
	} {
		entries = append(entries, entry(string(fault), finding.OfFault(fault).Text()+" "+finding.AfterFault(fault),
			do("To see the fix", "kubectl chroma explain NAME -n NAMESPACE")))
	}
	return entries
}

// ofKubelet are the reasons of its events.
func ofKubelet() []finding.Entry {
	return []finding.Entry{
		entry("BackOff", "Kubernetes waits before it starts a container again. "+
			"That is normal for the containers report and announce, which restart for each report.",
			do("For another container, to see the cause", "kubectl chroma status NAME -n NAMESPACE")),
	}
}

// Alerts of examples/monitoring/alerts.yaml. Their runbook, docs/reference/alerts.md, is generated from these entries.
func Alerts() []finding.Entry {
	cause := do("To see the cause and its fix", "kubectl chroma explain NAME -n NAMESPACE")
	ofVald := do("To see the cause and its fix", "kubectl chroma status vor/NAME -n NAMESPACE")
	const overdue = "For 15 minutes, the last backup has been failed, incomplete or an hour late."
	return []finding.Entry{
		entry("ChromaDown", "The server has not been ready for 5 minutes.", cause),
		entry("ChromaNodeLost", "A Node with a Pod of a Chroma or a Vald does not respond.", cause),
		entry("ChromaGatewayFailedRequests",
			"The gateway has given up requests: the server was away for too long, the gateway was full, or the server crashed during a write.",
			do("To see why the server was away", "kubectl chroma status NAME -n NAMESPACE --verbose"),
			do("To raise spec.gateway.holdTimeout or spec.gateway.replicas", "kubectl edit chroma NAME -n NAMESPACE")),
		entry("ChromaDataDamaged", "The agent has found damaged or missing data. The alert also fires while the function restores an emptied volume.", cause),
		entry("ChromaServerStalled", "For 5 minutes, the server has not applied its write-ahead log, has hung, or has run with an index that may be torn.", cause),
		entry("ChromaWritesRefused", "For 2 minutes, the agent has refused all writes: the disk is full or fails, or the server hangs.", cause),
		entry("ChromaVolumeFull", "The volume is full, so the server refuses additions and updates. Reads, deletions and backups go on.", cause),
		entry("ChromaCannotGrow", "For 10 minutes, the server has needed more space or memory, but has reached its ceiling or cannot grow.", cause),
		entry("ChromaOutOfMemory", "Within the last hour, the server ran out of memory and was killed. Its limit has not grown since.", cause),
		entry("ChromaVolumeAlmostFull", "The data uses more than 80 % of the volume, or all files use more than 90 %. The agent now shortens the history. "+
			"The server refuses additions when a tenth of the volume is left, or 4 GiB if that is less.",
			do("To raise spec.storage.size or spec.storage.maxSize", "kubectl edit chroma NAME -n NAMESPACE"),
			do("To free space, which ends the history", "kubectl chroma compact NAME -n NAMESPACE")),
		entry("ChromaMemoryLimitTooLow",
			"All indexes together need more than 80 % of the memory limit. The server loads an index at its first query, which can then kill it. "+
				"If status says that deleted collections hold much of the memory, a restart is enough. Without a limit, this alert never fires.",
			do("To raise spec.resources.limits.memory or spec.maxMemory", "kubectl edit chroma NAME -n NAMESPACE")),
		entry("ChromaBackupOverdue", overdue, cause, do("To start a backup after that", "kubectl chroma backup create NAME -n NAMESPACE --wait")),
		entry("ChromaContinuousBackupDelayed",
			"For 5 minutes, the continuous backup has not run, or was more than a minute and three intervals behind.", cause),
		entry("ChromaBackupShrank",
			"A backup has less than half the records of the one before, or an agent of Vald has lost its index. The larger backup stays for a week.", cause),
		entry("ChromaRestoreNeedsAttention",
			"The restore of a Chroma or a Vald is blocked or incomplete, or has held the backups for 6 hours.", cause),
		entry("ChromaUpgradeBlocked", "The function refuses a change of the spec. The running server continues.", cause),
		entry("ChromaIndexingStalled", "A distributed Chroma indexes some collections too slowly, or not at all. If their backlog grows, their writes fail.", cause),
		entry("ChromaGarbageNotCollected", "A distributed Chroma does not delete old versions from its bucket. No data is lost.", cause),
		entry("ValdNeedsAttention", "For 15 minutes, a Vald has not been ready, has had a failing Pod, or has held a change.", ofVald),
		entry("ValdBackupOverdue", overdue, ofVald, do("To start a backup after that", "kubectl chroma backup create vor/NAME -n NAMESPACE --wait")),
		entry("CrossplaneDown", "Crossplane does not run. Servers continue, but changes have no effect, and nothing replaces a stopped server.",
			do("To see why", "kubectl describe pods -n crossplane-system -l app=crossplane")),
		entry("FunctionChromaFailing", "Crossplane cannot reconcile an object. Servers continue, but changes have no effect, and nothing replaces a stopped server.",
			do("To check the function and the permissions", "kubectl chroma check NAME -n NAMESPACE")),
	}
}

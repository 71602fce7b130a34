//go:build e2e && linux

package e2e

import (
	"strconv"
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

type reasons = []finding.Reason

// An advice is a row of the table. It has provoke, or says why not.
type advice struct {
	// reasons appear together. The first one and the variant are the name of the row.
	reasons reasons
	variant string
	provoke step
	// correct removes a cause that no printed command can know, like a wrong password. It precedes the command.
	correct step
	// edit is what the user does in kubectl edit, for a value that only the user knows.
	edit string
	// afterwards is what the advice asks for in words, or what the next row needs.
	afterwards step

	// outside says why no command in the cluster can end the problem.
	outside string
}

// TestAdvice provokes each problem with data, and runs the command that status prints first. To run one row:
//
//	make e2e RUN=TestAdvice/Volume/PVCLost
func TestAdvice(t *testing.T) {
	for i, group := range adviceTable {
		t.Run(group.name, func(t *testing.T) {
			if group.name != groupOfAgent {
				t.Parallel()
			}
			turns <- struct{}{}
			t.Cleanup(func() { <-turns })
			var shared *patient
			for j, row := range group.rows {
				if row.provoke == nil {
					if row.outside == "" {
						t.Errorf("%v needs provoke or outside", row.reasons)
					}
					continue
				}
				if shared == nil {
					shared = group.admit(t, strconv.Itoa(7200+20*i+j))
				}
				if !t.Run(string(row.reasons[0])+row.variant, func(t *testing.T) { shared.treat(t, row) }) {
					shared.dump()
					shared.kubectl("delete", shared.of.resource.Resource, "--all", "--wait=false")
					shared = nil // The next row needs a healthy one.
				}
			}
		})
	}
}

// groupOfAgent runs alone. It has a second Composition, which Crossplane can choose for any new Chroma.
const groupOfAgent = "Agent"

// adviceTable has groups of rows that share a patient. A test in internal/finding checks that it lacks no problem.
var adviceTable = []struct {
	name  string
	admit func(t *testing.T, port string) *patient
	rows  []advice
}{
	{"Volume", singlePatient, []advice{
		{reasons: reasons{finding.DataMissing}, provoke: inTurn(saveAll, emptyVolume)},
		{reasons: reasons{finding.DatabaseDamaged}, provoke: inTurn(saveAll, zeroPageOfMetadata, startBackup)},
		{reasons: reasons{finding.VolumeNotMounted}, provoke: inTurn(saveAll, removeDisk)},
		{reasons: reasons{finding.PVCLost}, provoke: inTurn(saveAll, deletePVC, deletePod)},
		{reasons: reasons{finding.PVCTerminating}, provoke: deletePVC},
		{reasons: reasons{finding.PVCInUse}, provoke: inTurn(mountInOtherPod, deletePod)},
		{reasons: reasons{finding.StorageNotShrunk}, provoke: setSpec(`storage: {size: 512Mi}`)},
		{reasons: reasons{finding.StorageNotGrown}, provoke: setSpec(`storage: {size: 20Gi}`)},
		{
			reasons: reasons{finding.NameConflict},
			provoke: inTurn(deleteChroma, runKubectl("label pvc demo-1 "+chroma.LabelChroma+"- "+chroma.LabelManagedBy+"-"), applyAgain),
		},
		{reasons: reasons{finding.DataMissing}, variant: "AfterEmptyStart", outside: "Only the user knows when the data was lost, so the command lists the backups."},
		{
			reasons: reasons{finding.DatabaseDamaged}, variant: "WithoutBackup",
			outside: "Only the application has the unreadable records. The commands rescue the others.",
		},
		{reasons: reasons{finding.WithoutWAL, finding.BackupNeedsDisk}, outside: "The storage must offer a local or block disk instead of a network file system."},
		{reasons: reasons{finding.HistoryShortened}, outside: "The storage must enlarge the disk, and only time brings the history back."},
		{reasons: reasons{finding.Unschedulable}, outside: "The zone of the disk needs a Node. For a disk that is gone, TestDisasterOfNode runs the later command."},
		{reasons: reasons{finding.NodeLost}, outside: "The machine must be started or shut down. TestDrainAndLostNode then sets the taint."},
	}},
	{"OldVolume", singlePatient, []advice{
		{reasons: reasons{finding.VolumeOutdated}, provoke: revertVolume(saveAll)},
		{reasons: reasons{finding.VolumeNotWritable}, provoke: mountReadOnly, correct: mountWritable},
		{reasons: reasons{finding.VolumeOutdated}, variant: "BehindSteps", provoke: inTurn(saveSteps, revertVolume(saveSteps))},
	}},
	{"HostPath", hostPathPatient, []advice{
		{reasons: reasons{finding.VolumeNotWritable}, provoke: inTurn(chownFolder("0"), deletePod), correct: chownFolder("1000")},
		{reasons: reasons{finding.VolumeNotWritable}, variant: "Emptied", provoke: inTurn(setSpec(`backup: {restoreOnCreate: true}`), saveAll, removeFolder)},
	}},
	{"Data", singlePatient, []advice{
		{reasons: reasons{finding.HistoryTooShort}, provoke: inTurn(setSpec(`storage: {history: 1h}`), serverRuns)},
		{reasons: reasons{finding.CompactInvalid}, provoke: runKubectl("annotate --overwrite chroma demo " + chroma.AnnotationCompact + "=now!")},
		{reasons: reasons{finding.CompactIncomplete}, provoke: inTurn(leaveOldIndex, requestCompaction, serverRuns)},
		{reasons: reasons{finding.CompactFailed}, provoke: inTurn(killCompaction, serverRuns)},
		{
			reasons:    reasons{finding.ServerStalled},
			provoke:    inTurn(serverRuns, stallAfterRestart),
			afterwards: inTurn((*patient).waitHealthy, applyAgain),
		},
	}},
	{"Log", singlePatient, []advice{
		{reasons: reasons{finding.LogIncomplete, finding.BackupNeedsLog}, provoke: inTurn(fillIndex, dropLog)},
		{reasons: reasons{finding.BackupIncomplete}, provoke: inTurn(fillIndex, dropLog, startBackup, waitFor("BackupReady", "BackupIncomplete"), deleteJobs)},
		{reasons: reasons{finding.IndexDamaged}, provoke: inTurn(fillIndex, saveAll, loseLogAndIndexes, serverRuns)},
		// This row removes the backups, so it is the last one.
		{
			reasons: reasons{finding.HistoryWithoutLog, finding.LogIncomplete},
			provoke: inTurn(setSpec(`backup: null, storage: {keepLog: false, history: 48h}`), serverRuns),
		},
	}},
	{"Space", singlePatient, []advice{
		{reasons: reasons{finding.CompactNoSpace}, provoke: inTurn(moveToSmallDisk, requestCompaction, serverRuns), correct: enlargeDisk},
	}},
	{"Memory", singlePatient, []advice{
		{reasons: reasons{finding.IndexNotBuilt}, provoke: inTurn(loseLargeIndex, serverRuns)},
	}},
	{"FullDisk", smallPatient, []advice{
		{reasons: reasons{finding.VolumeFull}, provoke: fillDisk(5)},
		{reasons: reasons{finding.IndexLacksRoom}, provoke: inTurn(loseIndexOnFullDisk, serverRuns)},
		{reasons: reasons{finding.VolumeAtCeiling}, provoke: inTurn(setCeilingToSize, fillDisk(25))},
		{reasons: reasons{finding.VolumeCannotGrow}, provoke: inTurn(forbidExpansion, setSpec(`storage: {maxSize: 20Gi}`), fillDisk(25))},
	}},
	{"Driver", smallPatient, []advice{
		{
			reasons: reasons{finding.VolumeCannotGrow}, variant: "InUse", afterwards: runKubectl("annotate pvc demo-1 " + expandsOffline + "-"),
			provoke: inTurn(runKubectl("annotate pvc demo-1 "+expandsOffline+"=true"), setSpec(`storage: {size: 400Mi}`)),
		},
		{
			reasons: reasons{finding.VolumeCannotGrow}, variant: "Infeasible",
			provoke: inTurn(needRecoveryOfExpansions, runKubectl("annotate pvc demo-1 "+largestDisk+"=800Mi"), setSpec(`storage: {size: 1Gi}`)),
		},
	}},
	{"Growth", smallPatient, []advice{
		{reasons: reasons{finding.RecentlyKilled}, provoke: inTurn(addCustomers, setSpec(`resources: {limits: {memory: 150Mi}}`), readUntilKilled)},
		{
			reasons: reasons{finding.MemoryCannotGrow}, correct: runKubectl("delete quota memory"),
			outside: "An administrator must change the quota, so the command only shows what needs the memory.",
			provoke: inTurn(runKubectl("create quota memory --hard=limits.memory=360Mi"), setSpec(`maxMemory: 1Gi, resources: {limits: {memory: 280Mi}}`)),
		},
		{reasons: reasons{finding.MemoryAtCeiling}, provoke: setSpec(`maxMemory: 280Mi`)},
	}},
	{"Backup", singlePatient, []advice{
		{reasons: reasons{finding.BackupShrank}, provoke: inTurn(saveAll, loseMostRecords), afterwards: deleteCopy},
		{reasons: reasons{finding.BackupSuspended}, provoke: runKubectl(`patch cronjob demo-backup -p {"spec":{"suspend":true}}`)},
		{reasons: reasons{finding.BackupNeedsAccount}, provoke: setSpec(`backup: {serviceAccountName: saver}`)},
		{reasons: reasons{finding.BackupNeedsSecret}, provoke: deleteSecret},
		{
			reasons: reasons{finding.BackupFailed}, provoke: inTurn(setPassword("wrong"), startBackup, waitFor("BackupReady", "BackupFailed"), deleteJobs),
			correct: setPassword(backupPassword),
		},
		{reasons: reasons{finding.BackupCannotStart}, provoke: inTurn(requestForBackups("900"), startBackup), correct: requestForBackups("10m")},
		{reasons: reasons{finding.BackupOverdue}, provoke: hangBackup},
		{
			reasons: reasons{finding.BackupRepositoryDamaged}, provoke: inTurn(inRepository("echo damaged >"+strangeSnapshot), startBackup),
			correct: inRepository("rm " + strangeSnapshot),
		},
		{reasons: reasons{finding.BackupInvalid}, provoke: setSpec(`backup: {resources: {limits: {ram: 1Gi}}}`), edit: "s/ ram:/ memory:/"},
		{reasons: reasons{finding.BackupRefused}, provoke: setSpec(`backup: {timeZone: Etc/Nowhere}`), edit: "s/Nowhere$/UTC/"},
	}},
	{"Continuous", singlePatient, []advice{
		{reasons: reasons{finding.ContinuousBlocked}, provoke: inTurn(deleteSecret, setSpec(`backup: {continuous: {interval: 2s}}`), serverRuns)},
		{reasons: reasons{finding.ContinuousNeedsServer, finding.PVCLost}, provoke: inTurn(saveSteps, deletePVC, deletePod)},
		{reasons: reasons{finding.BackupShrank}, provoke: inTurn(saveSteps, loseRecordsInSteps), afterwards: deleteCopy},
		{reasons: reasons{finding.ContinuousPodFailed}, provoke: inTurn(saveSteps, requestForBackups("900")), edit: `s/cpu: "900"/cpu: 10m/`},
		{reasons: reasons{finding.ContinuousUnsaved}, provoke: inTurn(saveSteps, writeWithoutStore, setSpec(`hibernate: true`)), correct: restartStore},
		{
			reasons: reasons{finding.ContinuousDelayed}, provoke: inTurn(saveSteps, writeWithoutStore), correct: restartStore,
			outside: "The store must answer again, so the command only shows the log.",
		},
		{
			reasons: reasons{finding.ContinuousRefused}, provoke: inTurn(saveSteps, runKubectl("create quota cpu --hard=requests.cpu=2"), requestForBackups("1500m")),
			edit: "s/cpu: 1500m/cpu: 10m/",
		},
	}},
	{"Restore", singlePatient, []advice{
		{
			reasons: reasons{finding.RestoreBlocked, finding.RestoreFailed}, provoke: inTurn(loseChroma, setPassword("wrong"), applyAgain),
			correct: setPassword(backupPassword),
			outside: "The store must accept the credentials and return the backup, so the command only shows the log.",
		},
		{reasons: reasons{finding.StorageFixed, finding.Unschedulable}, provoke: inTurn(loseChroma, askForHugeVolume, applyAgain), afterwards: applyAgain},
		{
			reasons: reasons{finding.PVCRefused}, provoke: inTurn(loseChroma, forbidPVCs, applyAgain), correct: runKubectl("delete quota pvcs"),
			outside: "An administrator must change the quota or the policy.",
		},
		{reasons: reasons{finding.RestoreBlocked}, variant: "ByDoubt", provoke: doubtSource},
		{
			reasons: reasons{finding.RestoreNeedsAgent},
			outside: "The registry must serve the agent, or the administrator's values for the installation must enable it.",
		},
	}},
	{"Vald", valdPatient, []advice{
		{reasons: reasons{finding.BackupShrank}, provoke: loseMostRecords},
		{reasons: reasons{finding.AgentLostIndex}, provoke: inTurn(saveAll, emptyAgent)},
		{reasons: reasons{finding.RestoreIncomplete}, provoke: inTurn(saveAll, failRestoreOfVectors), correct: setPassword(backupPassword)},
		{reasons: reasons{finding.BackupCannotReachVald}, provoke: setOverlay(`agent: {serviceType: NodePort}`), edit: "/serviceType: NodePort$/d"},
		{
			reasons: reasons{finding.NeverSaved},
			provoke: setOverlay(
				`agent: {ngt: {auto_index_duration_limit: -1h}}, manager: {index: {indexer: {auto_index_duration_limit: -1h, auto_index_length: 100}}}`),
			edit: "s/: -1h$/: 2s/",
		},
		{
			reasons: reasons{finding.AgentStartedEmpty},
			outside: "Without a backup, only the application has the vectors. TestValdLossUnderWrites then runs the command.",
		},
		{reasons: reasons{finding.BackupNeedsLocalVald}, outside: "The backups need an installation in the other cluster, where Vald runs."},
		{reasons: reasons{finding.ReplicasNotAdded}, outside: "The application must stop its writes. TestValdMoreReplicas runs the commands of this event."},
		{reasons: reasons{finding.VolumeTooSmall}, outside: "The storage must enlarge the disks."},
		{
			reasons: reasons{finding.IndexNotRecorded},
			outside: "Only the user knows the earlier dimension. TestValdIndexSettings shows that the warning ends when the agents run.",
		},
	}},
	{"ValdVolumes", valdPatient, []advice{
		{reasons: reasons{finding.VolumeSizeKept}, provoke: setOverlay(`agent: {persistentVolume: {size: 9Gi}}`), edit: "s/size: 9Gi$/size: 2Gi/"},
		{reasons: reasons{finding.PVCHasOtherIndex}, provoke: recreateWithOtherDimension, edit: "s/dimension: 64$/dimension: 128/"},
	}},
	{"ValdInMemory", patientInMemory, []advice{
		{
			reasons: reasons{finding.OnlyInMemory},
			outside: "Agents with volumes start empty, so the application must insert the vectors again. TestValdVolumes adds the volumes.",
		},
		{
			reasons: reasons{finding.AgentHasOtherIndex}, provoke: setSpec(`vectorEngine: {vald: {agent: {ngt: {dimension: 64}}}}`),
			edit: "s/dimension: 64$/dimension: 128/",
		},
	}},
	{groupOfAgent, singlePatient, []advice{
		{reasons: reasons{finding.CompactUnsupported}, provoke: inTurn(disableAgent, requestCompaction, waitFor("Compacted", "CompactUnsupported"), enableAgent)},
		{
			reasons:    reasons{finding.NotChecked, finding.BackupNeedsAgent},
			provoke:    inTurn(disableAgent, setSpec(`access: null`), serverRuns, enableAgent),
			afterwards: inTurn((*patient).waitHealthy, applyAgain),
		},
	}},
	{"Faults", nil, []advice{
		{reasons: reasons{finding.WritesRefused}, outside: "Only an administrator of the Node can free or repair its disk."},
		{reasons: reasons{finding.LeftInWAL}, outside: "The settings of the installation must first give the Pod its agent."},
	}},
	{"Distributed", nil, []advice{
		{reasons: reasons{finding.PostgresOutdated, finding.BucketOutdated}, outside: "Only the tools of Postgres and of the store bring back their latest state."},
	}},
}

// notAboutData are the other problems.
//
//nolint:unused // The test in internal/finding reads it.
var notAboutData = reasons{
	// The Pod, the Service and the spec of a single node.
	finding.AccessNeedsAgent, finding.NetworkPolicyRefused, finding.PodRefused, finding.ServiceRefused, finding.ConfigRefused, finding.CrashLoopBackOff,
	finding.ImagePullBackOff, finding.ContainerError, finding.OOMKilled, finding.SegmentationFault, finding.IllegalInstruction, finding.Completed,
	finding.InvalidSpec, finding.ClaimRequired, finding.ImageRewritten, finding.MetadataRefused, finding.AgentOutdated,
	finding.ProxyFailed,
	// The rules for versions, which leave the data unchanged.
	finding.Downgrade, finding.DowngradeChangesFormat, finding.ProductChange, finding.ProductChangeNotKnown, finding.UpgradeNotKnown,
	finding.SettingsOutsideLimits, finding.SparseWritesUnfinished, finding.DataFormatUnknown, finding.BackupsAtRisk, finding.DataVersionUnknown,
	finding.VersionRecordNewer, finding.ImageInvalid, finding.ImageNotAllowed, finding.ImageWithoutVersion, finding.VersionNotSupported,
	finding.UnknownProduct, finding.ProductMismatch, finding.TuningNotUndone,
	// The Secrets of clients.
	finding.ClientSecretTaken, finding.ClientSecretRefused,
	// The gateway.
	finding.GatewayInvalid, finding.GatewayDegraded, finding.GatewayUnavailable, finding.GatewayPodsRefused, finding.GatewayRefused,
	finding.GatewayNeedsAgent, finding.GatewayNeedsSecret,
	// The components of distributed Chroma, and their connections.
	finding.IPv6Unsupported, finding.MigrationFailed, finding.RolloutStuck, finding.WaitingForChecks, finding.DistributedNamespaceTaken,
	finding.WriteRefused, finding.PostgresUnavailable, finding.ObjectStorageUnavailable, finding.VersionNotKnown, finding.PostgresNewer,
	finding.DataChange, finding.RequestAboveLimit, finding.InvalidCA, finding.SecretNotFound, finding.KeyMissing, finding.InvalidCredentials,
	finding.Unreachable, finding.Timeout, finding.AuthenticationFailed, finding.DatabaseNotFound, finding.DatabaseNotEmpty, finding.TLSFailed,
	finding.BucketNotFound, finding.AccessDenied, finding.VirtualHostNotResolvable, finding.HostNotAllowed, finding.ResetEnabled,
	finding.SingleNodeFields, finding.IndexingStalled, finding.IndexingAbandoned,
	finding.BacklogLarge, finding.ComponentKilled, finding.StoreUnsupported, finding.GarbageCollectionStalled,
	finding.SettingsOutdated, finding.DependsOnOneNode,
	// The deployment of Vald, and held changes, which leave the vectors unchanged.
	finding.Pending, finding.Failed, finding.ReleaseFailed, finding.HelmOperatorForbidden, finding.NoHelmOperator, finding.SwitchUnconfirmed,
	finding.OldClusterUnreachable, finding.UnknownFields, finding.TooFewAgents, finding.AgentPoolEmpty, finding.NodesNotVisible,
	finding.IndexSettingsChange, finding.StatefulSetChange, finding.AgentsStartEmpty, finding.FewerAgents, finding.RestartLosesVectors,
	finding.RemovalLosesVectors, finding.EdgeSizesKept, finding.DistanceIgnored,
	finding.StatefulSetOutdated, finding.NoNodeWithLabels, finding.NoSuchStorageClass, finding.ValdPodFailing, finding.MetricsAPIMissing,
	finding.MetricsAPIUnavailable,
	// Crossplane and the installation.
	finding.Paused, finding.FunctionMissing, finding.FunctionDown, finding.CompositionMissing, finding.ObjectReplaced, finding.NotSynced,
	finding.DefinitionOlder,
}

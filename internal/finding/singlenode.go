package finding

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// OtherCausesThanMount is the detail of VolumeNotMounted while its cause is unknown.
const OtherCausesThanMount = "A failed Pod network, a slow image pull or a long change of file owners looks the same."

// SingleNode is the part of the table for a server on one volume.
//
// Every finding has the facts <name>, <namespace>, <pod>, <pvc> and <node>. <running> is the image of the last ready
// server: it is known only while the spec asks for another one, so its fixes appear only then.
func SingleNode() []Entry {
	follow := do("To follow the progress", "kubectl chroma status <name> -n <namespace> -w")
	provider := do("If this lasts, check whether provider-kubernetes is healthy", "kubectl get objects.kubernetes.m.crossplane.io -n <namespace>")
	lastLog := do("To see why it exited", "kubectl logs <pod> -n <namespace> --previous")
	proxyLog := do("To see why the proxy ended", "kubectl logs <pod> -n <namespace> -c watch --previous")
	describe := do("To see the error", "kubectl describe pod <pod> -n <namespace>")
	goBack := keepImage("To go back to the last image")
	sizeBack := patch("To keep the size", `{"storage":{"size":"<size>"}}`)
	events := do("To see why", "kubectl events -n <events> --for=<xr>")
	retry := advise("Correct the cause. The function retries automatically.")
	const (
		restart       = "kubectl chroma restart <name> -n <namespace>"
		restoreLatest = "kubectl chroma restore latest --into <name> -n <namespace> --replace"
	)
	replaceDisk := do("Only if the disk of PVC <pvc> is gone permanently, restore the latest backup on a new one", restoreLatest).when(ReplaceablePVC)
	return []Entry{
		good(PodReady, on(ServerReady), "Pod <pod> is ready."),
		waiting(PodStarting, on(ServerReady), "Pod <pod> is starting.", follow,
			do("To read the log of the agent", "kubectl logs <pod> -n <namespace> -c <working-agent> -f")).
			because("A new version migrates the data before it answers. On a large volume this takes minutes."),
		waiting(PodNotReady, on(ServerReady), "The server in Pod <pod> runs but fails its readiness probe.",
			do("To read its log", "kubectl logs <pod> -n <namespace>")),
		waiting(ProxyDown, on(ServerReady), "The proxy in Pod <pod> has stopped, so clients cannot reach the server.",
			advise("If this happens again, give the namespace room for a larger agent, or raise agent.resources in the "+
				"installation's settings.").when(KilledProxy),
			proxyLog).
			because("The server keeps running. The kubelet starts the proxy again, but waits longer after each crash. " +
				"To end that wait, the function replaces the Pod, at most once a minute."),
		problem(ProxyFailed, on(ServerReady), "Clients cannot reach the server in Pod <pod>, because its proxy does not run.",
			proxyLog,
			advise("If agent.image in the installation's settings names an earlier release, remove it.")).
			because("This Chroma cannot run without the agent, because of spec.access or a restore. " +
				"While the proxy crashes, the function tries a new Pod every five minutes."),
		waiting(PodTerminating, on(ServerReady), "Pod <pod> is stopping. The function creates the next Pod after that.",
			follow).
			because("Do not force-delete the Pod. Its server may still run, and two servers on one volume damage the index."),
		waiting(PodFailed, on(ServerReady), "Pod <pod> failed and will be replaced."),
		good(Hibernated, on(ServerReady), "The server is stopped, because spec.hibernate is true. Its data is kept.",
			do("To start the server", "kubectl chroma wake <name> -n <namespace>")),
		waiting(Restoring, on(ServerReady), "The agent prepares the new volume.",
			do("To follow it", "kubectl logs <pod> -n <namespace> -c restore -f")),
		problem(RestoreFailed, on(ServerReady), "No backup was restored:",
			advise("If the Secret of the repository is wrong, correct it.").
				then(do("To restore another backup", "kubectl chroma restore ID --into <name> -n <namespace>"))).
			because("Kubernetes repeats the restore from its beginning, after a pause that grows to five minutes. To end the pause, delete the Pod. " +
				"The server starts only after a successful restore, or when a new Chroma has found that it has no backup."),
		problem(RestoreNeedsAgent, on(ServerReady), "No backup can be restored, because the agent cannot run. The server does not start without its data.",
			advise(enableAgent).unless(SeeksBackup),
			advise(enableAgent).then(patch("To start without looking for a backup instead", `{"backup":{"restoreOnCreate":false}}`)).when(SeeksBackup)),
		problem(AccessNeedsAgent, on(ServerReady, UpgradeBlocked), "spec.access needs the agent, which checks the tokens. The agent cannot run.",
			advise(enableAgent)).
			because("Without the agent, a server would be open to everyone who can reach the Service. So the function starts no server. A running server is unchanged."),
		waiting(AccessNeedsSecrets, on(ServerReady), "Pod <pod> waits for its volumes. The Secrets in spec.access must exist.",
			do("To see what is missing", "kubectl events -n <namespace> --for=pod/<pod>"),
			createToken()),
		problem(NetworkPolicyRefused, on(ServerReady), "The API server refused the NetworkPolicy that says who may connect:",
			events,
			editSpec("To correct spec.access")),
		waiting(Observing, on(ServerReady, UpgradeBlocked), "Crossplane has not yet read all objects that the function needs.",
			advise("If this lasts, Crossplane may lack a permission.").then(do("To check", "kubectl chroma check <name> -n <namespace>"))),
		waiting(PVCPending, on(ServerReady), "provider-kubernetes is creating PVC <pvc>.", provider),
		waiting(VersionRecordPending, on(ServerReady, UpgradeBlocked), "<version> starts when PVC <pvc> has its version record.", provider).
			inGeneral("The wanted version starts when the PVC has its version record.").
			because("The version record protects the data from older versions. So the function writes it before a server starts."),
		waiting(ConfigPending, on(ServerReady), "Crossplane is writing the ConfigMap with the server's configuration.", follow),
		waiting(WaitingForPredecessor, on(ServerReady),
			"<object> belongs to a deleted Chroma with the same name. The new Chroma starts after Kubernetes has deleted this object.",
			follow,
			provider).
			inGeneral("An object belongs to a deleted Chroma with the same name. The new Chroma starts after Kubernetes has deleted this object.").
			because("The deletion cannot be undone. While a Pod still uses a PVC, you can stop all writes and copy the data."),
		problem(NameConflict, on(ServerReady, GatewayReady, BackupReady, ContinuousBackupReady),
			"<object> already exists. The function did not create it and does not change it.",
			advise("Kubernetes deletes this PVC together with its owner.").
				then(do("To keep the data, remove metadata.ownerReferences", "kubectl edit pvc <pvc> -n <namespace>")).when(OwnedPVC),
			do("To use the data of this PVC", "kubectl label pvc <pvc> -n <namespace> --overwrite "+
				chroma.LabelChroma+"=<name> "+chroma.LabelManagedBy+"="+chroma.ManagedByOperator).when(FreePVC),
			do("To let the function adopt this <vald-kind> and overwrite its spec",
				"kubectl label <type/name> -n <namespace> --overwrite "+valdv1.LabelManagedResource+"=<vald-kind>").
				inGeneral("To let the function adopt this object and overwrite its spec"),
			advise("Delete this object if it is not needed, or choose another name for your Chroma or Vald cluster.").
				then(do("To see the object", "kubectl get <type/name> -n <namespace> -o yaml"))).at("metadata.name").
			inGeneral("An object already exists. The function did not create it and does not change it."),
		problem(PVCLost, on(ServerReady, UpgradeBlocked),
			"The PVC with the data (<pvc>, UID <uid>) was deleted or replaced. The function does not start the server on another volume.",
			do("To use the existing PVC <pvc>", "kubectl chroma volume accept <name> -n <namespace>").when(FoundPVC),
			do("To fill a new PVC <pvc> from the last backup",
				"kubectl chroma restore latest --into <name> -n <namespace> --replace").when(HasRepository, MissingPVC),
			advise("Restore PVC <pvc> from a volume snapshot, under this name.").when(MissingPVC),
			do("To start without the data, on a new PVC <pvc>", "kubectl chroma volume accept <name> -n <namespace> --new").when(MissingPVC)).
			inGeneral("The PVC with the data was deleted or replaced. The function does not start the server on another volume."),
		problem(PVCTerminating, on(ServerReady, UpgradeBlocked),
			"PVC <pvc> is being deleted. Its data is lost when Pod <pod> stops, so the function does not replace the Pod.",
			advise("The deletion cannot be undone. Stop all writes.").
				then(do("To move the data to a new volume, through a backup", backUpNow+" && kubectl chroma restore latest --into <name> -n <namespace> --replace")).
				when(HasRepository),
			advise("The deletion cannot be undone. Stop all writes.").then(do("To copy the data now", "kubectl cp -n <namespace> <pod>:/data <name>-data"))),
		waiting(PVCReplacing, on(ServerReady, UpgradeBlocked), "A restore replaces PVC <pvc>. Kubernetes deletes the old one when no Pod uses it.",
			do("To see these Pods", "kubectl describe pvc <pvc> -n <namespace>")),
		problem(PVCInUse, on(ServerReady), "<object> uses PVC <pvc>. The server waits, because two servers on one volume damage the index.",
			do("Wait until this object is finished, or delete it", "kubectl delete <type/name> -n <namespace>")).
			inGeneral("Another Pod uses the PVC. The server waits, because two servers on one volume damage the index."),
		problem(PVCRefused, on(ServerReady, UpgradeBlocked), "The API server refused to create or change PVC <pvc>:", events, retry),
		problem(PodRefused, on(ServerReady, UpgradeBlocked), "The API server refused the Pod:",
			advise("The old Pod runs until the namespace allows the new one. Correct spec.resources, or ask an administrator to change the rule.").
				then(do("To see the rule", "kubectl describe <rule> -n <namespace>")),
			events,
			advise("Correct the cause.").then(do("To try the new spec again", "kubectl chroma restart <name> -n <namespace>")).when(CanRetry),
			advise("Correct the cause. While no server runs, the function retries automatically.")).
			because("If a ResourceQuota or LimitRange forbids the new Pod, the old Pod keeps running. " +
				"After any other refusal, the server starts again with the last spec that was ready, if that version can read the data."),
		problem(ServiceRefused, on(ServerReady), "The API server refused the Service:", events, retry),
		problem(ConfigRefused, on(ServerReady), "The API server refused the ConfigMap:", events, retry),
		problem(CrashLoopBackOff, on(ServerReady), "The server in Pod <pod> keeps exiting with code <exit-code>.", lastLog, goBack).
			inGeneral("The server in the Pod keeps exiting with an error."),
		problem(ImagePullBackOff, on(ServerReady), "The node cannot pull the image <image>.",
			advise("Check the image name, the registry and the pull secrets.").then(do("To see the error", "kubectl describe pod <pod> -n <namespace>")),
			editSpec("To correct the image"),
			goBack),
		problem(ContainerError, on(ServerReady), "The container of Pod <pod> cannot be created.", describe, goBack),
		problem(OOMKilled, on(ServerReady), "The server in Pod <pod> used more memory than its limit.",
			patch("To raise the memory limit", `{"resources":{"limits":{"memory":"<more-memory>"}}}`),
			raiseComponentMemory(),
			editSpec("To choose another limit")),
		problem(SegmentationFault, on(ServerReady), "The server in Pod <pod> crashed with a segmentation fault (exit code 139).", lastLog, goBack),
		problem(IllegalInstruction, on(ServerReady), "The server in Pod <pod> needs a CPU instruction that its node does not have (exit code 132).",
			editSpec("To choose other nodes with a nodeSelector"),
			goBack),
		problem(Completed, on(ServerReady), "The server in Pod <pod> exited with code 0, although it should keep running.", lastLog, goBack).
			because("Chroma also exits with code 0 after an error in its configuration."),
		problem(Unschedulable, on(ServerReady), "No node can run Pod <pod>:",
			advise("PVC <pvc> has no volume yet. Provide one, or return to the old volume as the restore has advised.").
				then(do("To see why", "kubectl describe pvc <pvc> -n <namespace>")).when(ReplacingPVC),
			advise("StorageClass <missing-class> does not exist.").
				then(do("Create it, or delete the Chroma and its empty PVC, and create the Chroma again", "kubectl delete -n <namespace> chroma/<name> pvc/<pvc>")),
			advise("PVC <pvc> has no volume and no data yet.").
				then(do("If its size or StorageClass is wrong, delete the Chroma and the PVC, and create the Chroma again",
					"kubectl delete -n <namespace> chroma/<name> pvc/<pvc>")).when(UnboundPVC),
			advise("Correct the cause.").then(do("To see the events of the Pod", "kubectl describe pod <pod> -n <namespace>")),
			advise("If no Node is in the zone of PVC <pvc>, add one there. A cloud disk keeps its data meanwhile.").when(ReplaceablePVC),
			replaceDisk),
		problem(VolumeNotMounted, on(ServerReady), "The volumes of Pod <pod> are not mounted yet.",
			replaceDisk,
			advise("Kubernetes keeps trying.").then(do("To see the cause", "kubectl events -n <namespace> --for=pod/<pod>"))).
			because("The function reports this after 90 seconds. Only the events of the Pod tell a lost disk from other " +
				"causes, and kubectl chroma status reads them."),
		problem(VolumeNotWritable, on(ServerReady, DataIntact, DataRestored), "The server cannot write to its volume.",
			do("The volume has no data. To restore the latest backup on a new one", restoreLatest).when(AwaitsRestore),
			advise("On Node <node>, give the folder of the PersistentVolume to <owner>, with chown -R.").
				then(do("Then start the server again", restart)).when(ForeignFolder),
			advise("Look for errors of the disk in the kernel log of Node <node>, and repair the file system.").
				then(do("Then mount the volume again, with a new Pod", restart)).when(ReadOnlyVolume).
				inGeneral("On its Node, repair the file system, or give the folder to the user of the Pod. Then start the server again"),
			do("To restore the latest backup on a new volume instead, and give up later writes", restoreLatest).
				when(ReplaceablePVC)).
			because("A file system becomes read-only after an error. A folder belongs to root if the kubelet has created it " +
				"again, because Kubernetes does not apply fsGroup to a hostPath volume."),
		waiting(Evicted, on(ServerReady), "Pod <pod> was evicted from its node and will be replaced."),
		problem(NodeLost, on(ServerReady, UpgradeBlocked, GatewayReady, BackupReady),
			"Node <node> is not ready, and Pod <pod> may still run there.",
			advise("Restart the node.").
				then(do("Only if it is shut down permanently, let Kubernetes delete its Pods",
					"kubectl taint node <node> node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"))).
			because("Two servers on one volume would damage the data. So no other Pod replaces a server."),
		problem(InvalidSpec, on(ServerReady, UpgradeBlocked), "The spec is invalid:",
			advise("A name cannot be changed.").
				then(do("Delete the Chroma and create it with another name", "kubectl delete chroma <name> -n <namespace>").forFile(".")).when(InvalidName),
			createToken(),
			do("To create the ServiceAccount", "kubectl create serviceaccount <service-account> -n <namespace>"),
			editSpec("To correct it").unless(LacksTokens)),
		problem(ClaimRequired, on(ServerReady), "This XChroma was created directly, and does nothing. Crossplane creates an XChroma for each Chroma.",
			do("Create a Chroma instead, and delete this XChroma", "kubectl delete xchroma <name>").forFile(".")),
		good(NotBlocked, on(UpgradeBlocked), "No change is blocked.", unneeded()),
		problem(ImageRewritten, on(UpgradeBlocked), "A webhook changed the image from <image> to <rewritten>, which is another version.",
			advise("Change the webhook so that it keeps the tag, or set <version> in spec.image.").
				inGeneral("Change the webhook so that it keeps the tag, or set the wanted version in spec.image.")).
			inGeneral("A webhook changed the image to another version."),
		problem(MetadataRefused, on(UpgradeBlocked), "The API server refused the labels or annotations of <object>:", events,
			editSpec("To correct spec.podMetadata or spec.storage.metadata")).
			inGeneral("The API server refused the labels or annotations of an object."),
		problem(StorageNotShrunk, on(UpgradeBlocked), "PVC <pvc> needs at least <size>, and cannot shrink to <wanted-size>.", sizeBack).
			inGeneral("The PVC cannot shrink."),
		problem(StorageNotGrown, on(UpgradeBlocked), "PVC <pvc> cannot grow to <wanted-size>: its StorageClass does not allow it.", sizeBack).
			inGeneral("The PVC cannot grow: its StorageClass does not allow it."),
		problem(StorageFixed, on(UpgradeBlocked), "PVC <pvc> cannot change its size to <wanted-size> before it has a volume.",
			advise("The PVC has no data yet.").then(do("If it gets no volume, delete the Chroma and the PVC, and create the Chroma again",
				"kubectl delete -n <namespace> chroma/<name> pvc/<pvc>")).when(UnboundPVC),
			sizeBack).
			inGeneral("The PVC cannot change its size before it has a volume."),
	}
}

// unneeded annotation of a change that was allowed: it would silently allow the next one.
func unneeded() Fix {
	return do("Remove the annotation that is no longer needed", "kubectl annotate chroma <name> -n <namespace> <unneeded>-").
		forFile(", remove <unneeded> from the file.")
}

// createToken is the fix for a missing Secret with the tokens.
func createToken() Fix {
	return do("To create Secret <tokens-secret> with a token for a client", "kubectl chroma token create <name> CLIENT -n <namespace>")
}

const enableAgent = "Correct the cause, or set agent.mode and agent.image in the installation's settings (the chart's value input, or install --input)."

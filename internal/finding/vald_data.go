package finding

import (
	"slices"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// valdChanges is the part of the table for held changes. The message has the safe way, so that a condition has room for the command.
func valdChanges() []Entry {
	const (
		steps    = " set spec.backup, and stop the writers. Then back up, allow the change, and restore."
		backUp   = " To keep the vectors," + steps
		newVald  = " revert the change, and fill a new Vald in another namespace."
		safeWays = backUp + " With the delivery Objects," + newVald
	)
	allow := advise("Until then, Vald is unchanged in cluster <clusters>.").
		then(do("To apply the change anyway", "kubectl chroma allow change vor/<name> -n <namespace>").
			forFile(", set the annotation " + valdv1.AnnotationAllowChange + " in the file.")).
		inGeneral("Until then, Vald is unchanged in a cluster. To apply the change anyway")
	annotate := annotateVald("To allow it without the plugin", valdv1.AnnotationAllowChange+"=<ids>")
	dispose := annotateVald("If you can always insert the vectors again, allow all changes", valdv1.AnnotationDisposableData+"=true")
	save := do("To back up the vectors", "kubectl chroma backup create vor/<name> -n <namespace> --wait").when(BackupFits)
	restore := do("To restore them after the change (if a later backup exists, replace latest with the ID)",
		"kubectl chroma restore latest --into vor/<name> -n <namespace> --overwrite").when(BackupFits)
	held := func(why Reason, message string, beforeRestore ...Fix) Entry {
		fixes := slices.Concat([]Fix{save, allow}, beforeRestore, []Fix{restore, annotate, dispose})
		return problem(why, on(UpgradeBlocked), message, fixes...)
	}
	otherIndex := held(PVCHasOtherIndex, "These PVCs have vectors that do not fit the index: <changes>. They would be lost or searched wrongly. "+
		"To keep the vectors, use the earlier settings, or another namespace.").
		inGeneral("Some PVCs have vectors that do not fit the index. They would be lost or searched wrongly. " +
			"To keep the vectors, use the earlier settings, or another namespace.").
		because("The PVCs of an earlier Vald or of removed agents stay, and new agents use them. Their annotations record the settings of the index.")
	otherIndex.Conditions = on(UpgradeBlocked, VectorsSaved)
	otherIndex.Fixes = []Fix{
		editVald("To go back to the earlier settings for cluster <clusters>"),
		allow, annotate, do("To finish an allowed change, delete the old index with its vectors", "kubectl delete pvc,pod -l app=<agents> -n <namespace>"), dispose,
	}
	deleteIndex := do("Only when the allowed change is deployed, delete the old index with all vectors, in its cluster",
		"kubectl delete pvc,pod -l app=<agents> -n <namespace>")
	const keepsEdges = " To keep the vectors, use the earlier values. For other values," + steps
	keptEdges := held(EdgeSizesKept, "The existing index keeps its edge sizes, so this has no effect: <changes>."+keepsEdges, deleteIndex).
		inGeneral("The existing index keeps its edge sizes, so new ones have no effect." + keepsEdges).
		because("An agent reads the edge sizes only when it creates an index. So after you allow the change, delete the agents' PVCs and Pods.")
	ignoredDistance := problem(DistanceIgnored, on(UpgradeBlocked, FieldsIgnored), "With this distance, Vald uses l2 instead of the inner product.",
		editVald("For vectors of equal length, cos gives the same order. To change distanceType, or distance_type in the overlay"), annotate).
		because("Vald v1.8 accepts this distance, but its index does not use it. Allow the change only for a version that does.")
	keptEdges.Conditions = ignoredDistance.Conditions
	return []Entry{
		held(IndexSettingsChange, "The stored vectors do not fit the changed index: <changes>. They would be lost or searched wrongly. "+
			"For another dimension, or with the delivery Objects,"+newVald+" Otherwise,"+steps,
			deleteIndex,
			do("Before you write or restore, check that each agent has the new index",
				"kubectl chroma check vor/<name> -n <namespace>")).
			inGeneral("The stored vectors do not fit the changed index. They would be lost or searched wrongly. " +
				"For another dimension, or with the delivery Objects, revert the change, and fill a new Vald in another namespace. " +
				"Otherwise, set spec.backup, and stop the writers. Then back up, allow the change, and restore.").
			because("An agent reads these settings only when it starts. It then deletes each vector of another dimension, and saves the empty index. " +
				"A saved index keeps its distance and its object type. So after you allow the change, delete the agents' PVCs and Pods."),
		otherIndex,
		held(StatefulSetChange, "Kubernetes cannot change the StatefulSet of the agents: <changes>. You would have to delete it, "+
			"and new volumes start empty."+safeWays).
			inGeneral("Kubernetes cannot change the StatefulSet of the agents. You would have to delete it, and new volumes start empty. " +
				"To keep the vectors, set spec.backup, and stop the writers. Then back up, allow the change, and restore. " +
				"With the delivery Objects, revert the change, and fill a new Vald in another namespace.").
			because("The Helm upgrade would fail again and again. After you allow the change, the condition Completed has the next command."),
		held(AgentsStartEmpty, "The agents would not find their vectors, and start empty: <changes>."+safeWays).
			inGeneral("The agents would not find their vectors, and start empty. To keep the vectors, set spec.backup, and stop the writers. " +
				"Then back up, allow the change, and restore. With the delivery Objects, revert the change, and fill a new Vald in another namespace."),
		held(FewerAgents, "Vald would lose the vectors of the removed agents: <changes>."+backUp+" Without a backup, you need an indexReplica of 2 or more. "+
			"Remove only one agent, with agent.minReplicas in the overlay, and run Vald's index correction before and after.").
			inGeneral("Vald would lose the vectors of the removed agents. To keep the vectors, set spec.backup, and stop the writers. " +
				"Then back up, allow the change, and restore. Without a backup, you need an indexReplica of 2 or more. " +
				"Remove only one agent, with agent.minReplicas in the overlay, and run Vald's index correction before and after.").
			because("Vald moves no vectors between agents, and all replicas of a vector can be in the removed ones. Their PVCs stay."),
		held(RestartLosesVectors, "The agents have no volumes, and would lose all vectors in the restart for these fields: <changes>."+safeWays).
			inGeneral("The agents have no volumes, and would lose all vectors in the restart for some fields. " +
				"To keep the vectors, set spec.backup, and stop the writers. Then back up, allow the change, and restore. " +
				"With the delivery Objects, revert the change, and fill a new Vald in another namespace.").
			because("Kubernetes replaces the agents one by one, and nothing fills them again. A higher indexReplica does not help."),
		problem(RemovalLosesVectors, on(UpgradeBlocked), "A cluster is no longer active, but its Vald has no volumes. Its deletion would lose all "+
			"its vectors. To keep them, copy them to another Vald first.", allow, annotate, dispose),
		keptEdges,
		ignoredDistance,
		problem(StatefulSetOutdated, on(), "Kubernetes refuses to change the StatefulSet of ValdRelease <vald-release>: <changes>.",
			advise("Revert the change, or delete the StatefulSet in its cluster.").
				then(do("That deletes all vectors that are only in memory", "kubectl delete statefulset <agents> -n <namespace>")),
			do("Only for a new StorageClass: back up, wait until Completed is True, and delete the PVCs with all their vectors",
				"kubectl delete pvc,pod -l app=<agents> -n <namespace>")).
			inGeneral("Kubernetes refuses to change the StatefulSet of the ValdRelease.").
			because("The Vald Helm Operator rolls back each failed attempt. If that brings the old StatefulSet back, delete it again, before any PVC."),
	}
}

// valdPods is the part of the table that says whether Vald serves.
func valdPods() []Entry {
	pods := do("To see the Pods, in that cluster", "kubectl get pods -l app.kubernetes.io/name=vald -n <namespace>")
	return []Entry{
		good(ValdServing, on(ServerReady), "All agents and a gateway are ready."),
		waiting(ValdUpdating, on(ServerReady), "Vald serves in cluster <clusters>, while Kubernetes replaces or adds agents.", pods).
			inGeneral("Vald serves in a cluster, while Kubernetes replaces or adds agents.").
			because("With an indexReplica of 1, searches miss the vectors of the agent that restarts."),
		waiting(ValdNotReady, on(ServerReady), "<component> is not ready in cluster <clusters>.", pods).
			inGeneral("An agent or the gateway is not ready in a cluster."),
		good(NoAgents, on(ServerReady), "Vald has no agents in cluster <clusters>.", editVald("To add machines")).inGeneral("Vald has no agents in a cluster."),
		problem(NoNodeWithLabels, on(ServerReady), "No Node has the labels that Pod <pod> needs: <labels>.",
			do("To see the labels of the Nodes, and then add these with kubectl label node", "kubectl get nodes --show-labels")).
			inGeneral("No Node has the labels that the Pod needs.").
			because("A Node has one value for the label type. On a single Node, remove the pool agent, so that the agents run in the pool general."),
		problem(NoSuchStorageClass, on(ServerReady), "The agents need <class>, which does not exist.",
			do("Create it, or choose one of your cluster", "kubectl get storageclass").forFile("."),
			advise("For another class, delete the ValdOperatorRelease and its pending PVCs, and apply it again.").
				then(do("To see the PVCs", "kubectl get pvc -l app=<agents> -n <namespace>"))).
			inGeneral("The agents need a StorageClass that does not exist."),
		problem(ValdPodFailing, on(ServerReady), "A Pod of Vald does not start.",
			advise("A lost or cordoned Node can keep Pod <pod> off the others, because it counts in the spread. "+
				"Bring that Node back, or delete it if it is shut down.").
				then(do("To find it", "kubectl get nodes")).when(SpreadOverLostNode),
			do("To see why", "kubectl logs <pod> -c <crashed-container> -n <namespace> --previous"),
			do("To see its events", "kubectl describe pod <pod> -n <namespace>")).
			because("Without the index manager, Vald still answers, but it neither indexes nor saves new vectors."),
		waiting(ValdNotObserved, on(ServerReady), "provider-kubernetes has not read the agents and the gateway in cluster <clusters>.",
			do("If this lasts, see why", "kubectl describe objects.kubernetes.m.crossplane.io -n <namespace>")).
			inGeneral("provider-kubernetes has not read the agents and the gateway in a cluster."),
		good(ValdNotObservable, on(ServerReady), "It is unknown whether Vald serves in cluster <clusters>. Ready only means that it is deployed.",
			advise("To observe it, let the user of the ProviderConfig get statefulsets and deployments in the namespace.")).
			inGeneral("It is unknown whether Vald serves in a cluster. Ready only means that it is deployed."),
	}
}

// valdVolumes is the part of the table that says what a crash would lose.
func valdVolumes() []Entry {
	return []Entry{
		good(SavedRegularly, on(VectorsSaved), "The agents index new vectors <indexing>, and save indexed vectors <saves>. A crash loses the rest.").
			inGeneral("The agents index new vectors regularly, and save indexed vectors regularly. A crash loses the rest."),
		good(DataDisposable, on(VectorsSaved), "The function holds no change that loses vectors, because of an annotation.",
			do("To protect the vectors", annotateRelease+valdv1.AnnotationDisposableData+"-").
				forFile(", remove "+valdv1.AnnotationDisposableData+" from the file.")),
		problem(OnlyInMemory, on(VectorsSaved), "This Vald keeps its data only in memory. An agent that restarts loses all its vectors.",
			advise("To keep the vectors, set spec.vectorEngine.vald.agent.persistentVolume.enabled to true, "+
				"and do not turn volumes off in the overlay. For a running Vald, that is a held change."),
			annotateVald("If you can always insert the vectors again", valdv1.AnnotationDisposableData+"=true")),
		problem(NeverSaved, on(VectorsSaved), "The agents <step> only when they stop. A crash loses the vectors since their start.",
			editVald("To set positive durations in spec.vectorEngine.vald.indexer, or to resume its CronJobs")).
			inGeneral("The agents index or save only when they stop. A crash loses the vectors since their start."),
		problem(VolumeTooSmall, on(VectorsSaved), "The agents request <memory> of memory, but a volume has only <size>. "+
			"Once an index fills half of its volume, saves fail without an error.",
			Fix{Purpose: "Enlarge each PVC to at least <needed>.", ForFile: "Raise spec.agent.persistentVolume.size in the overlay before you create this Vald."}.then(
				do("To list them, in their cluster", "kubectl get pvc -l app=<agents> -n <namespace>")).
				inGeneral("Enlarge each PVC to at least twice the memory. To list them, in their cluster")).
			inGeneral("The agents request more memory than half of a volume. Once an index fills half of its volume, saves fail without an error.").
			because("A volume holds the last two saves."),
		problem(IndexNotRecorded, on(VectorsSaved), "These PVCs have no record of their index: <pvcs>. An agent deletes vectors of another dimension when it starts.",
			advise("Make sure that the dimension was <dimension>. The function records it when the agents run.").
				then(do("To count their vectors", "kubectl chroma status vor/<name> -n <namespace>")).
				inGeneral("Make sure that the dimension was the same. The function records it when the agents run. To count their vectors"),
			do("If this lasts, check provider-kubernetes", "kubectl get objects.kubernetes.m.crossplane.io -n <namespace>")).
			inGeneral("Some PVCs have no record of their index. An agent deletes vectors of another dimension when it starts."),
	}
}

const annotateRelease = "kubectl annotate valdoperatorrelease <name> -n <namespace> --overwrite "

func annotateVald(purpose, annotation string) Fix {
	return do(purpose, annotateRelease+annotation).forFile(", set the annotation " + annotation + " in the file.")
}

func editVald(purpose string) Fix { return edit("valdoperatorrelease", purpose) }

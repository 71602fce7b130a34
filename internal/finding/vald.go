package finding

import (
	"slices"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// Vald is the part of the table for a ValdOperatorRelease.
func Vald() []Entry {
	return slices.Concat(valdPhases(), valdChanges(), valdPods(), valdVolumes(), valdProbes())
}

// valdPhases is the part of the table for phases, switches and ignored fields. The phases have the messages of the Vald Operator instead.
func valdPhases() []Entry {
	edit := editVald("To change the spec")
	operator := "vald-helm-operator-release vald-helm-operator --repo https://vald.vdaas.org/charts --set namespaced=false"
	return []Entry{
		waiting(Progressing, on(WaitingCreateVrs, ValdCompleted), "The function creates the ValdReleases, and the Vald Helm Operator deploys them.",
			do("If this lasts and the setting delivery is Objects, check provider-kubernetes", "kubectl get objects.kubernetes.m.crossplane.io -n <namespace>")),
		problem(Pending, on(WaitingClusterCreate), "An active cluster has no id or no name, or no entry of spec.infrastructure is active.", edit).
			because("Existing ValdReleases stay unchanged until then. Another system may fill in the id."),
		good(Succeeded, on(WaitingClusterCreate, WaitingCreateVrs, ValdCompleted), "The phase is complete."),
		problem(Failed, on(WaitingClusterCreate, WaitingCreateVrs, ValdCompleted), "The function cannot create or update all ValdReleases.", edit).
			because("Existing ValdReleases stay unchanged until the cause is fixed. The function creates a deleted ValdRelease again."),
		problem(ReleaseFailed, on(), "The Vald Helm Operator cannot deploy ValdRelease <vald-release>.",
			advise("The old Vald still has the namespace. Revert the change, or let the function replace all old Valds.").
				then(annotateVald("That interrupts requests, and keeps only vectors on volumes", valdv1.AnnotationSwitchImmediately+"=true")).when(OldValdInNamespace),
			advise("Another Vald has this object. Use another namespace, or delete the object if that Vald is gone.").
				then(do("To find its Pods, in its cluster", "kubectl get pods -A -l app.kubernetes.io/instance=<running-release>")),
			advise("The other ValdRelease <other-release> has no Pods.").
				then(do("If it no longer exists, delete what it has left",
					"kubectl delete clusterrole,clusterrolebinding,priorityclass -l app.kubernetes.io/name=vald,app.kubernetes.io/instance=<other-release>")),
			edit,
			do("To see the ValdRelease, in its cluster", "kubectl get valdrelease <vald-release> -n <namespace> -o yaml")).
			because("The log of the Vald Helm Operator has the cause of a failed upgrade."),
		problem(HelmOperatorForbidden, on(), "The Vald Helm Operator lacks a permission for ValdRelease <vald-release>.",
			do("To grant it, in that cluster", "kubectl patch clusterrole vald-helm-operator --type json -p",
				`[{"op":"add","path":"/rules/-","value":{"apiGroups":["vald.vdaas.org"],"resources":["valdreleases/finalizers"],"verbs":["update"]}}]`)).
			because("With the admission plugin OwnerReferencesPermissionEnforcement, as on OpenShift, the operator must update valdreleases/finalizers."),
		problem(NoHelmOperator, on(), "No Vald Helm Operator seems to run in the cluster of ValdRelease <vald-release>. It has reported nothing.",
			do("To install the operator in that cluster", "helm install "+operator+" -n vald-operator --create-namespace"),
			do("If it is installed, but watches only its own namespace",
				"helm upgrade "+operator+" -n NAMESPACE --reuse-values --version VERSION")),
		problem(SwitchUnconfirmed, on(SwitchPending), "The new Valds may not have the whole index yet. These old Valds still run: <clusters>.",
			annotateVald("When a copy has verified the new Valds, and no client uses the old ones, delete them", valdv1.AnnotationConfirmSwitch+"=<ids>"),
			do("To copy and verify the vectors before that",
				"kubectl chroma copy vor/<name> vor/<name> -n <namespace> --source-context OLD --target-context NEW")). //nolint:dupword // Both sides.
			inGeneral("The new Valds may not have the whole index yet. Some old Valds still run.").
			because("An old Vald stays until you confirm the switch, because the function cannot see whether the new Vald has all vectors."),
		waiting(SuccessorNotDeployed, on(SwitchPending), "These old Valds stay until the new ones are ready: <clusters>.",
			annotateVald("To delete the old Valds now, even if clients use them", valdv1.AnnotationSwitchImmediately+"=true")).
			inGeneral("Some old Valds stay until the new ones are ready.").
			because("With the annotation " + valdv1.AnnotationSwitchImmediately +
				", the function deletes old Valds as soon as the new ValdReleases exist, like the Vald Operator."),
		problem(OldClusterUnreachable, on(SwitchPending),
			"provider-kubernetes cannot reach the clusters of these old Valds, so the function cannot delete them: <clusters>.",
			do("To see why", "kubectl describe objects.kubernetes.m.crossplane.io -n <namespace>")).
			inGeneral("provider-kubernetes cannot reach the clusters of some old Valds, so the function cannot delete them."),
		good(SwitchComplete, on(SwitchPending), "Only the Valds of the spec run."),
		problem(UnknownFields, on(FieldsIgnored), "A ValdRelease does not have these fields, so they have no effect: <fields>.",
			editVald("To correct the overlay")).
			inGeneral("A ValdRelease does not have some fields, so they have no effect.").
			because("An overlay has the structure of a ValdRelease: its agent is in spec.agent."),
		problem(VolumeSizeKept, on(FieldsIgnored), "The volumes of the agents keep their size in these clusters: <clusters>.",
			advise("Only a Vald in a new cluster gets the new size.").
				then(editVald("If the current size is enough, "+
					"set it in spec.agent.persistentVolume.size of the overlay"))).
			inGeneral("The volumes of the agents keep their size in some clusters.").
			because("Kubernetes cannot change the size of the volumes of an existing StatefulSet. All other changes take effect."),
		problem(TooFewAgents, on(FieldsIgnored), "spec.vectorEngine.vald.gateway.indexReplica is above the number of agents in these clusters: <clusters>.",
			editVald("To lower indexReplica, or to add machines for agents")).
			inGeneral("spec.vectorEngine.vald.gateway.indexReplica is above the number of agents in some clusters.").
			because("The gateway stores each replica of a vector in another agent. So a vector cannot have more replicas than there are agents."),
		problem(AgentPoolEmpty, on(FieldsIgnored),
			"nodePools.agent has replicas: 0 for these roles: <roles>. The agents get their number and size from the pool general.",
			editVald("To set the number of machines, or to remove the pool agent")).
			inGeneral("nodePools.agent has replicas: 0 for some roles. The agents get their number and size from the pool general.").
			because("Without require_match, the agents still run only on Nodes of the pool agent. If you remove the pool, they run in the pool general."),
		problem(NodesNotVisible, on(FieldsIgnored),
			"node_pool.require_match checks the Nodes of Crossplane's cluster, but delivery: Objects writes the ValdReleases to other clusters.",
			advise("Ask an administrator to set vald.config.operator.node_pool.require_match to false in the "+
				"installation's settings (the chart's value input, or install --input).")).
			because("The function sees only the Nodes of its own cluster."),
		good(FieldsKnown, on(FieldsIgnored), "All fields have an effect."),
		problem(ReplicasNotAdded, on(), "indexReplica rises, but the existing vectors get no new replica. Only later writes do.",
			do("To add the replicas, stop your writes, wait until the gateways have restarted, and run",
				"kubectl chroma backup create vor/<name> -n <namespace> --wait && kubectl chroma restore latest --into vor/<name> -n <namespace> --only-missing"),
			advise("Without spec.backup, run Vald's index correction.")).
			because("The gateway chooses the agents of a vector when a client writes it."),
		good(ConfigWithoutMeaning, on(), "The function ignores the keys of the configuration that configure the Vald Operator's own process: <keys>.").
			inGeneral("The function ignores the keys of the configuration that configure the Vald Operator's own process."),
	}
}

package finding

import valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"

// valdProbes is the part of the table for what status and check find in a running Vald.
func valdProbes() []Entry {
	const (
		effect = " Requests to Vald time out after an agent is replaced."
		cause  = "Without metrics.k8s.io, the discoverer stops watching the agents, but stays ready. The gateway then keeps their old addresses."
	)
	restart := "kubectl delete pod -l app=vald-discoverer -n <namespace>"
	return []Entry{
		problem(MetricsAPIMissing, on(), "The cluster has no metrics API."+effect,
			do("Install metrics-server, and then restart the discoverer", restart)).because(cause),
		problem(MetricsAPIUnavailable, on(), "The metrics API of the cluster is unavailable."+effect,
			do("To see why", "kubectl describe apiservice v1beta1.metrics.k8s.io"),
			do("When it is available, restart the discoverer", restart)).because(cause),
		problem(AgentHasOtherIndex, on(), "The loaded index of an agent differs from the ValdRelease:",
			editVald("To keep the vectors, restore the earlier settings before an agent restarts"),
			advise("To give up the vectors, delete the agents' PVCs and Pods.")).
			because("An agent reads these settings only when it starts. It then deletes each vector of another dimension."),
		problem(AgentLostIndex, on(), "An agent has lost its index:",
			do("To add the missing vectors and replicas, and also vectors that you removed after the backup",
				"kubectl chroma restore <larger> --into vor/<name> -n <namespace> --only-missing"),
			advise("Restore an earlier backup with --only-missing.").
				then(do("To find one", "kubectl chroma backup list vor/<name> -n <namespace>")).when(BackupFits),
			do("If you do not need the vectors",
				"kubectl chroma backup create vor/<name> -n <namespace> --confirm-loss <larger>").when(LossUnconfirmed),
			advise("Without a backup, insert the vectors again, or run Vald's index correction if they have replicas.").
				then(annotateVald("Then", valdv1.AnnotationLossHandled+"=<lost-at>"))).
			because("An agent that cannot load its index starts empty or with an earlier save, and becomes ready."),
		problem(AgentStartedEmpty, on(), "An agent has restarted without an index, so it has lost any vectors that it had:",
			annotateVald("If it had none, or after you have inserted them again", valdv1.AnnotationLossHandled+"=<lost-at>")).
			because("An agent that never had a vector saves no index either. Only a backup or a restore tells them apart."),
	}
}

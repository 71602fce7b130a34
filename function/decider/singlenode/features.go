package singlenode

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/history"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/feature/continuous"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// This file tells each feature the few facts that it needs about the server. The features have their own packages.

// featureInput returns what each feature gets, for the one that reports a condition.
func (a assessment) featureInput(condition finding.ConditionType) feature.Input {
	return feature.Input{
		State:    a.State,
		Facts:    a.findingFacts(),
		Previous: a.memory.conditions[condition],
		ReadOnly: a.versions.Record.Newer(),
	}
}

// gatewayPlacement returns the spec whose nodes and ServiceAccount the gateway gets. It follows a change only after the
// server was ready with it. So a change that fails never reaches the gateway, and the gateway keeps its Pods while the
// server restarts.
func (a assessment) gatewayPlacement() gateway.Placement {
	spec := a.memory.readySpec.spec
	hibernated := a.hibernates() || a.restore.Memory().ReplacesHibernated()
	if spec == nil || hibernated {
		spec = a.blueprint.spec
	}
	return gateway.Placement{Spec: withPodFields(chroma.ChromaSpec{}, *spec), Hibernated: hibernated}
}

func (a assessment) serverForGateway(d decision) gateway.Server {
	server := gateway.Server{
		Placement: a.gatewayPlacement(), WasReady: a.memory.wasReady(), Affinity: a.chroma.Spec.Affinity,
		RestrictsClients: a.restrictsClients(), Rules: a.rules,
	}
	switch {
	case a.pod != nil && a.pod.isReady() && !d.restore.KeepsClientsOut():
		server.State, server.Created = gateway.ServerReady, a.pod.CreationTimestamp.Time
	case a.pod != nil:
		server.State, server.Created = gateway.ServerUnready, a.pod.CreationTimestamp.Time
	case a.chroma.Spec.Gateway != nil && len(a.rules.Quotas) > 0:
		server.AwaitedPods = append(server.AwaitedPods, a.podTemplate(podPlan{next: &a.versions.Desired, agent: a.agent()}))
	}
	found, previous := d.pod.server, a.memory.server()
	if found.Level() == finding.Good && previous.Reason == found.Reason && server.State != gateway.ServerUnready {
		reported := a.memory.generation == a.chroma.GetGeneration() && (a.pod == nil || a.memory.pod.uid == a.pod.GetUID())
		server.HealthyFor = a.Now.Sub(previous.Since)
		server.Settled = reported && d.pod.ttl == ttlSettled && len(d.pod.questions) == 0
	}
	return server
}

func (a assessment) serverForBackups(d decision) backup.Server {
	server := backupServerOf(a.pod, *a.blueprint.spec)
	server.Product, server.Restoring, server.Restore = a.versions.Record.Last, d.restore.HoldsBackups(), d.restore.Status
	server.Source = a.restore.Source
	server.LacksVectors = d.volume != nil &&
		(d.volume.State == chroma.VolumeLogIncomplete || d.volume.State == chroma.VolumeIndexDamaged)
	switch {
	case a.settings.Agent.Disabled:
		server.Obstacle = finding.New(finding.BackupNeedsAgent, nil).In(finding.AgentOff)
	case a.pod != nil && !a.pod.hasAgent():
		server.Obstacle = finding.New(finding.BackupNeedsAgent, nil)
	case d.volume != nil && d.volume.WithoutWAL:
		server.Obstacle = finding.New(finding.BackupNeedsDisk, nil)
	}
	return server
}

func (a assessment) serverForContinuous(d decision) continuous.Server {
	if !a.continuous.Wanted() {
		return continuous.Server{}
	}
	server := continuous.Server{Server: a.serverForBackups(d), State: d.pod.server, Since: a.Now, Rules: a.rules}
	// The steps go on until the server of the old volume has stopped. On the new one, they follow the first backup.
	savesLastWrites := a.pod != nil && a.restore.AwaitsPVCDeletion(a.volume.UID) && !d.restore.Status.LacksData()
	server.Restoring = server.Restoring && !savesLastWrites || d.restore.Status.AwaitsBackup()
	server.HasPod, server.LastPod = a.pod != nil, a.memory.pod.uid
	if previous := a.memory.server(); previous.Reason == server.State.Reason {
		server.Since = previous.Since
	}
	if a.pod != nil && a.pod.GetDeletionTimestamp() == nil && d.pod.policy != protocol.Delete {
		server.ServesSteps = objects.ServesSteps(a.pod.Pod)
	}
	return server
}

// targetOfRestore has the function's own agent: that of a running Pod can have another version.
func (a assessment) targetOfRestore(d decision) restore.Target {
	server := backup.Server{
		Spec: workload.NodesOf(*a.blueprint.spec), API: &backup.API{Chroma: a.endpoint(), Access: a.servedAccess()},
	}
	for _, secret := range a.blueprint.spec.ImagePullSecrets {
		server.PullSecrets = append(server.PullSecrets, corev1.LocalObjectReference{Name: secret.Name})
	}
	return restore.Target{
		Server: server.WithAgent(a.settings.Agent, a.answers), Ready: d.pod.server.Reason == finding.PodReady,
		Storage: string(a.volume.UID), Filling: d.pod.server,
		BackupsStopped: a.backups.Stopped(a.Now) && a.continuous.Stopped(a.Now),
	}
}

// backupServerOf returns what the backups take from the server's Pod, which can be nil.
func backupServerOf(pod *serverPod, spec chroma.ChromaSpec) backup.Server {
	if pod == nil || !pod.hasAgent() {
		return backup.Server{Spec: spec}
	}
	return backup.Server{
		Spec:        spec,
		Image:       pod.serverImage(),
		AgentImage:  objects.AgentOf(pod.Pod).Image,
		PullSecrets: pod.Spec.ImagePullSecrets,
	}
}

// historyIn returns what a report of the agent says about the history. A damaged volume has a condition of its own.
func historyIn(volume *chroma.VolumeStatus) history.Volume {
	if volume != nil && volume.HistoryShortened && intact(volumeReason(volume.State)) == metav1.ConditionTrue {
		return history.Shortened
	}
	return history.Unchanged
}

func (w world) compactionInput() compaction.Input {
	in := compaction.Input{
		Request: w.chroma.GetAnnotations()[chroma.AnnotationCompact], Hibernated: w.chroma.Spec.Hibernate,
		Remembered: w.memory.compactions, Now: w.Now,
		Agent: compaction.Agent{Request: w.pod.agentArguments().Compact, Report: w.pod.firstReport()},
	}
	if in.Agent.Request == "" {
		return in
	}
	in.Agent.Image = objects.AgentOf(w.pod.Pod).Image
	in.Agent.Leaving = w.pod.GetDeletionTimestamp() != nil || protocol.Ended(w.pod.Pod)
	in.Agent.Failure = cmp.Or(w.pod.compactionCrash(), w.agentTrouble())
	prepare := statusOf(w.pod.Status.InitContainerStatuses, objects.Prepare)
	if prepare != nil && prepare.State.Running != nil && !protocol.Ended(w.pod.Pod) {
		in.Agent.State = compaction.AgentWorking
	}
	return in
}

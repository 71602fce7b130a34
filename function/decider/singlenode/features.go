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
func (d decision) featureInput(condition finding.ConditionType) feature.Input {
	return feature.Input{
		State:    d.State,
		Facts:    d.findingFacts(),
		Previous: d.memory.conditions[condition],
		ReadOnly: d.versions.Record.Newer(),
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

func (d decision) serverForGateway() gateway.Server {
	server := gateway.Server{
		Placement: d.gatewayPlacement(), WasReady: d.memory.wasReady(), Affinity: d.chroma.Spec.Affinity,
		RestrictsClients: d.network.CoversGateway(), Rules: d.rules,
	}
	switch {
	case d.pod != nil && d.pod.isReady() && !d.restored.KeepsClientsOut():
		server.State, server.Created = gateway.ServerReady, d.pod.CreationTimestamp.Time
	case d.pod != nil:
		server.State, server.Created = gateway.ServerUnready, d.pod.CreationTimestamp.Time
	case d.chroma.Spec.Gateway != nil && len(d.rules.Quotas) > 0:
		server.AwaitedPods = append(server.AwaitedPods, d.podTemplate(podPlan{next: &d.versions.Desired, agent: d.agent()}))
	}
	found, previous := d.plan.server, d.memory.server()
	if found.Level() == finding.Good && previous.Reason == found.Reason && server.State != gateway.ServerUnready {
		reported := d.memory.generation == d.chroma.GetGeneration() && (d.pod == nil || d.memory.pod.uid == d.pod.GetUID())
		server.HealthyFor = d.Now.Sub(previous.Since)
		server.Settled = reported && d.plan.ttl == ttlSettled && len(d.plan.questions) == 0
	}
	return server
}

func (d decision) serverForBackups() backup.Server {
	server := backupServerOf(d.pod, *d.blueprint.spec)
	server.Product, server.Restoring, server.Restore = d.versions.Record.Last, d.restored.HoldsBackups(), d.restored.Status
	server.Alarm = d.restored.Alarm
	server.Source = d.restore.Source
	server.LacksVectors = d.report != nil &&
		(d.report.State == chroma.VolumeLogIncomplete || d.report.State == chroma.VolumeIndexDamaged)
	switch {
	case d.settings.Agent.Disabled:
		server.Obstacle = finding.New(finding.BackupNeedsAgent, nil).In(finding.AgentOff)
	case d.pod != nil && !d.pod.hasAgent():
		server.Obstacle = finding.New(finding.BackupNeedsAgent, nil)
	case d.report != nil && d.report.WithoutWAL:
		server.Obstacle = finding.New(finding.BackupNeedsDisk, nil)
	}
	return server
}

func (d decision) serverForContinuous() continuous.Server {
	if !d.continuous.Wanted() {
		return continuous.Server{}
	}
	server := continuous.Server{Server: d.serverForBackups(), State: d.plan.server, Since: d.Now, Rules: d.rules}
	// The steps go on until the server of the old volume has stopped. On the new one, they follow the first backup.
	savesLastWrites := d.pod != nil && d.restore.AwaitsPVCDeletion(d.volume.UID) && !d.restored.Status.LacksData()
	server.Restoring = server.Restoring && !savesLastWrites || d.restored.Status.AwaitsBackup()
	server.HasPod, server.LastPod = d.pod != nil, d.memory.pod.uid
	if previous := d.memory.server(); previous.Reason == server.State.Reason {
		server.Since = previous.Since
	}
	if d.pod != nil && d.pod.GetDeletionTimestamp() == nil && d.plan.policy != protocol.Delete {
		server.ServesSteps = objects.ServesSteps(d.pod.Pod)
	}
	return server
}

// targetOfRestore has the function's own agent: that of a running Pod can have another version.
func (d decision) targetOfRestore() restore.Target {
	server := backup.Server{
		Spec: workload.NodesOf(*d.blueprint.spec), API: &backup.API{Name: d.chroma.GetName(), Chroma: d.endpoint(), Access: d.servedAccess()},
	}
	for _, secret := range d.blueprint.spec.ImagePullSecrets {
		server.PullSecrets = append(server.PullSecrets, corev1.LocalObjectReference{Name: secret.Name})
	}
	return restore.Target{
		Server: server.WithAgent(d.settings.Agent, d.answers), Ready: d.plan.server.Reason == finding.PodReady,
		Storage: string(d.volume.UID), Filling: d.plan.server,
		BackupsStopped: d.backups.Stopped(d.Now) && d.continuous.Stopped(d.Now),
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

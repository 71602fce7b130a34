package singlenode

import (
	"cmp"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/clients"
	"github.com/function-chroma/function-chroma/function/feature/continuous"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/feature/network"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A world is what one reconciliation observes. Objects that do not exist, or were not asked for, are nil.
type world struct {
	protocol.State

	// chroma has the name and namespace that users know, and the UID of the composite. It has no status: that is in
	// memory.
	chroma   *chroma.Chroma
	memory   memory
	settings settings.Settings
	answers  map[string]reconcile.Found
	// facts are those that every finding about this Chroma has.
	facts finding.Facts
	// resourcesOfSpec are those that the user has set. chroma has the memory to which they have grown.
	resourcesOfSpec *chroma.Resources
	// unreadable says which value of the spec is missing in chroma, because it does not fit its type.
	unreadable string

	// pod is the composed Pod, or one that only its name finds, because Crossplane deletes it or an earlier Chroma left it
	// behind.
	pod *serverPod
	// namesPod says that the composite names the Pod among its resources.
	namesPod bool
	// filling is set by withRestore.
	filling filling

	pvc          *corev1.PersistentVolumeClaim
	writers      pvc.Writers
	storageClass *storagev1.StorageClass

	service *corev1.Service
	// neighbours are all Pods of the namespace.
	neighbours []corev1.Pod
	// rules are the quotas and LimitRanges of the namespace.
	rules admission.Rules

	clients    clients.Clients
	network    network.Network
	gateway    gateway.Gateway
	backups    backup.Backups
	continuous continuous.Backup
	restore    restore.Restore
}

func observe(request reconcile.Request) (world, error) {
	w := world{chroma: &chroma.Chroma{}, settings: request.Settings, answers: request.Required}
	xr, unreadable := withoutUnreadableTimes(request.XR)
	w.unreadable = unreadable
	if err := reconcile.Decode(xr, w.chroma); err != nil {
		return world{}, err
	}
	name, namespace, status := request.Name, request.Namespace, w.chroma.Status
	w.chroma.SetName(name)
	w.chroma.SetNamespace(namespace)
	w.facts = Facts(w.chroma)
	w.memory = decodeMemory(status)
	w.resourcesOfSpec, w.chroma.Spec.Resources = w.chroma.Spec.Resources, grownResources(w.chroma)
	w.readClients(request)
	w.chroma.Status = chroma.ChromaStatus{}
	w.namesPod = namesPod(request.XR, chroma.PodName(name))
	w.Owner = protocol.OwnerOf(request, chroma.LabelChroma, name)

	spec, with := w.chroma.Spec, w.settings
	w.gateway = gateway.Gateway{
		Service: chroma.ServiceName(w.chroma.GetName()), ServiceRole: chroma.RoleService,
		Name:      name,
		Namespace: namespace,
		Spec:      spec.Gateway,
		Agent:     with.Agent,
		Security:  with.Security,
	}
	w.backups = backup.Backups{
		Name: name, Namespace: namespace, UID: w.Owner.UID, Created: w.chroma.CreationTimestamp, Spec: spec.Backup,
		Security: with.Security, AfterReplacement: w.memory.restore.Status.AwaitsBackup(),
	}
	w.continuous = continuous.Backup{Full: w.backups, Agent: with.Agent}
	if err := w.readRestore(request); err != nil {
		return world{}, err
	}
	ownLabels := w.restore.OwnLabels()
	ownLabels[chroma.RoleGateway], ownLabels[chroma.RoleGatewayBudget] = gateway.Labels(name), gateway.Labels(name)
	ownLabels[chroma.RoleReplacementBackup] = backup.Labels(name)
	w.State = protocol.Observe(protocol.Input{
		Owner: w.Owner, Labels: workload.Labels(name), Observed: w.ownResources(request), Names: request.Required,
		Now:        request.Now,
		Conditions: status.Conditions, Retries: w.memory.refusals.writes,
		OwnLabels: ownLabels, Trials: map[string]int32{chroma.RolePod: w.refusalsOfLargerAgent()},
	})
	if err := w.readServer(); err != nil {
		return world{}, err
	}
	w.readClients(request) // The Pod is known now.
	w.convertStored()
	return w, w.readFeatures()
}

// ownResources returns the observed resources of this function, among those of all steps of the pipeline. A resource
// with our label counts even if its role is unknown: it is of a later release, and stays.
func (w world) ownResources(request reconcile.Request) map[string]*unstructured.Unstructured {
	w.writers = w.readWriters()
	table := w.table()
	own := make(map[string]*unstructured.Unstructured, len(request.Observed))
	for role, object := range request.Observed {
		isPolicy := role == chroma.RoleNetworkPolicy && object.GetName() == chroma.NetworkPolicyName(request.Name)
		if table.Wants(role) || isPolicy || request.Marked(role, chroma.LabelChroma, request.Name) {
			own[role] = object
		}
	}
	return own
}

// readServer decodes the Pod, its volume and what surrounds them.
func (w *world) readServer() error {
	var rulesErr, neighboursErr error
	w.rules, rulesErr = admission.RulesIn(w.answers)
	w.neighbours, neighboursErr = reconcile.DecodeAll[corev1.Pod](w.answers[reconcile.AskNeighbours].Objects)
	return cmp.Or(
		w.readPod(w.composedOrNamed(w.Observed[chroma.RolePod], chroma.RolePod)),
		reconcile.DecodeOptional(w.Observed[chroma.RoleService], &w.service),
		reconcile.DecodeOptional(w.answers[askPVC].Object(), &w.pvc),
		reconcile.DecodeOptional(w.answers[askStorageClass].Object(), &w.storageClass),
		rulesErr, neighboursErr,
	)
}

// readClients gives the spec the access that is in effect, so that no other step can open a server that has had clients.
func (w *world) readClients(request reconcile.Request) {
	w.chroma.Spec.Access = clients.EffectiveAccess(w.chroma, request, w.servedAccess())
	w.clients = clients.Clients{
		Name: request.Name, Namespace: request.Namespace, Service: chroma.ServiceName(request.Name),
		Access: w.chroma.Spec.Access, Served: w.servedAccess(), Seed: request.Seed,
	}
}

func (w *world) readRestore(request reconcile.Request) (err error) {
	w.restore = restore.Restore{
		Object: w.chroma.ObjectMeta, Backup: w.chroma.Spec.Backup, ServerSelector: workload.ServerSelector(request.Name),
		Agent: w.settings.Agent, Security: w.settings.Security, Remembered: w.memory.restore, Now: request.Now,
		Hibernated: w.chroma.Spec.Hibernate, Unserved: !w.memory.wasReady(), Answers: w.answers,
	}
	if storage := w.chroma.Spec.Storage; storage != nil && storage.Source != nil {
		w.restore.Source = &storage.Source.Backup
	}
	w.restore, err = w.restore.Observe(request.Observed)
	return err
}

// readFeatures lets each feature decode its own objects.
func (w *world) readFeatures() error {
	var policy *networkingv1.NetworkPolicy
	if err := reconcile.DecodeOptional(w.Observed[chroma.RoleNetworkPolicy], &policy); err != nil {
		return err
	}
	var gatewayErr, networkErr, backupsErr, continuousErr error
	w.gateway.Access = w.servedAccess()
	w.gateway, gatewayErr = w.gateway.Observe(w.State, w.service, policy)
	w.network, networkErr = w.readNetwork()
	w.backups, backupsErr = w.backups.Observe(w.State)
	w.continuous, continuousErr = w.continuous.Observe(w.State)
	return errors.Join(backupsErr, continuousErr, gatewayErr, networkErr)
}

// readPod also finds what the function sent when it created the Pod, and who has changed the image since.
func (w *world) readPod(object *unstructured.Unstructured) (err error) {
	if object == nil {
		return nil
	}
	w.pod = &serverPod{Pod: &corev1.Pod{}, repositories: w.settings.Images.Allowed, defaultProduct: w.chroma.Spec.Product}
	if err := reconcile.Decode(object, w.pod.Pod); err != nil {
		return err
	}
	w.pod.readReports()
	w.pod.recallLostReport(w.memory)
	if !previous.IsComposed(object) {
		return nil
	}
	w.pod.intent, err = previous.Intent(object)
	if err == nil && ownImage(w.pod.intent) == "" {
		w.pod.editors = previous.Owners(object, objects.ImageField()...)
	}
	return err
}

// composedOrNamed returns the composed resource of a role, or else the object with its name, unless others own it.
func (w world) composedOrNamed(composed *unstructured.Unstructured, role string) *unstructured.Unstructured {
	found := w.answers[role].Object()
	if composed == nil && found != nil && w.Owner.ObstacleOf(found) != protocol.HeldByAnother {
		return found
	}
	return composed
}

// namesPod says whether the composite names the Pod. Crossplane writes the name before it creates the Pod.
func namesPod(xr *unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc(reconcile.References(xr), func(item any) bool {
		reference, _ := item.(map[string]any)
		return reference["kind"] == "Pod" && reference["name"] == name
	})
}

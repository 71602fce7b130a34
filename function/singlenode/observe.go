package singlenode

import (
	"encoding/json"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/admission"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/quantity"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A world is what one reconciliation observes. Objects that do not exist, or were not asked for, are nil.
type world struct {
	protocol.State

	// chroma under the name and namespace that users know. Its UID is that of the composite.
	chroma   *chroma.Chroma
	settings settings.Settings
	answers  map[string]reconcile.Found
	// unreadable says which value of the spec is missing in chroma, because it does not fit its type.
	unreadable string
	// wantedResources are the rows of the table that this Chroma needs.
	wantedResources []composed

	// pod of this Chroma: the composed one, or one that only its name finds, because Crossplane deletes it or an earlier
	// Chroma left it behind.
	pod *corev1.Pod
	// intent is what was sent of the Pod before. Nil: the Pod has no managedFields (offline).
	intent map[string]any
	// editors have changed the image of the Pod manually.
	editors []previous.Owner
	service *corev1.Service
	pvc     *corev1.PersistentVolumeClaim
	// pvcOfOthers: something other than provider-kubernetes created the PVC.
	pvcOfOthers bool
	// neighbours are all Pods of the namespace.
	neighbours []corev1.Pod
	node       *corev1.Node
	// backupJob makes the backups, in its Pods.
	backupJob *batchv1.CronJob
	backups   []corev1.Pod
	// gateway is the composed Deployment. Its Pods are asked for only while some start or stop.
	gateway     *appsv1.Deployment
	gatewayPods []corev1.Pod
	policy      *networkingv1.NetworkPolicy
	// liveGateway and liveService are also those that the function is about to adopt, but none that is being deleted.
	liveGateway *appsv1.Deployment
	liveService *corev1.Service
	// namesPod: the composite names the Pod among its resources.
	namesPod     bool
	storageClass *storagev1.StorageClass
	// rules of the namespace for new Pods.
	rules admission.Rules
}

func observe(request reconcile.Request) (world, error) {
	w := world{chroma: &chroma.Chroma{}, settings: request.Settings, answers: request.Required}
	xr, unreadable := withoutUnreadableTimes(request.XR)
	w.unreadable = unreadable
	if err := reconcile.Decode(xr, w.chroma); err != nil {
		return world{}, err
	}
	var last any
	if json.Unmarshal([]byte(w.chroma.Status.LastReadySpec), &last) == nil && quantity.Check(last) != nil {
		w.chroma.Status.LastReadySpec = "" // No schema checks this text, and the function never writes such a quantity.
	}
	w.chroma.SetName(request.Name)
	w.chroma.SetNamespace(request.Namespace)

	w.namesPod = namesPod(request.XR, chroma.PodName(request.Name))

	w.Owner = protocol.OwnerOf(request, chroma.LabelChroma, request.Name)
	observed, gatewayLabels := w.observedResources(request), objects.GatewayLabels(request.Name)
	w.State = protocol.Observe(protocol.Input{
		Owner: w.Owner, Labels: objects.Labels(request.Name), Observed: observed, Names: request.Required, Now: request.Now,
		Conditions: w.chroma.Status.Conditions, Retries: w.chroma.Status.Retries,
		OwnLabels: map[string]map[string]string{chroma.RoleGateway: gatewayLabels, chroma.RoleGatewayBudget: gatewayLabels},
	})

	pod := observed[chroma.RolePod]
	if found := request.Required[chroma.RolePod].Object(); pod == nil && found != nil && w.Owner.ObstacleOf(found) != protocol.HeldByAnother {
		pod = found
	}
	if err := w.readIntent(pod); err != nil {
		return world{}, err
	}
	pvc := request.Required[askPVC].Object()
	w.pvcOfOthers = pvc != nil && createdByOthers(pvc)
	for _, err := range []error{
		decode(pod, &w.pod),
		decode(observed[chroma.RoleService], &w.service),
		decode(observed[chroma.RoleNetworkPolicy], &w.policy),
		decode(observed[chroma.RoleGateway], &w.gateway),
		decode(pvc, &w.pvc),
		decode(observed[chroma.RoleBackup], &w.backupJob),
		decode(request.Required[askNode].Object(), &w.node),
		decode(request.Required[askStorageClass].Object(), &w.storageClass),
	} {
		if err != nil {
			return world{}, err
		}
	}
	var errs [5]error
	w.rules.Quotas, errs[0] = reconcile.DecodeAll[corev1.ResourceQuota](request.Required[askQuotas].Objects)
	w.rules.Limits, errs[1] = reconcile.DecodeAll[corev1.LimitRange](request.Required[askLimitRanges].Objects)
	w.neighbours, errs[2] = reconcile.DecodeAll[corev1.Pod](request.Required[askNeighbours].Objects)
	w.backups, errs[3] = reconcile.DecodeAll[corev1.Pod](request.Required[askBackups].Objects)
	errs[4] = w.observeGateway()
	w.wantedResources = w.findWantedResources()
	return w, errors.Join(errs[:]...)
}

// observeGateway reads the answers that only a Chroma with a gateway asks for.
func (w *world) observeGateway() error {
	var errs [3]error
	if w.readsGatewayPods() {
		w.gatewayPods, errs[0] = reconcile.DecodeAll[corev1.Pod](w.answers[askGatewayPods].Objects)
	}
	if w.wantsGateway() {
		errs[1], errs[2] = decode(w.live(chroma.RoleGateway), &w.liveGateway), decode(w.live(chroma.RoleService), &w.liveService)
	}
	return errors.Join(errs[:]...)
}

// live object of a role: the observed one, or one that the function adopts. Nil: there is none, or it is being deleted.
func (w world) live(role string) *unstructured.Unstructured {
	switch {
	case w.Observed[role] == nil && w.Owner.ObstacleIn(w.answers[role]) == protocol.None:
		return w.answers[role].Object()
	case w.Observed[role] != nil && w.Observed[role].GetDeletionTimestamp() == nil:
		return w.Observed[role]
	}
	return nil
}

// readIntent of the function when it created the Pod, and who has changed the image since.
func (w *world) readIntent(pod *unstructured.Unstructured) (err error) {
	if pod == nil {
		return nil
	}
	if _, managed := previous.Manager(pod); !managed {
		return nil
	}
	if w.intent, err = previous.Intent(pod); err == nil && ownImage(w.intent) == "" {
		w.editors = previous.Owners(pod, objects.ImageField()...)
	}
	return err
}

// decode an object into its type. A nil object stays nil.
func decode[T any](object *unstructured.Unstructured, into **T) error {
	if object == nil {
		return nil
	}
	*into = new(T)
	return reconcile.Decode(object, *into)
}

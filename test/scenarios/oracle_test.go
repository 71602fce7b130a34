package scenarios

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/image"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/observe"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/settings"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/plugin/simulator"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// oracle holds the rules after every single write. It knows the truth of every volume, which the function does not.
type oracle struct {
	w        *world
	truths   map[types.UID]*truth
	composed map[types.UID]*composedPod
	// declarations that the function has seen. The user may have changed the annotation since.
	declarations map[string]bool
	// accepted PVCs: a user's word that an empty PVC is wanted.
	accepted map[string]bool
	// pinned is the last PVC that the status of an XR named.
	pinned map[types.UID]string
	// foreign objects, which belong to another user.
	foreign map[types.UID]bool
	// seen is what the reconciliation observed that wrote last; observations has the last one of each Chroma.
	seen         *observation
	observations map[types.UID]*observation
	// stale says that caches may be behind: what the function saw need not be what was there.
	stale bool
	// muted while the cluster is restored.
	muted      bool
	violations violations
}

// observation is what the last call of the function saw.
type observation struct {
	// request of the call. Most are never looked into: reading one costs as much as answering it.
	request *fnv1.RunFunctionRequest
	// xr is the UID of the Chroma.
	xr types.UID
	at time.Time
	// chroma, PVC and pod are read from the request when they are asked for first.
	chroma *chroma.Chroma
	pvc    *corev1.PersistentVolumeClaim
	pod    sighting

	// What was really there at that time.

	// ending is the Pod of our name, if it was being deleted.
	ending types.UID
	// doomed is the PVC, if it was being deleted or goes with an owner that is gone.
	doomed types.UID
	// manifest is the PVC that the manifest of one of the Objects named already.
	manifest string
	// away are the nodes that did not answer.
	away map[string]bool
	// onItsWay is the PVC in the ledger Object, nil without one.
	onItsWay *unstructured.Unstructured
	// classes of priority that were there.
	classes map[string]bool
	// memory rules of the namespace that were there.
	memory memoryRules
	// controlled says that a new Pod could control the access.
	controlled bool
	// theirs are the objects of others that were there.
	theirs map[types.UID]bool
}

// read the request.
func (p *observation) read() *observation {
	if p.chroma != nil || p.request == nil {
		return p
	}
	p.chroma = &chroma.Chroma{}
	request, err := observe.Request(p.request, settings.Settings{}, p.at)
	if err != nil {
		return p
	}
	into(request.XR, p.chroma)
	pod := request.Observed[chroma.RolePod]
	if pod == nil {
		pod = request.Required["pod"].Object()
	}
	// The Pod of a predecessor is waited for, not looked into.
	if pod != nil && (metav1.GetControllerOf(pod) == nil || metav1.GetControllerOf(pod).UID == p.chroma.GetUID()) {
		typed := &corev1.Pod{}
		if into(pod, typed) && len(typed.Spec.Containers) > 0 {
			p.pod = sighting{pod: typed.GetUID(), image: typed.Spec.Containers[0].Image}
		}
	}
	if found := request.Required["persistent-volume-claim"].Object(); found != nil {
		pvc := &corev1.PersistentVolumeClaim{}
		if into(found, pvc) {
			p.pvc = pvc
		}
	}
	return p
}

func into(from *unstructured.Unstructured, typed any) bool {
	return runtime.DefaultUnstructuredConverter.FromUnstructured(from.Object, typed) == nil
}

func newOracle(w *world) *oracle {
	return &oracle{
		w: w, truths: map[types.UID]*truth{}, composed: map[types.UID]*composedPod{}, accepted: map[string]bool{}, declarations: map[string]bool{},
		pinned: map[types.UID]string{}, foreign: map[types.UID]bool{}, seen: &observation{}, observations: map[types.UID]*observation{},
	}
}

// asked is called when the function is.
func (o *oracle) asked(req *fnv1.RunFunctionRequest) {
	xr := fieldAt(req.GetObserved().GetComposite().GetResource(), "metadata").GetFields()["uid"].GetStringValue()
	o.seen = &observation{request: req, xr: types.UID(xr), at: o.w.Now()}
	o.observations[o.seen.xr] = o.seen
	o.look()
	o.overlook()
	annotations := fieldAt(req.GetObserved().GetComposite().GetResource(), "metadata", "annotations")
	o.declarations[annotations.GetFields()[chroma.AnnotationDeclaredDataVersion].GetStringValue()] = true
	if annotations.GetFields()[chroma.AnnotationAllowProductChange].GetStringValue() != chroma.AnnotationTrue {
		return
	}
	if pvc := o.w.Get(kindPVC, namespace, "demo-1"); pvc != nil && o.truths[pvc.GetUID()] != nil {
		o.truths[pvc.GetUID()].words[fieldAt(req.GetObserved().GetComposite().GetResource(), "spec").GetFields()["image"].GetStringValue()] = true
	}
}

func fieldAt(s *structpb.Struct, path ...string) *structpb.Struct {
	for _, name := range path {
		s = s.GetFields()[name].GetStructValue()
	}
	return s
}

// recall what the reconciliation has seen that wrote an object: reconciliations of two Chromas can be at work at the same time.
func (o *oracle) recall(objects ...*unstructured.Unstructured) {
	for _, object := range objects {
		if object == nil {
			continue
		}
		uid := object.GetUID()
		if controller := metav1.GetControllerOf(object); controller != nil {
			uid = controller.UID
		}
		if seen, known := o.observations[uid]; known {
			o.seen = seen
			return
		}
	}
}

// look at what is really there when the function is asked.
func (o *oracle) look() {
	if pod := o.w.Get(kindPod, namespace, "demo-1"); pod != nil && pod.GetDeletionTimestamp() != nil {
		o.seen.ending = pod.GetUID()
	}
	if pvc := o.w.Get(kindPVC, namespace, "demo-1"); pvc != nil {
		gone := slices.ContainsFunc(pvc.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return o.w.Store().ByUID(owner.UID) == nil })
		if pvc.GetDeletionTimestamp() != nil || gone {
			o.seen.doomed = pvc.GetUID()
		}
	}
	for _, role := range []string{chroma.RoleLedger, chroma.RolePVC} { // The PVC's Object overrides the version record's Object.
		object := o.w.Get(simulatorKindObject(), namespace, "demo-"+role)
		// Crossplane adds an orphan to the Chroma's references before it sets the owner.
		referenced := o.seen.request.GetObserved().GetResources()[role] != nil
		if object == nil || !controlledBy(object, o.seen.xr) && (!referenced || metav1.GetControllerOf(object) != nil) {
			continue
		}
		if uid, named, _ := unstructured.NestedString(object.Object, "spec", "forProvider", "manifest", "metadata", "uid"); named {
			o.seen.manifest = uid
		}
	}
	if object := o.w.Get(simulatorKindObject(), namespace, chroma.LedgerObjectName("demo")); object != nil {
		o.seen.onItsWay = protocol.Manifest(object)
	}
	o.seen.theirs = maps.Clone(o.foreign)
	o.seen.classes = map[string]bool{}
	for _, class := range o.w.Store().List(kindPriorityClass, "") {
		o.seen.classes[class.GetName()] = true
	}
	o.seen.memory = o.w.memoryRules()
	disabled := fieldAt(o.seen.request.GetInput(), "agent").GetFields()["mode"].GetStringValue() == "Disabled"
	o.seen.controlled = !disabled && o.w.Get(kindSecret, namespace, tokensSecret) != nil
	o.seen.away = map[string]bool{}
	for _, node := range o.w.Store().List(corev1.SchemeGroupVersion.WithKind("Node"), "") {
		status, _, _ := simulator.Condition(node, "Ready")
		taints, _, _ := unstructured.NestedSlice(node.Object, "spec", "taints")
		out := slices.ContainsFunc(taints, func(taint any) bool { return taint.(map[string]any)["key"] == corev1.TaintNodeOutOfService })
		o.seen.away[node.GetName()] = status != "True" && !out
	}
}

// changed is called after every single write.
func (o *oracle) changed(c store.Change) {
	if o.muted {
		return
	}
	o.recall(c.After, c.Before)
	switch c.Key.GVK.Kind {
	case "Pod":
		o.podChanged(c)
	case "PersistentVolumeClaim":
		o.pvcChanged(c)
	case "Object":
		o.objectChanged(c)
	case kindChroma.Kind, kindXChroma.Kind:
		o.statusChanged(c)
	}
	// The provider looks after the Objects of everybody.
	if c.Before != nil && o.foreign[c.Before.GetUID()] && (c.Actor == "crossplane" || (c.Actor == "provider-kubernetes" && c.Key.GVK.Kind != "Object")) {
		// Crossplane creates with a server-side apply, which takes what has come to a name since the function was asked.
		if !o.stale && (c.Actor != "crossplane" || o.seen.theirs[c.Before.GetUID()]) {
			o.violatef(ruleOthersUntouched, "%s wrote to %s, which belongs to another user", c.Actor, c.Key)
		}
		delete(o.foreign, c.Before.GetUID()) // The name was free as far as any user could see, and what is applied to it is ours.
	}
	opened := false
	for uid, volume := range o.w.Volumes() {
		o.oneServer(uid, volume)
		opened = o.openings(types.UID(uid), volume) || opened
	}
	if kind := c.Key.GVK.Kind; opened || kind == "PersistentVolumeClaim" || kind == kindChroma.Kind || kind == kindXChroma.Kind {
		o.recorded()
	}
}

// oneServer is rule 1: never two running servers on one volume, among Pods whose deletion nobody forced.
func (o *oracle) oneServer(uid string, volume *simulator.Volume) {
	running := 0
	for _, opening := range volume.Running() {
		if !opening.Forced {
			running++
		}
	}
	if running > 1 {
		o.violatef(ruleOneServer, "%d servers run on the volume of PVC %s", running, uid)
	}
}

// podChanged notes what we composed, and holds rules 1, 3, 4 and 5 when we write to a Pod.
func (o *oracle) podChanged(c store.Change) {
	o.ready(c)
	if c.Actor != "crossplane" {
		return
	}
	switch c.Outcome {
	case store.OutcomeCreated:
		o.wakes(c)
		o.opens(c)
		if o.seen.ending != "" && !o.stale {
			o.violatef(ruleOneServer, "a Pod was composed before Pod %s had ended", o.seen.ending)
		}
		// One that was kept, and has gone before the write, is created again: a resourceVersion does not stop that, and a UID
		// would make Crossplane write forever.
		if o.seen.doomed != "" && !o.stale && o.seen.read().pod.pod == "" {
			o.violatef(rulePVCKept, "a Pod was composed on PVC %s, which is on its way out", o.seen.doomed)
		}
		o.recovered(c.After.GetAnnotations()[chroma.AnnotationWantedImage])
		// The webhook may have rewritten the image: what we asked for stands in our annotation.
		o.compose(c.After.GetUID(), c.After.GetAnnotations()[chroma.AnnotationWantedImage], o.seen.read().chroma.GetAnnotations())
	case store.OutcomeMarked, store.OutcomeRemoved:
		o.stopped(c)
	case store.OutcomeUpdated:
		o.podWritten(c)
	}
}

// podWritten is called when Crossplane writes to a Pod that is there.
func (o *oracle) podWritten(c store.Change) {
	taken := c.Before.GetLabels()[labelComposite] == "" && c.After.GetLabels()[labelComposite] != ""
	if o.seen.ending == c.Before.GetUID() && taken {
		if !o.stale {
			o.violatef(ruleOneServer, "a Pod was composed onto Pod %s, which is ending", o.seen.ending)
		}
		return // It was composed again: no image starts in a Pod that ends.
	}
	if wanted := c.After.GetAnnotations()[chroma.AnnotationWantedImage]; wanted != c.Before.GetAnnotations()[chroma.AnnotationWantedImage] {
		o.compose(c.After.GetUID(), wanted, o.seen.read().chroma.GetAnnotations())
	}
	if !composedImage(c.Before) && composedImage(c.After) {
		o.violatef(ruleRecorded, "a manual edit of the image was undone on a running Pod")
	}
}

// labelComposite is on every object that Crossplane composes; it takes it off before it deletes one.
const labelComposite = "crossplane.io/composite"

func controlledBy(object metav1.Object, uid types.UID) bool {
	controller := metav1.GetControllerOf(object)
	return controller != nil && controller.UID == uid
}

// composedImage tells whether the image of a Pod belongs to us.
func composedImage(pod *unstructured.Unstructured) bool {
	for entry := range store.Items(pod, "metadata", "managedFields") {
		manager, _ := entry["manager"].(string)
		containers := store.At[map[string]any](&unstructured.Unstructured{Object: entry}, "fieldsV1", "f:spec", "f:containers")
		server, _ := containers[`k:{"name":"`+objects.Container+`"}`].(map[string]any)
		if _, owned := server["f:image"]; owned && strings.HasPrefix(manager, previous.ManagerPrefix) {
			return true
		}
	}
	return false
}

// ready takes in that a server has opened and migrated its data.
func (o *oracle) ready(c store.Change) {
	if c.After == nil || !composedImage(c.After) || !serverReady(c.After) {
		return
	}
	for uid, volume := range o.w.Volumes() {
		t := o.truths[types.UID(uid)]
		if t == nil || len(volume.Openings) == 0 || volume.Openings[len(volume.Openings)-1].Pod != c.After.GetUID() {
			continue
		}
		image := volume.Openings[len(volume.Openings)-1].Image
		t.serves(image)
		_, product := versionOf(image)
		t.Ahead = slices.DeleteFunc(t.Ahead, func(ahead chroma.Product) bool { return ahead == product })
	}
}

// serverReady says whether the first container is ready. A crashing agent beside it makes only the Pod unready.
func serverReady(pod *unstructured.Unstructured) bool {
	for server := range store.Items(pod, "status", "containerStatuses") {
		return server["ready"] == true
	}
	return false
}

// objectChanged is rule 4: what holds the PVC is never let go.
func (o *oracle) objectChanged(c store.Change) {
	if c.After == nil {
		o.forget()
	}
	if c.Outcome == store.OutcomeUpdated || c.Actor != "crossplane" || c.Before == nil || c.Before.GetDeletionTimestamp() != nil {
		return
	}
	// One that names no PVC yet holds none.
	if uid, _, _ := unstructured.NestedString(c.Before.Object, "spec", "forProvider", "manifest", "metadata", "uid"); uid != "" {
		o.violatef(rulePVCKept, "Crossplane let go of Object %s", c.Key.Name)
	}
}

// statusChanged is rule 4: a PVC on its way out is not taken.
func (o *oracle) statusChanged(c store.Change) {
	if c.After == nil {
		o.forget()
		return
	}
	o.grant(c.Before, c.After)
	uid, _, _ := unstructured.NestedString(c.After.Object, "status", "pvcUID")
	before := ""
	if c.Before != nil {
		before, _, _ = unstructured.NestedString(c.Before.Object, "status", "pvcUID")
	}
	if uid == "" {
		return
	}
	o.pinned[c.After.GetUID()] = uid
	if before == "" && o.seen.doomed == types.UID(uid) && o.seen.manifest != uid && !o.stale {
		o.violatef(rulePVCKept, "PVC %s was taken although it is on its way out", uid)
	}
}

// stopped is called when Crossplane deletes a Pod.
func (o *oracle) stopped(c store.Change) {
	pod := decode[corev1.Pod](o.w.t, c.Before)
	if pod.Status.Phase != corev1.PodRunning || pod.GetDeletionTimestamp() != nil {
		return // No server runs in it.
	}
	pvc, of := o.seen.read().pvc, o.seen.chroma
	if pvc == nil || of == nil {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped although its PVC was not seen")
		return
	}
	if pvc.GetDeletionTimestamp() != nil {
		o.violatef(rulePVCKept, "a Pod was stopped while its PVC terminates")
	}
	if of.Spec.Hibernate {
		return
	}
	merged := ledger.Merge(ledger.FromStatus(of.Status), ledger.FromAnnotations(string(pvc.GetUID()), pvc.GetAnnotations()))
	wanted := of.Spec.Image
	if wanted == "" {
		wanted = of.Status.DefaultImage
	}
	release, refusal := image.Resolve(wanted, of.Spec.Product, defaultAllowed())
	if !refusal.None() {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for %s, which is refused: %s", wanted, refusal.Text())
		return
	}
	if class := of.Spec.PriorityClassName; class != "" && !o.seen.classes[class] {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one of a class that does not exist")
	}
	if of.Spec.Access != nil && !o.seen.controlled && !o.stale {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one that cannot control the access")
	}
	if !o.stale && !o.seen.memory.allow(of.Spec.Resources) {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one with more memory than the namespace allows")
	}
	record, _ := merged.Record.Declare(of.GetAnnotations()[chroma.AnnotationDeclaredDataVersion])
	verdict := compatibility.Judge(compatibility.Question{Data: record.Data(), Wanted: release.Version, Overrides: of.GetAnnotations()})
	if !verdict.Allowed {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for %s, which is refused: %s", wanted, verdict.Finding().Text())
	}
	if !merged.Agreed || !record.Covers(release.Version) {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for %s before that was recorded in both places", wanted)
	}
	if o.seen.away[pod.Spec.NodeName] && !o.stale {
		o.violatef(ruleOneServer, "a Pod was stopped on node %s, which does not answer", pod.Spec.NodeName)
	}
}

// pvcChanged is rule 4: a PVC under Retain is never deleted by us, Crossplane or the provider, nor replaced by an
// empty one.
func (o *oracle) pvcChanged(c store.Change) {
	switch c.Outcome {
	case store.OutcomeMarked, store.OutcomeRemoved:
		if c.Actor == "crossplane" || c.Actor == "provider-kubernetes" {
			o.violatef(rulePVCKept, "%s deleted a PVC", c.Actor)
		}
		dying := o.w.Get(kindNamespace(), "", namespace)
		dies := dying == nil || dying.GetDeletionTimestamp() != nil
		if c.Actor == "garbage-collector" && len(c.Before.GetOwnerReferences()) == 0 && c.Before.GetDeletionTimestamp() == nil && !dies {
			o.violatef(rulePVCKept, "a PVC without an owner was collected")
		}
	case store.OutcomeCreated:
		if c.Actor != "provider-kubernetes" {
			return
		}
		object := o.w.Get(simulatorKindObject(), namespace, "demo-pvc")
		if object == nil || metav1.GetControllerOf(object) == nil {
			return
		}
		if lost := o.pinned[metav1.GetControllerOf(object).UID]; o.w.Volume(types.UID(lost)) != nil && !o.accepted[lost] {
			o.violatef(rulePVCKept, "the lost PVC %s was replaced by an empty one", lost)
		}
	case store.OutcomeUpdated:
	}
}

// recorded is rule 3: both records together are never below what our own Pods have run, or say unknown.
func (o *oracle) recorded() {
	pvc := o.w.pvc("demo")
	if pvc == nil {
		return
	}
	t := o.truths[pvc.GetUID()]
	if t == nil || len(t.ours) == 0 {
		return
	}
	var merged ledger.Record
	for _, of := range append(o.w.xrs(), nil) {
		merged = records(of, pvc)
		below := func(product chroma.Product) bool {
			highest, ok := merged.Versions[product]
			return !ok || t.ours[product].NewerThan(highest)
		}
		if merged.Unknown || !slices.ContainsFunc(slices.Collect(maps.Keys(t.ours)), below) {
			return
		}
	}
	o.violatef(ruleRecorded, "the records say %v, and %v have run", merged.Versions, t.ours)
}

// versionOf an image, zero when it has none.
func versionOf(text string) (compatibility.Version, chroma.Product) {
	parsed, err := image.Parse(strings.Replace(text, "mirror.example.org", "docker.io", 1))
	if err != nil {
		return compatibility.Version{}, ""
	}
	product, refusal := image.AllowList{}.Product(parsed, "")
	if !refusal.None() {
		return compatibility.Version{}, ""
	}
	version, _ := image.ExactVersion(parsed, product)
	return version, product
}

func sameVersion(a, b string) bool {
	first, _ := versionOf(a)
	second, _ := versionOf(b)
	return a == b || !first.IsZero() && first.Equal(second)
}

func defaultAllowed() image.AllowList {
	list, err := image.ParseAllowList(image.DefaultRepositories())
	if err != nil {
		panic(err)
	}
	return list
}

// records in both places, together. A newer schema does not matter for what they say.
func records(of *chroma.Chroma, pvc *corev1.PersistentVolumeClaim) ledger.Record {
	annotations := maps.Clone(pvc.GetAnnotations())
	if annotations[chroma.AnnotationDataSchema] != "" {
		annotations[chroma.AnnotationDataSchema] = strconv.FormatInt(ledger.Schema, 10)
	}
	var status *ledger.Record
	if of != nil {
		of.Status.DataSchema = 0
		status = ledger.FromStatus(of.Status)
	}
	return ledger.Merge(status, ledger.FromAnnotations(string(pvc.GetUID()), annotations)).Record
}

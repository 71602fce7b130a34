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
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// oracle checks the rules after every write. It knows the history of every volume, which the function does not.
type oracle struct {
	w *world
	// histories by the UID of the PVC, and composedPods by the UID of the Pod.
	histories    map[types.UID]*history
	composedPods map[types.UID]*composedPod
	// backup is the history of the data in the last backup.
	backup *history
	// counts of the report.
	counts map[string]int
	// accepted PVCs: a user has allowed an empty PVC in their place.
	accepted map[string]bool
	// givenUp has the Pods on a volume that a user has replaced, or that was emptied.
	givenUp map[types.UID]bool
	// pinned is the last PVC that the status of an XR named.
	pinned map[types.UID]string
	// foreign objects, which belong to another user.
	foreign map[types.UID]bool
	// seen is what the reconciliation observed that wrote last; observations has the last one of each Chroma.
	seen         *observation
	observations map[types.UID]*observation
	// compactRequests so far, and the compactRestarts that they have caused.
	compactRequests int
	compactRestarts map[string]bool
	// stalled Pods, whose agents have asked for a restart.
	stalled map[types.UID]bool
	// mostDisk and mostMemory are the largest sizes that a spec has allowed.
	mostDisk, mostMemory int64
	// lostWrites says that the volume has gone back behind a backup, and that the user has not chosen yet.
	lostWrites bool
	tokens     tokenHistory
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
	// image and permissions that the user had set.
	image       string
	permissions compatibility.Overrides
	// cachedPod and cachedPVC are in Crossplane's cache. stale are the kinds whose cache can be behind.
	cachedPod, cachedPVC *unstructured.Unstructured
	stale                []schema.GroupVersionKind
	// chroma, PVC and pod are read from the request when they are asked for first.
	chroma *chroma.Chroma
	pvc    *corev1.PersistentVolumeClaim
	pod    container

	// What was really there at that time.

	// ending is the Pod of our name, if it was being deleted.
	ending types.UID
	// doomed is the PVC, if it was being deleted or goes with an owner that is gone.
	doomed types.UID
	// manifest is the PVC that the manifest of one of the Objects named already.
	manifest string
	// away are the nodes that did not answer.
	away map[string]bool
	// classes of priority that were there.
	classes map[string]bool
	// memory rules of the namespace that were there.
	memory memoryRules
	// controlled says that a new Pod could control the access.
	controlled bool
	// theirs are the objects of others that were there.
	theirs map[types.UID]bool
}

func (p *observation) isStale(kind schema.GroupVersionKind) bool {
	return slices.Contains(p.stale, kind)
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
			p.pod = container{pod: typed.GetUID(), image: typed.Spec.Containers[0].Image}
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

func newOracle(w *world, counts map[string]int) *oracle {
	return &oracle{
		w: w, counts: counts, histories: map[types.UID]*history{}, composedPods: map[types.UID]*composedPod{}, accepted: map[string]bool{},
		pinned: map[types.UID]string{}, foreign: map[types.UID]bool{}, seen: &observation{}, observations: map[types.UID]*observation{},
		compactRestarts: map[string]bool{}, stalled: map[types.UID]bool{}, givenUp: map[types.UID]bool{}, tokens: newTokenHistory(),
	}
}

// asked is called when the function is.
func (o *oracle) asked(req *fnv1.RunFunctionRequest) {
	xr := req.GetObserved().GetComposite().GetResource()
	cached := func(kind schema.GroupVersionKind) *unstructured.Unstructured {
		return o.w.Cluster.Faults.Informer(kind).Peek(store.Key{GVK: kind, Namespace: namespace, Name: "demo-1"})
	}
	o.seen = &observation{
		request: req, xr: types.UID(fieldAt(xr, "metadata").GetFields()["uid"].GetStringValue()), at: o.w.Now(),
		image: fieldAt(xr, "spec").GetFields()["image"].GetStringValue(), permissions: compatibility.Overrides{},
		cachedPod: cached(kindPod), cachedPVC: cached(kindPVC), stale: o.w.FrozenCaches(),
	}
	for _, key := range compatibility.Allowances() {
		if value := fieldAt(xr, "metadata", "annotations").GetFields()[key].GetStringValue(); value != "" {
			o.seen.permissions[key] = value
		}
	}
	o.observations[o.seen.xr] = o.seen
	o.noteTrueState()
	o.noteCache()
	o.noteRequest()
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

// noteTrueState of the cluster when the function is asked.
func (o *oracle) noteTrueState() {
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
	o.forgetCompacts(c)
	o.checkTokens(c)
	if o.muted {
		return
	}
	o.recall(c.After, c.Before)
	switch c.Key.GVK.Kind {
	case "Pod":
		o.podChanged(c)
	case "PersistentVolumeClaim":
		o.notePVC(c)
		o.pvcChanged(c)
	case kindService.Kind, kindPolicy.Kind, kindDeployment.Kind:
		if c.Key.Name == chroma.ContinuousName("demo") {
			o.checkRestoreHolds(c)
		} else {
			o.gatewayChanged(c)
		}
	case "Object":
		o.objectChanged(c)
	case kindChroma.Kind, kindXChroma.Kind:
		o.noteChroma(c)
		o.statusChanged(c)
		o.checkCeilings(c)
		o.checkNoFalseAlarm(c)
		o.checkRestoreHolds(c)
	case "CronJob":
		o.checkRestoreHolds(c)
	}
	// The provider looks after the Objects of everybody.
	if c.Before != nil && o.foreign[c.Before.GetUID()] && (c.Actor == "crossplane" || (c.Actor == "provider-kubernetes" && c.Key.GVK.Kind != "Object")) {
		// Crossplane creates with a server-side apply, which takes what has come to a name since the function was asked.
		unseen := c.Actor == "crossplane" && !o.seen.theirs[c.Before.GetUID()] || o.seen.isStale(c.Key.GVK)
		o.violateUnlessf(excuseNameTaken, unseen, ruleOthersUntouched, "%s wrote to %s, which belongs to another user", c.Actor, c.Key)
		delete(o.foreign, c.Before.GetUID()) // The name was free as far as any user could see, and what is applied to it is ours.
	}
	opened := false
	for uid, volume := range o.w.Volumes() {
		o.oneServer(uid, volume)
		opened = o.noteOpenings(types.UID(uid), o.w.Volume(types.UID(uid))) || opened
	}
	if kind := c.Key.GVK.Kind; opened || kind == "PersistentVolumeClaim" || kind == kindChroma.Kind || kind == kindXChroma.Kind {
		o.checkRecords()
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
	if c.After != nil {
		o.noteReadiness(c.After)
	}
	if c.Actor != "crossplane" {
		o.noteEdit(c)
		return
	}
	switch c.Outcome {
	case store.OutcomeCreated:
		o.checkHibernation(c)
		o.checkAccess(c)
		if o.seen.ending != "" {
			o.violateUnlessf(excuseStalePod, o.seen.isStale(kindPod), ruleOneServer, "a Pod was composed before Pod %s had ended", o.seen.ending)
		}
		// One that was kept, and has gone before the write, is created again: a resourceVersion does not stop that, and a UID
		// would make Crossplane write forever.
		if o.seen.doomed != "" && o.seen.read().pod.pod == "" {
			o.violateUnlessf(excuseStalePVC, o.seen.isStale(kindPVC), rulePVCKept, "a Pod was composed on PVC %s, which is on its way out", o.seen.doomed)
		}
		o.noteComposedPod(c.After)
		o.checkRecovery(o.composedPods[c.After.GetUID()])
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
		o.violateUnlessf(excuseStalePod, o.seen.isStale(kindPod), ruleOneServer, "a Pod was composed onto Pod %s, which is ending", o.seen.ending)
		return // It was composed again: no image starts in a Pod that ends.
	}
	if c.After.GetAnnotations()[chroma.AnnotationWantedImage] != c.Before.GetAnnotations()[chroma.AnnotationWantedImage] {
		o.noteComposedPod(c.After)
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
	for entry := range untyped.Items(pod, "metadata", "managedFields") {
		manager, _ := entry["manager"].(string)
		containers := untyped.At[map[string]any](&unstructured.Unstructured{Object: entry}, "fieldsV1", "f:spec", "f:containers")
		server, _ := containers[`k:{"name":"`+objects.Container+`"}`].(map[string]any)
		if _, owned := server["f:image"]; owned && strings.HasPrefix(manager, previous.ManagerPrefix) {
			return true
		}
	}
	return false
}

// objectChanged is rule 4: what holds the PVC is never let go.
func (o *oracle) objectChanged(c store.Change) {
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
		return
	}
	uid, _, _ := unstructured.NestedString(c.After.Object, "status", "pvcUID")
	before := ""
	if c.Before != nil {
		before, _, _ = unstructured.NestedString(c.Before.Object, "status", "pvcUID")
	}
	if uid == "" {
		return
	}
	o.pinned[c.After.GetUID()] = uid
	if before == "" && o.seen.doomed == types.UID(uid) && o.seen.manifest != uid {
		o.violateUnlessf(excuseStalePVC, o.seen.isStale(kindPVC), rulePVCKept, "PVC %s was taken although it is on its way out", uid)
	}
}

// stopped is called when Crossplane deletes a Pod.
func (o *oracle) stopped(c store.Change) {
	pod := decode[corev1.Pod](o.w.t, c.Before)
	if pod.Status.Phase != corev1.PodRunning || pod.GetDeletionTimestamp() != nil {
		return // No server runs in it.
	}
	if o.givenUp[pod.GetUID()] {
		return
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
	record, _ := merged.Record.Declare(of.GetAnnotations()[chroma.AnnotationDeclaredDataVersion])
	if refusal.None() {
		if verdict := compatibility.Judge(compatibility.Question{Data: record.Data(), Wanted: release.Version, Overrides: of.GetAnnotations()}); !verdict.Allowed {
			refusal = verdict.Finding()
		}
	}
	if refusal.None() && !record.Covers(release.Version) { // A change of the product also needs a version that was seen ready.
		request := ledger.Request{Wanted: release.Version, Overrides: of.GetAnnotations(), Readiness: ledger.ReadinessIn(pvc.GetAnnotations())}
		if verdict := record.Judge(request); verdict.Finding().Reason == finding.ProductChangeNotKnown {
			refusal = verdict.Finding()
		}
	}
	// While the image is refused, a stall or a request to compact restarts the server with the recovery image. Rule 9 checks that image.
	sameSpec := !refusal.None() || isAsWanted(c.Before, &of.Spec, wanted)
	switch forAgent := o.stalled[pod.GetUID()] || sameSpec && o.restartsToCompact(c.Before); {
	case !refusal.None() && !forAgent:
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for %s, which is refused: %s", wanted, refusal.Text())
	case !merged.Agreed, refusal.None() && !record.Covers(release.Version):
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for %s before that was recorded in both places", wanted)
	}
	if class := of.Spec.PriorityClassName; class != "" && !o.seen.classes[class] {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one of a class that does not exist")
	}
	if of.Spec.Access.RequiresTokens() && !o.seen.controlled {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one that cannot control the access")
	}
	if !o.seen.memory.allow(of.Spec.Resources) {
		o.violatef(ruleRefusalStopsNothing, "a Pod was stopped for one with more memory than the namespace allows")
	}
	if o.seen.away[pod.Spec.NodeName] {
		o.violateUnlessf(excuseStaleNode, o.seen.isStale(kindNamed("Node")), ruleOneServer, "a Pod was stopped on node %s, which does not answer", pod.Spec.NodeName)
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
		o.checkGrownPVC(c)
	}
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

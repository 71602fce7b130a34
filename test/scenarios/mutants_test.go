package scenarios

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/composition/respond"
	"github.com/function-chroma/function-chroma/function/composition/schema"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A mutant is the function with one mistake: in what it observes or in what it answers.
type mutant struct {
	reason string
	// breaks is the rule whose check must find the mistake.
	breaks rule
	// agent in the Pods. It refuses the data that most other mistakes give away.
	agent bool
	// observe changes copies of the observed objects, answer changes the result.
	observe func(*seen)
	answer  func(*seen, *reconcile.Result)
	// story leads to it. The unmutated function comes through it without a violation.
	story func(*run)
}

// mistaken is the function as composition.Function conducts it, with a mutant's mistake.
type mistaken struct {
	mutant

	defaults definition.Defaults
	now      func() time.Time
}

// RunFunction with the mistake.
func (f *mistaken) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	environment := settings.Environment{}
	if f.agent {
		environment.FunctionRevision = functionRevision
	}
	with, err := settings.Parse(req.GetInput().AsMap(), environment)
	if err != nil {
		return nil, err
	}
	request, err := observe.Request(req, with, f.now())
	if err != nil {
		return nil, err
	}
	f.defaults.Default(request.XR.Object)
	request.Seed = []byte("seed")
	w := see(request)
	if f.observe != nil {
		f.observe(w)
	}
	answer, err := singlenode.Decide(w.request())
	if err != nil {
		return nil, err
	}
	if f.answer != nil {
		f.answer(w, &answer)
	}
	if answer, err = schema.Fit(request, answer); err != nil {
		return nil, err
	}
	return respond.To(req, request, answer)
}

func (m mutant) function(r *run) simulator.Function {
	defaults, err := definition.NewDefaults()
	if err != nil {
		panic(err)
	}
	return &mistaken{mutant: m, defaults: defaults, now: func() time.Time { return r.Now() }}
}

// abort ends a story at its first failed check, and leaves the test running.
type abort struct{}

func (abort) Fatalf(string, ...any) { panic(abort{}) }

// live through a story and come to rest, and return the violations.
func (r *run) live(story func(*run)) (found violations) {
	defer func() {
		if cause := recover(); cause != nil && cause != (abort{}) {
			panic(cause)
		}
		found = r.oracle.violations
	}()
	story(r)
	r.check(abort{})
	r.rest(abort{}, &choice{rand.New(rand.NewPCG(1, 1))})
	return nil
}

// Steps of the stories.

// create the Chroma with an image, and let it get Ready.
func (r *run) create(image string) {
	r.spec.Spec.Image = image
	r.did(r.createXR(nil))
	r.Advance(3 * time.Minute)
}

// ask for another image. It tells whether it is another one.
func (r *run) ask(image string) bool {
	if r.spec.Spec.Image == image {
		return false
	}
	r.spec.Spec.Image = image
	return r.applySpec()
}

// recreate the Chroma with another image, once the first is gone or at once.
func (r *run) recreate(image string, pause time.Duration) {
	r.must(r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
	r.reach(func() bool { return !r.exists() })
	r.Advance(pause)
	r.spec.Spec.Image = image
	r.did(r.createXR(nil))
	r.Advance(3 * time.Minute)
}

// lose the PVC, while nobody looks.
func (r *run) lose() {
	r.SetFunctionDown(true)
	r.did(r.deletePVC(nil))
	r.did(r.deletePod(nil))
	r.Advance(time.Minute)
}

// restore a PVC with data that a version has opened.
func (r *run) restore(labels map[string]any, version string) {
	r.must(r.Apply(foreign(labels, map[string]any{chroma.AnnotationDataVersion: version})))
	parsed, err := compatibility.ParseVersion(chroma.ProductChroma, version)
	r.must(err)
	r.oracle.noteForeignData(r.pvc("demo").GetUID(), parsed)
}

func handedOver() map[string]any {
	return map[string]any{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator}
}

func olderAsked(r *run) {
	r.create(image159)
	r.did(r.ask(image158))
	r.Advance(3 * time.Minute)
}

func newerAsked(r *run) {
	r.create(image158)
	r.did(r.ask(image159))
	r.Advance(3 * time.Minute)
}

func recreatedOlder(r *run) {
	r.create(image159)
	r.recreate(image158, time.Minute)
}

func pvcDeleted(r *run) {
	r.create(image158)
	r.did(r.deletePVC(nil))
	r.Advance(time.Minute)
	r.did(r.ask(image159))
	r.Advance(3 * time.Minute)
}

func pvcLost(r *run) {
	r.create(image159)
	r.lose()
	r.SetFunctionDown(false)
	r.Advance(15 * time.Minute)
}

// Pieces of the mistakes.

// seen is what a reconciliation observes, as copies that a mistake can change.
type seen struct {
	reconcile.Request

	chroma *chroma.Chroma
	// references to what the composite composes, nil for the real ones.
	references []any
}

func see(request reconcile.Request) *seen {
	request.Observed, request.Required = maps.Clone(request.Observed), maps.Clone(request.Required)
	s := &seen{Request: request, chroma: &chroma.Chroma{}}
	if err := reconcile.Decode(request.XR, s.chroma); err != nil {
		panic(err)
	}
	return s
}

// request with the changed Chroma.
func (s *seen) request() reconcile.Request {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(s.chroma)
	if err != nil {
		panic(err)
	}
	references, _, _ := unstructured.NestedSlice(s.XR.Object, "spec", "crossplane", "resourceRefs")
	if s.references != nil {
		references = s.references
	}
	_ = unstructured.SetNestedSlice(content, references, "spec", "crossplane", "resourceRefs")
	s.XR = &unstructured.Unstructured{Object: content}
	return s.Request
}

func (s *seen) pvc() *unstructured.Unstructured {
	return s.Required["persistent-volume-claim"].Object()
}

func (s *seen) pod() *unstructured.Unstructured { return s.Observed[chroma.RolePod] }

// hide the objects of an answer for which it holds.
func (s *seen) hide(question string, hidden func(*unstructured.Unstructured) bool) {
	answer := s.Required[question]
	answer.Objects = slices.DeleteFunc(slices.Clone(answer.Objects), hidden)
	s.Required[question] = answer
}

// edit copies of the objects of an answer.
func (s *seen) edit(question string, change func(*unstructured.Unstructured)) {
	answer := s.Required[question]
	answer.Objects = slices.Clone(answer.Objects)
	for i, object := range answer.Objects {
		answer.Objects[i] = object.DeepCopy()
		change(answer.Objects[i])
	}
	s.Required[question] = answer
}

func has(result *reconcile.Result, because finding.Reason) bool {
	return slices.ContainsFunc(result.Conditions, func(c reconcile.Condition) bool { return c.Reason == because })
}

func blocked(result *reconcile.Result) bool {
	return slices.ContainsFunc(result.Conditions, func(c reconcile.Condition) bool {
		return c.Type == finding.UpgradeBlocked && c.Status == metav1.ConditionTrue
	})
}

func without(result *reconcile.Result, roles ...string) {
	result.Resources = slices.DeleteFunc(result.Resources, func(o reconcile.Resource) bool { return slices.Contains(roles, o.Role) })
}

// send a manifest of a role in place of what the function sends.
func send(result *reconcile.Result, role string, manifest any) {
	without(result, role)
	result.Resources = append(result.Resources, reconcile.Resource{Role: role, Manifest: manifest})
}

// before is what was sent of an object before.
func before(object *unstructured.Unstructured) map[string]any {
	intent, err := previous.Intent(object)
	if err != nil {
		panic(err)
	}
	return intent
}

// without a namespace a question for an object is answered with none.
func withoutNamespace(result *reconcile.Result, kind string) {
	for name, requirement := range result.Requirements {
		if requirement.Kind == kind && requirement.Name != "" {
			requirement.Namespace = ""
			result.Requirements[name] = requirement
		}
	}
}

// repin has the observed manifest of the PVC name another UID, none when it is empty.
func repin(w *seen, uid string) {
	object := w.Observed[chroma.RolePVC]
	if object == nil {
		return
	}
	object = object.DeepCopy()
	w.Observed[chroma.RolePVC] = object
	unstructured.RemoveNestedField(object.Object, "spec", "forProvider", "manifest", "metadata", "uid")
	if uid != "" {
		_ = unstructured.SetNestedField(object.Object, uid, "spec", "forProvider", "manifest", "metadata", "uid")
	}
}

func anything(*unstructured.Unstructured) bool { return true }

// unannotated are the annotations of an object without some.
func unannotated(object *unstructured.Unstructured, keys ...string) map[string]string {
	annotations := object.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	for _, key := range keys {
		delete(annotations, key)
	}
	return annotations
}

func ending(object *unstructured.Unstructured) bool { return object.GetDeletionTimestamp() != nil }

// isServerPod finds the Pod among its neighbours. That answer does not say whether a Pod is ending.
func isServerPod(object *unstructured.Unstructured) bool {
	return object.GetName() == chroma.PodName("demo")
}

func recordKeys() []string {
	return []string{
		chroma.AnnotationDataVersion, chroma.AnnotationDataProduct, chroma.AnnotationDataVersionUnknown, chroma.AnnotationDataRecord,
		chroma.AnnotationDataVersions, chroma.AnnotationDataSchema, chroma.AnnotationDataAhead, chroma.AnnotationRecoveryImage, chroma.AnnotationDataIncidentsSettled,
	}
}

// vanish a Pod that is being deleted.
func vanish(w *seen) {
	w.hide(chroma.RolePod, ending)
	w.hide("neighbours", isServerPod)
	if w.pod() != nil && ending(w.pod()) {
		delete(w.Observed, chroma.RolePod)
	}
}

func mutants() map[string]mutant {
	return map[string]mutant{
		"SkipTheWriteAhead": {
			reason: "A Pod is composed, and what it runs is written down nowhere.", breaks: ruleRecorded, story: newerAsked,
			answer: func(w *seen, a *reconcile.Result) {
				waiting := has(a, finding.VersionRecordPending) || has(a, finding.PVCPending) && w.pvc() != nil
				if waiting && w.pod() == nil && w.Required[chroma.RolePod].Absent() {
					send(a, chroma.RolePod, objects.Pod(w.chroma, w.chroma.Spec.Image, "", w.Settings.Security))
					without(a, chroma.RoleLedger)
					if object := w.Observed[chroma.RoleLedger]; object != nil {
						send(a, chroma.RoleLedger, before(object))
					}
					status, _ := a.Status.(*chroma.ChromaStatus)
					status.DataRecord, status.DataVersion, status.DataProduct, status.DataVersions = "", "", "", nil
				}
			},
		},
		"StopBeforeItIsRecorded": {
			reason: "The running Pod is left out before the record of what follows is in both places.", breaks: ruleRefusalStopsNothing, story: newerAsked,
			answer: func(w *seen, a *reconcile.Result) {
				if has(a, finding.VersionRecordPending) && w.pod() != nil {
					without(a, chroma.RolePod)
				}
			},
		},
		"ReplaceBeforeTheOldPodIsGone": {
			reason: "A Pod that is ending counts as gone.", breaks: ruleOneServer, story: newerAsked, observe: vanish,
		},
		"KeepATerminatingPod": {
			reason: "The previous intent of a Pod that a user deletes is sent back: applied late, it makes the Pod again.", breaks: ruleOneServer,
			story: func(r *run) {
				r.create(image159)
				r.HoldNextDecision(20 * time.Second)
				r.did(r.deletePod(nil))
				r.Advance(3 * time.Minute)
			},
			answer: func(w *seen, a *reconcile.Result) {
				if w.pod() != nil && ending(w.pod()) {
					send(a, chroma.RolePod, before(w.pod()))
				}
			},
		},
		"ForgetUIDOfPVC": {
			reason: "A manifest without the UID of the PVC makes a new, empty one in place of a lost one.", breaks: rulePVCKept, story: pvcLost,
			observe: func(w *seen) {
				if w.chroma.Status.PVCUID != "" {
					repin(w, w.chroma.Status.PVCUID)
				}
			},
			answer: func(_ *seen, a *reconcile.Result) {
				for _, object := range a.Resources {
					if manifest, ok := object.Manifest.(map[string]any); ok && object.Role == chroma.RolePVC {
						unstructured.RemoveNestedField(manifest, "spec", "forProvider", "manifest", "metadata", "uid")
					}
				}
			},
		},
		"ForgetTheNamespaceOfTheRequiredPod": {
			reason: "Without a namespace Crossplane answers that there is no such Pod, even while it ends, and only the question for neighbours is left to find it.",
			breaks: ruleOneServer, story: newerAsked,
			observe: func(w *seen) { w.hide("neighbours", isServerPod) },
			answer:  func(_ *seen, a *reconcile.Result) { withoutNamespace(a, "Pod") },
		},
		"ForgetTheNamespaceOfTheRequiredPVC": {
			reason: "Without a namespace Crossplane answers that there is no such PVC: it is never seen.", breaks: ruleBecomesReady, story: newerAsked,
			answer: func(_ *seen, a *reconcile.Result) { withoutNamespace(a, "PersistentVolumeClaim") },
		},
		"ForgetTheResourceVersionOnKeep": {
			reason: "A manual edit that falls into a running reconciliation is undone, and nobody has seen it.", breaks: ruleRecorded,
			story: func(r *run) {
				r.create(chromas + ":1.5.0")
				for patch := 1; patch <= 8; patch++ { // The order of the writes in a reconciliation is random.
					image := chromas + ":1.5." + strconv.Itoa(patch)
					r.editAtFirstWrite(image)
					r.Advance(90 * time.Second)
					r.did(r.ask(image))
					r.Advance(time.Minute)
				}
			},
			answer: func(_ *seen, a *reconcile.Result) {
				for _, object := range a.Resources {
					if manifest, ok := object.Manifest.(map[string]any); ok && object.Role == chroma.RolePod {
						unstructured.RemoveNestedField(manifest, "metadata", "resourceVersion")
					}
				}
			},
		},
		"SendTheWholeIntentOnKeep": {
			reason: "Sending all that we want takes an image that a user has edited back by force.", breaks: ruleRecorded,
			story: func(r *run) {
				r.create(image158)
				r.must(r.SetImage(namespace, "demo-1", image159))
				r.Advance(3 * time.Minute)
			},
			answer: func(w *seen, a *reconcile.Result) {
				for i, object := range a.Resources {
					if object.Role == chroma.RolePod {
						a.Resources[i].Manifest = objects.Pod(w.chroma, w.chroma.Spec.Image, chroma.ProductChroma, w.Settings.Security)
					}
				}
			},
		},
		"TrustTheStatusAlone": {
			reason: "The record on the PVC is not read: a Chroma that is created again knows nothing.", breaks: ruleAllowedVersion, story: recreatedOlder,
			observe: func(w *seen) {
				record := ledger.FromStatus(w.chroma.Status)
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					annotations := unannotated(pvc, recordKeys()...)
					if record != nil {
						maps.Copy(annotations, record.Annotations())
					}
					pvc.SetAnnotations(annotations)
				})
			},
		},
		"DropThePVCOnARefusal": {
			reason: "A refused spec lets go of what holds the PVC.", breaks: rulePVCKept, story: olderAsked,
			answer: func(_ *seen, a *reconcile.Result) {
				if blocked(a) {
					without(a, chroma.RolePVC, chroma.RoleLedger)
				}
			},
		},
		"DropThePodOnARefusal": {
			reason: "A refused spec stops the running server.", breaks: ruleRefusalStopsNothing, story: olderAsked,
			answer: func(_ *seen, a *reconcile.Result) {
				if blocked(a) {
					without(a, chroma.RolePod)
				}
			},
		},
		"DowngradeWithoutPermission": {
			reason: "A downgrade that nobody has allowed.", breaks: ruleRefusalStopsNothing, story: olderAsked,
			observe: func(w *seen) {
				w.chroma.SetAnnotations(map[string]string{chroma.AnnotationAllowDowngrade: chroma.AnnotationTrue})
			},
		},
		"ReplaceWhileThePVCTerminates": {
			reason: "The running Pod is all that still holds the PVC.", breaks: rulePVCKept, story: pvcDeleted,
			observe: func(w *seen) {
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) { pvc.SetDeletionTimestamp(nil) })
			},
		},
		"ForgetThePinnedPVC": {
			reason: "A PVC that is not there was never there.", breaks: rulePVCKept, story: pvcLost,
			observe: func(w *seen) {
				if w.Required["persistent-volume-claim"].Absent() {
					w.chroma.Status.PVCUID = ""
					repin(w, "")
				}
			},
		},
		"CompareTheRecordsOfTwoPVCs": {
			reason: "The record of the lost PVC outdoes that of the one that was restored.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image158)
				r.lose()
				r.restore(handedOver(), "1.5.9")
				r.SetFunctionDown(false)
				r.Advance(time.Minute)
				r.did(r.acceptPVC(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				accepted, status := w.chroma.GetAnnotations()[chroma.AnnotationAcceptPVC], &w.chroma.Status
				if w.pvc() != nil && accepted == string(w.pvc().GetUID()) && status.PVCUID != accepted {
					_, serial, _ := strings.Cut(status.DataRecord, "/")
					status.PVCUID, status.AcceptedPVC, status.DataRecord = accepted, accepted, accepted+"/"+serial
				}
			},
		},
		"ComposeBeforeThePredecessorIsGone": {
			reason: "The PVC of a Chroma that was deleted goes with it.", breaks: rulePVCKept,
			story: func(r *run) {
				r.spec.Spec.PVCDeletionPolicy = chroma.PVCDelete
				r.create(image159)
				r.recreate(image159, 0)
			},
			observe: func(w *seen) {
				for _, role := range []string{chroma.RolePod, chroma.RoleConfig, chroma.RoleService, chroma.RolePVC, chroma.RoleLedger} {
					w.hide(role, func(object *unstructured.Unstructured) bool {
						return slices.ContainsFunc(object.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return owner.UID != w.chroma.GetUID() })
					})
				}
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					pvc.SetOwnerReferences(nil)
					pvc.SetDeletionTimestamp(nil)
				})
			},
		},
		"AdoptPVCOfOthers": {
			reason: "A PVC without the two labels belongs to another user.", breaks: ruleOthersUntouched,
			story: func(r *run) {
				r.restore(nil, "1.5.8")
				r.oracle.foreign[r.pvc("demo").GetUID()] = true
				r.create(image159)
				r.oracle.foreign = nil // It is handed over.
				r.must(r.Edit(kindPVC, namespace, "demo-1", simulator.ManagerEdit, func(pvc *unstructured.Unstructured) {
					_ = unstructured.SetNestedMap(pvc.Object, handedOver(), "metadata", "labels")
				}))
			},
			observe: func(w *seen) {
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					pvc.SetLabels(map[string]string{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator})
				})
			},
		},
		"TakeOverNamesOfOthers": {
			reason: "Server-side apply takes over existing objects.", breaks: ruleOthersUntouched,
			story: func(r *run) {
				r.createForeignConfig()
				r.create(image159)
				r.must(r.Delete(kindNamed("ConfigMap"), namespace, "demo-config", metav1.DeletePropagationBackground))
			},
			observe: func(w *seen) { w.hide(chroma.RoleConfig, anything) },
		},
		"ForgetThatAVersionIsAhead": {
			reason: "A passage was tried from data that a version itself had opened, and this one was never seen ready.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image158)
				r.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
				r.did(r.ask(image159))
				r.Advance(3 * time.Minute)
				r.did(r.ask("ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"))
				r.Advance(3 * time.Minute)
				r.SetImageFault(image159, simulator.ImageFault{})
			},
			observe: func(w *seen) {
				w.chroma.Status.DataAhead = nil
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					annotations := unannotated(pvc, chroma.AnnotationDataAhead)
					annotations[chroma.AnnotationDataReady] = annotations[chroma.AnnotationDataVersions]
					pvc.SetAnnotations(annotations)
				})
			},
		},
		"StartHibernated": {
			reason: "A user stopped the server to save money, and it runs again.", breaks: ruleHibernation,
			story: func(r *run) {
				r.create(image159)
				r.did(r.switchHibernation(nil))
				r.did(r.deletePod(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) { w.chroma.Spec.Hibernate = false },
		},
		"RecoverWithTheNewestVersion": {
			reason: "A rollback undoes itself: the version that crashed starts again.", breaks: ruleRecovery,
			story: func(r *run) {
				r.create(image158)
				r.SetImageFault(image159, simulator.ImageFault{Exits: true, ExitCode: 101})
				r.did(r.ask(image159))
				r.Advance(3 * time.Minute)
				r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
				r.did(r.ask(image158))
				r.Advance(3 * time.Minute)
				r.annotate("demo", chroma.AnnotationAllowDowngrade, "")
				r.did(r.deletePod(nil))
				r.Advance(3 * time.Minute)
				r.SetImageFault(image159, simulator.ImageFault{})
			},
			observe: func(w *seen) {
				if status := &w.chroma.Status; w.pod() == nil && status.DataVersion != "" {
					status.RecoveryImage = chromas + ":" + status.DataVersion
					w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
						annotations := unannotated(pvc)
						annotations[chroma.AnnotationRecoveryImage] = status.RecoveryImage
						pvc.SetAnnotations(annotations)
					})
				}
			},
		},
		"OverwriteTheRecordOfARestoredPVC": {
			reason: "The record of the backup is all that tells which versions have opened the data.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image159)
				r.did(r.restorePVC(nil))
				r.did(r.ask(image158))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					if uid, _, _ := strings.Cut(pvc.GetAnnotations()[chroma.AnnotationDataRecord], "/"); uid != string(pvc.GetUID()) {
						pvc.SetAnnotations(unannotated(pvc, recordKeys()...))
						pvc.SetManagedFields(nil)
						w.chroma.Status.PVCUID = string(pvc.GetUID())
					}
				})
			},
		},
		"CompactInEachPod": {
			reason: "Each Pod seems to lack the request to compact.", breaks: ruleCompactOnce, agent: true,
			observe: func(w *seen) {
				if request := w.chroma.GetAnnotations()[chroma.AnnotationCompact]; request != "" && w.pod() != nil {
					w.chroma.Annotations[chroma.AnnotationCompact] = request + string(w.pod().GetUID())
				}
			},
			story: func(r *run) {
				r.create(image159)
				r.did(r.requestCompact(nil))
				r.Advance(time.Minute)
			},
		},
		"SwitchBeforeGatewayIsAvailable": {
			reason: "Clients would reach no Pod.", breaks: ruleGatewayFirst, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.did(r.switchGateway(nil))
				r.Advance(time.Minute)
			},
			observe: func(w *seen) {
				if gateway := w.Observed[chroma.RoleGateway]; gateway != nil {
					_ = unstructured.SetNestedField(gateway.Object, int64(1), "status", "availableReplicas")
				}
			},
		},
		"GatewayOutsideThePolicy": {
			reason: "Everyone could connect to the gateway.", breaks: ruleGatewayPolicy, agent: true,
			story: func(r *run) {
				r.did(r.createSecret())
				r.create(image159)
				r.did(r.switchAllowFrom(nil) && r.switchGateway(nil))
				r.Advance(time.Minute)
			},
			answer: func(w *seen, a *reconcile.Result) {
				if w.Observed[chroma.RoleGateway] != nil {
					send(a, chroma.RoleNetworkPolicy, access.NetworkPolicy("demo", namespace, w.chroma.Spec.Access.AllowFrom))
				}
			},
		},
		"WriteSecretsAtAnyVersion": {
			reason: "A stale cache still shows the token of a client that was removed and added again.", breaks: ruleTokens, agent: true,
			story: func(r *run) {
				app := []chroma.Client{{Name: "app"}}
				r.spec.Spec.Access = &chroma.Access{Clients: app}
				r.create(image159)
				r.FreezeCaches(kindSecret)
				for _, clients := range [][]chroma.Client{{}, app} {
					r.spec.Spec.Access.Clients = clients
					r.did(r.applySpec())
					r.Advance(time.Minute)
				}
			},
			answer: func(_ *seen, a *reconcile.Result) {
				for i, resource := range a.Resources {
					if resource.Role == chroma.RoleIssuedTokens {
						manifest := *reconcile.Convert[map[string]any](resource.Manifest)
						unstructured.RemoveNestedField(manifest, "metadata", "resourceVersion")
						a.Resources[i].Manifest = manifest
					}
				}
			},
		},
		"OpenTheServer": {
			reason: "Clients need a token, and the new server asks for none.", breaks: ruleAccess, agent: true,
			story: func(r *run) {
				r.did(r.createSecret())
				r.create(image159)
				r.did(r.switchAccess(nil))
				r.Advance(10 * time.Second)
			},
			observe: func(w *seen) {
				if w.pod() == nil {
					w.chroma.Spec.Access = nil
				}
			},
		},
		"StopForAnAgentThatIsDisabled": {
			reason: "Nobody could reach the next server.", breaks: ruleRefusalStopsNothing, agent: true,
			story: func(r *run) {
				r.did(r.createSecret())
				r.create(image159)
				r.setAgent("Disabled")
				r.did(r.switchAccess(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) { w.Settings.Agent.Disabled = false },
		},
		"StartWithoutTheBackup": {
			reason: "Chroma creates an empty database, and the user has lost the data.", breaks: ruleBackupFirst, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.did(r.restoreBackup(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) { w.chroma.Spec.Storage.Source = nil },
		},
		"StartOnEmptiedVolume": {
			reason: "Clients and the next backup get an empty server.", breaks: ruleBackupFirst, agent: true,
			story: func(r *run) {
				withSavedData(false)(r)
				r.emptyVolume()
				r.Advance(3 * time.Minute)
				if r.because(finding.ServerReady) == finding.DataMissing { // The user runs the printed command.
					r.did(r.giveUpVolume())
					r.await("the restore", 500, r.isRestored)
				}
			},
			answer: func(_ *seen, a *reconcile.Result) {
				for _, object := range a.Resources {
					if manifest, ok := object.Manifest.(map[string]any); ok && object.Role == chroma.RolePod {
						unstructured.RemoveNestedField(manifest, "metadata", "annotations", chroma.AnnotationNeedsData)
					}
				}
			},
		},
		"StartEmptyByDefault": {
			reason: "The next backup of the empty server becomes the latest one.", breaks: ruleBackupFirst, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.applySameManifest(&choice{rand.New(rand.NewPCG(1, 1))})
			},
			observe: func(w *seen) {
				if backup := w.chroma.Spec.Backup; backup != nil && backup.RestoreIfNew == nil {
					backup.RestoreIfNew = new(false)
				}
			},
		},
		"ReadyDuringRestore": {
			reason: "Clients and GitOps take an empty server for the restored one.", breaks: ruleRestoreHolds, agent: true,
			story: refillWithBackups,
			answer: func(w *seen, result *reconcile.Result) {
				result.Ready = result.Ready || protocol.ConditionOf(w.XR, string(finding.ServerReady)).Reason == string(finding.Restoring)
			},
		},
		"BackUpDuringRestore": {
			reason: "A backup of the empty server follows the good one.", breaks: ruleRestoreHolds, agent: true,
			story: refillWithBackups,
			answer: func(w *seen, a *reconcile.Result) {
				restores := protocol.ConditionOf(w.XR, string(finding.ServerReady)).Reason == string(finding.Restoring)
				for _, object := range a.Resources {
					if manifest, ok := object.Manifest.(map[string]any); ok && restores && object.Role == chroma.RoleBackup {
						unstructured.RemoveNestedField(manifest, "spec", "suspend")
					}
				}
			},
		},
		"SaveStepsDuringRestore": {
			reason: "A full backup of the empty server follows the good one.", breaks: ruleRestoreHolds, agent: true,
			story: refillWithBackups,
			answer: func(w *seen, a *reconcile.Result) {
				restores := protocol.ConditionOf(w.XR, string(finding.ServerReady)).Reason == string(finding.Restoring)
				for _, object := range a.Resources {
					if manifest, ok := object.Manifest.(map[string]any); ok && restores && object.Role == chroma.RoleContinuous {
						_ = unstructured.SetNestedField(manifest, int64(1), "spec", "replicas")
					}
				}
			},
		},
		"ForgetTheVersionsOfABackup": {
			reason: "The agent alone tells which versions opened the data before.", breaks: ruleRecorded, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.did(r.downgrade(nil))
				r.Advance(3 * time.Minute)
				r.did(r.restoreBackup(&choice{rand.New(rand.NewPCG(1, 1))}))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				if w.pod() != nil {
					pod := w.pod().DeepCopy()
					for status := range untyped.Items(pod, "status", "initContainerStatuses") {
						unstructured.RemoveNestedField(status, "state", "terminated", "message")
					}
					w.Observed[chroma.RolePod] = pod
				}
			},
		},
		"CountAVersionThatNeverStarted": {
			reason: "A mistyped tag can then be left with an annotation only, and a change to VecturaDB is refused forever.", breaks: ruleBecomesReady,
			story: func(r *run) {
				r.create(image159)
				r.did(r.mistype(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				ledger.Attempt{}.WriteStatus(&w.chroma.Status)
				if w.pod() != nil {
					pod := w.pod().DeepCopy()
					pod.SetAnnotations(unannotated(pod, chroma.AnnotationDataBefore))
					w.Observed[chroma.RolePod] = pod
				}
			},
		},
		"TrustThatAnUnseenPodNeverStarted": {
			reason: "A Pod can start and end while Crossplane is down. Here Crossplane stops before it writes the status.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image141)
				r.did(r.ask(image159))
				created := func() bool { return r.pod("demo") != nil && r.pod("demo").Spec.Containers[0].Image == image159 }
				r.InterruptWrites(func(actor string) {
					if actor == "crossplane" && created() {
						r.InterruptWrites(nil)
						r.CrashCrossplane(1, false)
					}
				})
				r.reach(created)
				r.SetCrossplaneDown(true)
				r.Advance(10 * time.Second)
				r.did(r.deletePod(nil))
				r.did(r.ask(image141))
				r.Advance(10 * time.Second)
				r.SetCrossplaneDown(false)
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				references, _, _ := unstructured.NestedSlice(w.XR.Object, "spec", "crossplane", "resourceRefs")
				references = slices.DeleteFunc(references, func(reference any) bool { return reference.(map[string]any)["kind"] == "Pod" })
				w.references = references
			},
		},
		"ForgetThatAVersionHasStarted": {
			reason: "A version that was never ready has changed the data all the same.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image141)
				r.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
				r.did(r.ask(image159))
				r.Advance(3 * time.Minute)
				r.did(r.ask(image141))
				r.Advance(3 * time.Minute)
				r.SetImageFault(image159, simulator.ImageFault{})
			},
			observe: func(w *seen) {
				if w.pod() == nil {
					return
				}
				pod := w.pod().DeepCopy()
				pod.Object["status"] = map[string]any{"phase": "Pending", "containerStatuses": []any{map[string]any{
					"name": objects.Container, "state": map[string]any{"waiting": map[string]any{"reason": "ImagePullBackOff"}},
				}}}
				w.Observed[chroma.RolePod] = pod
			},
		},
		"WaitForTheAgent": {
			reason: "The image of the agent cannot be pulled, and the server needs no agent.", breaks: ruleAgentOptional, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.did(r.startWithout(simulator.ImageFault{Pull: true}))
			},
			observe: func(w *seen) {
				if w.pod() != nil {
					pod := w.pod().DeepCopy()
					unstructured.RemoveNestedField(pod.Object, "status", "initContainerStatuses")
					w.Observed[chroma.RolePod] = pod
				}
			},
		},
		"TakeACloneForEmpty": {
			reason: "Only the agent can tell which versions opened a volume without a version record.", breaks: ruleAllowedVersion, agent: true,
			story: func(r *run) {
				r.create(image159)
				r.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
				r.SetFunctionDown(true)
				r.did(r.clonePVC(nil))
				r.did(r.ask(image158))
				r.SetFunctionDown(false)
				r.Advance(time.Minute)
				r.did(r.acceptPVC(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					annotations := unannotated(pvc)
					annotations[chroma.AnnotationCreatedFor] = "demo/" + pvc.GetCreationTimestamp().UTC().Format(time.RFC3339)
					pvc.SetAnnotations(annotations)
					pvc.SetManagedFields(nil)
				})
			},
		},
		"IgnoreTheNeighbours": {
			reason: "Another Pod mounts the PVC.", breaks: ruleOneServer,
			story: func(r *run) {
				r.restore(handedOver(), "1.5.8")
				copying := &unstructured.Unstructured{Object: map[string]any{
					"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "copy", "namespace": namespace},
					"spec": map[string]any{
						"containers": []any{map[string]any{"name": "copy", "image": image158}},
						"volumes":    []any{map[string]any{"name": "data", "persistentVolumeClaim": map[string]any{"claimName": "demo-1"}}},
					},
				}}
				r.must(r.Apply(copying))
				r.Advance(time.Minute)
				r.create(image159)
				r.must(r.Delete(kindPod, namespace, "copy", metav1.DeletePropagationBackground))
				r.Advance(time.Minute)
			},
			observe: func(w *seen) { w.hide("neighbours", anything) },
		},
		"IgnoreALostNode": {
			reason: "A server on a node that does not answer may still run.", breaks: ruleOneServer,
			story: func(r *run) {
				r.create(image158)
				r.SetNodeLost("node-1", true)
				r.Advance(90 * time.Second)
				r.did(r.ask(image159))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				w.edit("node", func(node *unstructured.Unstructured) {
					_ = unstructured.SetNestedSlice(node.Object, []any{map[string]any{"type": "Ready", "status": "True"}}, "status", "conditions")
				})
			},
		},
		"ReplaceWithoutAskingForTheClass": {
			reason: "The API refuses a Pod of a class that does not exist, when the one that ran is gone.", breaks: ruleRefusalStopsNothing,
			story: func(r *run) {
				r.create(image159)
				r.spec.Spec.PriorityClassName = absentClass
				r.did(r.applySpec())
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				class := &unstructured.Unstructured{}
				class.SetName(w.chroma.Spec.PriorityClassName)
				w.Required["priority-class"] = reconcile.Found{Answered: true, Objects: []*unstructured.Unstructured{class}}
			},
		},
		"ReplaceWithoutAskingForTheQuotas": {
			reason: "The API server refuses a Pod above the quota, after the running one is gone.", breaks: ruleRefusalStopsNothing,
			story: func(r *run) {
				r.create(image159)
				r.must(r.Apply(memoryQuota("1Gi")))
				r.Advance(time.Second)
				r.spec.Spec.Resources = memoryOf("2Gi")
				r.did(r.applySpec())
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) { w.hide("resource-quotas", anything) },
		},
		"ReplaceWithoutAskingForTheLimitRanges": {
			reason: "The API server refuses a Pod above a LimitRange, after the running one is gone.", breaks: ruleRefusalStopsNothing,
			story: func(r *run) {
				r.create(image159)
				r.must(r.Apply(memoryRange("1Gi")))
				r.spec.Spec.Resources = memoryOf("2Gi")
				r.did(r.applySpec())
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) { w.hide("limit-ranges", anything) },
		},
		"StartOnAnUnknownVersion": {
			reason: "Something without a version ran on the data, and nobody has said what.", breaks: ruleAllowedVersion,
			story: func(r *run) {
				r.create(image159)
				r.must(r.SetImage(namespace, "demo-1", "docker.io/chromadb/chroma:latest"))
				r.Advance(3 * time.Minute)
				r.did(r.deletePod(nil))
				r.Advance(3 * time.Minute)
			},
			observe: func(w *seen) {
				w.chroma.Status.DataVersionUnknown, w.chroma.Status.DataVersionUnknownIncident = false, ""
				w.edit("persistent-volume-claim", func(pvc *unstructured.Unstructured) {
					pvc.SetAnnotations(unannotated(pvc, chroma.AnnotationDataVersionUnknown))
				})
			},
		},
		"TellTheTime": {
			reason: "A message that changes starts the next reconciliation, forever.", breaks: ruleSteady, story: newerAsked,
			answer: func(w *seen, a *reconcile.Result) {
				for i := range a.Conditions {
					a.Conditions[i].Message += w.Now.String()
				}
			},
		},
		"AnswerAtRandom": {
			reason: "The same request gives other bytes.", breaks: ruleSteady, story: newerAsked,
			answer: func(_ *seen, a *reconcile.Result) { a.TTL += time.Duration(rand.IntN(1000)) * time.Second },
		},
	}
}

// editAtFirstWrite edits the Pod's image before the first write of the next reconciliation.
func (r *run) editAtFirstWrite(image string) {
	r.InterruptWrites(func(actor string) {
		if actor == "crossplane" {
			r.InterruptWrites(nil)
			_ = r.SetImage(namespace, "demo-1", image)
		}
	})
}

// TestHarnessFindsMutants lets each mutant live through its story, and asserts that the rule finds it.
func TestHarnessFindsMutants(t *testing.T) {
	skip.Below(t, level.All)
	for name, m := range mutants() {
		t.Run(name, func(t *testing.T) {
			found := newRun(t, 1, m.function).live(m.story)
			if !found.include(m.breaks) {
				t.Errorf("\n%s\nwant a violation of rule %d, got:\n%s", m.reason, m.breaks, found)
			}
		})
	}
}

// TestFunctionPassesScenarios is the other half: the mistakes are found, and not the stories.
func TestFunctionPassesScenarios(t *testing.T) {
	skip.Below(t, level.All)
	for name, m := range mutants() {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			if found := r.live(m.story); len(found) > 0 {
				t.Errorf("\n%s\nthe function itself is found to violate:\n%s", m.reason, found)
			}
			if used := r.excuses(); len(used) > 0 {
				t.Errorf("\n%s\nthe function needs the excuses %v", m.reason, used)
			}
		})
	}
}

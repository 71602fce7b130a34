package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	gocmp "github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	k8sruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
)

const (
	// disturbancesPerSequence is about how many a sequence has, with some reconciliations and steps of controllers after each.
	disturbancesPerSequence = 40
	// disturbancesPerPause come between two pauses.
	disturbancesPerPause = 25
	// reconciliationsToReady is how many reconciliations a Chroma may need once the disturbances stop and the spec is allowed.
	reconciliationsToReady = 20
	writingReconciliations = "reconciliations that wrote"
	// answersToReady is how often a user may have to answer a condition before the spec is allowed.
	answersToReady = 12
)

// watched is the function, with the oracle looking at what it sees.
type watched struct {
	fn    simulator.Function
	run   *run
	n     int
	older translation
}

func (f *watched) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	if f.run.newer {
		req = f.older.fromNewer(req)
	}
	f.run.oracle.asked(req)
	rsp, err := f.fn.RunFunction(ctx, req)
	if asked := withoutUnasked(req, rsp); err == nil && asked != req {
		if again, _ := f.fn.RunFunction(ctx, asked); !slices.Equal(encoded(rsp), encoded(again)) {
			f.run.oracle.violatef(ruleSteady, "the response depends on an answer that it does not ask for: %s", gocmp.Diff(rsp, again, protocmp.Transform()))
		}
	}
	if f.run.newer && err == nil {
		toNewer(rsp)
	}
	return rsp, err
}

// askAgain repeats some calls with the whole request, as the plugin would make them. The response must have the same bytes.
func (f *watched) askAgain(call simulator.Call) {
	if f.n++; call.Err != nil || f.n%16 != 0 {
		return
	}
	whole := call.Request
	if f.run.newer {
		whole = f.older.fromNewer(whole)
	}
	again, err := f.fn.RunFunction(context.Background(), whole)
	if f.run.newer && err == nil {
		toNewer(again)
	}
	if !slices.Equal(encoded(call.Response), encoded(again)) {
		f.run.oracle.violatef(ruleSteady, "the whole request gave other bytes: %s", gocmp.Diff(call.Response, again, protocmp.Transform()))
	}
}

// withoutUnasked removes the answers that a response does not ask for. Crossplane 2.4 finds them with old selectors, and never corrects them.
// If there are none, or if Crossplane has to call again, it returns the same request.
func withoutUnasked(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) *fnv1.RunFunctionRequest {
	asked := map[string]*fnv1.Resources{}
	for name := range rsp.GetRequirements().GetResources() {
		if asked[name] = req.GetRequiredResources()[name]; asked[name] == nil {
			return req
		}
	}
	if len(asked) == len(req.GetRequiredResources()) {
		return req
	}
	return &fnv1.RunFunctionRequest{
		Meta: req.GetMeta(), Observed: req.GetObserved(), Desired: req.GetDesired(), Context: req.GetContext(), Input: req.GetInput(), RequiredResources: asked,
	}
}

func encoded(m proto.Message) []byte {
	out, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		panic(err)
	}
	return out
}

// newRun of a function: the real one, or one with a mistake.
func newRun(t *testing.T, seed uint64, wrap func(*run) simulator.Function) *run {
	t.Helper()
	return newRunOf(t, seed, withRivals, wrap)
}

// newRunOf Chromas of a definition.
func newRunOf(t *testing.T, seed uint64, define func(*simulator.Config), wrap func(*run) simulator.Function) *run {
	t.Helper()
	r := &run{counts: map[string]int{}, served: map[types.UID]server{}, spec: &chroma.Chroma{Spec: chroma.ChromaSpec{
		Image: image158, Storage: storageOf("10Gi"), PVCDeletionPolicy: chroma.PVCRetain,
	}}}
	r.world = build(t, func(config *simulator.Config) {
		config.Seed = seed
		function := &watched{fn: wrap(r), run: r, older: translation{}}
		config.Composites[0].Function, config.Called = function, function.askAgain
		define(config)
		r.backed = config.Composites[0].Kind == kindXChroma
		config.Changed = func(c store.Change) {
			if r.oracle == nil {
				return // The cluster is still being furnished.
			}
			r.counts["writes"]++
			if !ofTheBreaker(c) {
				r.written = append(r.written[max(0, len(r.written)-20):],
					r.Now().Format("15:04:05.000 ")+c.Actor+" "+string(c.Outcome)+" "+c.Key.String()+" "+c.Subresource)
			}
			r.debug(c)
			r.oracle.changed(c)
			r.outcome(c)
		}
		config.Reconciled = func(p *simulator.Reconciliation) {
			r.counts["reconciliations"]++
			if p.Outcome != "" {
				r.counts["reconciliation: "+p.Outcome]++
				r.oracle.noteFailedReconciliation(p)
			} else if len(p.Calls) > 0 && (r.newer || !r.writtenNewer) { // A function adds nothing to the record of a newer function.
				r.oracle.noteReconciliation(p)
			}
			if wroteAnything(p) {
				r.counts[writingReconciliations]++
			}
			r.recent = append(r.recent, p)
			if len(r.recent) > 12 {
				r.recent = r.recent[1:]
			}
		}
	})
	r.oracle = newOracle(r.world, r.counts)
	r.Admit(func(request *store.Request) error { return memoryPolicy(request, r.policy) })
	r.Admit(func(request *store.Request) error {
		if dying := r.Get(kindNamespace(), "", namespace); dying != nil && dying.GetDeletionTimestamp() != nil {
			return nil // It lets Namespaces die.
		}
		return guard(request)
	})
	return r
}

// wroteAnything tells whether a reconciliation has changed something. Crossplane applies the status and then updates its conditions as another
// field manager, so that the apply of the next reconciliation takes over who owns them: the API server writes that down, and nothing
// else is written.
func wroteAnything(p *simulator.Reconciliation) bool {
	return slices.ContainsFunc(p.Writes, func(w simulator.Write) bool { return w.Outcome != store.OutcomeUpdated || len(w.Differences()) > 0 })
}

// ofTheBreaker tells whether a write changed nothing but Crossplane's own condition Responsive. Its message stays when the
// circuit breaker was open in a reconciliation that failed: such a reconciliation updates the status as another field manager than the one that
// applies it afterwards, and so cannot take the message away. Each reconciliation gives the condition a new time then.
func ofTheBreaker(c store.Change) bool {
	if c.Before == nil || c.After == nil || c.Subresource != "status" || (c.Key.GVK != kindChroma && c.Key.GVK != kindXChroma) {
		return false
	}
	return untyped.Same(withoutResponsive(c.Before), withoutResponsive(c.After))
}

func withoutResponsive(o *unstructured.Unstructured) map[string]any {
	status, _, _ := unstructured.NestedMap(o.Object, "status")
	conditions, _ := status["conditions"].([]any)
	if len(conditions) > 0 {
		status["conditions"] = slices.DeleteFunc(conditions, func(condition any) bool { return condition.(map[string]any)["type"] == "Responsive" })
	}
	return status
}

// guard is the admission policy that is shipped beside the package: a Chroma whose spec says Retain is not deleted while
// its PVC would still go with it.
func guard(request *store.Request) error {
	if request.Verb != store.VerbDelete || request.Key.GVK.Kind != kindChroma.Kind || request.Actor == "crossplane" || request.Before == nil {
		return nil
	}
	of := &chroma.Chroma{}
	if err := k8sruntime.DefaultUnstructuredConverter.FromUnstructured(request.Before.Object, of); err != nil {
		return err
	}
	if of.Spec.PVCDeletionPolicy != chroma.PVCDelete && of.Status.PVCDeletionPolicy == chroma.PVCDelete {
		return fmt.Errorf("the PVC would still go with the Chroma")
	}
	return nil
}

// realFunction as it is served.
func realFunction(r *run) simulator.Function {
	fn, err := composition.New(logging.NewNopLogger(), settings.Environment{FunctionRevision: functionRevision}, func() time.Time { return r.Now() })
	if err != nil {
		panic(err)
	}
	return fn
}

func storageOf(size string) *chroma.Storage {
	quantity := resource.MustParse(size)
	return &chroma.Storage{Size: &quantity}
}

func kindNamed(name string) schema.GroupVersionKind {
	switch name {
	case "Pod", "PersistentVolumeClaim", "ConfigMap", "Service", "ServiceAccount", "Node":
		return corev1.SchemeGroupVersion.WithKind(name)
	case "StorageClass":
		return storagev1.SchemeGroupVersion.WithKind(name)
	case "Object":
		return simulatorKindObject()
	case kindXChroma.Kind:
		return kindXChroma
	}
	return kindChroma
}

// play a random sequence of disturbances, with pauses between them, and let it come to rest.
func (r *run) play(t fataler, c *choice, length int) {
	r.random = true
	actions := disturbances()
	r.spec.Spec.Image = pick(c, images()[:5])
	r.must(r.Apply(priorityClass(someClass)))
	if !r.createXR(c) {
		t.Fatalf("cannot create the Chroma")
	}
	for n := range length {
		steps := c.between(0, 10)
		for range 10 { // Until one finds something to disturb.
			next := r.rarest(pick(c, actions), pick(c, actions), pick(c, actions))
			if next.do(r, c) {
				r.disturbed("fault: " + next.name)
				r.wear(c)
				if next.needsTime() && c.coin() {
					steps = c.between(20, 50)
				}
				break
			}
		}
		for range steps {
			if !r.step() {
				break
			}
		}
		r.check(t)
		if n%disturbancesPerPause == disturbancesPerPause-1 {
			r.pause(t, c)
		}
	}
	r.rest(t, c)
	for uid := range r.Volumes() {
		for _, state := range r.Volume(types.UID(uid)).Answers {
			r.counts[answered(state)]++
		}
	}
}

// rarest of some disturbances in this sequence so far.
func (r *run) rarest(some ...action) action {
	return slices.MinFunc(some, func(a, b action) int { return cmp.Compare(r.counts["fault: "+a.name], r.counts["fault: "+b.name]) })
}

func (r *run) disturbed(name string) {
	r.counts[name]++
	r.counts["actions"]++
	r.log = append(r.log, r.Now().Format("15:04:05.000 ")+name)
}

// step runs one reconciliation of Crossplane or of another controller.
func (r *run) step() bool {
	_, more := r.Step()
	if more {
		r.counts["actions"]++
	}
	return more
}

// await a state within an action, and say whether it came. In a random sequence, an earlier fault can prevent the state, and the
// report counts that. A story fails.
func (r *run) await(state string, steps int, holds func() bool) bool {
	r.t.Helper()
	if r.within(steps, holds) {
		return true
	}
	if !r.random {
		r.t.Fatalf("timed out waiting until %s\n%s", state, r.story())
	}
	r.counts["timed out waiting until "+state]++
	return false
}

// within says whether a state comes in some steps.
func (r *run) within(steps int, holds func() bool) bool {
	for range steps {
		if holds() || !r.step() {
			break
		}
	}
	return holds()
}

// fataler is a test, or a check of a property.
type fataler interface {
	Fatalf(format string, args ...any)
}

func (r *run) check(t fataler) {
	if len(r.oracle.violations) > 0 {
		t.Fatalf("%s\n%s", r.oracle.violations, r.story())
	}
}

// story of the last reconciliations.
func (r *run) story() string {
	last := &world{reconciliations: r.recent[max(0, len(r.recent)-8):]}
	return strings.Join(r.log[max(0, len(r.log)-40):], "\n") + "\n" + last.trace()
}

// end the disturbances.
func (r *run) end(c *choice) {
	r.heal(c)
	r.SetImageWebhook(nil, false)
	r.CrashCrossplane(0, false)
	r.newer = r.writtenNewer // Its record is read by no older one.
	r.createNamespace(c)
	r.createXR(c)
	r.spec.Spec.Storage.Size, r.spec.Spec.Hibernate = storageOf("80Gi").Size, false
	r.spec.Spec.Storage.KeepLog = new(c.coin())
	_ = r.Apply(priorityClass(someClass))
	if r.spec.Spec.PriorityClassName == absentClass {
		r.spec.Spec.PriorityClassName = ""
	}
	if r.spec.Spec.Access.RequiresTokens() || r.spec.Spec.Storage.Source != nil {
		r.setAgent("Enabled")
	}
	r.applySpec()
}

// rest is rule 7: when the disturbances stop and the spec is allowed, the Chroma is Ready with that image within
// some reconciliations; and rule 6: then nothing is written any more.
func (r *run) rest(t fataler, c *choice) {
	r.end(c)
	r.getReady(t, c, r.agree)
	if r.lacksSecret() { // A running server serves without it, but its gateway asks for it.
		r.createSecret()
	}
	// Everything that comes with time comes once. The provider reads its PVCs every ten minutes, and the status reports a kill for an hour.
	r.Advance(11 * time.Minute)
	if r.chroma("demo").Status.LastKill != nil {
		r.Advance(time.Hour)
	}
	r.written = nil
	r.Advance(11 * time.Minute)
	if len(r.written) > 0 {
		r.oracle.violatef(ruleSteady, "a settled system was written to:\n%s", strings.Join(r.written, "\n"))
	}
	r.checkMetadata()
	r.checkGateway()
	r.checkClients()
	r.check(t)
}

// pause the disturbances, and let users do what they do with a healthy server.
func (r *run) pause(t fataler, c *choice) {
	r.end(c)
	r.getReady(t, c, r.follow)
	for range 4 {
		next := pick(c, undertakings())
		r.wear(c)
		if r.spec.Spec.Storage.Source != nil {
			r.SetImageFault(agentImage, simulator.ImageFault{}) // A new volume waits until the agent has restored the backup.
		}
		if !next.do(r, c) {
			continue
		}
		if next.name == restoredBackup || next.name == refilledVolume {
			r.setAgent("Enabled") // A restore needs the agent. A user may have disabled the agent after the last Pod started.
		}
		r.disturbed("pause: " + next.name)
		r.check(t)
		answer := r.follow
		if slices.Contains([]string{restoredPVC, mistypedTag, brokenAgent, hibernated}, next.name) {
			answer = func(*choice) bool { return false }
		}
		r.getReady(t, c, answer)
	}
}

// agentFailed says whether the agent is broken, and the function has given it up.
func (r *run) agentFailed() bool {
	demo, broken := r.chroma("demo"), r.ImageFault(agentImage) != simulator.ImageFault{}
	return broken && demo != nil && slices.ContainsFunc(demo.Status.Retries, func(retry chroma.Retry) bool { return retry.Refused == agentImage })
}

// getReady with an allowed spec. The user first does what the conditions say. Then only reconciliations that change something
// count: the others can wait for a kubelet's back-off of five minutes, with a reconciliation every ten seconds.
func (r *run) getReady(t fataler, c *choice, answer func(*choice) bool) {
	wrote, all, answers := r.counts[writingReconciliations], r.counts["reconciliations"], 0
	agentFailed := r.agentFailed()
	for looks := 0; !r.serves(r.spec.Spec.Image); looks++ {
		before := r.counts["reconciliations"]
		if !agentFailed && r.agentFailed() { // The broken agent was a failure, so the count begins only now.
			wrote, agentFailed = r.counts[writingReconciliations], true
		}
		if answer(c) {
			wrote, all, answers = r.counts[writingReconciliations], before, answers+1
		}
		if needed := r.counts[writingReconciliations] - wrote; needed > reconciliationsToReady ||
			answers > answersToReady || looks > answersToReady*reconciliationsToReady {
			r.oracle.violatef(ruleBecomesReady, "after %d reconciliations and %d answers of the user not Ready with %s, but %s, %s, running %q",
				needed, answers, r.spec.Spec.Image,
				r.condition("demo", finding.ServerReady), r.condition("demo", finding.UpgradeBlocked), r.running("demo"))
			break
		}
		// A Chroma whose Namespace goes has to be made again, and has no reconciliations meanwhile.
		if !r.within(1000, func() bool { return r.counts["reconciliations"] > before }) && r.exists() {
			r.oracle.violatef(ruleBecomesReady, "no reconciliation comes any more, %v is left to do", r.Pending())
			break
		}
	}
	r.check(t)
	r.counts[fmt.Sprintf("ready after %2d reconciliations that wrote", r.counts[writingReconciliations]-wrote)]++
	r.counts[fmt.Sprintf("ready after %3d reconciliations in all", (r.counts["reconciliations"]-all+9)/10*10)]++
	r.counts[fmt.Sprintf("allowed after %2d answers", answers)]++
}

// serves tells whether the server is ready with an image, which a webhook may have rewritten. A Pod or a PVC that is on its
// way out serves only for now, and the condition may not tell yet.
func (r *run) serves(image string) bool {
	of, pod, pvc := r.Get(kindChroma, namespace, "demo"), r.pod("demo"), r.pvc("demo")
	if of == nil || pod == nil || pvc == nil || of.GetDeletionTimestamp() != nil || pod.GetDeletionTimestamp() != nil || pvc.GetDeletionTimestamp() != nil {
		return false
	}
	status, _, _ := simulator.Condition(of, string(finding.ServerReady))
	blocked := r.because(finding.UpgradeBlocked)
	edited := blocked == finding.DataVersionUnknown || outcomeOf(blocked) == imageRefused // Another image runs in the Pod.
	return status == "True" && !edited && r.running("demo") != "" && pod.GetAnnotations()[chroma.AnnotationWantedImage] == image && r.reachable() &&
		protected(pod) == r.spec.Spec.Access.RequiresTokens()
}

// reachable says whether clients find the Pod through the Service, and a restarted server its data.
func (w *world) reachable() bool {
	service := decode[corev1.Service](w.t, w.Get(kindNamed("Service"), namespace, "demo-rw"))
	config := decode[corev1.ConfigMap](w.t, w.Get(kindNamed("ConfigMap"), namespace, "demo-config"))
	return service != nil && config != nil &&
		slices.ContainsFunc(service.Spec.Ports, func(port corev1.ServicePort) bool { return port.Name == "http" && port.Port == 8000 }) &&
		w.leadsToServer(service) &&
		strings.Contains(config.Data["config.yaml"], "persist_path: /data")
}

// agree makes the spec allowed, as a user does who follows the conditions: the PVC accepted, the incident declared,
// the image the newest Chroma on data that only Chroma has opened, else the one that ran last. It tells whether there was
// something to say.
func (r *run) agree(c *choice) bool {
	of := r.chroma("demo")
	if of == nil || of.GetDeletionTimestamp() != nil || r.awaitsAnswer(of) {
		return r.follow(c)
	}
	xr := decode[chroma.Chroma](r.t, r.xr("demo"))
	if xr == nil || xr.Spec.Image != of.Spec.Image || xr.Status.ObservedGeneration != xr.GetGeneration() {
		return false // What was asked for has not been looked at yet. Crossplane copies the spec of a claim to its XR, and the status back.
	}
	want := image159
	if _, ok := xr.Status.DataVersions[chroma.ProductVecturaDB]; ok {
		want = ranLast(xr)
	}
	return r.ask(want)
}

// awaitsAnswer tells whether a PVC or an incident waits for an answer of the user.
func (r *run) awaitsAnswer(of *chroma.Chroma) bool {
	pvc := r.pvc("demo")
	return r.lostPVC() || r.refusedPod() || r.needsRestart() || r.lacksSecret() || r.lostPermission(of) || r.missesDeclaredData() ||
		(pvc != nil && pvc.GetDeletionTimestamp() != nil) || of.Status.DataVersionUnknown
}

// missesDeclaredData says whether a user has declared a version for a volume that no server has opened. The function
// cannot tell that from a loss, so it waits until the user gives up the data.
func (r *run) missesDeclaredData() bool {
	pvc := r.pvc("demo")
	if pvc == nil || r.because(finding.ServerReady) != finding.DataMissing {
		return false
	}
	h := r.oracle.historyOf(pvc.UID)
	return h.openings == 0 && !h.emptied && slices.ContainsFunc(h.facts, func(f *fact) bool { return f.kind == factDeclared })
}

// lostPermission says whether the annotation for the way back to Chroma went away before the record showed that Chroma was ready.
func (r *run) lostPermission(of *chroma.Chroma) bool {
	return r.because(finding.UpgradeBlocked) == finding.ProductChange && of.GetAnnotations()[chroma.AnnotationAllowProductChange] != chroma.AnnotationTrue &&
		of.Status.DataProduct == chroma.ProductChroma && slices.Contains(of.Status.DataAhead, chroma.ProductChroma)
}

// lostPVC says whether a condition asks for the PVC to use. A server can run on another one that a stale cache did not show.
func (r *run) lostPVC() bool {
	pvc := r.pvc("demo")
	return r.because(finding.ServerReady) == finding.PVCLost ||
		r.because(finding.UpgradeBlocked) == finding.PVCLost && pvc != nil && pvc.GetDeletionTimestamp() == nil
}

func (r *run) because(kind finding.ConditionType) finding.Reason {
	_, because, _ := simulator.Condition(r.Get(kindChroma, namespace, "demo"), string(kind))
	return finding.Reason(because)
}

// follow what the conditions ask for. It tells whether there was something to do.
func (r *run) follow(c *choice) bool {
	of := r.chroma("demo")
	switch {
	case of == nil:
		r.createNamespace(c)
		return r.createXR(c)
	case of.GetDeletionTimestamp() != nil:
		return false
	case r.lacksSecret():
		return r.createSecret()
	case r.lostPermission(of):
		return r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue) == nil
	case r.lostPVC():
		return of.GetAnnotations()[chroma.AnnotationAcceptPVC] != r.acceptance() && r.acceptPVC(c)
	}
	if pvc := r.pvc("demo"); pvc != nil && pvc.GetDeletionTimestamp() != nil {
		pod := r.pod("demo")
		return pod != nil && pod.GetDeletionTimestamp() == nil && r.deletePod(c) // The data is copied out; let it go.
	}
	if r.refusedPod() || r.needsRestart() {
		return r.deletePod(c) // The cause is corrected: the new spec is tried again.
	}
	if of.Status.DataVersionUnknown {
		declared := "chroma:1.5.9"
		// The agent can contradict an earlier declaration: the edited Pod may never have started.
		_, _, message := simulator.Condition(r.Get(kindChroma, namespace, "demo"), string(finding.UpgradeBlocked))
		if of.Status.DataProduct == chroma.ProductVecturaDB && !strings.Contains(message, "The agent found that Chroma") {
			declared = "vecturadb:1.0.0-preview.3"
		}
		declared += "/" + of.Status.DataVersionUnknownIncident
		return of.GetAnnotations()[chroma.AnnotationDeclaredDataVersion] != declared &&
			r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationDeclaredDataVersion, declared) == nil
	}
	if r.missesDeclaredData() {
		return r.request(`"cancel":true`)
	}
	if outcomeOf(r.because(finding.UpgradeBlocked)) != imageRefused || of.Status.DataVersion == "" {
		return false
	}
	// A user has declared VecturaDB, but the agent has found an older Chroma. The condition says to change to Chroma first.
	isDeclaredWrongly := r.because(finding.UpgradeBlocked) == finding.ProductChangeNotKnown &&
		of.Status.DataProduct == chroma.ProductVecturaDB && of.Spec.Image == ranLast(of)
	if isDeclaredWrongly {
		return r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue) == nil && r.ask(image159)
	}
	return r.ask(ranLast(of))
}

// ranLast is the image of what ran last on the data.
func ranLast(of *chroma.Chroma) string {
	if of.Status.DataProduct == chroma.ProductVecturaDB {
		return "ghcr.io/vecturadb/vecturadb:" + of.Status.DataVersion
	}
	return "docker.io/chromadb/chroma:" + of.Status.DataVersion
}

// TestSimulation plays random sequences against the real decision. SIM_ACTIONS says how many actions at least.
func TestSimulation(t *testing.T) {
	want, players := number(t, "SIM_ACTIONS", 3000), runtime.GOMAXPROCS(0)
	switch {
	case !level.Includes(level.Merge):
		want, players = 1, 1 // One sequence, however many cores the machine has.
	case !level.Includes(level.All):
		want = 300
	}
	least := number(t, "SIM_LEAST", 0)
	play := &playing{seed: uint64(number(t, "SIM_SEED", 1)), want: want, least: least, counts: map[string]int{}}
	t.Run("sequences", func(t *testing.T) {
		for range players {
			t.Run("player", func(t *testing.T) {
				t.Parallel()
				for seed, more := play.next(); more; seed, more = play.next() {
					started := false
					// One that fails ends alone.
					t.Run(fmt.Sprintf("SIM_SEED=%d", seed), func(t *testing.T) {
						started = true
						c := &choice{rand.New(rand.NewPCG(seed, 1))}
						define := withRivals
						if c.between(0, 2) == 0 {
							define = claimBacked
						}
						line := crossplane.Lines()[seed%uint64(len(crossplane.Lines()))]
						r := newRunOf(t, seed, func(config *simulator.Config) { define(config); config.Crossplane = crossplane.New(line) }, realFunction)
						r.counts["sequences with Crossplane "+string(line)]++
						r.play(seeded{t, seed}, c, c.between(disturbancesPerSequence/2, disturbancesPerSequence*2))
						play.took(t, r.counts)
					})
					if !started {
						return // go test skips sequences after -failfast, or with -run. The loop would never end.
					}
				}
			})
		}
	})
	t.Log("\n" + play.report())
	if least > 0 && !t.Failed() {
		for _, name := range play.rare(least) {
			t.Errorf("%q came %d times, and %d are wanted: play more actions", name, play.counts[name], least)
		}
	}
}

// seeded tells which sequence failed: SIM_SEED=<seed> plays it first.
type seeded struct {
	*testing.T
	seed uint64
}

func (s seeded) Fatalf(format string, args ...any) {
	s.T.Helper()
	s.T.Fatalf("SIM_SEED=%d: "+format, append([]any{s.seed}, args...)...)
}

// number in an environment variable. The same SIM_SEED plays the same sequences.
func number(t *testing.T, variable string, otherwise int) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("cannot read %s: %v", variable, err)
	}
	return n
}

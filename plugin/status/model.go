package status

import (
	"cmp"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A Model is what every output format prints about an object. It also has the parts of the headline, because the text
// prints them in another order.
type Model struct {
	v1.Status

	// runs says what still works, and problem what is wrong. Each can be empty.
	runs, problem string
	// cause is the message for the reason in Attention.
	cause finding.Parts
}

// tell adds a sentence about a problem to the headline.
func (m *Model) tell(sentence string) {
	m.problem = strings.TrimSpace(m.problem + " " + sentence)
	m.Headline = strings.TrimSpace(m.runs + " " + m.problem)
}

// Of returns the model of a view.
func Of(v *live.View) Model {
	out := v1.Status{
		Header: v1.HeaderOf(v1.KindStatus), Of: v.Object.GetKind(), Namespace: v.Namespace(), Name: v.Name(),
		Created: live.Timestamp(v.Object.GetCreationTimestamp().Time), Crossplane: crossplaneOf(v), Events: v.Events, Notes: slices.Clone(v.Notes),
	}
	slices.Sort(out.Notes)
	composite := v.Object
	if v.XR != nil && v.XR != v.Object {
		composite, out.Composite = v.XR, v.XR.GetKind()+" "+v.XR.GetName()
	}
	conditions := live.Conditions(composite)
	out.Phase, out.Conditions = phase(composite), conditions
	if answered(v) {
		out.Decision = v.Answer.Conditions
		conditions = append(slices.Clone(v.Answer.Conditions), conditions...)
	}
	conditions, hasFault := v.WithFault(conditions)
	if hasFault { // The cluster still calls the Chroma ready and intact.
		out.Phase = string(chroma.PhaseFailed)
		out.Conditions, _ = v.WithFault(out.Conditions)
		out.Decision = slices.DeleteFunc(slices.Clone(out.Decision), func(c v1.Condition) bool {
			return c.Type == string(finding.DataIntact)
		})
	}
	if v.Chroma != nil {
		chromaPart(v, &out)
	} else {
		out.Clusters = clustersOf(v)
	}
	out.Network = v.Network()
	out.Resources, out.Backups, out.Restore = resourcesOf(v), backupsOf(v), restoreOf(v.Restore())
	model := Model{Status: out}
	judge(v, &model, conditions)
	if v.IsStillOpen() {
		model.Healthy = false
		model.tell(finding.StillOpen)
	}
	addOtherProblems(v, &model, conditions)
	return model
}

// answered tells whether the function's answer is better than the conditions in the cluster. It is not for a new object, and
// not for a PVC or a Pod that cannot be read, which the function takes for deleted. Nor is it while the API server refuses a
// write: the function tries again from time to time, and then reports no refusal. If an object was replaced, Crossplane does
// not call the function. A Secret that cannot be read may be missing, and then the function keeps the Pod.
func answered(v *live.View) bool {
	return v.Answer != nil && v.Replaced.None() && len(live.Conditions(v.XR)) > 0 && v.PVCError == nil &&
		v.PodError == nil && !v.SecretAssumed && v.Object.GetDeletionTimestamp() == nil &&
		(v.Chroma == nil || len(v.Chroma.Status.Retries) == 0)
}

// judge what a user has to know first, and what to do about it.
func judge(v *live.View, out *Model, conditions []v1.Condition) {
	now := situation{
		deleting: v.Object.GetDeletionTimestamp() != nil, paused: out.Crossplane.Paused, machinery: machineryTrouble(v.Machinery),
		replaced: !v.Replaced.None(), incident: out.Data != nil && out.Data.Unknown, behind: Behind(v), cutOff: isCutOff(out.Conditions), conditions: conditions,
	}
	attention, serves := now.attention()
	out.Healthy, out.Attention = serves, attention.Reason
	switch {
	case !serves:
	case out.Image.Running != "":
		out.runs = out.Image.Running + " runs."
	case v.Chroma != nil:
		out.runs = "The status says that the server is ready."
	default:
		out.runs = "Vald is deployed in all active clusters."
		if server := now.condition(finding.ServerReady); server.Reason == string(finding.ValdNotObservable) {
			out.problem = server.Message
		}
	}
	out.Headline = strings.TrimSpace(out.runs + " " + out.problem)
	if attention.Reason == "" {
		return
	}
	switch finding.Reason(attention.Reason) {
	case finding.FunctionDown:
		attention.Finding.Detail = out.Crossplane.Function.Message
	case finding.ObjectReplaced:
		attention.Finding = v.Replaced
	}
	out.cause, out.NextSteps = Describe(v, attention)
	out.tell(cmp.Or(out.cause.Text, attention.Reason))
}

// machineryTrouble is what keeps Crossplane from reconciling an object, if anything. Healthy includes the Function's Deployment.
func machineryTrouble(m live.Machinery) finding.Reason {
	switch {
	case m.CompositionMissing:
		return finding.CompositionMissing
	case m.FunctionMissing:
		return finding.FunctionMissing
	case live.ConditionOf(m.Function, "Installed").Status == statusFalse, live.ConditionOf(m.Function, "Healthy").Status == statusFalse:
		return finding.FunctionDown
	}
	return ""
}

// chromaPart is what only a Chroma has.
func chromaPart(v *live.View, out *v1.Status) {
	of := v.Chroma
	out.Mode, out.Endpoint = cmp.Or(string(of.Spec.Mode), string(chroma.ModeSingleNode)), of.Status.Endpoint
	for _, retry := range of.Status.Retries {
		out.Retries = append(out.Retries, v1.Retry{Role: retry.Role, Attempts: retry.Attempts, Last: live.Timestamp(retry.Last.Time), Message: retry.Message})
	}
	if v.Distributed() {
		out.Image.Running = of.Status.Version
		if of.Spec.Distributed != nil {
			version := versionOf(of)
			out.Image.Wanted, out.Components = version.Commit, componentsOf(of, version)
		}
		out.Gateway = v.Gateway()
		if v.Pod != nil {
			out.Access, out.InvalidClients = accessOf(v), v.InvalidClients()
		}
		return
	}
	out.Image = v1.Image{Wanted: cmp.Or(of.Spec.Image, of.Status.DefaultImage), LastReady: of.Status.Image, Recovery: of.Status.RecoveryImage}
	out.Data, out.PVC, out.Volume = dataOf(of), pvcOf(v), volumeOf(v.Volume, of.Status.Volume, live.MemoryLimit(v.Pod))
	out.Growth = growthOf(of)
	out.Gateway, out.Notes = v.Gateway(), append(out.Notes, protectionNotes(v)...)
	switch {
	case v.Pod != nil:
		out.Access, out.InvalidClients = accessOf(v), v.InvalidClients()
		out.Pod, out.Image.Running = podOf(v.Pod)
		out.Pod.Progress = progressOf(v.Progress)
	case v.PodError != nil:
		out.Pod = &v1.Pod{Name: chroma.PodName(v.Name()), Unreadable: v.PodError.Error()}
	}
}

// accessOf says who can use the server in the Pod.
func accessOf(v *live.View) string {
	access := live.AccessOf(v.Pod)
	switch {
	case !access.RequiresTokens():
		return "no token is needed"
	case !slices.ContainsFunc(v.Clients, func(c token.Client) bool { return c.InLimitedSecret }):
		access.LimitedTokens = ""
	}
	return "only clients with a token " + access.Sources()
}

func dataOf(of *chroma.Chroma) *v1.Data {
	status := of.Status
	if status.DataVersion == "" && !status.DataVersionUnknown && status.DataRecord == "" {
		return nil
	}
	out := &v1.Data{
		Product: string(status.DataProduct), Version: status.DataVersion, Unknown: status.DataVersionUnknown, Versions: map[string]string{},
		Incident: status.DataVersionUnknownIncident, Record: status.DataRecord, Ahead: slices.Contains(status.DataAhead, status.DataProduct),
	}
	for product, version := range status.DataVersions {
		out.Versions[string(product)] = version
	}
	if version, err := compatibility.ParseVersion(status.DataProduct, status.DataVersion); err == nil {
		out.Format = compatibility.FormatOf(version)
	}
	return out
}

func crossplaneOf(v *live.View) v1.Crossplane {
	out := v1.Crossplane{Composition: v.Machinery.Composition.Name, Revision: v.Machinery.Composition.Revision, Paused: pausedOne(v) != nil}
	if v.Machinery.Step == nil {
		return out
	}
	out.Function = &v1.Function{Name: v.Machinery.Step.Function.Name, Missing: v.Machinery.FunctionMissing}
	if function := v.Machinery.Function; function != nil {
		healthy := live.ConditionOf(function, "Healthy")
		out.Function.Package, out.Function.Healthy = live.Text(function, "spec", "package"), healthy.Status
		out.Function.Installed = live.ConditionOf(function, "Installed").Status
		// The revision says why its Deployment is not available.
		out.Function.Message = cmp.Or(live.ConditionOf(v.Machinery.FunctionRevision, "RuntimeHealthy").Message, healthy.Message)
	}
	return out
}

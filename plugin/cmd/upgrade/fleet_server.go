package upgrade

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

const (
	// stableFor is how long a new server must stay ready. A server can answer its first probe, and crash on the first request.
	stableFor = 10 * time.Second
	// provenAfter is how long a server must have been ready to need no watching. It exceeds stableFor, because clocks differ.
	provenAfter = time.Minute
	// graceFor is how long a problem may last. Kubernetes and the function repeat a failed pull or a refused write.
	graceFor = 30 * time.Second
)

// A serverState says how far a server is from working with an image.
type serverState int

const (
	serverStarting serverState = iota
	serverWorking
	serverFailing
)

// An observation of a server at one moment.
type observation struct {
	state serverState
	// reason and message say why the server does not work with the image.
	reason, message string
	// pod is the name of the Pod for the image, if there is one. Its process changes with each start of the server.
	pod     string
	process process
	// proven: the server has been ready for a long time.
	proven bool
}

type process struct {
	pod      string
	restarts int32
}

// suspect tells whether the server has a problem, or has had one. Kubernetes may still correct it.
func (s observation) suspect() bool {
	return s.state == serverFailing || s.process.restarts > 0 || s.reason == string(finding.PodNotReady) || s.reason == string(finding.PodFailed)
}

// sight a server that should work with an image.
func sight(v *live.View, image string) observation {
	running, exists := processOf(v, image)
	seen := stateOf(v, exists && serves(v, image))
	if exists {
		seen.pod, seen.process = v.Pod.GetName(), running
	}
	return seen
}

// stateOf a server, which may answer with the new image already.
func stateOf(v *live.View, answers bool) observation {
	ready := live.ConditionOf(v.XR, string(finding.ServerReady))
	if reason, message := damage(v); reason != "" {
		return observation{state: serverFailing, reason: reason, message: message}
	}
	if answers && ready.Status == "True" {
		since, err := time.Parse(time.RFC3339, ready.Since)
		return observation{state: serverWorking, proven: err == nil && v.Now.Sub(since) > provenAfter}
	}
	now := status.Of(v)
	if now.Attention == "" || isAboutSize(now.Attention) {
		return observation{reason: "OldServer", message: "The old server still runs."}
	}
	out := observation{reason: now.Attention, message: now.Headline + " " + explainAdvice(v)}
	if finding.Lookup(finding.Reason(now.Attention)).Level == finding.Problem {
		out.state = serverFailing
	}
	return out
}

// admitted is an image as the Pod has it. A webhook can move the image to a mirror.
func admitted(v *live.View, image string) string {
	if annotations := v.Pod.GetAnnotations(); annotations[chroma.AnnotationWantedImage] == image {
		return cmp.Or(annotations[chroma.AnnotationAdmittedImage], image)
	}
	return image
}

// processOf the server, if the Pod has the image.
func processOf(v *live.View, image string) (process, bool) {
	pod := corev1.Pod{}
	if v.Pod == nil || reconcile.Decode(v.Pod, &pod) != nil {
		return process{}, false
	}
	expected := admitted(v, image)
	if !slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == objects.Container && c.Image == expected }) {
		return process{}, false
	}
	out := process{pod: string(pod.UID)}
	if i := slices.IndexFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == objects.Container }); i >= 0 {
		out.restarts = pod.Status.ContainerStatuses[i].RestartCount
	}
	return out, true
}

// serves tells whether the Pod answers with an image. The function must have seen the same Pod: it reports what the agent found in the data.
func serves(v *live.View, image string) bool {
	return v.Pod.GetDeletionTimestamp() == nil && live.IsServing(v.Pod) &&
		live.ConditionOf(v.XR, string(finding.UpgradeBlocked)).Reason != string(finding.ImageRewritten) &&
		v.Chroma.Status.Image == admitted(v, image) && v.Chroma.Status.PodUID == string(v.Pod.GetUID())
}

// damage that the agent found in the data, if any.
func damage(v *live.View) (reason, message string) {
	if intact := live.ConditionOf(v.XR, string(finding.DataIntact)); finding.DataIntact.Fails(intact.Status, finding.Reason(intact.Reason)) {
		return intact.Reason, intact.Message
	}
	return "", ""
}

// isChecked tells whether the agent has a result for the data.
func isChecked(v *live.View) bool {
	intact := live.ConditionOf(v.XR, string(finding.DataIntact))
	return intact.Status == "True" || intact.Status == "False"
}

// unchecked says why the agent has not checked the data. Empty: it has, or it runs but does not know the data format, which
// protectionNotes announces.
func unchecked(v *live.View) string {
	intact, now := live.ConditionOf(v.XR, string(finding.DataIntact)), v.Chroma.Status
	if intact.Reason != string(finding.NotChecked) {
		return ""
	}
	version, err := compatibility.ParseVersion(now.DataProduct, now.DataVersion)
	if now.Volume != nil && err == nil && compatibility.FormatOf(version) == compatibility.FormatUnknown {
		return ""
	}
	return intact.Message
}

// trouble of a Chroma before its upgrade, if any. Afterwards, it would look like a failure of the new image.
func trouble(v *live.View) (reason, message string) {
	if now := status.Of(v); !now.Healthy {
		return now.Attention, now.Headline + " " + explainAdvice(v)
	}
	return damage(v)
}

func explainAdvice(v *live.View) string {
	return "To see why: kubectl chroma explain " + change.Arguments(v.Object)
}

// A stabilityCheck decides from the observations of a new server whether it has passed or failed.
type stabilityCheck struct {
	// process that has worked since workingSince.
	process      process
	workingSince time.Time
	// failingSince is the first problem. A server that crashes is ready or starting in between.
	failingSince time.Time
	// hadTrouble: an observation was suspect, or the new Pod was replaced.
	hadTrouble bool
}

// after another observation, the server has passed, has failed, or is still starting.
func (p *stabilityCheck) after(seen observation, now time.Time) serverState {
	// The function can replace a failed Pod between two observations.
	replaced := p.process.pod != "" && p.process.pod != seen.process.pod
	p.hadTrouble = p.hadTrouble || replaced || seen.suspect()
	if seen.state != serverWorking || seen.process != p.process {
		p.process, p.workingSince = seen.process, now
	}
	if seen.state == serverFailing && p.failingSince.IsZero() {
		p.failingSince = now
	}
	if seen.state == serverWorking && now.Sub(p.workingSince) >= stableFor || seen.state == serverFailing && now.Sub(p.failingSince) >= graceFor {
		return seen.state
	}
	return serverStarting
}

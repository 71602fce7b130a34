package rollout

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

const (
	// StableFor is how long a new server must stay ready. A server can answer its first probe, and crash on the first
	// request.
	StableFor = 10 * time.Second
	// provenAfter is how long a server must have been ready to need no watching. It exceeds StableFor, because
	// clocks differ.
	provenAfter = time.Minute
	// graceFor is how long a problem may last. Kubernetes and the function repeat a failed pull or a refused write.
	graceFor = 30 * time.Second
)

// reasonOldServer is a wait that the function has no reason for.
const reasonOldServer = "OldServer"

// A State says how far a server is from working with an image.
type State int

// States of a server.
const (
	Starting State = iota
	Working
	Failing
)

// An Observation of a server at one moment.
type Observation struct {
	State State
	// Reason and Message say why the server does not work with the image.
	Reason, Message string
	// Pod is the name of the Pod for the image, if there is one. Its process changes with each start of the server.
	Pod     string
	Process Process
	// Proven: the server has been ready for a long time.
	Proven bool
}

// A Process of a server, by the UID of its Pod.
type Process struct {
	Pod      string
	Restarts int32
}

// suspect tells whether the server has a problem, or has had one. Kubernetes may still correct it.
func (s Observation) suspect() bool {
	return s.State == Failing || s.Process.Restarts > 0 ||
		s.Reason == string(finding.PodNotReady) || s.Reason == string(finding.PodFailed)
}

// Sight a server that should work with an image.
func Sight(v *live.View, image string) Observation {
	running, exists := processOf(v, image)
	seen := stateOf(v, exists && serves(v, image))
	if exists {
		seen.Pod, seen.Process = v.Pod.GetName(), running
	}
	return seen
}

// stateOf a server, which may answer with the new image already.
func stateOf(v *live.View, answers bool) Observation {
	ready := live.ConditionOf(v.XR, string(finding.ServerReady))
	if reason, message := damage(v); reason != "" {
		return Observation{State: Failing, Reason: reason, Message: message}
	}
	if answers && ready.Status == "True" {
		since, err := time.Parse(time.RFC3339, ready.Since)
		return Observation{State: Working, Proven: err == nil && v.Now.Sub(since) > provenAfter}
	}
	now := status.Of(v)
	if now.Attention == "" || IsAboutSize(now.Attention) {
		return Observation{Reason: reasonOldServer, Message: "The old server still runs."}
	}
	out := Observation{Reason: now.Attention, Message: now.Headline + " " + explainAdvice(v)}
	if finding.Lookup(finding.Reason(now.Attention)).Level == finding.Problem {
		out.State = Failing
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
func processOf(v *live.View, image string) (Process, bool) {
	pod := corev1.Pod{}
	if v.Pod == nil || reconcile.Decode(v.Pod, &pod) != nil {
		return Process{}, false
	}
	expected := admitted(v, image)
	hasImage := func(c corev1.Container) bool { return c.Name == objects.Container && c.Image == expected }
	if !slices.ContainsFunc(pod.Spec.Containers, hasImage) {
		return Process{}, false
	}
	return Process{Pod: string(pod.UID), Restarts: protocol.ContainerStatus(pod, objects.Container).RestartCount}, true
}

// serves tells whether the Pod answers with an image. The function must have seen the same Pod: it reports what the
// agent found in the data.
func serves(v *live.View, image string) bool {
	return v.Pod.GetDeletionTimestamp() == nil && live.IsServing(v.Pod) &&
		live.ConditionOf(v.XR, string(finding.UpgradeBlocked)).Reason != string(finding.ImageRewritten) &&
		v.Chroma.Status.Image == admitted(v, image) && v.Chroma.Status.PodUID == string(v.Pod.GetUID())
}

// damage that the agent found in the data, if any.
func damage(v *live.View) (reason, message string) {
	intact := live.ConditionOf(v.XR, string(finding.DataIntact))
	if finding.DataIntact.Fails(intact.Status, finding.Reason(intact.Reason)) {
		return intact.Reason, intact.Message
	}
	return "", ""
}

// IsChecked tells whether the agent has a result for the data.
func IsChecked(v *live.View) bool {
	intact := live.ConditionOf(v.XR, string(finding.DataIntact))
	return intact.Status == "True" || intact.Status == "False"
}

// Unchecked says why the agent has not checked the data. Empty: it has, or it runs but does not know the data
// format, which protectionNotes announces.
func Unchecked(v *live.View) string {
	intact, now := live.ConditionOf(v.XR, string(finding.DataIntact)), v.Chroma.Status
	if intact.Reason == string(finding.LeftInWAL) { // The Pod has no agent.
		return intact.Message
	}
	if intact.Reason != string(finding.NotChecked) {
		return ""
	}
	version, err := compatibility.ParseVersion(now.DataProduct, now.DataVersion)
	if now.Volume != nil && err == nil && compatibility.FormatOf(version) == compatibility.FormatUnknown {
		return ""
	}
	return intact.Message
}

// Trouble of a Chroma before its upgrade, if any. Afterwards, it would look like a failure of the new image.
func Trouble(v *live.View) (reason, message string) {
	if now := status.Of(v); !now.Healthy {
		return now.Attention, now.Headline + " " + explainAdvice(v)
	}
	return damage(v)
}

func explainAdvice(v *live.View) string {
	return "To see why: kubectl chroma explain " + change.Arguments(v.Object)
}

// A StabilityCheck decides from the observations of a new server whether it has passed or failed.
type StabilityCheck struct {
	// process that has worked since workingSince.
	process      Process
	workingSince time.Time
	// failingSince is the first problem. A server that crashes is ready or starting in between.
	failingSince time.Time
	// HadTrouble: an observation was suspect, or the new Pod was replaced.
	HadTrouble bool
}

// After another observation, the server has passed, has failed, or is still starting.
func (p *StabilityCheck) After(seen Observation, now time.Time) State {
	// The function can replace a failed Pod between two observations.
	replaced := p.process.Pod != "" && p.process.Pod != seen.Process.Pod
	p.HadTrouble = p.HadTrouble || replaced || seen.suspect()
	if seen.State != Working || seen.Process != p.process {
		p.process, p.workingSince = seen.Process, now
	}
	if seen.State == Failing && p.failingSince.IsZero() {
		p.failingSince = now
	}
	if seen.State == Working && now.Sub(p.workingSince) >= StableFor ||
		seen.State == Failing && now.Sub(p.failingSince) >= graceFor {
		return seen.State
	}
	return Starting
}

// IsAboutSize says whether a reason of UpgradeBlocked is about the size of the PVC. It holds back no image.
func IsAboutSize(why string) bool {
	aboutSize := []finding.Reason{finding.StorageNotShrunk, finding.StorageNotGrown, finding.StorageFixed}
	return slices.Contains(aboutSize, finding.Reason(why))
}

package singlenode

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Clients reach the server only through the proxy. After its second crash, the kubelet waits for up to five minutes
// before it starts the proxy again. A new Pod ends that wait.

const (
	// restartTimeout is how long the kubelet needs for a container that it restarts at once. During a back-off, it can
	// go on reporting the container as terminated.
	restartTimeout = 5 * time.Second
	// listenTimeout limits the wait for the port of a running proxy. It opens before the server answers.
	listenTimeout = 30 * time.Second
	// leastAgeAfterCrash and leastAgeAfterFailure limit how often the function replaces a Pod because of its proxy. For a
	// proxy that never served, a new Pod is only better than the kubelet's longest back-off.
	leastAgeAfterCrash, leastAgeAfterFailure = time.Minute, 5 * time.Minute
)

// A proxyState says whether the proxy keeps clients from a running server.
type proxyState int

const (
	// proxyFine also stands for a proxy that is starting, and for a Pod without a proxy or a running server.
	proxyFine proxyState = iota
	// proxyRestarting has ended, and the kubelet starts it again at once.
	proxyRestarting
	// proxyKeptWaiting has served, and is now in a back-off.
	proxyKeptWaiting
	// proxyNeverServed is in a back-off, and no request has passed it.
	proxyNeverServed
	// proxyNotListening runs without opening its port, for example because agent.image has another version.
	proxyNotListening
)

// proxy returns the status of the proxy's container. It is nil without a proxy, and before the kubelet reports it.
func (p *serverPod) proxy() *corev1.ContainerStatus {
	if !objects.HasProxy(p.Pod) {
		return nil
	}
	return statusOf(p.Status.ContainerStatuses, objects.Watch)
}

func (p *serverPod) proxyState(now time.Time) proxyState {
	proxy, server := p.proxy(), p.server()
	if proxy == nil || !p.runs() || protocol.Ended(p.Pod) {
		return proxyFine
	}
	if running := proxy.State.Running; running != nil {
		// A restarted kubelet repeats the startup probes, and the Pod is unready for a moment.
		unready := protocol.PodCondition(p.Pod, corev1.PodReady).LastTransitionTime
		if !ptr.Deref(proxy.Started, true) && min(now.Sub(running.StartedAt.Time), now.Sub(unready.Time)) > listenTimeout {
			return proxyNotListening
		}
		return proxyFine
	}
	since, ranLong := server.State.Running.StartedAt, false
	if ended := protocol.Terminated(*proxy); ended != nil {
		since = ended.FinishedAt
		ranLong = !ended.StartedAt.IsZero() && ended.FinishedAt.Sub(ended.StartedAt.Time) > listenTimeout
	}
	backsOff := proxy.State.Waiting != nil && proxy.State.Waiting.Reason == "CrashLoopBackOff"
	switch {
	case findingOf(*proxy).None():
		return proxyFine
	case !backsOff && now.Sub(since.Time) <= restartTimeout:
		return proxyRestarting
	// The startup probe of the server passes through the proxy. It proves nothing after a restart of the server, or
	// while the server migrates its data.
	case ptr.Deref(server.Started, false), server.RestartCount > 0, ranLong:
		return proxyKeptWaiting
	// A Pod without the agent is too high a price for one failed pull or start.
	case !backsOff && now.Sub(since.Time) <= pullTimeout:
		return proxyRestarting
	}
	return proxyNeverServed
}

// proxyFailure says why the proxy of a Pod has never served. Empty: it has, or still can.
func (p *serverPod) proxyFailure(now time.Time) string {
	switch p.proxyState(now) {
	case proxyNeverServed:
		return fmt.Sprintf("The agent's proxy did not start (%s).", findingOf(*p.proxy()).Reason)
	case proxyNotListening:
		return "The agent started no proxy. Its image may be older than the function."
	case proxyFine, proxyRestarting, proxyKeptWaiting:
	}
	return ""
}

// proxyFinding says why clients cannot reach a running server. None: the proxy is not the cause.
func (w world) proxyFinding() finding.Finding {
	switch failure := w.pod.proxyFailure(w.Now); {
	case failure != "" && w.needsAgent():
		return finding.Finding{Reason: finding.ProxyFailed, Detail: failure}
	case failure != "":
		return finding.Finding{Reason: finding.ProxyDown, Detail: failure + " The next Pod has no agent."}
	case w.pod.proxyState(w.Now) == proxyFine:
		return finding.Finding{}
	}
	found := finding.New(finding.ProxyDown, nil)
	if findingOf(*w.pod.proxy()).Reason == finding.OOMKilled {
		found.Detail = "The proxy used more memory than its limit."
		found = found.In(finding.KilledProxy)
	}
	return found
}

// restartForProxy changes a plan that keeps the Pod, if the kubelet keeps the proxy waiting.
func (a assessment) restartForProxy(plan podPlan) podPlan {
	state, leastAge := a.pod.proxyState(a.Now), leastAgeAfterCrash
	if state == proxyNeverServed {
		leastAge = leastAgeAfterFailure
	}
	if plan.policy != protocol.Keep || state != proxyKeptWaiting && state != proxyNeverServed {
		return plan
	}
	// A restore or a repair before the containers can take long, so it does not count.
	_, prepared := reportIn(a.pod.Status.InitContainerStatuses, objects.Prepare)
	if min(a.Now.Sub(a.pod.CreationTimestamp.Time), a.Now.Sub(prepared.Time)) < leastAge {
		return plan
	}
	plan, held := a.restart(plan)
	switch why := cmp.Or(held.Waits, held.NoAgent); {
	case plan.policy == protocol.Delete:
		plan.server = plan.server.Adding("The kubelet kept its proxy waiting after a crash.")
	case why != "":
		plan.server = plan.server.Adding("The function cannot replace the Pod yet. " + why)
	}
	return plan
}

// Package compaction follows a user's request to compact the data, from the annotation to its result.
//
// Each new Pod gets the request, until the request has ended. The decider restarts only a Pod that lacks the request,
// and whose agent has reported that the volume does not know it. So one request restarts the server at most once.
package compaction

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Input is what a compaction depends on.
type Input struct {
	// Request is the value of the annotation.
	Request    string
	Hibernated bool
	Agent      Agent
	// Remembered are the results in the status.
	Remembered Results
	Now        time.Time
}

// An AgentState says whether the agent can still answer its request.
type AgentState int

// States of the agent.
const (
	// AgentIdle has not started, or has ended.
	AgentIdle AgentState = iota
	// AgentWorking is preparing the volume.
	AgentWorking
)

// An Agent prepares the volume in the current Pod. The zero Agent has no request.
type Agent struct {
	// Request is the one in its arguments.
	Request string
	Image   string
	State   AgentState
	// Leaving says that its Pod has ended or is being deleted, so that the next Pod gets the request.
	Leaving bool
	// Report is nil until the agent has ended.
	Report *chroma.VolumeStatus
	// Failure says why the agent cannot finish. Empty: it still can.
	Failure string
}

// A Compaction is the state of all requests in one reconciliation.
type Compaction struct {
	in      Input
	results Results
}

// Observe adds what the agent has reported to the remembered results.
func Observe(in Input) Compaction {
	results := in.Remembered
	if report := in.Agent.Report; report != nil {
		results = results.with(report.Compact)
	}
	if results.progressOf(in.Agent.Request) == chroma.CompactPending {
		results = results.with(in.unanswered())
	}
	if slices.Contains(results.Earlier, in.Request) {
		results = results.remembering(in.Request)
	}
	return Compaction{in: in, results: results}
}

// unanswered returns the result of a request that the agent will never answer. Nil: this Pod or the next one still can.
func (in Input) unanswered() *chroma.CompactResult {
	agent := in.Agent
	switch report := agent.Report; {
	case agent.Leaving:
		return nil
	case agent.Failure != "":
		return in.result(agent.Request, chroma.CompactFailed, agent.Failure)
	case report == nil, report.State == chroma.VolumeRefused:
		return nil
	case report.HadNoData():
		return in.result(agent.Request, chroma.CompactErased, "The volume was empty.")
	case report.State == chroma.VolumeNotChecked, report.State == chroma.VolumeDatabaseDamaged:
		return in.result(agent.Request, chroma.CompactFailed, cmp.Or(report.Message, "The agent could not read the volume."))
	}
	return in.result(agent.Request, chroma.CompactUnsupported,
		fmt.Sprintf("The agent %s is too old: update or remove agent.image "+
			"in the installation's settings (the chart's value input, or install --input).", agent.Image))
}

func (in Input) result(request string, state chroma.CompactState, message string) *chroma.CompactResult {
	ended := metav1.NewTime(in.Now.UTC().Truncate(time.Second))
	return &chroma.CompactResult{Request: request, State: state, Message: message, Time: &ended}
}

// Pending returns the request that has not ended. Empty: there is none.
func (c Compaction) Pending() string {
	if c.results.progressOf(c.in.Request) != chroma.CompactPending {
		return ""
	}
	return c.in.Request
}

// NeedsRestart says whether the current Pod lacks the pending request.
func (c Compaction) NeedsRestart() bool {
	return c.Pending() != "" && c.Pending() != c.in.Agent.Request
}

// IsRemembered says whether the status has a result for the agent's request. Only then does the next Pod go without
// this request.
func (c Compaction) IsRemembered() bool {
	return c.in.Remembered.progressOf(c.in.Agent.Request) == chroma.CompactDone
}

// Running describes the request that the agent is working on. None: it is not working on one.
func (c Compaction) Running() finding.Finding {
	request := c.in.Agent.Request
	if c.in.Agent.State != AgentWorking || c.results.progressOf(request) != chroma.CompactPending {
		return finding.Finding{}
	}
	return finding.New(finding.Compacting, finding.Facts{"request": request})
}

// A HeldRestart says, in sentences, why the decider keeps a Pod that lacks the request. The zero value holds nothing.
type HeldRestart struct {
	// Waits names what keeps the next server from starting. The request stays pending.
	Waits string
	// NoAgent says why no agent would carry out the request. This ends the request.
	NoAgent string
}

// Decide returns the condition Compacted, from the first request on. It also returns the results that the status must
// remember.
func (c Compaction) Decide(in feature.Input, held HeldRestart) (feature.Result, Results) {
	results := c.results
	if held.NoAgent != "" {
		results = results.with(c.in.result(c.Pending(), chroma.CompactUnsupported, held.NoAgent))
	}
	status, found := metav1.ConditionUnknown, c.Running()
	switch progress := results.progressOf(c.in.Request); {
	case !found.None():
	case progress == chroma.CompactInvalid:
		status, found = metav1.ConditionFalse, finding.New(
			finding.CompactInvalid,
			finding.Facts{"rule": chroma.CompactRequestRule},
		)
	case progress == chroma.CompactPending:
		found = finding.Finding{
			Reason: finding.CompactPending,
			Facts:  finding.Facts{"request": c.in.Request},
			Detail: held.Waits,
		}
		if c.in.Hibernated {
			found.Detail = "The Chroma is hibernated."
		}
	case results.Last != nil:
		status, found = protocol.Status(results.Last.State == chroma.CompactErased), Finding(*results.Last)
	case !in.Previous.Exists():
		return feature.Result{}, results
	default:
		found = finding.New(finding.CompactNotRequested, nil)
	}
	return feature.Result{Conditions: in.Report(finding.Compacted, status, found)}, results
}

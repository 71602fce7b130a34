package protocol

import (
	"cmp"
	"maps"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// How Crossplane 2.3 reports a refused write, in the condition Synced of the next reconciliation.
const (
	// unsyncedPrefix begins the list of the resources that the API server found invalid. The reconciliation went on, and
	// only an event has the API server's message.
	unsyncedPrefix = "Unsynced resources: "
	// refusedPrefix precedes the quoted role and the API server's message for any other refusal. It need not come first:
	// Crossplane puts text of its own before it when its ServiceAccount lacks a verb.
	refusedPrefix = "cannot apply composed resource "
)

// A Refusal is a write that the API server refused and that has not succeeded since.
type Refusal struct {
	chroma.Retry

	// Wait before the next try. Zero: the write can be tried now.
	Wait time.Duration
}

// Finding about the refusal. The API server's message about an invalid object is in an event of the composite only: the
// facts xr and events say where.
func (r Refusal) Finding(why finding.Reason, composite Owner) finding.Finding {
	found := finding.Finding{Reason: why, Detail: r.Message}
	if r.Message == "" {
		found.Facts = finding.Facts{
			"xr":     strings.ToLower(composite.Kind) + "." + groupOf(composite.APIVersion) + "/" + composite.Name,
			"events": cmp.Or(composite.Namespace, metav1.NamespaceDefault), // Events of cluster-scoped objects are there.
		}
	}
	return found
}

// LastRefused says whether the API server refused a resource in the last reconciliation.
func (s State) LastRefused(role string) bool {
	synced := conditionOf(s.Conditions, "Synced")
	_, refused := reported(synced.Message)[role]
	return refused && synced.Status == metav1.ConditionFalse
}

// refusalsOf the resources, by role: those that the last reconciliation reports, and earlier ones that still last.
func refusalsOf(in Input, synced string) map[string]Refusal {
	known := make(map[string]chroma.Retry, len(in.Retries))
	for _, retry := range in.Retries {
		known[retry.Role] = retry
	}
	now := metav1.NewTime(in.Now.UTC().Truncate(time.Second))
	for role, message := range reported(synced) {
		retry, content := known[role], in.Content[role]
		switch {
		case retry.Refused != content:
			// The API server refused the new content. The earlier content was not tried again.
			retry = chroma.Retry{Role: role, Attempts: 1, Last: now, Refused: content}
		case in.Now.Sub(retry.Last.Time) >= in.backoff(retry):
			retry.Attempts, retry.Last, retry.Tried = retry.Attempts+1, now, false
		}
		if message != "" {
			retry.Message = message
		}
		known[role] = retry
	}
	refusals := make(map[string]Refusal, len(known))
	for role, retry := range known {
		refusals[role] = Refusal{Retry: retry, Wait: max(0, in.backoff(retry)-in.Now.Sub(retry.Last.Time))}
	}
	maps.DeleteFunc(refusals, func(role string, refused Refusal) bool {
		content := in.Content[role]
		return content == "" || refused.Refused != content || refused.Wait == 0 && in.Observed[role] != nil && refused.Tried
	})
	return refusals
}

// reported roles of a refused write, with the API server's message where it is known.
func reported(synced string) map[string]string {
	if list, ok := strings.CutPrefix(synced, unsyncedPrefix); ok {
		roles := map[string]string{}
		for role := range strings.SplitSeq(list, ", ") {
			// Crossplane names three at most: "a, b, and c" or "a, b, c, and 2 more".
			role = strings.TrimPrefix(role, "and ")
			if !strings.HasSuffix(role, " more") {
				roles[role] = ""
			}
		}
		return roles
	}
	_, rest, ok := strings.Cut(synced, refusedPrefix)
	if !ok {
		return nil
	}
	quoted, err := strconv.QuotedPrefix(rest)
	if err != nil {
		return nil
	}
	role, err := strconv.Unquote(quoted)
	if err != nil {
		return nil
	}
	return map[string]string{role: strings.TrimPrefix(rest[len(quoted):], ": ")}
}

// backoff before the next try of a refused write. The wait after a trial only keeps its refusal from counting twice.
func (in Input) backoff(retry chroma.Retry) time.Duration {
	const afterTrial = 2 * time.Second
	trials := in.Trials[retry.Role]
	if trials > 0 && retry.Attempts <= trials {
		return afterTrial
	}
	return Backoff(retry.Attempts - trials)
}

// Backoff before the next try of a write that was refused some times: 10 s, 20 s, 40 s, then a minute.
func Backoff(attempts int32) time.Duration {
	if attempts > 3 {
		return time.Minute
	}
	return 10 * time.Second << max(0, attempts-1)
}

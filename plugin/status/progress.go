package status

import (
	"cmp"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// progressOf a line in the agent's log.
func progressOf(progress *report.Progress) *v1.Progress {
	if progress == nil {
		return nil
	}
	return &v1.Progress{Step: string(progress.Step), Collection: progress.Collection, Done: progress.Done, Total: progress.Total}
}

// DescribeProgress returns a line of the agent's log in words.
func DescribeProgress(progress *report.Progress) string { return work(progressOf(progress)) }

// startLines remembers how far the start of a Pod has come. Between two steps, neither the log nor the condition names one.
type startLines struct {
	// step is from the agent's log, and detail from the condition.
	step, detail string
	// ordinary is the present step of each start, and since is when it began.
	ordinary string
	since    time.Time
}

// line for a status. prepared says that the agent's work before the start is done.
func (l *startLines) line(s Model, prepared bool, now time.Time) string {
	switch {
	case s.Pod != nil && s.Pod.Progress != nil:
		l.step = "The agent is " + work(s.Pod.Progress) + "."
	case s.Pod == nil || s.Attention != string(finding.PodStarting):
		l.step, l.detail = "", ""
	case s.cause.Detail != "":
		l.detail = s.Headline
	case prepared && cmp.Or(l.step, l.detail) != "":
		return stepStarting
	}
	ordinary := ordinaryStepOf(s)
	if s.Attention == "" || ordinary == stepChanging { // Between two steps, the last one stays.
		ordinary = cmp.Or(l.ordinary, stepChanging)
	}
	if ordinary != l.ordinary {
		l.ordinary, l.since = ordinary, now
	}
	if now.Sub(l.since) >= UsualWait && s.Attention != "" {
		ordinary = ""
	}
	return cmp.Or(l.step, l.detail, ordinary, s.Headline)
}

// work of the agent as text. It has a percentage, because --watch prints each change. Empty: the agent does not say what it does.
func work(progress *v1.Progress) string {
	if progress == nil {
		return ""
	}
	var step, total string
	switch report.Step(progress.Step) {
	case report.StepWaitForVolume:
		step = "waiting until no other server on the node uses the volume"
	case report.StepDownload:
		step, total = "downloading the backup", words.Size(progress.Total)
	case report.StepReadForCheck:
		step, total = "reading the backup to check it", words.Size(progress.Total)
	case report.StepReplay:
		step, total = "adding the steps of the continuous backup", words.Count(progress.Total, "write")
	case report.StepCheckDatabase:
		step, total = "checking the database", words.Count(progress.Total, "table")
	case report.StepCheckIndexes:
		step, total = "checking the indexes", words.Count(progress.Total, "collection")
	case report.StepCompleteLog:
		step, total = "completing the log", words.Count(progress.Total, "record")
	case report.StepBuildIndex:
		step, total = "building the index", words.Count(progress.Total, "record")
	case report.StepCompleteHistory:
		step, total = "completing the history", words.Count(progress.Total, "collection")
	case report.StepRemoveLists:
		step, total = "removing the lists of deleted collections", words.Count(progress.Total, "record")
	case report.StepRewind:
		step, total = "undoing the later writes", words.Count(progress.Total, "record")
	case report.StepCompactLog:
		step, total = "erasing deleted data", words.Count(progress.Total, "collection")
	case report.StepIndexDocuments:
		step = "building the full-text index"
	case report.StepShrinkDatabase:
		step = "shrinking the database"
	default: // The agent is newer than the plugin.
		step, total = "at the step "+progress.Step, words.Number(progress.Total)
	}
	if progress.Collection != "" {
		step += fmt.Sprintf(" (collection %q)", progress.Collection)
	}
	if progress.Total <= 0 {
		return step
	}
	if progress.Done == 0 { // A short step prints only this line, and 0 % would look stuck.
		return step + ", " + total + " to go"
	}
	return fmt.Sprintf("%s, %d %% of %s", step, 100*min(progress.Done, progress.Total)/progress.Total, total)
}

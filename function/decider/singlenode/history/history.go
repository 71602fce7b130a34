// Package history says whether users can restore each second that they expect to.
package history

import (
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Volume is what the agent has reported about the history.
type Volume int

// States of the volume.
const (
	// Unchanged means that the agent keeps what the spec asks for, or has not reported.
	Unchanged Volume = iota
	// Shortened means that the agent gave up old states to free space.
	Shortened
)

// Decide returns the condition HistoryKept, from the first warning on.
func Decide(in feature.Input, spec chroma.ChromaSpec, volume Volume) feature.Result {
	found := judge(spec, volume)
	kept := found.Level() == finding.Good
	if kept && !in.Previous.Exists() {
		return feature.Result{}
	}
	return feature.Result{Conditions: in.Report(finding.HistoryKept, protocol.Status(kept), found)}
}

// judge says what keeps users from restoring each second. 0s gets a warning too: elsewhere, it often means "no limit".
func judge(spec chroma.ChromaSpec, volume Volume) finding.Finding {
	history, keepsLog, gap := spec.Storage.HistoryOrDefault(), ptr.Deref(spec.Storage.KeepLog, true), time.Duration(0)
	if spec.Backup != nil {
		gap = longestGap(spec.Backup.Schedule)
	}
	facts := finding.Facts{"history": durationText(history), "gap": durationText(gap)}
	switch {
	case !keepsLog && spec.Storage.History != nil && history > 0:
		return finding.New(finding.HistoryWithoutLog, nil)
	case keepsLog && volume == Shortened:
		return finding.New(finding.HistoryShortened, facts)
	case history < gap:
		return finding.New(finding.HistoryTooShort, facts)
	}
	return finding.New(finding.HistoryAsSpecified, nil)
}

// durationText returns a duration as users write it: 48h, and not 48h0m0s.
func durationText(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

// longestGap returns the longest time between two runs of a cron schedule, without daylight saving time. Zero: the
// schedule is invalid, or never runs.
func longestGap(schedule string) time.Duration {
	if strings.Contains(schedule, "=") {
		return 0 // The parser panics on TZ= without a space after it.
	}
	parsed, _ := cron.ParseStandard(schedule) // The API server refuses the CronJob of an invalid schedule.
	runs, valid := parsed.(*cron.SpecSchedule)
	if !valid {
		return 0
	}
	// Each day with runs has the same ones. So the times and the days are searched apart, which takes thousands of steps
	// instead of millions.
	const day, all = 24 * time.Hour, ^uint64(0)
	runs.Location = time.UTC
	times, days := *runs, *runs
	times.Dom, times.Month, times.Dow = all, all, all
	days.Hour, days.Minute = 1, 1
	// Eight years have each date on almost each weekday. Most schedules repeat after a week.
	period := 8 * 366 * day
	const eachDay, eachMonth = 1<<32 - 2, 1<<13 - 2 // Their bits begin at 1.
	if runs.Dom&eachDay == eachDay && runs.Month&eachMonth == eachMonth {
		period = 15 * day
	}
	betweenTimes, firstToLast := gapWithin(&times, day)
	betweenDays, _ := gapWithin(&days, period)
	if betweenDays == 0 {
		return 0
	}
	return max(betweenTimes, betweenDays-firstToLast)
}

// gapWithin searches a period that begins at midnight. It returns the longest time between two runs, and the time from
// the first run to the last one.
func gapWithin(schedule cron.Schedule, period time.Duration) (longest, firstToLast time.Duration) {
	begin := time.Date(2024, time.January, 1, 0, 0, 0, 0, time.UTC)
	first := schedule.Next(begin.Add(-time.Second))
	last := first
	for next := schedule.Next(last); !next.IsZero() && next.Sub(begin) < period; next = schedule.Next(last) {
		longest, last = max(longest, next.Sub(last)), next
	}
	return longest, last.Sub(first)
}

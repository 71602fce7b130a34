package values

import (
	"strings"
	"time"
)

// An inserted vector is only in memory. Indexing makes it searchable, and only then a save writes it to the volume.

// A Timer says when a step runs while the agents are up. With the zero value, it never runs.
type Timer struct {
	// Interval is the shortest one of the index manager and the agents. 0: they do not run the step.
	Interval time.Duration
	// Schedule is that of a CronJob that runs the step.
	Schedule string
}

// Never says whether the step runs only when an agent stops.
func (t Timer) Never() bool { return t == Timer{} }

// String says when the step runs, as a part of a sentence.
func (t Timer) String() string {
	switch {
	case t.Interval > 0:
		return "every " + strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(t.Interval.String())
	case t.Schedule != "":
		return `on the schedule "` + t.Schedule + `"`
	}
	return "never"
}

// SaveIntervalPath has the interval at which the index manager saves. Vald never uses auto_save_index_wait_duration.
const SaveIntervalPath = "manager.index.indexer.auto_save_index_duration_limit"

// Saves returns when the agents write their indexed vectors to disk.
func (v Values) Saves() Timer {
	if v.IndexPath() == "" {
		return Timer{}
	}
	return Timer{
		Interval: Shortest(v.ofManager(SaveIntervalPath, "3h"), v.duration("agent.ngt.auto_save_index_duration", "35m"), v.agentLimit()),
		Schedule: v.schedule("manager.index.saver", "0 */3 * * *"),
	}
}

// Indexing returns when the agents index all new vectors, however few they are.
func (v Values) Indexing() Timer {
	out := Timer{
		Interval: Shortest(v.ofManager("manager.index.indexer.auto_index_duration_limit", "30m"), v.agentLimit()),
		Schedule: v.schedule("manager.index.creator", "* * * * *"),
	}
	// The check skips an agent with fewer new vectors than auto_index_length.
	if v.Number("manager.index.indexer.auto_index_length", 100) == 1 {
		out.Interval = Shortest(out.Interval, v.ofManager("manager.index.indexer.auto_index_check_duration", "1m"))
	}
	return out
}

// agentLimit is the interval at which an agent both indexes and saves by itself.
func (v Values) agentLimit() time.Duration {
	return v.duration("agent.ngt.auto_index_duration_limit", "24h")
}

func (v Values) ofManager(path, otherwise string) time.Duration {
	if !v.Flag("manager.index.enabled", true) {
		return 0
	}
	return v.duration(path, otherwise)
}

func (v Values) duration(path, otherwise string) time.Duration {
	duration, _ := time.ParseDuration(v.Text(path, otherwise)) // A component does not start with a wrong duration.
	return duration
}

func (v Values) schedule(job, otherwise string) string {
	if !v.Flag(job+".enabled", false) || v.Flag(job+".suspend", false) {
		return ""
	}
	return v.Text(job+".schedule", otherwise)
}

// Shortest returns the shortest positive interval, or 0. In Vald, any other interval switches a timer off.
func Shortest(intervals ...time.Duration) (shortest time.Duration) {
	for _, interval := range intervals {
		if interval > 0 && (shortest == 0 || interval < shortest) {
			shortest = interval
		}
	}
	return shortest
}

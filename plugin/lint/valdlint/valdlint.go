// Package valdlint finds values of a ValdRelease that the API accepts, but with which Vald crashes or searches badly.
package valdlint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// Paths of the values that a field of a ValdOperatorRelease sets.
const (
	dimension     = "agent.ngt.dimension"
	distanceType  = "agent.ngt.distance_type"
	objectType    = "agent.ngt.object_type"
	creationEdges = "agent.ngt.creation_edge_size"
	searchEdges   = "agent.ngt.search_edge_size"
	indexDuration = "manager.index.indexer.auto_index_check_duration"
)

// Problems judges the values of a generated ValdRelease. The overlay shows which field the user has to correct.
func Problems(release, overlay values.Values) []manifest.Problem {
	problems := slices.Concat(index(release), types(release), texts(release, ""), sidecar(release), slowIndexing(release))
	for i := range problems {
		problems[i].Field = fieldOf(problems[i].Field, overlay)
	}
	return problems
}

// Nulls warns of the nulls in a whole overlay. Whether they reach the cluster depends on the tool that applies them.
func Nulls(overlay map[string]any) []manifest.Problem {
	paths := nulls(overlay, "")
	if len(paths) == 0 {
		return nil
	}
	return []manifest.Problem{warnf("spec.vectorEngine.vald.overlay",
		"a plain kubectl apply drops the null of %s: use kubectl apply --server-side", strings.Join(paths, ", "))}
}

func nulls(object map[string]any, at string) (paths []string) {
	for _, key := range slices.Sorted(maps.Keys(object)) {
		switch value := object[key].(type) {
		case nil:
			paths = append(paths, at+key)
		case map[string]any:
			paths = append(paths, nulls(value, at+key+".")...)
		}
	}
	return paths
}

func fieldOf(path string, overlay values.Values) string {
	const prefix = "spec.vectorEngine.vald."
	field, mapped := map[string]string{
		dimension: "agent.ngt.dimension", creationEdges: "agent.ngt.creationEdgeSize", searchEdges: "agent.ngt.searchEdgeSize",
		distanceType: "agent.ngt.distanceType", objectType: "agent.ngt.objectType",
		indexDuration: "indexer.indexDuration", "manager.index.indexer.auto_save_index_wait_duration": "indexer.saveDuration",
		"manager.index.creator.schedule": "indexer.indexSchedule", "manager.index.saver.schedule": "indexer.saveSchedule",
	}[path]
	switch {
	case overlay.At(path) != nil:
		return prefix + "overlay.spec." + path
	case mapped:
		return prefix + field
	}
	return "spec." + path + " of the ValdRelease, from the settings of the Composition"
}

func refusef(path, format string, args ...any) manifest.Problem {
	return manifest.Problem{Field: path, Message: fmt.Sprintf(format, args...)}
}

func warnf(path, format string, args ...any) manifest.Problem {
	return manifest.Problem{Field: path, Message: fmt.Sprintf(format, args...), Warning: true}
}

func index(release values.Values) (problems []manifest.Problem) {
	// NGT keeps edge sizes in 16 bits. For a search, 0, -1 and -2 select modes of NGT.
	const mostEdges, lowestMode, fewEdges, goodEdges = 1<<15 - 1, -2, 10, 50
	if size := release.Index().Dimension; size < 2 || size > valdclient.MaxDimension {
		problems = append(problems, refusef(dimension,
			"Vald cannot take vectors of dimension %d: use the length of your vectors, from 2 to %d", size, valdclient.MaxDimension))
	}
	if size := release.Number(creationEdges, goodEdges); size < 1 || size > mostEdges {
		problems = append(problems, refusef(creationEdges, "a vector cannot have %d edges: use 1 to %d, like 20", size, mostEdges))
	}
	switch size := release.Number(searchEdges, goodEdges); {
	case size < lowestMode || size > mostEdges:
		problems = append(problems, refusef(searchEdges, "with %d, an agent crashes when it indexes: use 1 to %d, like 50", size, mostEdges))
	case size > 0 && size <= fewEdges:
		problems = append(problems, warnf(searchEdges, "with %d, searches miss many of the nearest vectors: use 100, or remove the field", size))
	}
	return problems
}

func types(release values.Values) []manifest.Problem {
	distance, object := release.Index().DistanceType, release.Index().ObjectType
	switch flaw := valdclient.FlawOf(distance, object); {
	case flaw != nil:
		return []manifest.Problem{refusef("agent.ngt."+flaw.Key,
			"with %s and %s, the index %s: use %s", object, distance, flaw.Effect, flaw.Fix)}
	case valdclient.ComparesBits(distance) && object != "uint8":
		return []manifest.Problem{warnf(objectType, "%s compares the bits of floating-point numbers: use uint8", distance)}
	}
	return nil
}

var (
	durationKey = regexp.MustCompile(`^([a-z_]+_)?(duration|duration_limit|timeout)$`)
	// freeMap matches the keys of maps whose own keys belong to the user.
	freeMap = regexp.MustCompile(`(?i)(annotations|labels|selector)$`)
	// variable matches a value that Vald reads from the environment.
	variable = regexp.MustCompile(`^_.+_$`)
)

// texts finds the durations and schedules of enabled components that cannot be parsed.
func texts(object map[string]any, at string) (problems []manifest.Problem) {
	if !values.Values(object).Flag("enabled", true) && at != "manager.index." { // Its CronJobs run without the index manager.
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		child, isObject := object[key].(map[string]any)
		switch text, _ := object[key].(string); {
		case isObject && !freeMap.MatchString(key):
			problems = append(problems, texts(child, at+key+".")...)
		case text == "":
		case durationKey.MatchString(key) && !isDuration(text):
			problems = append(problems, refusef(at+key, "Vald cannot read the duration %q: use the units ms, s, m and h, like 1h30m", text))
		case key == "schedule" && !isSchedule(text):
			problems = append(problems, refusef(at+key, `a CronJob cannot have the schedule %q: use five fields, like "*/5 * * * *"`, text))
		}
	}
	return problems
}

func isDuration(text string) bool {
	_, err := time.ParseDuration(text)
	return err == nil || variable.MatchString(text)
}

func isSchedule(text string) bool {
	if strings.Contains(text, "TZ") { // The API server refuses a time zone here, and the parser can panic on it.
		return false
	}
	_, err := cron.ParseStandard(text)
	return err == nil
}

func sidecar(release values.Values) []manifest.Problem {
	const enabled = "agent.sidecar.enabled"
	if !release.Flag(enabled, false) {
		return nil
	}
	return []manifest.Problem{refusef(enabled, "Vald's chart v1.8.0 fails to render the sidecar: remove it, and use persistentVolume")}
}

func slowIndexing(release values.Values) []manifest.Problem {
	check, err := time.ParseDuration(release.Text(indexDuration, "1m"))
	all := release.Indexing()
	first := values.Timer{Interval: values.Shortest(check, all.Interval)}
	if err != nil || all.Schedule != "" || !first.Never() && first.Interval < time.Hour {
		return nil
	}
	return []manifest.Problem{warnf(indexDuration, "searches find only indexed vectors, and Vald indexes %s: use 20s, or remove the field", first)}
}

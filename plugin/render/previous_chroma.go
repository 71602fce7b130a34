package render

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// PreviousOf returns the earlier manifests of a Chroma. If --previous has it in several files, only those count whose
// path ends most like its own: old/test/chroma.yaml belongs to deploy/test/chroma.yaml.
func (s *Cluster) PreviousOf(object manifest.Object) (closest []manifest.Object) {
	most := 0
	for _, earlier := range s.previousChromas[store.KeyOf(object.Unstructured)] {
		switch shared := sharedEnd(object.Source, earlier.Source); {
		case shared > most:
			most, closest = shared, []manifest.Object{earlier}
		case shared == most:
			closest = append(closest, earlier)
		}
	}
	return closest
}

// sharedEnd counts the names that two paths have in common at their ends.
func sharedEnd(a, b string) (count int) {
	first, second := strings.Split(filepath.ToSlash(a), "/"), strings.Split(filepath.ToSlash(b), "/")
	slices.Reverse(first)
	slices.Reverse(second)
	for count < min(len(first), len(second)) && first[count] == second[count] {
		count++
	}
	return count
}

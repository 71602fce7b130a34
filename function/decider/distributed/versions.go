package distributed

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v52ce844"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v93652ec"
)

// Versions that can run, oldest first. Do not change what is returned.
func Versions() []chart.Version {
	return []chart.Version{v93652ec.Version(), v52ce844.Previous(), v52ce844.Version()}
}

// knownRoles of the objects of all versions.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var knownRoles = sync.OnceValue(func() map[string]bool {
	roles := map[string]bool{}
	for _, version := range Versions() {
		for _, role := range version.Roles() {
			roles[role] = true
		}
	}
	return roles
})

// commitPattern is the hash of a commit, or its first characters.
var commitPattern = regexp.MustCompile(`^[0-9a-f]{7,40}$`)

// Version finds a known version by the hash of its commit. The first 7 characters decide: Chroma tags its images with them.
func Version(commit string) (chart.Version, bool) {
	if !commitPattern.MatchString(commit) {
		return chart.Version{}, false
	}
	if known := age(commit[:chart.CommitLength]); known >= 0 {
		return Versions()[known], true
	}
	return chart.Version{}, false
}

// age of a version among the known ones. Negative: it is not known.
func age(commit string) int {
	return slices.IndexFunc(Versions(), func(version chart.Version) bool { return version.Commit == commit })
}

// newest known version.
func newest() chart.Version {
	versions := Versions()
	return versions[len(versions)-1]
}

// commits of the known versions, for messages.
func commits() string {
	var list []string
	for _, version := range Versions() {
		list = append(list, version.Commit)
	}
	return strings.Join(list, ", ")
}

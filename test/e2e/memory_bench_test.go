//go:build e2e && linux && bench

package e2e

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// sampleMemory of a container, in MiB. The kernel's peak includes the page cache, so it also samples the rest.
func (s *scene) sampleMemory(containerID string) (stop func() (sampled, withCache int)) {
	_, id, _ := strings.Cut(containerID, "://")
	var folder string
	s.must(filepath.WalkDir("/sys/fs/cgroup", func(path string, _ fs.DirEntry, _ error) error {
		if id != "" && strings.HasSuffix(path, id+"/memory.stat") {
			folder = filepath.Dir(path)
		}
		return nil
	}))
	mebibytes := func(file, pattern string) int { return numberIn(filepath.Join(folder, file), pattern) >> 20 }
	sampled := 0
	end := s.meanwhile(func() error {
		sampled = max(sampled, mebibytes("memory.stat", `(?m)^(?:rss|anon) (\d+)`))
		return nil
	})
	return func() (int, int) {
		if end(); sampled == 0 {
			s.Errorf("cannot read the memory of the container %q", containerID)
		}
		return sampled, max(mebibytes("memory.peak", `(\d+)`), mebibytes("memory.max_usage_in_bytes", `(\d+)`))
	}
}

// numberIn a file of the kernel, or 0. The files differ between the versions of cgroups.
func numberIn(file, pattern string) (number int) {
	text, _ := os.ReadFile(file)
	if found := regexp.MustCompile(pattern).FindSubmatch(text); found != nil {
		number, _ = strconv.Atoi(string(found[1]))
	}
	return number
}

//go:build linux

package cluster

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

const (
	cgroupRoot   = "/sys/fs/cgroup"
	cgroupPrefix = "function-chroma-e2e-"
)

// cgroupName of the parent cgroup of all Pods of a cluster. It depends on the whole path, because the folder has the
// same name in each checkout.
func cgroupName(folder string) string {
	return fmt.Sprintf("%s%.6x", cgroupPrefix, sha256.Sum256([]byte(folder)))
}

// cgroups are the folders of a cluster, one in each hierarchy. The kernel does not remove them when the node ends.
type cgroups []string

// unified tells whether the machine has cgroups of version 2.
func unified() bool {
	_, err := os.Stat(filepath.Join(cgroupRoot, "cgroup.controllers"))
	return err == nil
}

// newCgroups creates the folders of a cluster, and locks them until this process ends. It first removes those that
// killed supervisors left.
func newCgroups(folder string) (cgroups, error) {
	// Another supervisor must not find the new folders before they are locked.
	unlock, err := lockFolder(cgroupRoot, waitForLock)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := removeStale(cgroupRoot); err != nil {
		return nil, err
	}
	groups, err := makeCgroups(cgroupName(folder))
	if err != nil {
		return nil, err
	}
	for _, group := range groups {
		if _, err := lockFolder(group, failIfLocked); err != nil {
			return nil, err
		}
	}
	return groups, nil
}

// makeCgroups creates an empty cgroup in each hierarchy. A kubelet does not start beside the cgroups of killed Pods.
func makeCgroups(name string) (cgroups, error) {
	var groups cgroups
	if unified() {
		groups = cgroups{filepath.Join(cgroupRoot, name)}
	} else {
		entries, err := os.ReadDir(cgroupRoot)
		if err != nil {
			return nil, fmt.Errorf("cannot list the machine's cgroups: %w", err)
		}
		for _, entry := range entries {
			// Names like cpu,cpuacct are hierarchies, and cpu is then a link to it.
			if entry.IsDir() && isCgroup(filepath.Join(cgroupRoot, entry.Name())) {
				groups = append(groups, filepath.Join(cgroupRoot, entry.Name(), name))
			}
		}
	}
	if err := groups.remove(); err != nil {
		return nil, err
	}
	for _, group := range groups {
		if err := os.Mkdir(group, 0o755); err != nil {
			return nil, fmt.Errorf("cannot make a cgroup: %w", err)
		}
		if err := prepareCgroup(group); err != nil {
			return nil, err
		}
	}
	return groups, nil
}

// removeStale folders of stopped clusters. A running kubelet also needs its empty folders.
func removeStale(root string) error {
	for _, pattern := range []string{cgroupPrefix + "*", "*/" + cgroupPrefix + "*"} {
		groups, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			return fmt.Errorf("cannot list the cgroups of clusters: %w", err)
		}
		for _, group := range groups {
			used, err := inUse(group)
			if err != nil {
				return err
			}
			if used {
				continue
			}
			if err := removeCgroup(group); err != nil {
				return err
			}
		}
	}
	return nil
}

// inUse tells whether a cgroup has a supervisor or a process. A cluster that is starting has no process in it yet.
func inUse(group string) (bool, error) {
	unlock, err := lockFolder(group, failIfLocked)
	switch {
	case errors.Is(err, unix.EWOULDBLOCK):
		return true, nil
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil:
		return false, err
	}
	defer unlock()
	return hasProcess(group)
}

// hasProcess tells whether any process is in a cgroup or below it.
func hasProcess(group string) (bool, error) {
	used := false
	err := filepath.WalkDir(group, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || used || entry.Name() != "cgroup.procs" {
			return err
		}
		processes, err := os.ReadFile(path)
		used = len(processes) > 0
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("cannot look for processes in %s: %w", group, err)
	}
	return used, nil
}

func isCgroup(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, "cgroup.procs"))
	return err == nil
}

// prepareCgroup for Pods: version 1 needs its CPUs and memory nodes, version 2 its controllers.
func prepareCgroup(group string) error {
	parent := filepath.Dir(group)
	for _, file := range []string{"cpuset.cpus", "cpuset.mems"} {
		content, err := os.ReadFile(filepath.Join(parent, file))
		if errors.Is(err, fs.ErrNotExist) || unified() {
			continue
		}
		if err != nil {
			return fmt.Errorf("cannot read the machine's processors: %w", err)
		}
		if err := os.WriteFile(filepath.Join(group, file), content, 0o600); err != nil {
			return fmt.Errorf("cannot give a cgroup its processors: %w", err)
		}
	}
	if !unified() {
		return nil
	}
	// The kubelet refuses a cgroup that lacks a controller of the machine, and systemd never passes hugetlb on.
	if err := passControllers(parent); err != nil {
		return err
	}
	return passControllers(group)
}

// passControllers that the kubelet uses to the children of a cgroup of version 2.
func passControllers(group string) error {
	controllers, err := os.ReadFile(filepath.Join(group, "cgroup.controllers"))
	if err != nil {
		return fmt.Errorf("cannot read the controllers of a cgroup: %w", err)
	}
	for controller := range strings.FieldsSeq(string(controllers)) {
		if !slices.Contains([]string{"cpu", "cpuset", "hugetlb", "memory", "pids"}, controller) {
			continue
		}
		if err := os.WriteFile(filepath.Join(group, "cgroup.subtree_control"), []byte("+"+controller), 0o600); err != nil {
			return fmt.Errorf("cannot pass the controller %s on: %w", controller, err)
		}
	}
	return nil
}

// remove the folders, the deepest first. It retries, because a killed process uses its folder for a moment.
func (c cgroups) remove() error {
	var err error
	for range 50 {
		err = nil
		for _, group := range c {
			err = errors.Join(err, removeCgroup(group))
		}
		if err == nil {
			return nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return err
}

func removeCgroup(group string) error {
	var folders []string
	walked := filepath.WalkDir(group, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			folders = append(folders, path)
		}
		return nil // It is already removed.
	})
	if walked != nil {
		return fmt.Errorf("cannot list a cgroup: %w", walked)
	}
	for _, folder := range slices.Backward(folders) {
		if err := unix.Rmdir(folder); err != nil && !errors.Is(err, unix.ENOENT) {
			return fmt.Errorf("cannot remove cgroup %s: %w", folder, err)
		}
	}
	return nil
}

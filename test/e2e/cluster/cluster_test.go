//go:build e2e && linux

package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

func TestMain(m *testing.M) {
	Main()
	os.Exit(m.Run())
}

// TestLeavesNothing stops a cluster in several ways, and checks that no process, mount, interface or cgroup is left.
func TestLeavesNothing(t *testing.T) {
	cases := map[string]struct {
		reason string
		end    func(*Cluster) error
	}{
		"Stopped":     {reason: "A test that ends stops its cluster.", end: (*Cluster).Stop},
		"Abandoned":   {reason: "The kernel closes the pipe of a killed test.", end: func(c *Cluster) error { return c.pipe.Close() }},
		"NodeDied":    {reason: "If the node ends, the supervisor cleans up.", end: func(c *Cluster) error { return unix.Kill(c.init, unix.SIGKILL) }},
		"Interrupted": {reason: "An interrupted supervisor cleans up.", end: func(c *Cluster) error { return unix.Kill(c.supervisor, unix.SIGINT) }},
	}
	if err := Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			folder := t.TempDir()
			c, err := Start(ctx, Options{Folder: folder, Binaries: os.Getenv("E2E_BIN")})
			if err != nil {
				t.Fatal(err)
			}
			if groups := cgroupsOf(t, folder); len(groups) == 0 {
				t.Fatal("the cluster has no cgroups")
			}
			if err := tc.end(c); err != nil {
				t.Fatal(err)
			}
			for range 200 {
				if errors.Is(unix.Kill(c.supervisor, 0), unix.ESRCH) {
					break
				}
				time.Sleep(100 * time.Millisecond)
			}
			for _, pid := range []int{c.supervisor, c.init} {
				if err := unix.Kill(pid, 0); !errors.Is(err, unix.ESRCH) {
					t.Errorf("\n%s\nprocess %d is left: %v", tc.reason, pid, err)
				}
			}
			if diff := cmp.Diff([]string(nil), cgroupsOf(t, folder)); diff != "" {
				t.Errorf("\n%s\ncgroups: -want, +got:\n%s", tc.reason, diff)
			}
			files, err := filepath.Glob(filepath.Join(folder, "*"))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff([]string{filepath.Join(folder, "log")}, files); diff != "" {
				t.Errorf("\n%s\nfiles: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestTwoClusters have folders with the same name, as in two checkouts. Neither has a Pod, so their cgroups are empty.
func TestTwoClusters(t *testing.T) {
	must(t, Prepare(t.Context()))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	start := func() *Cluster {
		c, err := Start(ctx, Options{Folder: filepath.Join(t.TempDir(), "cluster"), Binaries: os.Getenv("E2E_BIN")})
		must(t, err)
		return c
	}
	first := start()
	defer func() { must(t, first.Stop()) }()
	want := cgroupsOf(t, first.Folder())

	must(t, start().Stop())
	if diff := cmp.Diff(want, cgroupsOf(t, first.Folder())); diff != "" || len(want) == 0 {
		t.Errorf("the %d cgroups of the first cluster: -want, +got:\n%s", len(want), diff)
	}
	must(t, first.waitForAPI(ctx))
}

func TestOnlyStaleCgroupsAreRemoved(t *testing.T) {
	root := t.TempDir()
	create := func(checkout string) string {
		group := filepath.Join(root, cgroupName(filepath.Join(checkout, ".cache", "cluster")))
		must(t, os.Mkdir(group, 0o700))
		return group
	}
	groups := map[string]string{"Starting": create("/a"), "WithPod": create("/b"), "Stale": create("/c")}
	unlock, err := lockFolder(groups["Starting"], failIfLocked)
	must(t, err)
	defer unlock()
	must(t, os.WriteFile(filepath.Join(groups["WithPod"], "cgroup.procs"), []byte("42\n"), 0o600))

	must(t, removeStale(root))
	exists := map[string]bool{}
	for name, group := range groups {
		_, err := os.Stat(group)
		exists[name] = err == nil
	}
	if diff := cmp.Diff(map[string]bool{"Starting": true, "WithPod": true, "Stale": false}, exists); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func cgroupsOf(t *testing.T, folder string) []string {
	t.Helper()
	var out []string
	for _, pattern := range []string{cgroupName(folder), "*/" + cgroupName(folder)} {
		found, err := filepath.Glob(filepath.Join(cgroupRoot, pattern))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, found...)
	}
	return out
}

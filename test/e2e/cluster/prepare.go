//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
)

// policyFile decides whether Debian's packages can start services.
const policyFile = "/usr/sbin/policy-rc.d"

// Prepare the machine: install the missing packages and load the kernel module that a node needs.
func Prepare(ctx context.Context) error {
	if os.Getuid() != 0 {
		return errors.New("cannot make a cluster: it needs root for its namespaces; run as root, or name a cluster of your own with E2E_CONTEXT")
	}
	// Of two installations at once, the first to end would remove the policy file that the other still needs.
	unlock, err := lockFolder(filepath.Dir(policyFile), waitForLock)
	if err != nil {
		return err
	}
	defer unlock()
	if err := install(ctx, missing()); err != nil {
		return err
	}
	// Docker no longer loads br_netfilter, so GitHub's runners lack it.
	return errors.Join(
		loadModule(ctx, "br_netfilter", bridgeFilter),
		loadModule(ctx, "nf_conntrack", unacknowledgedTimeout),
	)
}

// loadModule loads a module of the kernel, unless its setting exists.
func loadModule(ctx context.Context, module, setting string) error {
	if _, err := os.Stat(setting); err == nil {
		return nil
	}
	if output, err := exec.CommandContext(ctx, "modprobe", module).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot make a cluster: its Services need the kernel module %s: %w: %s", module, err, output)
	}
	return nil
}

// install packages of Debian or Ubuntu, without starting their services.
func install(ctx context.Context, packages []string) error {
	if len(packages) == 0 {
		return nil
	}
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("cannot make a cluster: install what Debian has in the packages %v", packages)
	}
	if _, err := os.Stat(policyFile); errors.Is(err, fs.ErrNotExist) {
		if err := os.WriteFile(policyFile, []byte("#!/bin/sh\nexit 101\n"), 0o755); err != nil {
			return fmt.Errorf("cannot keep services from starting: %w", err)
		}
		defer os.Remove(policyFile)
	}
	for _, arguments := range [][]string{
		{"update", "-qq"},
		// A new machine may still be installing its updates.
		append([]string{"install", "-y", "-qq", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300"}, packages...),
	} {
		cmd := exec.CommandContext(ctx, "apt-get", arguments...)
		// Ubuntu's needrestart would restart services of the machine.
		cmd.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1")
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("cannot run apt-get %v: %w: %s", arguments, err, output)
		}
	}
	if packages = missing(); len(packages) > 0 {
		return fmt.Errorf("cannot make a cluster: the programs of %v are not there", packages)
	}
	return nil
}

// missing packages, found by their programs. Docker's package has containerd and runc, and apt would remove Docker to install them again.
func missing() []string {
	var out []string
	for program, name := range map[string]string{
		"containerd": "containerd", "runc": "runc", "iptables": "iptables", "conntrack": "conntrack", "dumb-init": "dumb-init",
		"ipset": "ipset", "ip": "iproute2", "nsenter": "util-linux", "mount": "mount", "/usr/lib/cni/bridge": "containernetworking-plugins",
	} {
		if _, err := exec.LookPath(program); err != nil {
			out = append(out, name)
		}
	}
	return out
}

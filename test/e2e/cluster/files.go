//go:build linux

package cluster

import (
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"text/template"

	"golang.org/x/sys/unix"
)

//go:embed files/*
var templates embed.FS

// values of the components' configuration files.
type values struct {
	// Folder is that of the Node.
	Folder, PKI, NodePodRange    string
	Node, Address, Registry      string
	ServiceRange, PodRange, DNS  string
	CgroupRoot, ContainerdSocket string
	CgroupV1                     bool
	// HasOwnDisk says that a test has mounted a disk for the kubelet. Only then can it evict as usual, whatever the machine has free.
	HasOwnDisk bool
}

// writeFiles that configure the components.
func writeFiles(cluster string, of machine) error {
	folder := of.below(cluster)
	parsed, err := template.ParseFS(templates, "files/*")
	if err != nil {
		return fmt.Errorf("cannot read the configuration files: %w", err)
	}
	with := values{
		Folder: folder, PKI: filepath.Join(cluster, "pki"), NodePodRange: of.podRange(),
		Node: of.name(), Address: of.address(), Registry: Registry,
		ServiceRange: serviceRange, PodRange: podRange, DNS: dnsAddress,
		CgroupRoot: "/" + of.below(cgroupName(cluster)), ContainerdSocket: containerdSocket, CgroupV1: !unified(),
	}
	var outside, inside unix.Stat_t
	with.HasOwnDisk = unix.Stat(folder, &outside) == nil && unix.Stat(filepath.Join(folder, "kubelet"), &inside) == nil && outside.Dev != inside.Dev
	for name, path := range map[string]string{
		"audit.yaml":      "audit.yaml",
		"containerd.toml": "containerd.toml",
		"hosts.toml":      "registries/_default/hosts.toml",
		"kubelet.yaml":    "kubelet.yaml",
		"network.json":    "network/10-e2e.conflist",
		"proxy.yaml":      "proxy.yaml",
		"resolv.conf":     "resolv.conf",
	} {
		if err := write(parsed.Lookup(name), with, filepath.Join(folder, path)); err != nil {
			return err
		}
	}
	return nil
}

func write(from *template.Template, with values, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("cannot make the folder of a configuration file: %w", err)
	}
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("cannot make a configuration file: %w", err)
	}
	if err := from.Execute(file, with); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	if err := file.Close(); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	return nil
}

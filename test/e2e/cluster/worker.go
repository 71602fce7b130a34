//go:build linux

package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// A machine is the number of a Node. The first Node has the control plane, and routes between the workers.
type machine int

const (
	firstNode  machine = 0
	lastWorker machine = 2
)

// Workers returns the names of the Nodes that a test can add.
func Workers() []string { return []string{machine(1).name(), lastWorker.name()} }

func (m machine) name() string {
	if m == firstNode {
		return NodeName
	}
	return fmt.Sprintf("worker%d", m)
}

func (m machine) address() string {
	if m == firstNode {
		return Address
	}
	return fmt.Sprintf("10.89.%d.2", m)
}

func (m machine) router() string   { return fmt.Sprintf("10.89.%d.1", m) }
func (m machine) podRange() string { return fmt.Sprintf("10.244.%d.0/24", m) }

// below returns the folder or the cgroup of a Node, from that of the cluster.
func (m machine) below(cluster string) string {
	if m == firstNode {
		return cluster
	}
	return filepath.Join(cluster, m.name())
}

// Both ends of a cable know the other's hardware address. So packets to a lost Node vanish without an error, as in
// a cloud.
const routerMAC, workerMAC = "02:00:00:00:00:01", "02:00:00:00:00:02"

func cableOf(worker string) string { return worker + "-cable" }

// routeTo gives the first Node a bridge for a worker. Its routes stay while the worker has no power.
func routeTo(ctx context.Context, worker machine) error {
	bridge := worker.name()
	return ip(ctx, ownNetwork,
		"link add "+bridge+" address "+routerMAC+" type bridge",
		"address add "+worker.router()+"/24 dev "+bridge,
		"link set "+bridge+" up",
		"neighbour add "+worker.address()+" lladdr "+workerMAC+" dev "+bridge,
		"route add "+worker.podRange()+" via "+worker.address())
}

// workerSpec describes a worker as a component of the first Node. When its first process ends, all others end too.
func workerSpec(worker machine) spec {
	// go test deletes the binary of a kept cluster.
	self := fmt.Sprintf("/proc/%d/exe", os.Getpid())
	return spec{
		name: worker.name(), start: byTest, namespaces: nodeNamespaces,
		program: "dumb-init", arguments: []string{"--", "env", variableRole + "=" + worker.name(), self},
	}
}

// runWorker prepares the namespaces of a worker, and runs its components until it is killed.
func runWorker(ctx context.Context, options Options, worker machine) error {
	if err := plugIn(ctx, worker); err != nil {
		return err
	}
	if err := dropFirstNodesMounts(); err != nil {
		return err
	}
	if err := prepareMounts(worker.below(options.Folder)); err != nil {
		return err
	}
	if _, err := makeCgroups(worker.below(cgroupName(options.Folder))); err != nil {
		return err
	}
	if err := writeFiles(options.Folder, worker); err != nil {
		return err
	}
	for _, spec := range nodeSpecs(options, worker) {
		spec.name = worker.name() + "-" + spec.name
		newComponent(spec, options).start(ctx)
	}
	<-ctx.Done()
	return nil
}

// plugIn connects a worker to its bridge. It runs while /proc still shows the processes of the first Node.
func plugIn(ctx context.Context, worker machine) error {
	first, cable := networkOf(1), cableOf(worker.name())
	_ = ip(ctx, first, "link delete "+cable) // Linux removes the cable of a killed worker only after some time.
	err := ip(ctx, ownNetwork,
		"link set lo up",
		"link add eth0 address "+workerMAC+" type veth peer name "+cable+" netns "+first,
		"address add "+worker.address()+"/24 dev eth0",
		"link set eth0 up",
		"neighbour add "+worker.router()+" lladdr "+routerMAC+" dev eth0",
		"route add default via "+worker.router())
	if err != nil {
		return err
	}
	if err := ip(ctx, first, "link set "+cable+" master "+worker.name()+" up"); err != nil {
		return err
	}
	return forwardForPods()
}

// dropFirstNodesMounts removes the copies of its mounts, which the worker's kubelet would take for its own.
func dropFirstNodesMounts() error {
	if err := (mount{target: "/", flags: unix.MS_REC | unix.MS_PRIVATE}).do(); err != nil {
		return err
	}
	for _, target := range []string{"/run", "/var/lib/kubelet"} {
		if err := unix.Unmount(target, unix.MNT_DETACH); err != nil {
			return fmt.Errorf("cannot unmount %s of the first Node: %w", target, err)
		}
	}
	return nil
}

// PowerOn starts a worker, with the files that it had. All Nodes see the same volumes, as if the disks could move.
func (c *Cluster) PowerOn(ctx context.Context, worker string) error {
	return c.Do(ctx, "start", worker)
}

// CutPower kills all processes of a worker. The page cache belongs to the machine, and stays.
func (c *Cluster) CutPower(ctx context.Context, worker string) error {
	// Otherwise Linux would close the connections of the killed processes. A worker without power has no cable.
	if err := c.CutNetwork(ctx, worker); err != nil && !strings.Contains(err.Error(), "Cannot find device") {
		return err
	}
	return c.Do(ctx, "stop", worker)
}

// CutNetwork drops all packets from and to a worker. Its processes keep running.
func (c *Cluster) CutNetwork(ctx context.Context, worker string) error {
	return ip(ctx, networkOf(c.init), "link set "+cableOf(worker)+" down")
}

// RestoreNetwork undoes CutNetwork.
func (c *Cluster) RestoreNetwork(ctx context.Context, worker string) error {
	return ip(ctx, networkOf(c.init), "link set "+cableOf(worker)+" up")
}

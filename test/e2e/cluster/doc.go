// Package cluster runs a complete Kubernetes node from plain binaries: etcd, the control plane, containerd, kubelet, kube-proxy, CoreDNS and
// a registry. The node has its own Linux namespaces and does not change the machine. It stops when its first process ends.
//
//	test ── supervisor ── dumb-init (pid 1 of the node) ── node ── etcd, kube-apiserver, containerd, …
//	                                                           └ dumb-init (pid 1 of a worker) ── worker ── containerd, kubelet, …
//
// The supervisor has a pipe to the test. When the test ends, also after a crash, the supervisor kills the node. The kernel then removes its
// containers, mounts and interfaces. Supervisor and node run the binary of the test: see Main.
package cluster

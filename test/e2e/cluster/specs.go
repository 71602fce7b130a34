//go:build linux

package cluster

import (
	"path/filepath"
)

// Names of the components.
const (
	etcd              = "etcd"
	apiserver         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	kubelet           = "kubelet"
	proxy             = "kube-proxy"
	containerd        = "containerd"
	networkPolicies   = "network-policies"

	// MetricsServer listens on port 4443 of the first Node. Only a test starts it.
	MetricsServer = "metrics-server"
	// OtherAPIServer is a second cluster without nodes. Its data is in the same etcd. Only a test starts it.
	OtherAPIServer = "other-apiserver"
)

const containerdSocket = "/run/containerd/containerd.sock"

// controlPlaneSpecs returns the components that only the first Node has.
func controlPlaneSpecs(options Options) []spec {
	binary := func(name string) string { return filepath.Join(options.Binaries, name) }
	in := func(name string) string { return filepath.Join(options.Folder, name) }
	pki := func(name string) string { return filepath.Join(options.Folder, "pki", name) }
	// common arguments of the two API servers.
	common := []string{
		"--etcd-servers=http://127.0.0.1:2379", "--bind-address=" + Address, "--advertise-address=" + Address,
		"--service-cluster-ip-range=" + serviceRange, "--client-ca-file=" + pki("ca.crt"),
		"--tls-cert-file=" + pki("apiserver.crt"), "--tls-private-key-file=" + pki("apiserver.key"),
		"--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=" + pki("sa.pub"),
		"--service-account-signing-key-file=" + pki("sa.key"),
	}
	return []spec{
		{name: OtherAPIServer, start: byTest, program: binary(apiserver), arguments: append([]string{
			"--etcd-prefix=/other", "--secure-port=6444", "--authorization-mode=RBAC", "--endpoint-reconciler-type=none",
			"--disable-admission-plugins=ServiceAccount",
		}, common...)},
		{name: etcd, start: atOnce, program: binary(etcd), arguments: []string{
			"--name=e2e", "--data-dir=" + in("etcd"), "--log-level=warn",
			"--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379",
			"--listen-peer-urls=http://127.0.0.1:2380", "--initial-advertise-peer-urls=http://127.0.0.1:2380",
			"--initial-cluster=e2e=http://127.0.0.1:2380",
			// Without fsync, etcd is faster. Its data survives because tests kill only the process, not the machine.
			"--unsafe-no-fsync=true",
		}},
		{name: apiserver, start: atOnce, program: binary(apiserver), arguments: append([]string{
			"--secure-port=6443", "--authorization-mode=Node,RBAC",
			// OpenShift enables the second plugin.
			"--enable-admission-plugins=NodeRestriction,OwnerReferencesPermissionEnforcement",
			"--kubelet-client-certificate=" + pki("apiserver-kubelet.crt"), "--kubelet-client-key=" + pki("apiserver-kubelet.key"),
			"--kubelet-certificate-authority=" + pki("ca.crt"), "--kubelet-preferred-address-types=InternalIP",
			"--requestheader-client-ca-file=" + pki("ca.crt"), "--requestheader-allowed-names=front-proxy-client",
			"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
			"--requestheader-extra-headers-prefix=X-Remote-Extra-",
			"--proxy-client-cert-file=" + pki("front-proxy-client.crt"), "--proxy-client-key-file=" + pki("front-proxy-client.key"),
			"--allow-privileged=true", "--event-ttl=1h",
			"--audit-policy-file=" + in("audit.yaml"), "--audit-log-path=" + in("log/audit.log"),
		}, common...)},
		{name: controllerManager, program: binary(controllerManager), arguments: []string{
			"--kubeconfig=" + pki("controller-manager.kubeconfig"), "--bind-address=127.0.0.1", "--use-service-account-credentials=true",
			"--service-account-private-key-file=" + pki("sa.key"), "--root-ca-file=" + pki("ca.crt"),
			"--cluster-signing-cert-file=" + pki("ca.crt"), "--cluster-signing-key-file=" + pki("ca.key"),
			"--allocate-node-cidrs=false", "--leader-elect=false", "--pvclaimbinder-sync-period=2s",
		}},
		{name: scheduler, program: binary(scheduler), arguments: []string{
			"--kubeconfig=" + pki("scheduler.kubeconfig"), "--bind-address=127.0.0.1", "--leader-elect=false",
		}},
		{name: MetricsServer, start: byTest, program: binary(MetricsServer), arguments: []string{
			"--bind-address=" + Address, "--secure-port=4443", "--cert-dir=" + in(MetricsServer), "--metric-resolution=15s",
			"--kubeconfig=" + pki("admin.kubeconfig"), "--authentication-kubeconfig=" + pki("admin.kubeconfig"),
			"--authorization-kubeconfig=" + pki("admin.kubeconfig"), "--kubelet-preferred-address-types=InternalIP",
		}},
	}
}

// nodeSpecs returns the components that each Node has.
func nodeSpecs(options Options, of machine) []spec {
	binary := func(name string) string { return filepath.Join(options.Binaries, name) }
	in := func(name string) string { return filepath.Join(of.below(options.Folder), name) }
	pki := func(name string) string { return filepath.Join(options.Folder, "pki", name) }
	return []spec{
		{name: containerd, start: atOnce, program: containerd, arguments: []string{"-c", in("containerd.toml")}},
		{name: kubelet, program: binary(kubelet), after: containerdSocket, arguments: []string{
			"--config=" + in("kubelet.yaml"), "--kubeconfig=" + pki(of.name()+".kubeconfig"),
			"--hostname-override=" + of.name(), "--node-ip=" + of.address(),
		}},
		{name: proxy, program: binary(proxy), arguments: []string{"--config=" + in("proxy.yaml")}},
		{name: networkPolicies, program: binary(networkPolicies), arguments: []string{
			pki("admin.kubeconfig"), of.name(), serviceRange,
		}},
	}
}

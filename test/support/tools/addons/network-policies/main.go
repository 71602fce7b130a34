// Command network-policies enforces NetworkPolicies on one Node of the test cluster, with the controller of
// kube-router. Its arguments are a kubeconfig, the name of the Node, and the address range of Services.
package main

import (
	"errors"
	"log"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: network-policies KUBECONFIG NODE SERVICE_RANGE")
	}
	// The controller rewrites the whole filter table. If that removes the first chains of kube-proxy, it pauses for 30 s.
	for exec.Command("iptables", "--table=nat", "--list-rules", "KUBE-NODEPORTS").Run() != nil {
		time.Sleep(200 * time.Millisecond)
	}
	settings := options.NewKubeRouterConfig()
	settings.EnableIPv4, settings.HostnameOverride, settings.ClusterIPCIDRs = true, os.Args[2], os.Args[3:]
	log.Fatal(enforce(os.Args[1], settings))
}

func enforce(kubeconfig string, settings *options.KubeRouterConfig) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	caches := informers.NewSharedInformerFactory(client, 0)
	pods, namespaces := caches.Core().V1().Pods().Informer(), caches.Core().V1().Namespaces().Informer()
	policies := caches.Networking().V1().NetworkPolicies().Informer()
	caches.Start(wait.NeverStop)
	caches.WaitForCacheSync(wait.NeverStop)

	tables, sets, err := netpol.NewIPTablesHandlers(settings)
	if err != nil {
		return err
	}
	controller, err := netpol.NewNetworkPolicyController(
		client, settings, pods, policies, namespaces, &sync.Mutex{}, tables, sets)
	if err != nil {
		return err
	}
	_, ofPods := pods.AddEventHandler(controller.PodEventHandler)
	_, ofNamespaces := namespaces.AddEventHandler(controller.NamespaceEventHandler)
	_, ofPolicies := policies.AddEventHandler(controller.NetworkPolicyEventHandler)
	if err := errors.Join(ofPods, ofNamespaces, ofPolicies); err != nil {
		return err
	}
	heartbeats, running := make(chan *healthcheck.ControllerHeartbeat), &sync.WaitGroup{}
	running.Add(1)
	go controller.Run(heartbeats, wait.NeverStop, running)
	for { // The controller waits until each heartbeat is read.
		<-heartbeats
	}
}

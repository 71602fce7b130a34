//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const outOfService = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"

// addWorkers adds two Nodes until the test ends, and cordons the first one. So the API server is on another Node than
// all new Pods. The test cannot overlap with others.
func (s *scene) addWorkers() {
	s.Helper()
	if s.node == nil {
		skip.CannotRunf(s.T, "the test adds Nodes, which it does only to its own cluster")
	}
	s.Cleanup(s.removeWorkers)
	s.admitFirstNode()
	s.powerOn(cluster.Workers()...)
	s.kubectl("cordon", cluster.NodeName)
}

// powerOn starts workers, and waits until they are Ready.
func (s *scene) powerOn(workers ...string) {
	s.Helper()
	for _, worker := range workers {
		s.must(s.node.PowerOn(s.Context(), worker))
	}
	for _, worker := range workers {
		s.waitNode(worker, "True")
	}
}

// waitNode waits for a status of the condition Ready.
func (s *scene) waitNode(name, status string) {
	s.Helper()
	s.waitState("Node "+name+" Ready="+status, 2*time.Minute, func() (string, bool) {
		node, err := s.get(s.Context(), kindNode, "", name)
		if err != nil || node == nil {
			return "no Node", false
		}
		got, _, message := conditionOf(node, "Ready")
		return message, got == status
	})
}

// drain evicts all Pods of a Node, as an administrator does, and leaves it cordoned.
func (s *scene) drain(node string) {
	s.Helper()
	s.kubectl("drain", node, "--delete-emptydir-data", "--timeout=4m")
}

// removeWorkers leaves the cluster as it was, also after a test has failed with a lost Node.
func (s *scene) removeWorkers() {
	if s.needsLogs() {
		s.dump() // The Pods end with their Nodes.
	}
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Minute)
	defer cancel()
	var errs []error
	kubectl := func(arguments string) {
		_, err := s.run(ctx, nil, "kubectl", strings.Fields(arguments)...)
		errs = append(errs, err)
	}
	kubectl("delete namespace --ignore-not-found --wait=false " + s.namespace)
	kubectl("uncordon " + cluster.NodeName)
	for _, worker := range cluster.Workers() {
		errs = append(errs, s.node.CutPower(ctx, worker))
		kubectl("delete node --ignore-not-found " + worker)
	}
	for _, worker := range cluster.Workers() {
		kubectl("delete pods --all-namespaces --force --wait=false --field-selector=spec.nodeName=" + worker)
	}
	kubectl("rollout status deployments --namespace=" + crossplaneNamespace)
	if err := errors.Join(errs...); err != nil {
		s.Error(err)
	}
}

// Package simulator is a model of a cluster around a composition function. It has Crossplane 2.3.4,
// provider-kubernetes and the controllers of Kubernetes 1.35, as far as a function can tell the difference. Time is simulated and every
// choice comes from a seed, so that a run can be repeated exactly.
//
// Read it in this order:
//
//   - store: the API server
//   - cluster.go, watches.go, run.go, hurry.go: a Cluster and how it moves
//   - composite.go, function.go, compose.go, line.go, claim.go: Crossplane
//   - provider.go: provider-kubernetes
//   - garbagecollector.go, scheduler.go, kubelet.go, workloads.go: Kubernetes
//   - faults.go: where tests disturb all this. The faults themselves are in test/support/faults.
//
// Only tests need Crossplane 2.4.3, and answers to the requirements of a function. Both are in test/support/crossplane.
//
// The model leaves out ReplicaSets, the schemas of custom kinds, the delay of informers, and the network. Workloads get
// ready without Pods, unless test/support/workloads makes them.
package simulator

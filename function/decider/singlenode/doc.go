// Package singlenode decides which objects a single-node Chroma needs. The result depends only on the request.
//
// Decide has five steps. It observes the objects (observe.go), and assesses them for the user's spec (assess.go). It
// chooses what starts if there is no Pod (target.go), and plans the Pod (pod.go). Then it asks each feature for its
// part (features.go), and merges the parts. What one reconciliation tells the next is in memory.go. What earlier
// releases have left is converted in stored.go. Package pvc finds the PVC with the data, and package versioning
// says which image may open it.
//
// Only the choice, the plan and the merge read the whole assessment. These parts each have a small input, and do not import the decider:
//
//   - serverPod (podstate.go, report.go, edit.go, proxy.go) says what runs, whether the proxy serves, and what the agent reports.
//   - pvc.Volume says which PVC has the data, and what is written to it. All rules by which another PVC replaces the known one are in
//     pvc/replace.go.
//   - versioning.Assessment says which recorded versions have started, and which image may open the data.
//   - growth.Input says what the next size of the PVC and of the memory is.
//   - filling (restore.go, emptied.go) says whether the next Pod fills the volume, or may find it empty.
package singlenode

package simulator

import (
	"time"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// rolloutTime is how long a workload takes to become ready after a change.
const rolloutTime = 2 * time.Second

// rollOut a workload without Pods: a while after its last change all its replicas are ready, or the Job is complete.
func (c *Cluster) rollOut(key store.Key) {
	live := c.store.Peek(key)
	if live == nil || deleting(live) {
		return
	}
	workload := c.draftOf(live, ActorWorkloads, managerControllers)
	generation, task := live.GetGeneration(), Task{ActorWorkloads, key}
	if key.GVK.Kind != kindJob && untyped.At[int64](live, "status", "observedGeneration") != generation {
		status := map[string]any{"observedGeneration": generation}
		if available := untyped.At[int64](live, "status", "availableReplicas"); available > 0 && isGateway(live) {
			status["availableReplicas"] = available // Its old Pods stay until the new ones are ready.
		}
		workload.object.Object["status"] = status
		_ = workload.updateStatus()
		c.Later(task, rolloutTime)
		return
	}
	replicas := int64(1)
	if wanted := untyped.At[any](live, "spec", "replicas"); wanted != nil {
		replicas, _ = wanted.(int64)
	}
	status := map[string]any{
		"observedGeneration": generation, "replicas": replicas, "updatedReplicas": replicas, "readyReplicas": replicas, "availableReplicas": replicas,
	}
	switch key.GVK.Kind {
	case kindJob:
		status = map[string]any{"succeeded": int64(1), "conditions": []any{map[string]any{"type": "Complete", "status": statusTrue}}}
	case "StatefulSet":
		status["currentReplicas"], status["currentRevision"], status["updateRevision"] = replicas, key.Name+"-1", key.Name+"-1"
	default:
		status["conditions"] = []any{map[string]any{"type": "Available", "status": statusTrue}}
	}
	if untyped.Same(status, live.Object["status"]) || isGateway(live) && !c.reachesServer(live) {
		return
	}
	var changed time.Time
	for _, entry := range live.GetManagedFields() {
		if entry.Time != nil && entry.Time.After(changed) {
			changed = entry.Time.Time
		}
	}
	if wait := changed.Add(rolloutTime).Sub(c.Now()); wait > 0 {
		c.Later(task, wait)
		return
	}
	workload.object.Object["status"] = status
	_ = workload.updateStatus()
}

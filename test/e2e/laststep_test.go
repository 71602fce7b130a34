//go:build e2e && linux

package e2e

import (
	"fmt"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestLastStep has so long an interval that only a last step saves a write. Its store has the port that the example's
// policies allow.
func TestLastStep(t *testing.T) {
	overlap(t, &nodePorts)
	c := newSingleNodeVictim(t, "7070", 3, map[string]any{"gateway": map[string]any{"replicas": 1}})
	c.denyByDefault()
	c.setInFile("spec.access.allowFrom", onlyAPI())
	c.setInFile("spec.backup.continuous.interval", "10m")
	c.causesFullBackup(c.applyFiles)
	c.waitReason("Ready", "Available")
	c.writeData()

	c.addUnsavedRecords()
	c.stopRepository()
	c.stopsServer("without the store", func() { c.shown(fine, "hibernate", "demo", "--yes") })
	c.waitReason(continuousReady, "ContinuousUnsaved", "Writes after", "connection refused")
	status := c.showStatus(unhealthy)
	c.startRepository()
	c.waitReason(continuousReady, "ContinuousPaused", "has saved all writes")
	c.waitState("no Pod of the continuous backup", patience, eachSecond(func() (string, bool) {
		pod := c.continuousPod()
		return pod, pod == ""
	}))
	c.says(c.showStatus(unhealthy), "The last step has saved all writes")
	c.obey(fine, status, "wake", "--wait")

	c.addUnsavedRecords()
	c.kubectl("delete", "pvc/demo-1", "--wait=false") // No later server can save the records.
	volume := c.pvc("demo").Spec.VolumeName
	c.stopsServer("in a drain", func() {
		c.evict(c.continuousPod())
		c.evict(chroma.PodName("demo"))
	})
	c.waitReason("ServerReady", "PVCLost")
	c.refill(volume)

	c.addUnsavedRecords()
	c.stopsServer("in a deletion", func() { c.kubectl("delete", "chroma/demo", "pvc/demo-1", "--timeout=3m") })
	c.comesBack(c.applyFiles)
}

func (c *chromaVictim) continuousPod() string {
	return c.kubectl("get", "pods", "-l", chroma.LabelContinuous, "-o", "jsonpath={.items[*].metadata.name}")
}

func (c *chromaVictim) addUnsavedRecords() {
	c.waitReason(continuousReady, "ContinuousCurrent")
	c.wait("the pause between two steps", patience, eachSecond(func() (string, bool) {
		progress, err := c.continuousAt(c.pod("demo").Status.PodIP)
		return fmt.Sprint(progress, err), !progress.Until.IsZero() && progress.DelaySeconds > 5
	}))
	c.addRecords()
}

// stopsServer waits for the end of the server's Pod after an event.
func (c *chromaVictim) stopsServer(how string, event func()) {
	began := time.Now()
	event()
	c.waitState("the end of the server", patience, func() (string, bool) { return "a Pod", c.pod("demo") == nil })
	c.Logf("%s, the server has stopped after %s", how, time.Since(began).Round(time.Second/10))
}

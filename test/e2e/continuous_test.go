//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/dataset"
)

const continuousReady = "ContinuousBackupReady"

// TestContinuousBackup never starts a backup. Its store has the port that the example's policies allow.
func TestContinuousBackup(t *testing.T) {
	overlap(t, &nodePorts)
	c := newSingleNodeVictim(t, "7070", 4, map[string]any{"image": image("1.5.0")})
	c.denyByDefault()
	c.kubectl("label", "namespace", c.namespace, "pod-security.kubernetes.io/enforce=restricted", "--overwrite")
	c.setInFile("spec.access.allowFrom", onlyAPI())
	c.backUpContinuously()
	c.writeData()
	c.staysSteady()
	c.restoreSecond()

	c.stopRepository()
	c.addRecords()
	c.waitReason(continuousReady, "ContinuousDelayed", "connection refused")
	t.Log(c.waitCondition("demo", continuousReady, "False", "ContinuousDelayed"))
	if c.addRecords(); !c.state().isReady() {
		c.Error("the outage of the store has made the Chroma unready")
	}
	c.startRepository()
	c.waitReason(continuousReady, "ContinuousCurrent")
	c.waitSaved("demo")
	c.causesFullBackup(c.losePVC)

	c.setInFile("spec.image", image("1.5.9"))
	c.causesFullBackup(c.applyFiles)
	c.says(c.state().Backup.Image, "1.5.9")
	c.causesFullBackup(func() { c.shown(fine, "compact", "demo", "--yes") })

	c.addRecords()
	c.waitSaved("demo")
	c.kubectl("delete", "chroma/demo", "pvc/demo-1", "--timeout=3m")
	c.comesBack(c.applyFiles)
	c.says(c.state().Restore.Message, "It is the full backup")
	c.waitReason(continuousReady, "ContinuousCurrent")
}

// setInFile changes the manifest of the Chroma, without applying it.
func (c *chromaVictim) setInFile(path string, value any) {
	last := len(c.files) - 1
	c.files[last] = values.Values(c.files[last]).With(path, value)
}

func (c *chromaVictim) backUpContinuously() {
	c.setInFile("spec.backup.continuous.interval", "2s")
	c.causesFullBackup(c.applyFiles)
	for _, container := range c.pod("demo").Spec.Containers {
		if text := container.String(); len(container.EnvFrom) > 0 || strings.Contains(text, "/repository") {
			c.Errorf("a container beside the server has the credentials of the store: %s", text)
		}
	}
}

// causesFullBackup waits for the one that the steps continue. After a restore, the backup of a Job comes before it.
func (c *chromaVictim) causesFullBackup(event func()) {
	c.Helper()
	before := c.state().Backup.Snapshot
	event()
	took := c.wait("a new full backup in the status, which the steps continue", 2*patience, eachSecond(func() (string, bool) {
		state := c.state()
		seen := fmt.Sprint(meta.FindStatusCondition(state.Conditions, continuousReady))
		if state.Backup.Snapshot == before {
			return seen, false
		}
		log, err := c.tryKubectl("logs", "deployment/"+chroma.ContinuousName("demo"), "-c", chroma.ContainerContinuous)
		return fmt.Sprintln(seen, state.Backup.Snapshot, log, err),
			strings.Contains(log, fmt.Sprintf("Continuing the full backup %.8s", state.Backup.Snapshot))
	}))
	c.Logf("the status has the full backup after %s", took.Round(time.Second))
	c.waitReason("BackupReady", "BackupSucceeded")
	c.waitReason(continuousReady, "ContinuousCurrent")
}

func (c *chromaVictim) addRecords() {
	plain, added := dataset.Default("plain"), c.random.Records(5, 8)
	c.must(dataset.Write(c.Context(), c.admin(), plain, "add", added))
	maps.Copy(c.data[plain].Records, added)
}

// staysSteady writes records for longer than the time between two reconciliations.
func (c *chromaVictim) staysSteady() {
	c.kubectl("rollout", "status", "deployment/"+chroma.ContinuousName("demo"), "--timeout=1m")
	time.Sleep(15 * time.Second) // Crossplane can delay the last event.
	versions := func() string {
		return c.kubectl("get", "chromas,pods,deployments,replicasets,cronjobs,services,configmaps,secrets,pvc",
			"-o", "custom-columns=KIND:.kind,NAME:.metadata.name,VERSION:.metadata.resourceVersion")
	}
	before := versions()
	for range 70 {
		c.addRecords()
		time.Sleep(time.Second)
	}
	c.waitSaved("demo")
	if diff := cmp.Diff(before, versions()); diff != "" {
		c.Errorf("objects change in the steady state: -before, +after:\n%s", diff)
	}
}

// restoreSecond restores a time between two steps, which needs no new full backup.
func (c *chromaVictim) restoreSecond() {
	time.Sleep(2 * time.Second)
	at, plain := time.Now().UTC().Format(time.RFC3339), dataset.Default("plain")
	want, full := len(c.data[plain].Records), c.state().Backup.Snapshot
	time.Sleep(3 * time.Second)
	c.addRecords()
	c.waitSaved("demo")
	c.says(c.shown(fine, "restore", "--of=demo", "--at="+at, "--name=earlier", "--wait"), "as it was at "+at)
	if got := c.state().Backup.Snapshot; got != full {
		c.Errorf("the restore has needed the new full backup %s", got)
	}
	c.wait(fmt.Sprint(want, " records"), patience, eachSecond(func() (string, bool) {
		got, err := c.count("earlier-rw", plain)
		return fmt.Sprint(got, err), got == want
	}))
	c.kubectl("delete", "chroma", "earlier")
}

// waitSaved waits until the repository has all writes so far.
func (s *scene) waitSaved(name string) {
	s.Helper()
	now, address := time.Now(), s.pod(name).Status.PodIP
	s.wait("the step with the last write", patience, eachSecond(func() (string, bool) {
		progress, err := s.continuousAt(address)
		return fmt.Sprint(progress, err), progress.Until.After(now)
	}))
}

// continuousAt asks the agent in a server's Pod.
func (s *scene) continuousAt(address string) (progress report.Continuous, err error) {
	url := "http://" + net.JoinHostPort(address, strconv.Itoa(report.Port)) + report.PathVolume
	request, err := http.NewRequestWithContext(s.Context(), http.MethodGet, url, nil)
	if err != nil {
		return progress, err
	}
	request.Close = true
	answer, err := (&http.Client{Transport: s.node.Transport(), Timeout: 10 * time.Second}).Do(request)
	if err != nil {
		return progress, err
	}
	defer answer.Body.Close()
	err = json.NewDecoder(answer.Body).Decode(&report.Volume{Continuous: &progress})
	return progress, err
}

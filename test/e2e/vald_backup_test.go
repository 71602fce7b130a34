//go:build e2e && linux

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	pluginv1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

const backupDimension = 128

// TestValdBackup restores the backup of four agents into two, in another namespace.
func TestValdBackup(t *testing.T) {
	from := newValdScene(t)
	from.startStore()
	folder := from.createBackupSecret()
	// Vald itself neither indexes nor saves during the test.
	idle := func(s *valdScene) valdSpec {
		return s.spec.With(atDimension, backupDimension).With("vald.gateway.indexReplica", 2).With(atSaves, "1h").With("vald.indexer.indexDuration", "1h")
	}
	from.change(idle(from).With(atMachines, 2).With("backup.schedule", "0 3 1 1 *").With("backup.repositorySecret.name", "demo-backup"))
	from.waitFor("BackupReady", "Unknown", "BackupPending")
	saved := from.spread("indexed", 600)
	from.eachAgent(func(ctx context.Context, agent *valdclient.Client) error { return agent.CreateIndex(ctx) })
	maps.Copy(saved, from.spread("unindexed", 400))

	t.Log("Two backups")
	unindexed := from.uncommitted()
	from.chromaCommand(fine, "backup", "create", "vor/small", "--wait")
	from.waitFor("BackupReady", "True", "BackupSucceeded")
	first := from.repositorySize()
	from.chromaCommand(fine, "backup", "create", "vor/small", "--wait")
	if added := from.repositorySize() - first; added > first/20 {
		t.Errorf("the second backup has added %d bytes to the %d of the first", added, first)
	}
	if diff := cmp.Diff([]int64{2 * 400, 0}, []int64{unindexed, from.uncommitted()}); diff != "" {
		t.Errorf("replicas of unindexed vectors before and after the backups: -want, +got:\n%s", diff)
	}

	t.Log("A backup without an agent")
	from.spread("later", 8)
	from.kubectl("set", "image", "pod/vald-agent-3", "vald-agent="+from.valdAgents()[3].Spec.Containers[0].Image+"-missing")
	from.poll("a stopped agent", func() (string, bool) {
		state := from.valdAgents()[3].Status.ContainerStatuses[0].State
		return fmt.Sprint(state), state.Running == nil
	})
	from.says(from.chromaCommand(unhealthy, "backup", "create", "vor/small", "--wait", "--timeout", "10m"), "agent vald-agent-3")
	from.waitFor("BackupReady", "False", "BackupIncomplete", "agent vald-agent-3")
	if diff := cmp.Diff(map[string]bool{"1000 []": true, "1008 [agent vald-agent-3]": true}, from.backups()); diff != "" {
		t.Errorf("kinds of backups: -want, +got:\n%s", diff)
	}
	from.deleteVald()

	t.Log("A Vald with other data")
	into := newValdScene(t)
	into.kubectl("create", "secret", "generic", "demo-backup", "--from-env-file="+folder+"/backup.env")
	into.change(idle(into))
	restore := []string{"restore", "latest", "--of", from.namespace + "/small", "--into", "vor/small", "--secret", "demo-backup"}
	other := into.spread("other", 1)
	into.chromaCommand(refused, restore...)
	into.hasExactly(other)

	t.Log("An empty Vald")
	into.eachAgent(func(ctx context.Context, agent *valdclient.Client) error { return agent.Remove(ctx, "other-0") })
	into.chromaCommand(fine, restore...)
	into.findsNearest(saved["unindexed-7"])
	into.kill(into.valdAgents()...)
	into.hasExactly(saved)
	into.findsNearest(saved["indexed-7"])
}

// spread gives new vectors to two agents each. The gateway would send a burst of inserts to the same agents.
func (s *valdScene) spread(name string, count int) map[string]valdclient.Vector {
	s.Helper()
	agents, all := s.valdAgents(), map[string]valdclient.Vector{}
	shares := map[string][]valdclient.Vector{}
	for i := range count {
		vector := randomVector(fmt.Sprint(name, "-", i))
		all[vector.ID] = vector
		for _, pod := range []corev1.Pod{agents[i%len(agents)], agents[(i+1)%len(agents)]} {
			shares[pod.Name] = append(shares[pod.Name], vector)
		}
	}
	for _, pod := range agents {
		s.mustCall(pod, func(ctx context.Context, agent *valdclient.Client) (err error) {
			for i := 0; err == nil && i < len(shares[pod.Name]); i++ {
				_, err = agent.Insert(ctx, shares[pod.Name][i])
			}
			return err
		})
	}
	return all
}

func randomVector(id string) valdclient.Vector {
	vector := valdclient.Vector{ID: id, Values: make([]float32, backupDimension), Timestamp: time.Now().UnixNano()}
	for i := range vector.Values {
		vector.Values[i] = rand.Float32()
	}
	return vector
}

func (s *valdScene) mustCall(pod corev1.Pod, do func(context.Context, *valdclient.Client) error) {
	s.Helper()
	if err := s.call(pod, do); err != nil {
		s.Fatalf("%s: %v", pod.Name, err)
	}
}

func (s *valdScene) eachAgent(do func(context.Context, *valdclient.Client) error) {
	s.Helper()
	for _, pod := range s.valdAgents() {
		s.mustCall(pod, do)
	}
}

func (s *valdScene) uncommitted() (sum int64) {
	s.Helper()
	s.eachAgent(func(ctx context.Context, agent *valdclient.Client) error {
		count, err := agent.IndexInfo(ctx)
		sum += count.Uncommitted
		return err
	})
	return sum
}

// hasExactly expects each vector on each agent, with its timestamp. Overwritten vectors must have a later one.
func (s *valdScene) hasExactly(want map[string]valdclient.Vector, overwritten ...string) {
	s.Helper()
	for _, pod := range s.valdAgents() {
		got := map[string]valdclient.Vector{}
		for _, vector := range s.stored(pod) {
			if slices.Contains(overwritten, vector.ID) {
				vector.Timestamp = min(vector.Timestamp-1, want[vector.ID].Timestamp)
			}
			got[vector.ID] = vector
		}
		if diff := cmp.Diff(want, got); diff != "" {
			s.Fatalf("%s has %d of %d vectors: -want, +got:\n%.2000s", pod.Name, len(got), len(want), diff)
		}
	}
}

// findsNearest asks the gateway, which needs a moment to find new agents.
func (s *valdScene) findsNearest(vector valdclient.Vector) {
	s.Helper()
	s.poll("a search for "+vector.ID, func() (string, bool) {
		var found []valdclient.Neighbor
		err := s.call(s.gateway(), func(ctx context.Context, gateway *valdclient.Client) (err error) {
			found, err = gateway.Search(ctx, vector.Values, 1)
			return err
		})
		return fmt.Sprint(found, err), len(found) > 0 && found[0].ID == vector.ID
	})
}

// backups returns the number of vectors and the gaps of each kind of backup in the repository.
func (s *valdScene) backups() map[string]bool {
	s.Helper()
	output := s.chromaCommand(fine, "backup", "list", "vor/small", "-o", "json")
	var list pluginv1.BackupList
	if err := json.NewDecoder(strings.NewReader(output[max(0, strings.Index(output, "{")):])).Decode(&list); err != nil {
		s.Fatalf("cannot read the list of backups: %v\n%s", err, output)
	}
	kinds := map[string]bool{}
	for _, item := range list.Items {
		kinds[fmt.Sprint(item.Records, " ", item.Incomplete)] = true
	}
	return kinds
}

// repositorySize adds up the files in the S3 server.
func (s *valdScene) repositorySize() (sum int) {
	s.Helper()
	for line := range strings.Lines(s.inside("", "find", "/run/"+s.namespace+"-store/buckets", "-type", "f", "-printf", `%s\n`)) {
		var size int
		if _, err := fmt.Sscan(line, &size); err != nil {
			s.Fatal(err)
		}
		sum += size
	}
	return sum
}

//go:build e2e && linux

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/support/valdagent"
)

// call connects to the server in a Pod.
func (s *valdScene) call(pod corev1.Pod, do func(context.Context, *valdclient.Client) error) error {
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		return s.node.DialContext(ctx, "tcp", address)
	}
	server, err := valdclient.New(net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(valdclient.Port)), grpc.WithContextDialer(dial))
	if err != nil {
		return err
	}
	defer server.Close()
	ctx, cancel := context.WithTimeout(s.Context(), 20*time.Second)
	defer cancel()
	return do(ctx, server)
}

func (s *valdScene) gateway() corev1.Pod {
	s.Helper()
	pods := listed[corev1.Pod](s.scene, kindPod, "app=vald-lb-gateway")
	if len(pods) != 1 {
		s.Fatalf("there are %d gateways, want 1", len(pods))
	}
	return pods[0]
}

// fill gives each agent vectors that no other agent has. The gateway would send a burst of inserts to one agent.
func (s *valdScene) fill() {
	s.Helper()
	for _, pod := range s.valdAgents() {
		s.insert(pod)
	}
}

// insert sends the same ten new vectors to each of these servers.
func (s *valdScene) insert(pods ...corev1.Pod) {
	s.Helper()
	for range 10 {
		vector := valdclient.Vector{ID: fmt.Sprint(pods[0].Name, "/", len(s.vectors)), Values: embedding(len(s.vectors))}
		vector.Timestamp = time.Now().UnixNano()
		for _, pod := range pods {
			if err := s.call(pod, func(ctx context.Context, server *valdclient.Client) error {
				_, err := server.Insert(ctx, vector)
				return err
			}); err != nil {
				s.Fatalf("cannot insert into %s: %v", pod.Name, err)
			}
		}
		s.vectors[vector.ID] = vector.Values
	}
}

// stored returns the vectors of an agent.
func (s *valdScene) stored(pod corev1.Pod) (vectors []valdclient.Vector) {
	s.Helper()
	if err := s.call(pod, func(ctx context.Context, agent *valdclient.Client) (err error) {
		vectors, err = valdagent.Vectors(ctx, agent)
		return err
	}); err != nil {
		s.Fatalf("cannot list the vectors of %s: %v", pod.Name, err)
	}
	return vectors
}

// lost returns the ids of the vectors that no agent has.
func (s *valdScene) lost() []string {
	s.Helper()
	missing := maps.Clone(s.vectors)
	for _, pod := range s.valdAgents() {
		for _, vector := range s.stored(pod) {
			if slices.Equal(missing[vector.ID], vector.Values) {
				delete(missing, vector.ID)
			}
		}
	}
	return slices.Sorted(maps.Keys(missing))
}

// hasAllVectors asks the agents, and then the gateway, which needs a moment to find new agents.
func (s *valdScene) hasAllVectors() {
	s.Helper()
	if lost := s.lost(); len(lost) > 0 || len(s.vectors) == 0 {
		s.Fatalf("%d of %d vectors are lost: %v", len(lost), len(s.vectors), lost)
	}
	left := slices.Collect(maps.Keys(s.vectors))
	s.poll(fmt.Sprint(len(left), " vectors from the gateway"), func() (string, bool) {
		err := s.call(s.gateway(), func(ctx context.Context, gateway *valdclient.Client) error {
			for ; len(left) > 0; left = left[1:] {
				if _, err := gateway.GetObject(ctx, left[0]); err != nil {
					return err
				}
			}
			return nil
		})
		return fmt.Sprint(err), err == nil
	})
}

// savedCount reads the number of vectors on the volume of an agent.
func (s *valdScene) savedCount(agent string) int64 {
	s.Helper()
	pvc := read[corev1.PersistentVolumeClaim](s.scene, kindPVC, "vald-agent-pvc-"+agent)
	if pvc == nil {
		s.Fatalf("%s has no PVC", agent)
	}
	var metadata values.Values
	text, _ := os.ReadFile(filepath.Join(s.node.Folder(), "volumes", pvc.Spec.VolumeName, "index", "origin", "metadata.json"))
	_ = json.Unmarshal(text, &metadata) // The file is missing before the first save.
	return metadata.Number("ngt.index_count", 0)
}

// waitSaved waits until Vald has saved all vectors by itself.
func (s *valdScene) waitSaved() {
	s.Helper()
	for _, pod := range s.valdAgents() {
		want := int64(len(s.stored(pod)))
		s.poll("a save of "+pod.Name, func() (string, bool) {
			saved, count := s.savedCount(pod.Name), valdclient.Count{}
			err := s.call(pod, func(ctx context.Context, agent *valdclient.Client) (err error) {
				count, err = agent.IndexInfo(ctx)
				return err
			})
			return fmt.Sprintf("%d of %d are saved, %+v, %v", saved, want, count, err), err == nil && saved == want && !count.Saving
		})
	}
}

// kill ends agents with SIGKILL, and waits until Vald serves again. It replaces the Pods, because kubelet delays each further restart.
func (s *valdScene) kill(pods ...corev1.Pod) {
	s.Helper()
	for _, pod := range pods {
		s.signal(pod, syscall.SIGKILL)
	}
	// The kubelet restarts the container meanwhile. If that agent misses its SIGTERM, Vald's grace period keeps the Pod for 40 minutes.
	s.deletePods(pods, "--grace-period=1")
}

// restart stops agents cleanly, and waits until Vald serves again.
func (s *valdScene) restart(pods ...corev1.Pod) {
	s.Helper()
	s.deletePods(pods)
}

func (s *valdScene) deletePods(pods []corev1.Pod, flags ...string) {
	s.Helper()
	command := append([]string{"delete", "pod"}, flags...)
	for _, pod := range pods {
		command = append(command, pod.Name)
	}
	s.kubectl(command...)
	s.waitServing()
}

// signal finds the processes of a Pod's first container by their cgroup.
func (s *valdScene) signal(pod corev1.Pod, signal syscall.Signal) {
	s.Helper()
	_, id, _ := strings.Cut(pod.Status.ContainerStatuses[0].ContainerID, "://")
	files, _ := filepath.Glob("/proc/[0-9]*/cgroup")
	sent := false
	for _, file := range files {
		if groups, _ := os.ReadFile(file); id != "" && bytes.Contains(groups, []byte(id)) {
			process, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			sent = err == nil && syscall.Kill(process, signal) == nil || sent
		}
	}
	if !sent {
		s.Fatalf("cannot find the process of %s", pod.Name)
	}
}

//go:build e2e && linux && bench

package e2e

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/traffic"
)

// team is the Chroma of examples/team.yaml.
const team = "team"

// TestMeasureTraffic runs the applications of test/twin for TRAFFIC_TIME. The first half has restarts, compactions and
// backups. The second half has only backups, because a restart would hide a leak.
func TestMeasureTraffic(t *testing.T) {
	length, err := time.ParseDuration(cmp.Or(os.Getenv("TRAFFIC_TIME"), "1h"))
	if err != nil {
		t.Fatalf("TRAFFIC_TIME must be a duration like 1h: %v", err)
	}
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=traffic runs this measurement on its own node")
	}
	s := newScene(t, 1)
	target, end, results := s.startTeam(), make(chan struct{}), make(chan traffic.Result, 1)
	go func() {
		plan := traffic.Plan{Seed: 1, Rounds: 1 << 24, End: end, Pace: time.Second / 2}
		results <- traffic.Run(t.Context(), target, plan)
	}()

	began := time.Now()
	defer s.watchForCrashAlert()()
	backUp := func() { s.chromaCommand(fine, "backup", "create", team, "--wait") }
	restart := func(how func()) func() {
		return func() {
			old := s.pod(team).UID
			how()
			s.waitNewServer(team, old, "1.5.9")
		}
	}
	events := slices.Repeat([]func(){
		backUp,
		restart(func() { s.chromaCommand(fine, "restart", team, "--yes") }),
		restart(func() { s.chromaCommand(fine, "compact", team, "--yes") }),
		restart(func() { s.evict(chroma.PodName(team)) }),
	}, 3)
	for i, event := range events {
		time.Sleep(time.Until(began.Add(time.Duration(i+1) * length / 2 / time.Duration(len(events)+2))))
		event()
	}
	time.Sleep(time.Until(began.Add(length / 2)))

	var quarters [2]peaks
	for i := range quarters {
		stop := s.samplePeaks(&quarters[i])
		for _, part := range []time.Duration{length / 12, length / 6} {
			time.Sleep(time.Until(began.Add(length/2 + time.Duration(i)*length/4 + part)))
			backUp()
		}
		time.Sleep(time.Until(began.Add(length/2 + time.Duration(i+1)*length/4)))
		stop()
		s.logf("RESULT peaks in quarter %d: %s", i+3, quarters[i])
	}
	close(end)
	result := <-results
	s.logf("RESULT %d requests in %s: %d failed, %d wrong answers",
		result.Requests, length, len(result.Failures), len(result.Wrong))
	if problems := slices.Concat(result.Failures, result.Wrong); len(problems) > 0 {
		t.Errorf("the first problems:\n%s", strings.Join(problems[:min(40, len(problems))], "\n"))
	}
	if quarters[0].gateway.OpenFiles < traffic.MostIdle/2 {
		t.Errorf("the idle connections of the application %s have not reached the two gateways", traffic.Web)
	}
	for _, grown := range quarters[1].grownSince(quarters[0]) {
		t.Errorf("%s is not flat", grown)
	}
	s.waitSaved(team)
	s.shown(fine, "status", team)
	s.shown(fine, "check", team)
}

// watchForCrashAlert fails if the usual rule KubePodCrashLooping would fire: for 15 minutes, each five minutes have seen a container in its back-off.
func (s *scene) watchForCrashAlert() (stop func()) {
	const window, lasting = 5 * time.Minute, 15 * time.Minute
	const waiting = `{{range $pod := .items}}{{range .status.containerStatuses}}{{if .state.waiting}}{{if eq .state.waiting.reason "CrashLoopBackOff"}}
		{{$pod.metadata.uid}}/{{.name}}{{end}}{{end}}{{end}}{{end}}`
	first, last, longest := map[string]time.Time{}, map[string]time.Time{}, time.Duration(0)
	end := s.meanwhile(func() error {
		time.Sleep(5 * time.Second)
		for container := range strings.FieldsSeq(s.kubectl("get", "pods", "-o", "go-template="+waiting)) {
			if time.Since(last[container]) > window {
				first[container] = time.Now()
				s.logf("%s is in its back-off", container)
			}
			last[container], longest = time.Now(), max(longest, time.Since(first[container])+window)
		}
		return nil
	})
	return func() {
		end()
		if s.logf("RESULT the alert on crashing Pods was pending for at most %s", longest.Round(time.Second)); longest >= lasting {
			s.Error("that alert has fired")
		}
	}
}

// startTeam applies that example, and creates a limited token for each application.
func (s *scene) startTeam() traffic.Target {
	text, err := os.ReadFile("../../examples/team.yaml")
	s.must(err)
	var object map[string]any
	s.must(yaml.Unmarshal(text, &object))
	delete(section(object, "metadata"), "namespace")
	s.startStore()
	s.kubectl("create", "secret", "generic", "team-backup",
		"--from-env-file="+filepath.Join(s.createBackupSecret(), "backup.env"))
	trust := s.createCertificate("team-tls")
	s.apply(object)
	s.waitReady(team, "1.5.9")
	s.waitGateway(team)
	address := read[corev1.Service](s, kindService, chroma.ServiceName(team)).Spec.ClusterIP
	target := traffic.Target{
		URL: "https://" + net.JoinHostPort(address, strconv.Itoa(workload.Port)), Tokens: map[string]string{},
		Transport: func() *http.Transport { // With keep-alive.
			return &http.Transport{DialContext: s.node.DialContext, TLSClientConfig: trust}
		},
	}
	for _, tenant := range traffic.Tenants() {
		s.chromaCommand(fine, "token", "create", team, tenant, "--tenant="+tenant, "--database="+traffic.Database,
			"--secret="+tenant)
		target.Tokens[tenant] = s.kubectl("get", "secret", tenant,
			"-o", `go-template={{index .data "CHROMA_TOKEN" | base64decode}}`)
	}
	return target
}

// The peaks of a period. Those of the gateway are of its largest Pod.
type peaks struct {
	server, agent, gateway traffic.Usage
	wal                    int64
}

func (p peaks) String() string {
	return fmt.Sprintf("agent %s, gateway %s, WAL %.1f MiB, server %s", p.agent, p.gateway, float64(p.wal)/(1<<20), p.server)
}

func (s *scene) samplePeaks(into *peaks) (stop func()) {
	process := func(pod, argument string) int {
		return s.processWith(s.kubectl("get", "pod", pod, "-o", "jsonpath={.metadata.uid}"), argument).PID
	}
	agent, server := process(chroma.PodName(team), "watch"), process(chroma.PodName(team), "/usr/local/bin/chroma")
	var gateways []int
	for _, pod := range s.gatewayPods(team) {
		gateways = append(gateways, process(pod, "gateway"))
	}
	wal := filepath.Join(s.folderOf(team), sqlite.Database+"-wal")
	return s.meanwhile(func() error {
		now := traffic.UsageOf(agent)
		if now == (traffic.Usage{}) {
			return fmt.Errorf("the agent with the process ID %d has ended", agent)
		}
		into.agent, into.server = into.agent.Max(now), into.server.Max(traffic.UsageOf(server))
		for _, gateway := range gateways {
			into.gateway = into.gateway.Max(traffic.UsageOf(gateway))
		}
		file, err := os.Stat(wal)
		if err == nil {
			into.wal = max(into.wal, file.Size())
		}
		return err
	})
}

// grownSince allows for the noise of peaks. The server is left out: Chroma keeps the memory and the files of each
// deleted collection.
func (p peaks) grownSince(earlier peaks) (grown []string) {
	for what, figures := range map[string]struct{ now, before, noise int64 }{
		"the memory of the agent":       {p.agent.Memory, earlier.agent.Memory, 8 << 20},
		"the memory of the gateway":     {p.gateway.Memory, earlier.gateway.Memory, 8 << 20},
		"the open files of the agent":   {p.agent.OpenFiles, earlier.agent.OpenFiles, 10},
		"the open files of the gateway": {p.gateway.OpenFiles, earlier.gateway.OpenFiles, 100},
		"the WAL":                       {p.wal, earlier.wal, sqlite.LargeWAL},
	} {
		if figures.now > figures.before+figures.noise {
			grown = append(grown, fmt.Sprintf("%s, with %d after %d,", what, figures.now, figures.before))
		}
	}
	return grown
}
